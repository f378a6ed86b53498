package chaos

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	addedGroupsMax = 8
	beginMax       = 4 * time.Second  // for a cluster to take a move; beside another fault it may not
	moveMax        = 10 * time.Second // that a fault waits for the end of its move
)

// room draws a conversation of the load.
func (x *env) room() string { return workload.Room(x.rnd.IntN(x.cfg.Conversations)) }

// moved is a move that has begun.
type moved struct {
	launch.GroupsAnswer
	before launch.Status
}

// beginMove starts moving a conversation's slot, sometimes with the following slots, to a random Raft group.
func (x *env) beginMove() (m moved, ok bool) {
	if len(x.c.running()) == 0 {
		return m, false
	}
	ctx, cancel := context.WithTimeout(x.ctx, beginMax)
	defer cancel()
	var room string
	err := launch.Until(ctx, "a move", func() (err error) {
		if m.before, err = x.c.Status(ctx); err != nil {
			return err
		}
		room = x.room()
		req := map[string]any{"conv": room, "to": 1 + x.rnd.IntN(len(m.before.Groups)-1), "count": []int{1, 8, 64}[x.rnd.IntN(3)]}
		m.GroupsAnswer, err = x.c.Groups(ctx, "move", req)
		return err
	})
	if err == nil {
		x.note("%s: slot %d with %s moves to group %d", x.name, m.Slot, room, m.Group)
	}
	return m, err == nil
}

// awaitRest waits a limited time for slot moves to finish. The next fault is allowed to overlap with them.
func (x *env) awaitRest(epoch uint64) {
	ctx, cancel := context.WithTimeout(x.ctx, moveMax)
	defer cancel()
	_ = x.c.AwaitRest(ctx, epoch)
}

func moveSlots(x *env) error {
	result := errIdle
	for range 3 {
		m, ok := x.beginMove()
		if !ok {
			break
		}
		result = nil
		x.awaitRest(m.Epoch)
	}
	return result
}

// someStep waits until a move reaches or passes a randomly chosen step, and returns the last step that it saw. It polls without
// pausing, because some steps take only a millisecond.
func (x *env) someStep(m moved) (step string) {
	steps := []string{"beginning", "copying", "frozen", "switching", "cleaning"}
	later := steps[x.rnd.IntN(len(steps)):]
	ctx, cancel := context.WithTimeout(x.ctx, moveMax)
	defer cancel()
	for ctx.Err() == nil && !slices.Contains(later, step) {
		s, err := x.c.Status(ctx)
		if err != nil {
			break
		}
		at := slices.IndexFunc(s.Slots.Moves, func(move launch.Move) bool { return move.From == m.From && move.To == m.Group })
		if at >= 0 {
			step = s.Slots.Moves[at].Step
		} else if s.Epoch >= m.Epoch {
			return "ended"
		}
	}
	return step
}

// moveKill kills the leader of the source, of the target or of the meta group.
func moveKill(x *env) error {
	m, ok := x.beginMove()
	if !ok {
		return errIdle
	}
	side := x.rnd.IntN(5) / 2
	group := []int{m.From, m.Group, 0}[side]
	at := slices.IndexFunc(x.c.nodes, func(n *node) bool { return group < len(m.before.Groups) && n.ID() == m.before.Groups[group].Leader })
	if at < 0 || !x.take(x.c.nodes[at]) {
		return errIdle
	}
	step := x.someStep(m)
	x.note("%s: the leader of the %s, at the step %q", x.name, []string{"source", "target", "meta group"}[side], step)
	err := kill(x, x.c.nodes[at])
	x.awaitRest(m.Epoch)
	return err
}

// moveCancel cancels a slot move, sometimes after pausing it.
func moveCancel(x *env) error {
	m, ok := x.beginMove()
	if !ok {
		return errIdle
	}
	x.someStep(m)
	if x.rnd.IntN(2) == 0 {
		_, err := x.c.Groups(x.ctx, "pause", nil)
		x.note("%s: moves are paused (%v)", x.name, err)
		x.hold(100*time.Millisecond, 2*time.Second)
	}
	verb := []string{"cancel", "cancel", "resume"}[x.rnd.IntN(3)]
	_, err := x.c.Groups(context.WithoutCancel(x.ctx), verb, nil)
	x.note("%s: %s (%v)", x.name, verb, err)
	return nil
}

// mayAdd reports whether the cluster responds and has capacity for another Raft group.
func (x *env) mayAdd() bool {
	s, err := x.c.Status(x.ctx)
	return err == nil && len(s.Groups)-1 < x.cfg.Groups+addedGroupsMax
}

// hotSlot isolates a conversation in its own Raft group and then undoes the isolation. The resulting rebalancing continues
// during the next faults.
func hotSlot(x *env) error {
	if !x.mayAdd() {
		return errIdle
	}
	room := x.room()
	begun, err := x.c.Groups(x.ctx, "isolate", map[string]any{"conv": room})
	if err != nil {
		return errIdle
	}
	x.note("%s: slot %d with %s gets group %d", x.name, begun.Slot, room, begun.Group)
	x.awaitRest(begun.Epoch)
	x.hold(0, 2*time.Second)
	_, err = x.c.Groups(x.ctx, "release", map[string]any{"conv": room})
	x.note("%s: group %d is released (%v)", x.name, begun.Group, err)
	return nil
}

// addGroups adds Raft groups. The resulting rebalancing continues during the next faults.
func addGroups(x *env) error {
	if !x.mayAdd() {
		return errIdle
	}
	begun, err := x.c.Groups(x.ctx, "add", map[string]any{"count": 1 + x.rnd.IntN(2)})
	if err != nil {
		return errIdle
	}
	x.note("%s: there are %d groups now", x.name, begun.Groups)
	return nil
}
