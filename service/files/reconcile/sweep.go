package reconcile

import (
	"time"

	"github.com/chatnode/chatnode/shard"
)

// sweep has the uploads looked at that nobody has sent. Those of groups that are elsewhere have no rows here, and go by their age.
func (k *Keeper) sweep(m *shard.Map) {
	for _, key := range k.dir.Unsent() {
		if g := m.GroupOf(shard.Slot(key.Slot())); k.deps.Holds(g) {
			k.look(g, key.FileKey)
		} else {
			k.report(k.dir.DropIdle(key, time.Now().Add(-UnsentLife)))
		}
	}
}
