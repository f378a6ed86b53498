package reconcile

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// movedTimeout limits how long the reconciler keeps checking whether another Raft group has stored an upload. It is measured from the upload's
// last write, or from when it was last reserved for a message. After that time, the upload is removed only when it expires or its file is
// deleted.
const movedTimeout = 10 * time.Minute

// dropMoved removes uploads whose conversation has moved to a Raft group on other nodes, once those nodes have stored the content
// (invariant K6 in the package documentation).
func (rc *Reconciler) dropMoved(ctx context.Context) {
	for mono.Sleep(ctx, idlePause) {
		m := rc.deps.Map()
		if m == nil {
			continue
		}
		uploads := rc.dir.Finished(rc.deps.Clock.Now().Add(-movedTimeout))
		for key, u := range uploads {
			slot := shard.Slot(key.Slot())
			g := m.GroupOf(slot)
			if key.Preview || !settled(m, g, slot) || rc.deps.Holds(g) {
				continue
			}
			set, sum := rc.deps.Replicas(g), u.Checkpoint.Sum()
			if !storedAt(ctx, set, files.Copy{Key: key, Size: u.Length, Sum: sum}, u.By) {
				continue
			}
			if p, ok := uploads[files.Key{FileKey: key.FileKey, Preview: true}]; ok {
				if !storedAt(ctx, set, files.Copy{Key: p.Key, Size: p.Length, Sum: sum}, p.By) {
					continue
				}
				rc.report(rc.dir.Drop(p.Key))
			}
			rc.report(rc.dir.Drop(key))
		}
	}
}

// dropGoneElsewhere removes uploads whose files were deleted in a Raft group that has no replica on this node. It asks the group's leader,
// because the replicas' directories are ambiguous: a replica that deleted a file looks the same as one that has not received the upload
// yet.
func (rc *Reconciler) dropGoneElsewhere(ctx context.Context) {
	for mono.Sleep(ctx, idlePause) {
		m := rc.deps.Map()
		if m == nil {
			continue
		}
		uploads := map[shard.GroupID][]rows.FileKey{}
		for _, key := range rc.dir.Unsent() {
			g := m.GroupOf(shard.Slot(key.Slot()))
			uploads[g] = append(uploads[g], key.FileKey)
		}
		var groups sync.WaitGroup // concurrently, so that a group without a leader does not block the others
		for g, keys := range uploads {
			if !rc.deps.Holds(g) {
				groups.Go(func() { rc.dropGone(ctx, g, keys) })
			}
		}
		groups.Wait()
	}
}

func (rc *Reconciler) dropGone(ctx context.Context, g shard.GroupID, all []rows.FileKey) {
	for keys := range slices.Chunk(all, reads.FatesMax) {
		fates, err := rc.deps.Fates(ctx, g, keys)
		if err != nil {
			rc.deps.Logger.Debug("cannot clean up the uploads of a Raft group that has no replica on this node; will retry", "group", g, "err", err)
			return
		}
		for i, fate := range fates {
			if fate.Gone {
				rc.report(rc.dir.Drop(files.Key{FileKey: keys[i]}))
				rc.report(rc.dir.Drop(files.Key{FileKey: keys[i], Preview: true}))
			}
		}
	}
}

// storedAt reports whether every replica in `set` stores the file c under its final name rather than as an upload. The final name shows
// that a sent message references the file.
func storedAt(ctx context.Context, set []quorum.Replica, c files.Copy, by chat.UserID) bool {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	for _, r := range set {
		if state, err := r.Stat(ctx, c.Key, by, false); err != nil || state.Exists() {
			return false
		}
		body, err := r.Open(ctx, c, 0, 0)
		if err != nil {
			return false
		}
		body.Close()
	}
	return len(set) > 0
}
