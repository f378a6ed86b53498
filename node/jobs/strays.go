package jobs

import (
	"context"
	"errors"
	"sync"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// strays are the objects that this node may have written without a log knowing it, as when their slot moved during the write. The
// audit of the slot's new leader does not see one that arrives after it.
type strays struct {
	mu   sync.Mutex // guards keys; taken alone
	keys map[rows.FileKey]struct{}
}

// add notes an object whose write has ended. Those beyond what one read takes are left to the audit.
func (s *strays) add(key rows.FileKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.keys) < reads.FatesMax {
		s.keys[key] = struct{}{}
	}
}

// take removes all objects, and returns them by their present groups.
func (s *strays) take(m *shard.Map) map[shard.GroupID][]rows.FileKey {
	s.mu.Lock()
	defer s.mu.Unlock()
	byGroup := map[shard.GroupID][]rows.FileKey{}
	for key := range s.keys {
		g := m.GroupOf(shard.Slot(key.Slot()))
		byGroup[g] = append(byGroup[g], key)
	}
	clear(s.keys)
	return byGroup
}

// deleteStrays follows each stray until its row names the object, or its file is gone. It proposes nothing to the file's group: a
// command that came between a write or deletion of that group's leader and its own command could leave a row without an object.
func (b *Bucket) deleteStrays(ctx context.Context, s *strays) (failed error) {
	for g, keys := range s.take(b.Map()) {
		fates, err := b.Fates(ctx, g, keys)
		for i, key := range keys {
			if err == nil && fates[i].Gone {
				if err = b.claim(ctx); err == nil {
					err = b.Store.Delete(ctx, key)
				}
			}
			if err != nil || !fates[i].Gone && !fates[i].InBucket {
				s.add(key)
			}
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
