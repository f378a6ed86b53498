package user

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/wire"
)

// This file stores and reads scheduled messages and reminders, which require feature level 6 (ADR 0130). Their commands are in
// scheduling.go.

const (
	kindScheduled byte = 0x44 // ‖ ID; the row without an ID counts the others
	kindFinished  byte = 0x45 // ‖ ID; a sent or canceled item, kept so that a retry does not create it again

	aboutScheduled byte = 120

	scheduledPageBytesSoft = 256 << 10
)

// Grant describes the credential that last saved a scheduled item.
type Grant struct {
	Session  uint64 // the epoch of the session or API key; 0 for another token
	NoDirect bool   // it may not start a direct conversation
	Confined bool   // it has only the access of a guest; requires feature level 7
}

// Walk implements [fsm.Walker].
func (g *Grant) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &g.Session, math.MaxUint64)
	fsm.Bool(f, 2, &g.NoDirect)
	fsm.Bool(f, 3, &g.Confined)
}

// ScheduledItem is the row of a scheduled message or a reminder.
type ScheduledItem struct {
	chat.Scheduled
	Grant    Grant
	NextMS   int64  // the item's place in the index; 0 if nothing is left to do
	Attempts int    // the claims since the item was saved or has failed
	Guest    bool   // the user was a guest at the latest claim, or Grant is confined
	NoticeMS int64  // its number in the record [ScheduledNotices], or 0; requires feature level 7
	Order    uint64 // its place among the messages with the same conversation and due time; requires feature level 8
}

// Walk implements [fsm.Walker].
func (s *ScheduledItem) Walk(f *fsm.Codec) {
	fsm.One(f, 1, (*content)(&s.Scheduled)) // first, because decoding it clears the other fields
	fsm.Text(f, 2, &s.ID)
	fsm.Uint(f, 3, &s.Version, wire.RefMax)
	fsm.Text(f, 4, &s.State)
	fsm.Uint(f, 5, &s.Seq, wire.RefMax)
	fsm.One(f, 6, (*failure)(&s.Failure))
	fsm.One(f, 7, &s.Grant)
	fsm.Uint(f, 8, &s.NextMS, math.MaxInt64)
	fsm.Uint(f, 9, &s.Attempts, math.MaxInt32)
	fsm.Bool(f, 10, &s.Guest)
	fsm.Uint(f, 11, &s.NoticeMS, math.MaxInt64)
	fsm.Uint(f, 12, &s.Order, math.MaxUint64)
}

// content encodes the fields of an item that its user chooses.
type content chat.Scheduled

// Walk implements [fsm.Walker].
func (c *content) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Kind)
	fsm.Uint(f, 2, &c.DueMS, math.MaxInt64)
	fsm.Text(f, 3, &c.Conv)
	fsm.Uint(f, 4, &c.Target, wire.RefMax)
	fsm.Text(f, 5, &c.Text)
	fsm.Bool(f, 6, &c.ThreadOnly)
	fsm.Text(f, 7, &c.ContentType)
	fsm.Texts(f, 8, &c.Mentions, chat.MentionsMax)
	fsm.Text(f, 9, &c.Everyone)
	fsm.Text(f, 10, &c.Preview)
	fsm.Text(f, 11, &c.Data)
}

type failure chat.ScheduledFailure

// Walk implements [fsm.Walker].
func (e *failure) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &e.Code)
	fsm.Text(f, 2, &e.Detail)
	fsm.Text(f, 3, &e.Reason)
	fsm.Uint(f, 4, &e.Args.Limit, math.MaxInt64)
	fsm.Uint(f, 5, &e.Args.UntilMS, math.MaxInt64)
	fsm.Text(f, 6, &e.Args.User)
	fsm.Text(f, 7, &e.Args.Text)
}

// ReadScheduled decodes the result of a [SaveScheduled] or a [ClaimScheduled]. The ID is empty if a claim left nothing to do.
func ReadScheduled(data []byte) (ScheduledItem, error) { return readRow[ScheduledItem](data) }

// MessageID returns the client ID with which every attempt sends the message. It is a version 7 UUID of the due time, so a conversation
// either remembers it or rejects it as too old. It is the same in a restored cluster.
func (s *ScheduledItem) MessageID() chat.ClientID {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64([]byte(s.ID), s.Version))
	id := chat.ClientID(append(binary.BigEndian.AppendUint64(nil, uint64(s.DueMS))[2:], sum[:10]...))
	id[6], id[8] = id[6]&0x0f|0x70, id[8]&0x3f|0x80
	return id
}

