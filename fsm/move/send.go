package move

import (
	"bytes"
	"math"
	"slices"

	"github.com/chatnode/chatnode/fsm"
)

// Limits of one read of a [Source].
const (
	pageBytesMax = fsm.CommandBytesMax - 16<<10 // leaves room for the position
	rowOverhead  = 16                           // of its encoding, at most
	followMax    = 2048                         // keys of the journal, which have to fit into a [Drop]
	looksMax     = 64 << 10                     // rows that are looked at, of whatever slot
)

// View is a consistent view of a group that shows hidden rows, too.
type View interface {
	fsm.Reader
	Index() uint64 // of the last log entry that it contains
}

// Source reads what the commands of a move carry.
type Source struct {
	View    View
	Group   uint32
	Holding *fsm.SlotOwnership // as the view has it
}

// Page is the next [Import] of a copy.
type Page struct {
	Import
	Bytes    int      // of its rows
	Copied   int      // of those that are no changes
	Followed []string // the keys of the journal that it takes care of
	Current  bool     // the journal has no more
	Complete bool     // with it the target has the slots as the view shows them
	Empty    bool     // it would change nothing
}

func (p *Page) add(key, val []byte) bool {
	size := len(key) + len(val) + rowOverhead
	if len(p.Rows) == rowsMax || len(p.Rows) > 0 && p.Bytes+size > pageBytesMax {
		return false
	}
	p.Rows = append(p.Rows, Row{slices.Clone(key), slices.Clone(val)})
	p.Bytes += size
	return true
}

// Page reads the page behind a position: first the rows that have changed since they were copied, so that a deletion does not wait
// for the end of the copy, and then about copyBytes of further rows.
func (s Source) Page(at Position, copyBytes int) (Page, error) {
	p := Page{Import: Import{Move: s.Holding.Move, To: at}}
	p.To.Pages, p.To.Index = at.Pages+1, s.View.Index()
	var err error
	if p.Current, err = s.follow(&p); err != nil {
		return p, err
	}
	changes := p.Bytes
	p.To.Row, err = s.scan(fsm.RangesOf(s.Group, &s.Holding.Slots), at.Row, func(key, val []byte) (bool, error) {
		if p.Bytes-changes >= copyBytes {
			return false, nil
		}
		moves, err := s.moves(key)
		return !moves || p.add(key[fsm.GroupBytes:], val), err
	})
	p.Copied = p.Bytes - changes
	p.Complete = p.Current && AtEnd(p.To.Row)
	p.Empty = len(p.Followed) == 0 && bytes.Equal(p.To.Row, at.Row)
	return p, err
}

// follow adds the rows that the journal names, and reports whether it has come to its end.
func (s Source) follow(p *Page) (current bool, err error) {
	from := fsm.JournalKey(nil, s.Group, 0)
	if len(p.To.Journal) > 0 {
		from = inGroup(s.Group, p.To.Journal)
	}
	notes, err := s.journal(from, followMax)
	if err != nil {
		return false, err
	}
	added := make(map[string]bool)
	for _, note := range notes {
		if key := note[fsm.JournalKeyBytes:]; key < string(p.To.Row) && !added[key] { // the copy gets the others as they are by then
			val, _, err := s.View.Get(inGroup(s.Group, key))
			if err != nil || !p.add([]byte(key), val) {
				return false, err
			}
			added[key] = true
		}
		p.Followed = append(p.Followed, note[fsm.GroupBytes:])
		p.To.Journal = append([]byte(note[fsm.GroupBytes:]), 0)
	}
	return len(notes) < followMax, nil
}

// journal reads keys of the journal.
func (s Source) journal(from []byte, most int) (notes []string, err error) {
	err = s.View.Scan(from, fsm.JournalKey(nil, s.Group, math.MaxUint64), false, func(key, _ []byte) (bool, error) {
		notes = append(notes, string(key))
		return len(notes) < most, nil
	})
	return notes, err
}

