package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/shard"
)

const (
	nodesMax  = 6
	askMax    = 4 * time.Second // for a request of the operator, which other faults may block
	repairMax = 3 * time.Minute // after the end of the schedule
)

// errIdle means that a fault had no effect, and does not count as injected.
var errIdle = errors.New("nothing to act on")

// injection is one occurrence of a fault.
type injection struct {
	*run
	name   string
	rnd    *rand.Rand
	active context.Context // canceled at the end of the schedule, when all faults must be removed
	repair context.Context // canceled when all damage must have been repaired
}

func (r *run) newInjection(active, repair context.Context, f fault, seed uint64) *injection {
	return &injection{run: r, name: f.name, rnd: rand.New(rand.NewPCG(seed, 3)), active: active, repair: repair}
}

// runSchedule injects the faults of the schedule under load, and returns when all are removed. They overlap unless their needs forbid it.
func (r *run) runSchedule(ctx context.Context) {
	active, remove := context.WithCancel(ctx)
	repair, giveUp := context.WithCancel(ctx)
	defer giveUp()
	defer r.watchSyncs(ctx)()
	var injections sync.WaitGroup
	injections.Go(func() { r.load.Run(active) })
	began := time.Now()
	for _, s := range r.plan.schedule() {
		mono.Sleep(ctx, time.Until(began.Add(s.at)))
		if r.failed() { // more faults would hide the cause
			break
		}
		x := r.newInjection(active, repair, s.fault, s.seed)
		injections.Go(func() { x.inject(s.fault) })
	}
	mono.Sleep(ctx, r.plan.gap)
	r.cluster.Note("PHASE", "remove all faults")
	remove()
	defer time.AfterFunc(repairMax, giveUp).Stop()
	injections.Wait()
}

func (x *injection) inject(f fault) {
	if !x.take(f.needs & (intactPeers | rightClocks | alone)) {
		return
	}
	err := f.inject(x)
	if err != nil && !errors.Is(err, errIdle) {
		x.violate(ruleFault, "%s: %v", f.name, err)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.exclusive, x)
	if !errors.Is(err, errIdle) {
		x.result.Injected[f.name]++
	}
}

// take registers the injection as active, with conditions that no other may have at the same time. It reports whether that was possible.
func (x *injection) take(conditions needs) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	for other, taken := range x.exclusive {
		if other != x && (taken&conditions != 0 || (taken|conditions)&alone != 0) {
			return false
		}
	}
	x.exclusive[x] |= conditions
	return true
}

func (x *injection) note(format string, args ...any) {
	x.cluster.Note("FAULT", "%s: %s", x.name, fmt.Sprintf(format, args...))
}

// between draws a duration.
func (x *injection) between(least, most time.Duration) time.Duration {
	return least + time.Duration(x.rnd.Int64N(int64(most-least)))
}

// last waits while a fault is meant to last: up to most, scaled by the plan.
func (x *injection) last(most time.Duration) {
	mono.Sleep(x.active, time.Duration(float64(x.between(0, most))*x.plan.patience))
}

// hold lets a fault that has just been applied last for a while, and then heals it.
func (x *injection) hold(most time.Duration, heal func(), format string, args ...any) error {
	x.note(format, args...)
	x.last(most)
	heal()
	x.note("healed: "+format, args...)
	return nil
}

// ask runs a request of the operator. It returns errIdle if the request fails, because other faults can explain that.
func (x *injection) ask(request func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(x.active, askMax)
	defer cancel()
	if err := request(ctx); err != nil {
		return errIdle
	}
	return nil
}

// on applies a fault to the place that choose returns, if it returns one.
func on(choose func(*injection) *place) func(func(*injection, *place) error) func(*injection) error {
	return func(inject func(*injection, *place) error) func(*injection) error {
		return func(x *injection) error {
			if p := choose(x); p != nil {
				return inject(x, p)
			}
			return errIdle
		}
	}
}

// onSeveral applies a fault to up to count nodes at the same time.
func onSeveral(count int, inject func(*injection, *place) error) func(*injection) error {
	return func(x *injection) error {
		var each []func() error
		for _, p := range shuffled(x.rnd, x.nodes) {
			own := x.fork()
			if len(each) < count && p.available() {
				each = append(each, func() error { return inject(own, p) })
			}
		}
		failures := launch.Together(each, func(do func() error) error { return do() })
		if len(failures) == len(each) {
			return errIdle
		}
		return nil
	}
}

// fork returns a copy with its own random numbers, for use in another goroutine.
func (x *injection) fork() *injection {
	own := *x
	own.rnd = rand.New(rand.NewPCG(x.rnd.Uint64(), 4))
	return &own
}

func shuffled[T any](rnd *rand.Rand, places []T) []T {
	places = slices.Clone(places)
	rnd.Shuffle(len(places), func(i, j int) { places[i], places[j] = places[j], places[i] })
	return places
}

func (x *injection) anyOf(places []*place) *place {
	places = shuffled(x.rnd, places)
	if i := slices.IndexFunc(places, (*place).available); i >= 0 {
		return places[i]
	}
	return nil
}

func (x *injection) anyNode() *place  { return x.anyOf(append(slices.Clip(x.nodes), x.spare)) }
func (x *injection) frontend() *place { return x.anyOf(x.frontends) }

func (x *injection) otherNode(than *place) *place {
	return pick(x.rnd, slices.DeleteFunc(slices.Clone(x.nodes), func(p *place) bool { return p == than })...)
}

// leader returns the leader of a random Raft group, or any node if that group has none.
func (x *injection) leader() *place { return x.leaderOf(x.rnd.IntN(x.plan.groups + 1)) }

// dataLeader is like leader, but leaves out the meta group, which a send does not need.
func (x *injection) dataLeader() *place { return x.leaderOf(1 + x.rnd.IntN(x.plan.groups)) }

func (x *injection) leaderOf(group int) *place {
	fallback := x.anyNode()
	if p := x.findLeader(group); p != nil && p.available() {
		return p
	}
	return fallback
}

func (r *run) findLeader(group int) (leader *place) {
	r.eachNode(func(p *place, n *node.Node) {
		if n.Leads(shard.GroupID(group)) {
			leader = p
		}
	})
	return leader
}
