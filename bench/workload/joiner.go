package workload

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// joiners is the number of users who join their first conversation during the faults.
const joiners = 24

// addJoiners adds new users to conversations until ctx ends. Each user first reads an empty conversation list, for which the Raft groups
// skip the read. The final lists then show whether every group has noticed its new members, whatever faults occurred.
func (l *Workload) addJoiners(ctx context.Context) {
	random := rand.New(rand.NewPCG(l.cfg.Seed, 3000))
	for i := 0; i < joiners && mono.Sleep(ctx, l.cfg.Load/(joiners+1)); i++ {
		r := &reader{l: l, user: fmt.Sprint("joiner", i), device: device, as: l.Operator}
		r.as.Token = launch.Token(l.c.Secret, r.user, "")
		if nodes := l.c.serving(); len(nodes) > 0 {
			_, _ = r.sync(ctx, nodes[random.IntN(len(nodes))].URL, synced{}, true) // a read without a response proves nothing
		}
		(&guest{l: l, user: r.user, conv: l.convs[random.IntN(len(l.convs))]}).admit(ctx, true)
		l.readers = append(l.readers, r)
	}
}
