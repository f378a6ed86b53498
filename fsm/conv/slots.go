package conv

import (
	"cmp"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

var _ fsm.SlotPart = (*Machine)(nil)

// SlotsChanged implements [fsm.SlotPart].
func (m *Machine) SlotsChanged(tx *fsm.Tx, c fsm.SlotChange) error {
	m.tx = tx
	m.changeIndex.Invalidate(tx)
	if err := m.trackingChanged(); err != nil {
		return err
	}
	switch c.Step {
	case fsm.Activated:
		return cmp.Or(m.countFilesOf(c.Slots, +1), m.listingsMoved(c.Slots), m.restartAuthorBackfill(c))
	case fsm.Released:
		m.hot.forget(c.Slots) // the cached state would be stale if the slots moved back
		return cmp.Or(m.countFilesOf(c.Slots, -1), m.listingsMoved(c.Slots))
	}
	return nil
}

// countFilesOf adds the files of the given slots (hash ranges of conversation IDs) to the Raft group's storage usage counters,
// or subtracts them if sign is negative. It does not change the per-conversation counters, because those counters move together
// with their slots.
func (m *Machine) countFilesOf(slots *shard.SlotSet, sign int64) error {
	byUser := make(map[chat.UserID]rows.Usage) // a slot can have millions of files, but far fewer uploaders; "" is the group's total
	err := fsm.ScanSlots(m.tx.W, m.tx.Group, fsm.AreaFile, slots, func(key, val []byte) error {
		f, err := rows.DecodeFile(key, val)
		if err != nil {
			return err
		}
		m.fileChanged(f.Key)
		for _, user := range [...]chat.UserID{"", f.By} {
			sum := byUser[user]
			sum.Add(f.Usage(), +1)
			byUser[user] = sum
		}
		return nil
	})
	for _, user := range slices.Sorted(maps.Keys(byUser)) {
		if err == nil {
			err = m.countIn(byUser[user], sign, rows.UsageKey(m.tx.Group, rows.UsageOfUser, user))
		}
	}
	return err
}

// forget evicts the conversations of the given slots (hash ranges of conversation IDs) from the cache.
func (c *cache) forget(slots *shard.SlotSet) {
	all := c.all
	c.slots, c.all, c.hand = nil, nil, 0
	for _, h := range all {
		if slots.Has(shard.SlotOf(string(h.ID))) {
			c.ids.Release(&h.ids)
		} else {
			c.put(h)
		}
	}
}
