package reconcile

import (
	"time"

	"github.com/chatnode/chatnode/shard"
)

// sweep schedules a check of all uploads that are not attached to a message. Uploads of Raft groups with no local replica have no
// attachment records on this node, so they are removed by age.
func (k *Keeper) sweep(m *shard.Map) {
	for _, key := range k.dir.Unsent() {
		if g := m.GroupOf(shard.Slot(key.Slot())); k.deps.Holds(g) {
			k.look(g, key.FileKey)
		} else {
			k.report(k.dir.DropIdle(key, time.Now().Add(-UnsentLife)))
		}
	}
}
