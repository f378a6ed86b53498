package conv

import (
	"cmp"
	"fmt"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// probe applies [Probe] by incrementing a per-group counter.
func (m *Machine) probe(*Probe) (fsm.Result, error) {
	var n rows.Number
	key := rows.GroupKey(m.tx.Group, 'T', "")
	_, err := rows.Get(m.tx.W, key, &n)
	n++
	return fsm.Result{Data: fmt.Append(nil, n)}, cmp.Or(err, m.put(key, &n))
}