// Unsent reports whether the item is pending or being sent.
func (s *ScheduledItem) Unsent() bool {
	return s.State == chat.ScheduledPending || s.State == chat.ScheduledSending
}

func (s *ScheduledItem) finished() bool {
	return s.State == chat.ScheduledSent || s.State == chat.ScheduledCanceled
}

func (s *ScheduledItem) key(group uint32, u chat.UserID) []byte {
	if s.finished() {
		return userKey(group, u, kindFinished, s.ID)
	}
	return userKey(group, u, kindScheduled, s.ID)
}

// findScheduled reads an item, which may be finished. Its ID is empty if it does not exist.
func findScheduled(r fsm.Reader, group uint32, u chat.UserID, id string) (ScheduledItem, error) {
	s, ok, err := find[ScheduledItem](r, userKey(group, u, kindScheduled, id))
	if !ok && err == nil {
		s, _, err = find[ScheduledItem](r, userKey(group, u, kindFinished, id))
	}
	return s, err
}

// allScheduled reads a user's items of the kind kindScheduled or kindFinished.
func allScheduled(r fsm.Reader, group uint32, u chat.UserID, kind byte) (all []ScheduledItem, err error) {
	err = each(r, group, u, kind, "\x00", func(_ string, val []byte) (bool, error) {
		s, err := ReadScheduled(val)
		all = append(all, s)
		return true, err
	})
	return all, err
}

// SelectScheduled returns those of a user's listed items that keep accepts, sorted by due time, Order and ID. It may change them.
func SelectScheduled(r fsm.Reader, group uint32, u chat.UserID, keep func(*ScheduledItem) bool) (kept []ScheduledItem, err error) {
	err = each(r, group, u, kindScheduled, "\x00", func(_ string, val []byte) (bool, error) {
		s, err := ReadScheduled(val)
		if err == nil && keep(&s) {
			kept = append(kept, s)
		}
		return true, err
	})
	slices.SortStableFunc(kept, func(a, b ScheduledItem) int {
		return cmp.Or(cmp.Compare(a.DueMS, b.DueMS), cmp.Compare(a.Order, b.Order))
	})
	return kept, err
}

// replaceScheduled replaces an item together with its index row, and keeps the count. An item without an ID stands for none.
func (in *change) replaceScheduled(old, next *ScheduledItem) (err error) {
	added := 0
	if old.ID != "" {
		err = in.W.Delete(old.key(in.Group, in.User))
		if old.NextMS != 0 {
			err = errors.Join(err, in.W.Delete(old.timer(in.User).key(in.Group)))
		}
		if !old.finished() {
			added--
		}
	}
	if next.ID != "" {
		err = errors.Join(err, set(in.W, next.key(in.Group, in.User), fsm.Write(nil, *next)))
		if next.NextMS != 0 {
			err = errors.Join(err, set(in.W, next.timer(in.User).key(in.Group), []byte(next.Conv)))
		}
		if !next.finished() {
			added++
		}
	}
	if err != nil || added == 0 {
		return err
	}
	key := in.key(kindScheduled, "")
	n, err := findCount(in.W, key)
	if n += uint64(added); n == 0 {
		return errors.Join(err, in.W.Delete(key))
	}
	return errors.Join(err, set(in.W, key, fsm.Write(nil, count{n})))
}

// dropScheduled deletes all items of a deleted user.
func (in *change) dropScheduled() error {
	listed, listedErr := allScheduled(in.W, in.Group, in.User, kindScheduled)
	finished, err := allScheduled(in.W, in.Group, in.User, kindFinished)
	err = errors.Join(listedErr, err)
	for _, s := range append(listed, finished...) {
		err = errors.Join(err, in.replaceScheduled(&s, new(ScheduledItem)))
	}
	return err
}

// Timer is a row of the index that orders a Raft group's items by the time at which they next need attention.
type Timer struct {
	NextMS int64
	User   chat.UserID
	ID     string
	Conv   chat.ConvID // the row's value
}

func (s *ScheduledItem) timer(u chat.UserID) Timer { return Timer{s.NextMS, u, s.ID, s.Conv} }

func (t Timer) key(group uint32) []byte {
	key := binary.BigEndian.AppendUint64(fsm.AppendPrefix(nil, group, fsm.AreaTimer), uint64(t.NextMS))
	return append(append(append(key, t.User...), 0), t.ID...)
}

