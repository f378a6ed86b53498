package reconcile

import (
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// sweep schedules a check of all uploads that are not attached to a message. Uploads of Raft groups with no local replica have no
// attachment records on this node, so they are removed by age.
func (rc *Reconciler) sweep(m *shard.Map) {
	for _, key := range rc.dir.Unsent() {
		if g := m.GroupOf(shard.Slot(key.Slot())); rc.deps.Holds(g) {
			rc.schedule(g, key.FileKey)
		} else {
			rc.report(rc.dir.DropIdle(key, rc.deps.Clock.Expiry().Add(-files.UnsentTTL)))
		}
	}
}
