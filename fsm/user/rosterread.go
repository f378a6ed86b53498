package user

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const (
	rosterPageBytesSoft = 512 << 10
	ordersMax           = 256 // per response
)

// RosterQuery asks for records of a roster (the users that one identity provider has provisioned), in the order in which they
// were added.
type RosterQuery struct {
	Roster string
	Term   string // only records that match this term; "" for all
	After  uint64 // only records with a higher number
	Skip   uint64 // number of records to skip; only without Term and After
	Limit  int    // 1 to [ListMax]; a response with large records may have fewer
}

// Walk implements [fsm.Walker].
func (q *RosterQuery) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.Term)
	fsm.Uint(f, 2, &q.After, math.MaxInt64)
	fsm.Uint(f, 3, &q.Skip, math.MaxInt64)
	fsm.Uint(f, 4, &q.Limit, ListMax)
}

// RosterPage is the response to a [RosterQuery].
type RosterPage struct {
	Total   uint64 // total number of records in the roster
	More    bool   // the page is full
	Records []Record
}

// Walk implements [fsm.Walker].
func (p *RosterPage) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &p.Total, RecordsMax)
	fsm.Bool(f, 2, &p.More)
	fsm.List(f, 3, &p.Records, ListMax, (*Record).Walk)
}

// Request encodes the query.
func (q RosterQuery) Request() ([]byte, error) {
	b, err := request(aboutRoster, q.Roster, wire.Linearizable, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (RosterQuery) Decode(b []byte) (RosterPage, error) { return fsm.Read[RosterPage](b) }

func (ro roster) answer(dst, query []byte) ([]byte, error) {
	q, err := fsm.Read[RosterQuery](query)
	if err != nil || q.Limit < 1 {
		return dst, fsm.ErrRead()
	}
	counts, _, err := find[rosterCounts](ro.r, ro.key(rosterHead))
	if err != nil {
		return dst, err
	}
	page, size := RosterPage{Total: counts.records}, 0
	take := func(val []byte) (more bool, err error) {
		l, err := readRow[Record](val)
		page.Records, size = append(page.Records, l), size+len(val)
		page.More = len(page.Records) == q.Limit || size >= rosterPageBytesSoft
		return !page.More, err
	}
	if q.Term != "" {
		err = ro.eachFound(&q, take)
	} else if q.Skip < page.Total {
		err = ro.eachListed(&q, take)
	}
	return fsm.Write(dst, page), err
}

func (ro roster) eachFound(q *RosterQuery, take func(val []byte) (bool, error)) error {
	found, err := ro.numbers(q.Term, q.After, q.Limit)
	for i, more := 0, true; i < len(found) && more && err == nil; i++ {
		var val []byte
		if val, _, err = get(ro.r, ro.numbered(rosterRecord, found[i])); err == nil {
			more, err = take(val)
		}
	}
	return err
}

func (ro roster) eachListed(q *RosterQuery, take func(val []byte) (bool, error)) error {
	from, skip := q.After+1, q.Skip
	if skip > 0 {
		err := scanRows(ro.r, ro.key(rosterBlock), ro.key(rosterBlock+1), func(key, val []byte) (bool, error) {
			n, err := readCount(val)
			from = numberOf(key) * recordsPerBlock
			if n > skip {
				return false, err
			}
			skip -= n
			return true, err
		})
		if err != nil {
			return err
		}
	}
	return scanRows(ro.r, ro.numbered(rosterRecord, from), ro.key(rosterRecord+1), func(_, val []byte) (bool, error) {
		if skip > 0 {
			skip--
			return true, nil
		}
		return take(val)
	})
}

func scanRows(r fsm.Reader, lower, upper []byte, fn func(key, val []byte) (more bool, err error)) error {
	return r.Scan(lower, upper, false, func(k, v []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(k, v)
		if err != nil {
			return false, err
		}
		return fn(k, val)
	})
}

// OrdersQuery asks for a batch of the account updates that are pending for one identity provider's SCIM users.
type OrdersQuery struct{ Roster string }

// Request encodes the query.
func (q OrdersQuery) Request() ([]byte, error) {
	return request(aboutOrders, q.Roster, wire.Leader, "")
}

// Decode decodes the response.
func (OrdersQuery) Decode(b []byte) ([]Order, error) {
	return readList(b, func(_ string, val []byte) (Order, error) { return readRow[Order](val) })
}

func (ro roster) answerOrders(dst []byte) ([]byte, error) {
	n := 0
	err := scanRows(ro.r, ro.key(rosterOrder), ro.key(rosterOrder+1), func(_, val []byte) (bool, error) {
		dst = appendRow(dst, "", val)
		n++
		return n < ordersMax, nil
	})
	return dst, err
}
