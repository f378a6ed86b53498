package main

import (
	"context"
	"fmt"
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
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// Beyond the fault model, nodes forget what they have acknowledged. These rules still apply:
//
//   - No node overwrites an entry that it has applied.
//   - Soon after the faults, the running nodes serve one history.
//   - The status is healthy only if that history has every message that a node has applied on its current disk.
//   - chatnode recover keeps every such message, unless it asks the operator to choose.

const (
	beyondRooms  = 2
	beyondRounds = 6
	divergingMax = 12 * time.Second // for diverged replicas to stop
)

// image is an earlier state of a disk.
type image struct {
	disk   *simdisk.Disk
	memory *memory
}

func (r *run) takeImage(p *place) {
	r.cluster.Note("FAULT", "take an image of %s", p.ID())
	r.checkLogs()
	r.inspecting.Lock()
	defer r.inspecting.Unlock()
	p.image = &image{p.Disk().Clone(), p.memory.clone()}
}

// restoreImage returns a random node to the latest image of its disk.
func restoreImage(x *injection) error {
	p := pick(x.rnd, x.nodes...)
	if p.image == nil {
		return errIdle
	}
	defer x.cutPower(p)()
	x.note("restore the image of %s", p.ID())
	p.Install(p.ID(), p.image.disk)
	p.change(func() { p.refusal = nil })
	x.inspecting.Lock()
	defer x.inspecting.Unlock()
	p.memory, p.image = p.image.memory, nil
	return nil
}

// runRounds replaces the usual schedule, under which a rollback would nearly always meet a node that notices it. In most rounds another node
// is out of service, and some nodes return to their images. The rest get time for an election, and may then receive messages.
func (r *run) runRounds(ctx context.Context) {
	rnd := rand.New(rand.NewPCG(r.plan.seed, 5))
	var outages sync.WaitGroup
	defer outages.Wait()
	endOutage := func() {}
	for round := range beyondRounds {
		active, cancel := context.WithCancel(ctx)
		defer cancel()
		if rnd.IntN(6) > 0 && len(r.plan.faults) > 0 {
			outage := pick(rnd, r.plan.faults...)
			x := r.newInjection(active, ctx, outage, rnd.Uint64())
			outages.Go(func() { x.inject(outage) })
			mono.Sleep(ctx, 50*time.Millisecond)
		}
		for range pick(rnd, 0, 1, 2, 3) {
			restore := named("restore-image")[0]
			r.newInjection(active, ctx, restore, rnd.Uint64()).inject(restore)
		}
		endOutage()
		endOutage = cancel
		mono.Sleep(ctx, 3*time.Second)
		for _, p := range subset(rnd, r.nodes, 0.6) {
			r.takeImage(p)
		}
		for i := range pick(rnd, 0, 1, 4, 8) {
			r.send(ctx, pick(rnd, r.nodes...), rnd.IntN(beyondRooms), fmt.Sprintf("simulated %03d%02d", round, i))
		}
		mono.Sleep(ctx, pick(rnd, 0, 1500*time.Millisecond))
	}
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
	r.runRounds(ctx)
	mono.Sleep(ctx, divergingMax)
	r.cluster.Note("PHASE", "compare what the nodes serve")
	r.compareHistories(ctx)
	r.cluster.Note("PHASE", "recover")
	r.checkRecovery(ctx)
}

func (r *run) send(ctx context.Context, via *place, room int, text string) {
	ctx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	if r.user().Call(ctx, http.MethodPost, roomURL(via.Machine, room)+"/messages", map[string]any{"text": text}, nil) == nil {
		r.cluster.Note("CLIENT", "%q is acknowledged", text)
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
				r.countComparison()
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

// servesAll returns an error unless m serves every message that the given places have applied on their current disks.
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

// checkRecovery follows the manual's procedure for a rollback.
func (r *run) checkRecovery(ctx context.Context) {
	paths, disks, err := r.stopNodes()
	if err != nil {
		r.violate(ruleRecover, "%v", err)
		return
	}
	options, kept := rebuild.RecoveryOptions{Dirs: paths, Disks: disks, RolledBack: true}, r.nodes
	old, err := rebuild.OpenOldCluster(ctx, options)
	if chat.CodeOf(err) == chat.Conflict {
		r.cluster.Note("RECOVER", "%v", err)
		kept = shuffled(rand.New(rand.NewPCG(r.plan.seed, 6)), r.nodes)
		for _, p := range kept {
			options.Prefer = append(options.Prefer, shard.NodeID(p.ID()))
		}
		kept = kept[:1]
		old, err = rebuild.OpenOldCluster(ctx, options)
	}
	if err != nil {
		r.violate(ruleRecover, "%v", err)
		return
	}
	defer old.Close() //nolint:errcheck // the directories are not used again
	r.cluster.Note("RECOVER", "prefer %v: %+v", options.Prefer, old.Findings)
	if r.plan.recoversInPlace() {
		spec := rebuild.Spec{RolledBack: true, Prefer: options.Prefer}
		r.require(ruleRecover, r.recoverInPlace(ctx, spec, r.machines(), func(ctx context.Context, m *sim.Machine) error { return r.servesAll(ctx, m, kept) }))
		return
	}
	m := r.cluster.AddMachine()
	m.Install("recovered", simdisk.New())
	ctx, cancel := context.WithTimeout(ctx, settleMax)
	defer cancel()
	_, err = rebuild.Build(ctx, old, r.rebuildOptions(m, 0))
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
