package membership

import (
	"context"
	"fmt"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// TellMissing logs, for each unreachable cluster node, the reason and what to do about it.
func (a *Agent) TellMissing(ctx context.Context) {
	f := a.finder
	missing := f.missing()
	var wg sync.WaitGroup
	for i := range missing[:min(len(missing), askMax)] {
		wg.Go(func() {
			m := &missing[i]
			why := f.whyMissing(ctx, m)
			if ctx.Err() == nil {
				f.log.Warn("cannot reach a cluster node", "node", m.ID, "peer", m.Peer, "reason", why)
			}
		})
	}
	wg.Wait()
}

func (f *peerResolver) whyMissing(ctx context.Context, m *shard.Node) string {
	const elsewhere = " (if the node has moved, pass its new address with --peer)"
	short, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	met, err := f.meet(short, m.Peer, f.epoch())
	switch {
	case err == nil && met.ID != m.ID:
		return fmt.Sprintf("the address now belongs to node %s%s", met.ID, elsewhere)
	case err == nil:
		return "the node is reachable again"
	case chat.CodeOf(err) == chat.WrongClust:
		return "the address now belongs to a node of another cluster" + elsewhere
	}
	return f.diagnose(ctx, m.Peer).Msg + elsewhere
}
