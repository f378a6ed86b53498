package main

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const addedGroupsMax = 2

// post sends an admin request to one node.
func (x *injection) post(ctx context.Context, p *place, route string, body any) error {
	return x.cluster.Call(ctx, http.MethodPost, "http://"+p.Client()+"/v1/admin/"+route, body, nil)
}

func transfer(x *injection, p *place) error {
	group := x.rnd.IntN(x.plan.groups + 1)
	if x.findLeader(group) == p {
		p = x.otherNode(p)
	}
	x.note("group %d to %s", group, p.ID())
	return x.ask(func(ctx context.Context) error { return x.cluster.Transfer(ctx, group, p.ID()) })
}

func drain(x *injection, p *place) error {
	process := p.Process()
	if !p.Serving() {
		return errIdle
	}
	x.note("drain %s", p.ID())
	err := x.ask(func(ctx context.Context) error { return x.post(ctx, p, "drain", map[string]any{"node": p.ID()}) })
	x.last(downtimeMax)
	if err != nil {
		mono.Sleep(x.repair, 15*time.Second) // the request may be late
	}
	if stuck := launch.Until(x.repair, "the end of the drain", func() error {
		if p.Process() != process {
			return nil
		}
		return x.post(x.repair, p, "drain", map[string]any{"node": p.ID(), "off": true})
	}); stuck != nil {
		return stuck
	}
	return err
}

// beginMove keeps asking for a while, because the cluster starts a move only while all replicas of both groups are up.
func (x *injection) beginMove() (move launch.GroupsAnswer, err error) {
	for range 8 {
		groups := x.plan.groups + x.injected("add-groups")
		room := workload.Room(x.rnd.IntN(x.plan.workload().Conversations))
		request := map[string]any{"conv": room, "to": 1 + x.rnd.IntN(groups), "count": pick(x.rnd, 1, 1, 8, 64)}
		if !slices.ContainsFunc(x.nodes, func(p *place) bool { return !p.Serving() }) && x.ask(func(ctx context.Context) (err error) {
			move, err = x.cluster.Groups(ctx, "move", request)
			return err
		}) == nil {
			x.note("slot %d with %s moves from group %d to group %d", move.Slot, room, move.From, move.Group)
			return move, nil
		}
		mono.Sleep(x.active, 300*time.Millisecond)
	}
	return move, errIdle
}

func moveSlots(x *injection) error {
	_, err := x.beginMove()
	return err
}

// someStep waits for a random part of a slot move, whose steps take between a millisecond and a second.
func (x *injection) someStep() {
	mono.Sleep(x.active, x.between(0, pick(x.rnd, 10*time.Millisecond, 100*time.Millisecond, time.Second)))
}

func moveKill(x *injection) error {
	move, err := x.beginMove()
	if err != nil {
		return err
	}
	x.someStep()
	if p := x.leaderOf(pick(x.rnd, move.From, move.Group, 0)); p != nil {
		return kill(x, p)
	}
	return errIdle
}

func moveCancel(x *injection) error {
	if _, err := x.beginMove(); err != nil {
		return err
	}
	x.someStep()
	send := func(verb string) error {
		x.note("%s", verb)
		return x.ask(func(ctx context.Context) error {
			_, err := x.cluster.Groups(ctx, verb, nil)
			return err
		})
	}
	if x.rnd.IntN(2) == 0 && send("pause") == nil {
		x.last(2 * time.Second)
	}
	return send(pick(x.rnd, "cancel", "cancel", "resume"))
}

func addGroup(x *injection) error {
	if x.injected(x.name) >= addedGroupsMax {
		return errIdle
	}
	x.note("add a Raft group")
	return x.ask(func(ctx context.Context) error {
		_, err := x.cluster.Groups(ctx, "add", map[string]any{"count": 1})
		return err
	})
}

func finalize(x *injection) error {
	p := x.anyNode()
	if p == nil || x.plan.level == fsm.LevelMax || x.injected(x.name) > 0 {
		return errIdle
	}
	x.note("level %d", fsm.LevelMax)
	return x.ask(func(ctx context.Context) error {
		return x.post(ctx, p, "upgrade", map[string]any{"level": fsm.LevelMax})
	})
}

func rotateAuthority(x *injection) error {
	p := x.anyNode()
	if p == nil || !x.plan.tls {
		return errIdle
	}
	x.note("replace the certificate authority")
	return x.ask(func(ctx context.Context) error { return x.post(ctx, p, "certs/rotate-ca", map[string]any{}) })
}
