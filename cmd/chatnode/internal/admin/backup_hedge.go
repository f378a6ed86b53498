package admin

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
)

// A silent node may hang, or the whole cluster may be slow. No timeout can tell these apart, so a backup compares the node with others.
const (
	patienceLeast = 500 * time.Millisecond
	patienceMax   = 5 * time.Second
	hedgesMax     = 2 // copies of a request that wait for other nodes at the same time

	hangCheckEvery = time.Second
	hangAfter      = 10 * time.Second // long, because an abandoned snapshot starts over
	othersProbed   = 3
)

// nodeRequest sends a request to one node. It may run for several nodes at once, so it may deliver its response only after claim has
// returned true. That cancels the requests to the other nodes.
type nodeRequest func(ctx context.Context, c *adminclient.Client, cluster string, claim func() bool) error

// hedge sends a request to the node `first`, and to one more node whenever s.patience passes without a response. It returns the node that
// responded first, and its result. The errors of the additional nodes are ignored, because they may not be reachable from this machine.
func (s *backupSource) hedge(ctx context.Context, first, cluster string, request nodeRequest) (winner string, result error) {
	var attempts sync.WaitGroup
	var decide sync.Once
	undecided, decided := context.WithCancel(context.WithoutCancel(ctx))
	defer decided()
	attempt := func(base string) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		keep := context.AfterFunc(undecided, cancel)
		claim := func() bool {
			decide.Do(func() {
				winner = base
				keep()
				decided()
			})
			return winner == base
		}
		c := s.named
		c.Base = base
		err := request(ctx, &c, cluster, claim)
		if base != first && err != nil && chat.CodeOf(err) != chat.Expired && undecided.Err() == nil {
			return
		}
		if claim() {
			result = err
		}
	}
	attempts.Go(func() { attempt(first) })
	var hedges atomic.Int32
	for others := s.others(first); len(others) > 0 && mono.Sleep(undecided, s.patience); {
		if hedges.Load() < hedgesMax {
			base := others[0]
			others = others[1:]
			hedges.Add(1)
			attempts.Go(func() { defer hedges.Add(-1); attempt(base) })
		}
	}
	attempts.Wait()
	return winner, result
}

// download copies a response to a writer, if it can claim it at the first byte. It gives up early if the node hangs.
func (s *backupSource) download(ctx context.Context, c *adminclient.Client, path string, request any, claim func() bool, to io.Writer) error {
	out := &claimingWriter{to: to, claim: claim}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watching.Go(func() {
		for mono.Sleep(ctx, hangCheckEvery) {
			if !out.wrote.Swap(false) && s.hangs(ctx, c.Base) && !out.wrote.Load() {
				cancel(errHangs)
			}
		}
	})
	return c.Download(ctx, path, request, admin.BackupStill, out)
}

var errHangs = errors.New("the node has stopped responding, although other nodes respond")

// hangs reports whether a node does not even respond to a liveness probe, while another node does.
func (s *backupSource) hangs(ctx context.Context, base string) bool {
	probe := func(base string, timeout time.Duration) error {
		c := adminclient.Client{Base: base}
		_, err := c.WithTimeout(timeout).Fetch(ctx, "GET", "/healthz", nil)
		return err
	}
	others := s.others(base)
	return len(others) > 0 && errors.Is(probe(base, hangAfter), context.DeadlineExceeded) &&
		slices.ContainsFunc(others[:min(len(others), othersProbed)], func(other string) bool { return probe(other, hangAfter/4) == nil })
}

type claimingWriter struct {
	to    io.Writer
	claim func() bool
	wrote atomic.Bool
}

// Write implements [io.Writer].
func (w *claimingWriter) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if !w.claim() {
		return 0, context.Canceled
	}
	w.wrote.Store(true)
	return w.to.Write(p)
}
