package main

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/sim"
	"github.com/chatnode/chatnode/internal/testkit/sim/simdisk"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
)

// Beyond the fault model, nodes forget what they have acknowledged. These rules still apply:
//
//   - No node overwrites an entry that it has applied.
//   - Soon after the faults, the running nodes serve one history.
//   - The status is healthy only if that history has every message that any disk contains.
//   - chatnode recover keeps every message that any disk contains, unless it asks the operator to choose.

const (
	beyondRooms  = 2
	divergingMax = 20 * time.Second // for diverged replicas to stop
)

// restoreImages takes images of some disks, and later restores them. Other nodes may be down meanwhile, so that they cannot object.
func restoreImages(x *injection) error {
	places := x.shuffled(x.nodes)
	restored := places[:pick(x.rnd, 1, 1, 2, 3)]
	var images []func()
	for _, p := range restored {
		x.note("take an image of %s", p.ID())
		x.checkLogs()
		x.inspecting.Lock()
		disk, memory := p.Disk().Clone(), p.memory.clone()
		x.inspecting.Unlock()
		images = append(images, func() {
			x.note("restore the image of %s", p.ID())
			p.Install(p.ID(), disk)
			x.inspecting.Lock()
			p.memory = memory
			x.inspecting.Unlock()
			p.change(func() { p.refusal = nil })
		})
	}
	x.last(2 * time.Second)
	var down sync.WaitGroup
	defer down.Wait()
	for i, p := range places[:len(restored)+x.rnd.IntN(len(places)-len(restored)+1)] {
		own := x.fork()
		boot := own.cutPower(p)
		if i < len(images) {
			images[i]()
		}
		down.Go(func() {
			own.last(downtimeMax)
			boot()
		})
	}
	return nil
}

// user calls the HTTP API as the only user of a run beyond the fault model.
func (r *run) user() *launch.Operator {
	return &launch.Operator{HTTP: &http.Client{Transport: withKeys{r.cluster.HTTP.Transport}}, Token: launch.Token([]byte(sim.Secret), "ann", "")}
}

// withKeys gives each request a new idempotency key.
type withKeys struct{ http.RoundTripper }

func (w withKeys) RoundTrip(req *http.Request) (*http.Response, error) {
	req = req.Clone(req.Context())
	req.Header.Set("Idempotency-Key", client.NewID().String())
	return w.RoundTripper.RoundTrip(req)
}

func roomURL(m *sim.Machine, room int) string {
	return "http://" + m.Client() + "/v1/conversations/" + workload.Room(room)
}

func (r *run) runBeyondModel(ctx context.Context) {
	for room := range beyondRooms {
		request := map[string]any{"conv": workload.Room(room), "kind": "group"}
		if err := r.user().Call(ctx, http.MethodPost, "http://"+r.nodes[0].Client()+"/v1/conversations", request, nil); err != nil {
			r.violate(ruleSetup, "%v", err)
			return
		}
	}
	mono.Sleep(ctx, time.Second) // until every disk has the conversations
	for _, p := range r.nodes {
		p.allowFailure(true)
	}
	r.underFaults(ctx, r.writeInBursts)
	mono.Sleep(ctx, divergingMax)
	r.cluster.Note("PHASE", "compare what the nodes serve")
	r.compareHistories(ctx)
	r.cluster.Note("PHASE", "recover")
	r.checkRecovery(ctx)
}

// writeInBursts pauses often, because a fork without writes on one side has a right answer for recovery.
func (r *run) writeInBursts(ctx context.Context) {
	rnd := rand.New(rand.NewPCG(r.plan.seed, 5))
	pauses := pick(rnd, []time.Duration{100, 200, 500}, []time.Duration{100, 100, 200, 300, 8000})
	var sending sync.WaitGroup
	defer sending.Wait()
	for n := 0; mono.Sleep(ctx, pick(rnd, pauses...)*time.Millisecond); n++ {
		url, text := roomURL(pick(rnd, r.nodes...).Machine, rnd.IntN(beyondRooms))+"/messages", fmt.Sprintf("simulated %05d", n)
		sending.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			if r.user().Call(ctx, http.MethodPost, url, map[string]any{"text": text}, nil) == nil {
				r.cluster.Note("CLIENT", "%q is acknowledged", text)
			}
		})
	}
}

