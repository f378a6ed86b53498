package quorum

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/files"
)

// migrateTimeout is the timeout for asking nodes outside the Raft group whether they have an upload.
const migrateTimeout = 2 * time.Second

// Migrate copies a user's upload to a Raft group's replicas if other nodes have received more of the upload, and reports whether it copied
// anything. Other nodes can have the upload when the conversation moved to the group after the upload started. The other nodes then discard
// their copies.
func (s *Replicator) Migrate(ctx context.Context, set, others []Replica, key files.Key, by chat.UserID) (bool, error) {
	have := s.statAll(ctx, others, key, by)
	if len(have) == 0 {
		return false, nil
	}
	best := slices.MaxFunc(have, func(a, b replicaState) int { return compareProgress(&a.value, &b.value) })
	u, err := s.stat(ctx, set, key, by, false)
	if err != nil || u.Exists() && (u.Upload != best.value.Upload || compareProgress(&u.State, &best.value) >= 0) {
		return false, err
	}
	u.State = best.value
	if _, err := u.replicateFrom(ctx, best.of, u.peers(u.have, &u.State)); err != nil {
		return false, err
	}
	for _, h := range have {
		_ = h.of.Discard(ctx, key, by) // on failure, the upload expires eventually
	}
	return true, nil
}

func compareProgress(a, b *files.State) int {
	switch {
	case a.Done == b.Done:
		return cmp.Compare(a.Checkpoint.Offset, b.Checkpoint.Offset)
	case a.Done:
		return 1
	}
	return -1
}

// statAll returns the nodes that have the user's upload. Nodes that do not respond within migrateTimeout are left out.
func (s *Replicator) statAll(ctx context.Context, nodes []Replica, key files.Key, by chat.UserID) []replicaState {
	ctx, cancel := context.WithTimeout(ctx, s.RoundTrip.Timeout(migrateTimeout))
	defer cancel()
	all := make([]replicaState, len(nodes))
	var asking sync.WaitGroup
	for i, r := range nodes {
		asking.Go(func() {
			if state, err := r.Stat(ctx, key, by, false); err == nil {
				all[i].of, all[i].value = r, state
			}
		})
	}
	asking.Wait()
	return slices.DeleteFunc(all, func(h replicaState) bool { return !h.value.Exists() || h.value.By != by })
}
