package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// Under load, the next purge, restart or slot move soon repairs what the previous one got wrong. A drill therefore disturbs one conversation
// of an idle cluster in one way, and deletes some of its messages. Nothing else happens until their text must be gone.
type drill struct {
	*injection
	room  string
	group shard.GroupID
	other shard.GroupID // the same as group if there is only one
}

func (r *run) runDrills(ctx context.Context) {
	all := []func(drill) error{drill.restart, drill.holdViews, drill.cutOffLeader, drill.cancelMoves, drill.queueSyncs}
	x := r.newInjection(ctx, ctx, fault{name: "drill"}, r.plan.seed)
	chosen := subset(rand.New(rand.NewPCG(r.plan.seed, 12)), all, r.plan.drills)
	if r.plan.needs(tableCopies) {
		chosen = append(chosen, drill.resumeCopy, drill.abandonCopy)
	}
	for _, disturb := range chosen {
		d, err := x.newDrill()
		if r.failed() || !r.require(ruleSetup, err) {
			return
		}
		if err := disturb(d); errors.Is(err, errIdle) || !r.require(ruleFault, err) {
			continue
		}
		r.awaitHealth(ctx)
		r.report(r.load.Rest(ctx, eraseWithin)...)
		r.require(workload.RuleLiveness, r.load.Send(ctx, d.room))
	}
}

// newDrill chooses a conversation.
func (x *injection) newDrill() (drill, error) {
	m, err := x.placement()
	if err != nil {
		return drill{}, err
	}
	d := drill{injection: x, room: workload.Room(x.rnd.IntN(x.plan.workload().Conversations))}
	d.group = m.GroupOfKey(d.room)
	d.other = d.group%shard.GroupID(len(m.ConvGroups())) + 1
	return d, nil
}

func (r *run) placement() (*shard.Map, error) {
	m, err := datadir.ReadMap(r.nodes[0].Disk(), sim.DataDir)
	if m == nil {
		return nil, errors.Join(errors.New("the placement map is missing"), err)
	}
	return m, nil
}

func (d drill) erase() error { return d.load.SendAndDelete(d.active, d.room) }

// restart interrupts every node's wait for its purge.
func (d drill) restart() error {
	if err := d.erase(); err != nil {
		return err
	}
	mono.Sleep(d.active, d.between(0, eraseWithin/8))
	return onSeveral(nodesMax, pick(d.rnd, restart, restart, power))(d.injection)
}

// queueSyncs lets entries arrive during the syncs of a slow disk, and checks what a power cut would leave before each sync ends.
func (d drill) queueSyncs() (err error) {
	const syncTime = 30 * time.Millisecond
	for _, p := range d.nodes {
		d.note("a log sync of %s takes %v", p.ID(), syncTime)
		remove := p.beforeLogSync(func() {
			mono.Sleep(d.active, syncTime)
			d.checkDisk(p)
		})
		err = errors.Join(err, d.erase())
		mono.Sleep(d.active, 3*syncTime)
		remove()
	}
	return err
}

// holdViews prolongs a purge as a slow reader would, and deletes more messages in the meantime.
func (d drill) holdViews() (err error) {
	d.note("hold a view of each replica of group %d", d.group)
	var closers []func() error
	d.eachReplica(func(_ *place, at replica, _ store.GroupLog, state *store.GroupState) error {
		if at.group != d.group {
			return nil
		}
		view, err := state.View()
		if err == nil {
			closers = append(closers, view.Close)
		}
		return err
	})
	for _, pause := range []time.Duration{eraseWithin / 2, time.Second} {
		err = errors.Join(err, d.erase())
		mono.Sleep(d.active, pause)
	}
	for _, closeView := range closers {
		err = errors.Join(err, closeView())
	}
	return err
}

// cutOffLeader lets a leader miss deletions for so long that it may need a snapshot. It must serve no linearizable read, whether its requests
// to the other replicas fail or get no response.
func (d drill) cutOffLeader() error {
	p := d.findLeader(int(d.group))
	if p == nil || len(d.nodes) < 3 {
		return errIdle
	}
	if err := d.load.Send(d.active, d.room); err != nil {
		return err
	}
	d.note("%s, which leads group %d, reaches no other server", p.ID(), d.group)
	links := simnet.Between(p.Host, d.otherHosts(p)...)
	defer d.cluster.Net.Impair(simnet.Rule{Match: links, Drop: true})()
	defer time.AfterFunc(d.between(0, 500*time.Millisecond), func() { d.cluster.Net.Disconnect(links) }).Stop()
	var served bool
	var readers sync.WaitGroup
	readers.Go(func() { served = d.load.ServesRead(d.active, p.Client(), d.room) })
	readers.Go(func() { d.load.SyncAbsent(d.active) })
	err := d.erase()
	readers.Wait()
	if served {
		return fmt.Errorf("%s has served a linearizable read of %s without a quorum", p.ID(), d.room)
	}
	mono.Sleep(d.active, d.between(eraseWithin/2, 3*eraseWithin/2))
	return err
}

// otherHosts returns the addresses of all servers except one.
func (r *run) otherHosts(than *place) (hosts []netip.Addr) {
	for _, p := range slices.Concat(r.nodes, r.frontends) {
		if p != than {
			hosts = append(hosts, p.Host)
		}
	}
	return hosts
}

// cancelMoves cancels a slot move one log entry later each time, until a move completes. The conversation must work after each attempt.
func (d drill) cancelMoves() error {
	if d.other == d.group {
		return errIdle
	}
	ctx, cancel := context.WithTimeout(d.active, settleMax)
	defer cancel()
	const syncTime = 40 * time.Millisecond // a move is otherwise faster than the request to cancel it
	for _, p := range d.nodes {
		defer p.beforeLogSync(func() { mono.Sleep(ctx, syncTime) })()
	}
	for entries := uint64(1); ; entries++ {
		d.note("move %s from group %d to group %d, and cancel after %d entries", d.room, d.group, d.other, entries)
		until := d.lastIndex(d.other) + entries
		requested := make(chan error)
		go func() { requested <- d.requestMove(ctx, d.room, d.other) }() // the response may come after the last step
		for end := time.Now().Add(2 * time.Second); d.lastIndex(d.other) < until && time.Now().Before(end); {
			mono.Sleep(d.active, syncTime/8)
		}
		_, _ = d.cluster.Groups(ctx, "cancel", nil) // the move may have ended
		if err := errors.Join(<-requested, d.cluster.SettleSlots(ctx), d.load.Send(ctx, d.room)); err != nil {
			return fmt.Errorf("after a canceled slot move: %w", err)
		}
		if m, err := d.placement(); err != nil || m.GroupOfKey(d.room) == d.other {
			return errors.Join(err, d.erase())
		}
	}
}

func (r *run) requestMove(ctx context.Context, conv string, to shard.GroupID) error {
	return launch.Until(ctx, "a slot move in a healthy cluster", func() error {
		_, err := r.cluster.Groups(ctx, "move", map[string]any{"conv": conv, "to": to})
		return err
	})
}

func (r *run) lastIndex(g shard.GroupID) (last uint64) {
	r.eachReplica(func(_ *place, at replica, log store.GroupLog, _ *store.GroupState) error {
		if at.group == g {
			last = max(last, log.LastIndex())
		}
		return nil
	})
	return last
}
