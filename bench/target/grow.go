package target

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// growPoll is the status polling interval during a measurement. Each poll queries all nodes.
const growPoll = 250 * time.Millisecond

// await asks for the status until ok gives nil.
func (t *Target) await(ctx context.Context, what string, ok func(launch.Status) error) error {
	for {
		s, err := t.Status(ctx)
		if err == nil {
			err = ok(s)
		}
		if ended := t.Alive(); ended != nil || err == nil {
			return ended
		}
		if !mono.Sleep(ctx, growPoll) {
			return fmt.Errorf("%s: %w: %w", what, ctx.Err(), err)
		}
	}
}

// AddGroups adds groups, and returns when they have their slots.
func (t *Target) AddGroups(ctx context.Context, count int) error {
	begun, err := t.Groups(ctx, "add", map[string]any{"count": count})
	if err != nil {
		return err
	}
	return t.await(ctx, "add groups", func(s launch.Status) error { return s.AtRest(begun.Epoch) })
}

// MoveSlot moves a conversation's slot to another Raft group, and returns when the move has finished.
func (t *Target) MoveSlot(ctx context.Context, conv chat.ConvID, to int) error {
	return t.move(ctx, map[string]any{"conv": conv, "to": to}, to)
}

// MoveSlots is like [Target.MoveSlot], for adjacent slots.
func (t *Target) MoveSlots(ctx context.Context, first, count, to int) error {
	return t.move(ctx, map[string]any{"slot": first, "count": count, "to": to}, to)
}

func (t *Target) move(ctx context.Context, request map[string]any, to int) error {
	before, err := t.Status(ctx)
	if err != nil {
		return err
	}
	begun, err := t.Groups(ctx, "move", request)
	if err != nil {
		return err
	}
	moved := false
	err = t.await(ctx, "move a slot", func(s launch.Status) error {
		moved = s.Groups[to].Slots > before.Groups[to].Slots
		return s.AtRest(begun.Epoch)
	})
	if err == nil && !moved {
		return errors.New("the cluster aborted the slot move")
	}
	return err
}

// LeaderOf waits until a Raft group has a leader, and returns its index in Nodes.
func (t *Target) LeaderOf(ctx context.Context, group int) (i int, err error) {
	err = t.await(ctx, "find a leader", func(s launch.Status) error {
		if i = slices.IndexFunc(t.Nodes, func(n *Node) bool { return n.ID == s.Groups[group].Leader }); i < 0 {
			return fmt.Errorf("group %d has no leader", group)
		}
		return nil
	})
	return i, err
}

// AddNodes adds nodes to a spawned cluster. It returns when they have their share of the replicas, and leadership is balanced
// or the wait for balancing has timed out.
func (t *Target) AddNodes(ctx context.Context, count int) error {
	for range count {
		n, err := t.newNode(len(t.Nodes), "join", "--peer", t.Nodes[0].peer)
		if err != nil {
			return err
		}
		t.Nodes = append(t.Nodes, n)
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	var even time.Time
	return t.await(ctx, "add nodes", func(s launch.Status) error {
		held := map[string]int{}
		for _, g := range s.Groups[1:] {
			if len(g.Replicas) != t.copies() {
				return fmt.Errorf("group %d has %d replicas", g.Group, len(g.Replicas))
			}
			for _, r := range g.Replicas {
				held[r.Node]++
			}
		}
		for _, n := range t.Nodes {
			if share := (len(s.Groups) - 1) * t.copies() / len(t.Nodes); held[n.ID] < share-1 || s.Health != "healthy" {
				return fmt.Errorf("%s has %d replicas of its %d, and the cluster is %s", n.ID, held[n.ID], share, s.Health)
			}
		}
		if even.IsZero() {
			even = time.Now()
		}
		if spread(s, len(t.Nodes)) > 1 && time.Since(even) < spreadMax {
			return errors.New("leadership is still being balanced")
		}
		return nil
	})
}

// copies returns the final number of replicas per Raft group.
func (t *Target) copies() int { return min(cmp.Or(t.spawned.Replicas, 3), len(t.Nodes)) }

// StopAndCompare stops an idle spawned cluster and checks each data directory. Every conversation Raft group must have all its
// replicas, with identical hashes. It returns the number of those groups.
func (t *Target) StopAndCompare(ctx context.Context) (groups int, err error) {
	waiting, cancel := context.WithTimeout(ctx, stopMax)
	defer cancel()
	err = t.await(waiting, "replicas catch up", func(s launch.Status) error {
		groups = len(s.Groups) - 1
		for _, g := range s.Groups {
			for _, r := range g.Replicas {
				if r.Lag > 0 {
					return fmt.Errorf("group %d on %s is %d entries behind", g.Group, r.Node, r.Lag)
				}
			}
		}
		return nil
	})
	errs := make([]error, len(t.Nodes))
	var wg sync.WaitGroup
	for i, n := range t.Nodes {
		wg.Go(func() { errs[i] = n.Stop() })
	}
	wg.Wait()
	if err := errors.Join(append(errs, err)...); err != nil {
		return 0, err
	}
	hashes, copies := map[int]string{}, map[int]int{}
	for _, n := range t.Nodes {
		var report struct {
			Groups []struct {
				Group int
				Hash  string
			}
		}
		out, err := exec.CommandContext(ctx, t.binary, "check", n.Data, "--json").Output()
		if err := cmp.Or(err, json.Unmarshal(out, &report)); err != nil {
			return 0, fmt.Errorf("check of %s: %w: %.2000s", n.ID, err, out)
		}
		for _, g := range report.Groups {
			if first, seen := hashes[g.Group]; g.Group != 0 && (g.Hash == "" || seen && first != g.Hash) {
				return 0, fmt.Errorf("the replica of group %d on %s differs from another", g.Group, n.ID)
			}
			hashes[g.Group] = g.Hash
			copies[g.Group]++
		}
	}
	for g := 1; g <= groups; g++ {
		if copies[g] < t.copies() {
			return 0, fmt.Errorf("group %d is in %d directories, want %d", g, copies[g], t.copies())
		}
	}
	return groups, nil
}
