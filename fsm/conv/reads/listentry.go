package reads

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/shard"
)

// ListEntries returns the current list index entries of a user for the given slots, without their versions.
func ListEntries(r fsm.Reader, group uint32, user chat.UserID, slots *shard.SlotSet) (map[shard.Slot]listindex.Entry, error) {
	var items []*Listed
	err := eachMark(r, group, user, func(conv []byte, k rows.Mark) {
		if slots.Has(shard.SlotOfBytes(conv)) {
			items = append(items, listedOf(chat.ConvID(conv), &k))
		}
	})
	if err == nil {
		err = readHeads(r, group, user, items)
	}
	entries := make(map[shard.Slot]listindex.Entry)
	for _, c := range items {
		slot := shard.SlotOf(string(c.Conv))
		e := entries[slot]
		if e.Active = e.Active || c.active; e.Active {
			e.Summary = listindex.Summary{}
		} else {
			c.addTo(&e.Summary)
		}
		entries[slot] = e
	}
	return entries, err
}

// addTo adds a dormant conversation to a summary.
func (c *Listed) addTo(s *listindex.Summary) {
	if c.NewAfter(0) {
		ms := max(c.TimeMS, 1)
		s.NewestMS, s.OldestMS = max(s.NewestMS, ms), min(cmp.Or(s.OldestMS, ms), ms)
	}
	s.Blocks = s.Blocks || c.Flags&rows.Blocks != 0
	if c.Role == chat.NoRole || c.Flags&rows.Hidden != 0 {
		return
	}
	unread := c.Unread()
	s.Unread += unread
	if chat.IsPrivate(c.Conv) {
		s.Sealed += unread
	}

	// Only the plain cases are counted here. Package push evaluates the others from the row.
	recountMS := int64(0)
	switch {
	case c.mentioned || len(c.calls) > 0 || c.Threads > 0 || c.Answer != 0:
		recountMS = max(c.MutedUntilMS, 1)
	case unread == 0 || c.Notify.In(c.card.Kind, chat.NotifyAll) != chat.NotifyAll:
	case c.MutedUntilMS != 0:
		recountMS = c.MutedUntilMS
	case c.Notify.In(c.card.Kind, chat.NotifyNone) == chat.NotifyAll:
		s.Badge += unread
	default:
		s.GroupBadge += unread
	}
	if recountMS != 0 {
		s.RecountMS = min(cmp.Or(s.RecountMS, recountMS), recountMS)
	}
}

// ScanMemberships calls fn with the user and the slot of up to `most` read state rows, starting at the key `from`, which is nil at first.
// It returns the key at which to continue, or nil at the end.
func ScanMemberships(r fsm.Reader, group uint32, from []byte, most int, fn func(user []byte, slot shard.Slot)) (next []byte, err error) {
	if from == nil {
		from = fsm.AppendPrefix(nil, group, fsm.AreaMark)
	}
	err = r.Scan(from, fsm.AppendPrefix(nil, group, fsm.AreaMark+1), false, func(key, _ []byte) (bool, error) {
		if most--; most < 0 {
			next = append(next, key...)
			return false, nil
		}
		user, conv, ok := fsm.CutUser(key[fsm.GroupBytes+1:])
		if !ok {
			return false, rows.Corrupt(opFeed, "the key of a read state row is malformed")
		}
		fn(user, shard.SlotOfBytes(conv))
		return true, nil
	})
	return next, err
}
