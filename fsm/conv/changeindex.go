package conv

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
)

// enableChanges applies [changes.SetEnabled].
func (m *Machine) enableChanges(c *changes.SetEnabled) (fsm.Result, error) {
	return m.changeIndex.SetEnabled(m.tx, c)
}

// trimChanges applies [changes.Trim].
func (m *Machine) trimChanges(c *changes.Trim) (fsm.Result, error) {
	return m.changeIndex.Trim(m.tx, c)
}