// EachTimer calls fn for the timers that have expired at untilMS, earliest first, until it returns false. It reads no other rows.
func EachTimer(r fsm.Reader, group uint32, untilMS int64, fn func(Timer) bool) error {
	const timeAt, idBytes = fsm.GroupBytes + 1, 36
	return scanRows(r, Timer{}.key(group), Timer{NextMS: untilMS + 1}.key(group), func(key, val []byte) (bool, error) {
		idAt := len(key) - idBytes
		if idAt <= timeAt+8 {
			return false, invariant.Broken("the key of a scheduled item's timer is too short", "key", key)
		}
		return fn(Timer{int64(binary.BigEndian.Uint64(key[timeAt:])), chat.UserID(key[timeAt+8 : idAt-1]), string(key[idAt:]), chat.ConvID(val)}), nil
	})
}

// ScheduledQuery asks for a page of a user's listed items in the order of their IDs, or for one item, which may be finished.
type ScheduledQuery struct {
	User  chat.UserID
	After chat.ClientID
	Only  chat.ClientID
}

// Walk implements [fsm.Walker].
func (q *ScheduledQuery) Walk(f *fsm.Codec) {
	fsm.ID(f, 1, &q.After)
	fsm.ID(f, 2, &q.Only)
}

// ScheduledPage is the response to a [ScheduledQuery].
type ScheduledPage struct {
	Items []ScheduledItem
	More  bool
}

// Walk implements [fsm.Walker].
func (p *ScheduledPage) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &p.Items, chat.ScheduledMax, (*ScheduledItem).Walk)
	fsm.Bool(f, 2, &p.More)
}

// Request encodes the query.
func (q ScheduledQuery) Request() ([]byte, error) {
	b, err := request(aboutScheduled, string(q.User), wire.Linearizable, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (ScheduledQuery) Decode(b []byte) (ScheduledPage, error) { return fsm.Read[ScheduledPage](b) }

func answerScheduled(dst []byte, r fsm.Reader, group uint32, u chat.UserID, query []byte) ([]byte, error) {
	q, err := fsm.Read[ScheduledQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	var page ScheduledPage
	if !q.Only.IsZero() {
		s, err := findScheduled(r, group, u, q.Only.String())
		if s.ID != "" {
			page.Items = append(page.Items, s)
		}
		return fsm.Write(dst, page), err
	}
	size := 0
	err = each(r, group, u, kindScheduled, q.After.String(), func(_ string, val []byte) (bool, error) {
		if page.More = size >= scheduledPageBytesSoft; page.More {
			return false, nil
		}
		s, err := ReadScheduled(val)
		page.Items, size = append(page.Items, s), size+len(val)
		return true, err
	})
	return fsm.Write(dst, page), err
}

// VerifyScheduled checks that a Raft group's timers and counts agree with its scheduled items.
func VerifyScheduled(r fsm.Reader, group uint32) error {
	// The rows cannot be looked up during a scan and may not fit in memory, so the two sides are compared by order-independent checksums.
	var sum uint64
	hash := func(t Timer) uint64 { return indexChecksum(append(t.key(group), t.Conv...)) }
	var owner Account
	var uncounted int64
	err := scanArea(r, group, fsm.AreaUser, func(key, val []byte) (err error) {
		switch kind, name := cutKind(key); {
		case kind == kindAccount && uncounted == 0:
			owner, err = readRow[Account](val)
		case kind == kindScheduled && name == "":
			n, err := readCount(val)
			uncounted -= int64(n)
			return err
		case kind == kindScheduled, kind == kindFinished:
			s, err := ReadScheduled(val)
			if s.NextMS != 0 {
				sum += hash(s.timer(owner.User))
			}
			if kind == kindScheduled {
				uncounted++
			}
			return err
		}
		return err
	})
	if err == nil && uncounted != 0 {
		return invariant.Broken("the count of a user's scheduled items is wrong", "user", owner.User)
	}
	err = cmp.Or(err, EachTimer(r, group, math.MaxInt64-1, func(t Timer) bool {
		sum -= hash(t)
		return true
	}))
	if err == nil && sum != 0 {
		return invariant.Broken("the index of due times does not match the scheduled items", "group", group)
	}
	return err
}

func indexChecksum(row []byte) uint64 {
	h := sha256.Sum256(row)
	return binary.BigEndian.Uint64(h[:])
}
