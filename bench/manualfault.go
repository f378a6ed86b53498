package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// dialRoaming opens one connection per address. Any node may fail in a manual fault, so each client can move to the other addresses, with
// the SDK's default timeouts.
func (r *Run) dialRoaming(ctx context.Context) ([]*client.Client, error) {
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.InOrder, cfg.InFlightMax = "chatbench", true, 1<<16
	urls := r.Target.URLs()
	var clients []*client.Client
	for i := range urls {
		c, err := client.Dial(ctx, slices.Concat(urls[i:], urls[:i]), r.Target.Tokens(loadUser), cfg)
		if err != nil {
			closeAll(clients)
			return nil, err
		}
		clients = append(clients, c)
	}
	return clients, nil
}

// manual asks the operator for a fault, and waits until every conversation is served again. It does nothing to the cluster itself.
func (p *probes) manual(ctx context.Context) error {
	p.r.notify("Stop, kill or disconnect one node now, and leave it down. Waiting up to %v.", p.w.Recovery)
	down, err := p.awaitOutage(ctx)
	if err != nil {
		return err
	}
	p.mark(down)
	p.r.notify("Noticed that %s. Waiting until every conversation accepts messages.", down)
	defer p.r.notify("You can bring the node back now.")
	if err := p.recovered(ctx, time.Now().Add(servedAgain)); err != nil {
		return fmt.Errorf("writes did not resume within %v; check that --target lists a node that is still running: %w", p.w.Recovery, err)
	}
	mono.Sleep(ctx, p.w.Calm) // so that the timeline shows the recovery
	return ctx.Err()
}

// awaitOutage waits until a node is unreachable, and returns a phrase that says which.
func (p *probes) awaitOutage(ctx context.Context) (down string, _ error) {
	waiting, cancel := context.WithTimeout(ctx, p.w.Recovery)
	defer cancel()
	var silence silence
	err := poll(waiting, func() (bool, error) {
		s, err := p.r.Target.Status(ctx)
		if silence.persists(err) {
			down = "no address responds"
		}
		for _, n := range s.Nodes {
			if !n.Reachable {
				down = n.Node + " is down"
			}
		}
		return down != "", ctx.Err()
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return "", fmt.Errorf("no node went down within %v", p.w.Recovery)
	}
	return down, err
}

// silenceLimit is how long status requests must keep failing to count as an outage. A single failure may be a proxy's.
const silenceLimit = 3 * time.Second

// silence follows a series of failed status requests.
type silence struct{ since time.Time }

// persists records the result of a request, and reports whether all requests have failed for [silenceLimit].
func (s *silence) persists(err error) bool {
	switch {
	case err == nil:
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = time.Now()
	default:
		return time.Since(s.since) >= silenceLimit
	}
	return false
}