// JournalOver reports whether the journal has more than some rows.
func (s Source) JournalOver(most int) (over bool, err error) {
	err = s.View.Scan(fsm.JournalKey(nil, s.Group, 0), fsm.JournalKey(nil, s.Group, math.MaxUint64), false, func(_, _ []byte) (bool, error) {
		most--
		return most >= 0, nil
	})
	return most < 0, err
}

func (s Source) moves(key []byte) (bool, error) {
	slot, moves, err := fsm.SlotOfRow(key[fsm.GroupBytes:])
	return moves && s.Holding.Slots.Has(slot), err
}

// AtEnd reports whether a scan that is to go on at a key has seen all rows.
func AtEnd(next []byte) bool { return len(next) > 0 && next[0] == fsm.AreaEnd }

// scan offers the rows of some ranges to take, from a key on, until it refuses one or enough were looked at. It gives the key at which
// to go on. Both keys are without the group.
func (s Source) scan(ranges []fsm.Range, from []byte, take func(key, val []byte) (bool, error)) (next []byte, err error) {
	start, looks := inGroup(s.Group, from), 0
	for _, r := range ranges {
		if bytes.Compare(r.Upper, start) <= 0 {
			continue
		}
		if bytes.Compare(r.Lower, start) < 0 {
			r.Lower = start
		}
		err = s.View.Scan(r.Lower, r.Upper, false, func(key, val []byte) (taken bool, err error) {
			if looks++; looks <= looksMax {
				taken, err = take(key, val)
			}
			if !taken {
				next = slices.Clone(key[fsm.GroupBytes:])
			}
			return taken, err
		})
		if err != nil || next != nil {
			return next, err
		}
	}
	return []byte{fsm.AreaEnd}, nil
}

// Count adds some rows of the slots to sum, from a key on, and gives the key at which to go on. It verifies their checksums.
func (s Source) Count(sum *Sum, from []byte) (next []byte, err error) {
	return s.scan(fsm.RangesOf(s.Group, &s.Holding.Slots), from, func(key, val []byte) (bool, error) {
		moves, err := s.moves(key)
		if moves {
			val, err = fsm.VerifyChecksum(key, val)
			sum.add(key[fsm.GroupBytes:], val)
		}
		return true, err
	})
}

// Recount turns the sum of an older view into that of this one, by the journal.
func (s Source) Recount(sum *Sum, older View) error {
	notes, err := s.journal(fsm.JournalKey(nil, s.Group, older.Index()+1), math.MaxInt)
	if err != nil {
		return err
	}
	counted := make(map[string]bool)
	for _, note := range notes {
		name := note[fsm.JournalKeyBytes:]
		if counted[name] {
			continue
		}
		counted[name] = true
		key := inGroup(s.Group, name)
		content, ok, err := open(older, key)
		if ok {
			sum.remove(key[fsm.GroupBytes:], content)
		}
		if err == nil {
			content, ok, err = open(s.View, key)
		}
		if err != nil {
			return err
		}
		if ok {
			sum.add(key[fsm.GroupBytes:], content)
		}
	}
	return nil
}

// Leftovers reads the next rows that a group has to drop, from a key on, and gives the key at which to go on.
func (s Source) Leftovers(from []byte, most int) (c Drop, next []byte, err error) {
	ranges := []fsm.Range{{Lower: moveKey(s.Group, 0), Upper: moveKey(s.Group, 0xff)}}
	if s.Holding.HidesSlots() {
		ranges = append(ranges, fsm.RangesOf(s.Group, &s.Holding.Slots)...)
		slices.SortFunc(ranges, func(a, b fsm.Range) int { return bytes.Compare(a.Lower, b.Lower) })
	}
	c.Move = s.Holding.Move
	size := 0
	next, err = s.scan(ranges, from, func(key, _ []byte) (bool, error) {
		if len(c.Keys) >= min(most, rowsMax) || size+len(key)+rowOverhead > pageBytesMax {
			return false, nil
		}
		if s.Holding.Hides(key) {
			c.Keys = append(c.Keys, string(key[fsm.GroupBytes:]))
			size += len(key) + rowOverhead
		}
		return true, nil
	})
	return c, next, err
}
