package user

import (
	"github.com/chatnode/chatnode/fsm"
)

var _ fsm.SlotPart = Machine{}

// SlotsChanged implements [fsm.SlotPart]. When slots arrive or leave, it updates the group's count of push subscriptions and
// notifies the [Watcher] about each affected user.
func (m Machine) SlotsChanged(tx *fsm.Tx, c fsm.SlotChange) error {
	if c.Step != fsm.Activated && c.Step != fsm.Released {
		return nil
	}
	m.watched.slotsChanged(tx, c)
	targets := 0
	err := fsm.ScanSlots(tx.W, tx.Group, fsm.AreaUser, c.Slots, func(key, _ []byte) error {
		switch kind, _ := cutKind(key); {
		case kind == kindTarget:
			targets++
		case kind == kindAccount && m.watched.watcher != nil:
			m.watched.watcher.Changed(Place(key[placeAt:]), tx.Index)
		}
		return nil
	})
	if err != nil || targets == 0 {
		return err
	}
	if c.Step == fsm.Released {
		targets = -targets
	}
	return (&change{Tx: tx}).countTargets(targets)
}
