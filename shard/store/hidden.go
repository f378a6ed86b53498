package store

import "github.com/chatnode/chatnode/fsm"

// While slots move, a group has rows that are not its own yet, or not any more. Views leave them out, so that no reader can forget
// to. Batches and snapshots have all rows.

// Holding says which slots the group serves as of this view; nil for one that never took part in a move.
func (v *View) Holding() *fsm.SlotOwnership { return v.mem.holding }

// ShowHidden makes the view show the rows that [fsm.SlotOwnership.Hides], too.
func (v *View) ShowHidden() { v.hides = nil }

// visible wraps fn so that it gets no hidden row.
func (v *View) visible(fn func(k, v []byte) (bool, error)) func(k, v []byte) (bool, error) {
	return func(key, val []byte) (bool, error) {
		if v.hides.Hides(key) {
			return true, nil
		}
		return fn(key, val)
	}
}

func (g *GroupState) readHolding() (h *fsm.SlotOwnership, err error) {
	key := fsm.HoldingKey(uint32(g.id))
	err = g.s.readRow(key, func(val []byte) (err error) {
		h, err = fsm.DecodeHolding(key, val)
		return err
	})
	return h, err
}
