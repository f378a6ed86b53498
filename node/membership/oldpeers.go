package membership

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/shard"
)

// refuseOldPeers returns a permanent error if a node that is too old for this version is running. This node would reject its requests, so
// it must not take part in Raft, where it could become the leader for that node's users.
func (a *Agent) refuseOldPeers(ctx context.Context, m *shard.Map) error {
	if fsm.Level(m.Level) >= fsm.LevelServed {
		return nil // every member supports that level
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var asking errgroup.Group
	for _, n := range m.Nodes {
		if n.ID == a.own.ID {
			continue
		}
		asking.Go(func() error {
			s, err := a.Pool.Status(ctx, n.ID)
			if err == nil && fsm.Level(s.Level) < fsm.LevelServed { // a silent node may have been stopped for the upgrade
				return permanent.Error(fmt.Errorf("node %s runs chatnode %s, but %s. This node still starts with its previous version", n.ID, s.Version, fsm.TooOldAdvice))
			}
			return nil
		})
	}
	return asking.Wait()
}
