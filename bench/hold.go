package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// healMax is how long a cluster may take to become healthy after a process exits. It is generous because the workload measures
// connections, possibly on a busy machine.
const healMax = 10 * time.Minute

// hold keeps the connections open for w.Hold and counts disconnects. After a third of the time, it kills the node that leads
// the most Raft groups. After two thirds, it restarts a front-end that has none of the connections.
func (w Connections) hold(ctx context.Context, r *Run, clients []*client.Client) error {
	serving := r.Target.Frontends[0]
	r.say("holding %d connections until %s", len(clients), time.Now().Add(w.Hold).Format(time.TimeOnly))
	made := connects(clients)
	begin, before := time.Now(), launch.Used([]int{serving.PID()}, r.Target.Dir)
	for _, disturb := range []func(context.Context, *target.Target) error{killLeader, restartFrontend} {
		if !mono.Sleep(ctx, w.Hold/3) {
			return ctx.Err()
		}
		if err := disturb(ctx, r.Target); err != nil {
			return err
		}
		r.say("%d connections lost so far", connects(clients)-made)
	}
	if !mono.Sleep(ctx, w.Hold-time.Since(begin)) {
		return ctx.Err()
	}
	after := launch.Used([]int{serving.PID()}, r.Target.Dir)
	res := r.result(ctx, "hold", fmt.Sprintf("%d connections of a front-end", len(clients)), map[string]any{"connections": len(clients)})
	res.Seconds, res.Count = time.Since(begin).Seconds(), int64(len(clients))
	if err := r.use(&res, after.Sub(before)); err != nil {
		return err
	}
	res.Values["lost"] = float64(connects(clients) - made)
	res.Values["cores"] = after.Sub(before).CPU.Seconds() / res.Seconds
	res.Values["mib_before"], res.Values["mib_after"] = float64(before.RSS)/(1<<20), float64(after.RSS)/(1<<20)
	return r.Sink.Add(res)
}

// connects returns the total number of connections that the clients have made, including attempts in progress.
func connects(clients []*client.Client) (n int) {
	for _, c := range clients {
		n += c.Stats().Connects
		if !c.Connected() {
			n++
		}
	}
	return n
}

// killLeader kills the node that leads the most Raft groups, and restarts it.
func killLeader(ctx context.Context, t *target.Target) error {
	at, err := t.Leader(ctx)
	if err != nil {
		return err
	}
	n := t.Nodes[at]
	return errors.Join(n.Kill(), whole(ctx, t, n, healMax))
}

func restartFrontend(ctx context.Context, t *target.Target) error {
	n := t.Frontends[len(t.Frontends)-1]
	return errors.Join(n.Stop(), whole(ctx, t, n, healMax))
}

// whole restarts the stopped process and waits until the cluster is healthy.
func whole(ctx context.Context, t *target.Target, n *target.Node, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	if err := n.Start(ctx); err != nil {
		return err
	}
	return t.WaitHealthy(ctx)
}