// texts returns the messages of a conversation as one node serves them.
func (r *run) texts(ctx context.Context, m *sim.Machine, room int, consistency string) (texts []string, err error) {
	for after, more := uint64(0), true; more; {
		var page struct {
			More    bool
			Entries []struct {
				Seq  uint64
				Text string
			}
		}
		url := fmt.Sprintf("%s/entries?after=%d&consistency=%s", roomURL(m, room), after, consistency)
		if err := r.user().Call(ctx, http.MethodGet, url, nil, &page); err != nil {
			return nil, err
		}
		for _, e := range page.Entries {
			texts, after = append(texts, e.Text), e.Seq
		}
		more = page.More
	}
	return texts, nil
}

func (r *run) compareHistories(ctx context.Context) {
	for room := range beyondRooms {
		served := map[string][]string{}
		for _, p := range r.nodes {
			texts, err := r.texts(ctx, p.Machine, room, "stale")
			if err != nil {
				continue // a node that serves nothing is safe
			}
			for other, theirs := range served {
				if n := min(len(texts), len(theirs)); !slices.Equal(texts[:n], theirs[:n]) {
					r.violate(ruleHistories, "%s and %s serve different messages in %s", other, p.ID(), workload.Room(room))
				}
			}
			served[p.ID()] = texts
		}
	}
	if s, err := r.cluster.Status(ctx); err == nil && s.Health == "healthy" {
		if err := r.servesAll(ctx, r.nodes[0].Machine, r.nodes); err != nil {
			r.violate(ruleHealth, "the status is healthy, but %v", err)
		}
	}
}

// servesAll returns an error unless m serves every message that the disks of the given places contain.
func (r *run) servesAll(ctx context.Context, m *sim.Machine, places []*place) error {
	var served []string
	for room := range beyondRooms {
		texts, err := r.texts(ctx, m, room, "linearizable")
		if err != nil {
			return fmt.Errorf("%s cannot be read: %w", workload.Room(room), err)
		}
		served = append(served, texts...)
	}
	r.inspecting.Lock()
	defer r.inspecting.Unlock()
	for _, p := range places {
		missing := slices.DeleteFunc(slices.Sorted(maps.Keys(p.memory.texts)), func(text string) bool { return slices.Contains(served, text) })
		if len(missing) > 0 {
			return fmt.Errorf("%d messages that %s has applied are missing, such as %q", len(missing), p.ID(), missing[0])
		}
	}
	return nil
}

// checkRecovery does what the manual tells an operator to do after a rollback.
func (r *run) checkRecovery(ctx context.Context) {
	paths, disks, err := r.stopNodes()
	if err != nil {
		r.violate(ruleRecover, "%v", err)
		return
	}
	left, kept := rebuild.Left{Dirs: paths, Disks: disks, RolledBack: true}, r.nodes
	survivors, err := rebuild.OpenSurvivors(ctx, left)
	if chat.CodeOf(err) == chat.Conflict {
		r.cluster.Note("RECOVER", "%v", err)
		kept = (&injection{rnd: rand.New(rand.NewPCG(r.plan.seed, 6))}).shuffled(r.nodes)
		for _, p := range kept {
			left.Prefer = append(left.Prefer, shard.NodeID(p.ID()))
		}
		kept = kept[:1]
		survivors, err = rebuild.OpenSurvivors(ctx, left)
	}
	if err != nil {
		r.violate(ruleRecover, "%v", err)
		return
	}
	defer survivors.Close() //nolint:errcheck // the directories are not used again
	r.cluster.Note("RECOVER", "prefer %v: %+v", left.Prefer, survivors.Findings)
	m := r.cluster.AddMachine()
	m.Install("recovered", simdisk.New())
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	_, err = rebuild.Build(ctx, survivors, rebuild.Options{
		Disk: m.Disk().Store(), DataDir: sim.DataDir, Node: "recovered", Log: r.plan.logStore, Logger: slog.New(slog.DiscardHandler),
	})
	if err == nil {
		err = m.Start().AwaitReady(ctx)
	}
	if err == nil {
		err = r.servesAll(ctx, m, kept)
	}
	if err != nil {
		r.violate(ruleRecover, "after the recovery, %v", err)
	}
}
