package store

import "github.com/chatnode/chatnode/fsm"

// During a slot move, a group stores rows that it does not own yet or no longer owns. Views filter these rows out, so
// that individual readers do not have to. Batches and snapshots include all rows.

// Holding returns the group's slot ownership as of this view, or nil if the group has never been involved in a slot
// move.
func (v *View) Holding() *fsm.SlotOwnership { return v.mem.holding }

// ShowHidden makes the view include the rows that [fsm.SlotOwnership.Hides] would hide.
func (v *View) ShowHidden() { v.hides = nil }

// visible wraps fn so that fn is not called for rows of slots that the group does not own.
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
