package backuptest

import (
	"math"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
)

// AddGroup adds a Raft group that owns no slots.
func (c *Cluster) AddGroup(tb testing.TB) shard.GroupID {
	tb.Helper()
	c.mu.Lock()
	id := shard.GroupID(len(c.groups) + 1)
	c.groups = append(c.groups, newGroup(id))
	c.mu.Unlock()
	c.apply(tb, id, fsm.Encode(nil, fsm.RaiseLevel{To: fsm.LevelMax}))
	return id
}

// Move moves the slot of a key to another Raft group, using the same commands as a real move. It calls the function `after` at the end of
// each step.
func (c *Cluster) Move(tb testing.TB, key string, to shard.GroupID, after func(fsm.Step)) {
	tb.Helper()
	m, err := c.Map(tb.Context())
	if err != nil {
		tb.Fatal(err)
	}
	from, id, slots := m.GroupOfKey(key), m.Epoch+1, shard.SlotSetOf(shard.SlotOf(key))
	do := func(g shard.GroupID, cmd fsm.Command) move.State {
		tb.Helper()
		state, err := move.StateOf(c.apply(tb, g, fsm.Encode(nil, cmd)))
		if err != nil {
			tb.Fatal(err)
		}
		return state
	}
	after(do(from, move.Begin{Move: id, Step: fsm.Sending, Slots: slots, Held: m.SlotsOf(from)}).Step)
	after(do(to, move.Begin{Move: id, Step: fsm.Receiving, Slots: slots, Held: m.SlotsOf(to)}).Step)
	after(do(from, move.Advance{Move: id, From: fsm.Sending, To: fsm.Frozen}).Step)
	source := c.source(tb, from)
	page, err := source.Page(move.Position{}, math.MaxInt)
	if err != nil || !page.Complete {
		tb.Fatalf("the slot does not fit into one page: %v", err)
	}
	sum := do(to, page.Import).Sum
	after(do(to, move.Activate{Move: id, Sum: sum, Clock: source.Holding.Base + source.View.Index()}).Step)
	c.mu.Lock()
	c.slots, c.epoch = slices.Clone(c.slots), id
	c.slots[shard.SlotOf(key)] = to
	c.mu.Unlock()
	after(do(from, move.Advance{Move: id, From: fsm.Frozen, To: fsm.Released}).Step)
	drop, _, err := c.source(tb, from).Leftovers(nil, math.MaxInt)
	if err != nil {
		tb.Fatal(err)
	}
	do(from, drop)
	after(do(from, move.Advance{Move: id, From: fsm.Released, To: fsm.Cleaned}).Step)
}

func (c *Cluster) source(tb testing.TB, g shard.GroupID) move.Source {
	tb.Helper()
	v, err := c.state(tb, g).View()
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = v.Close() }) // closing a read-only view cannot lose data
	v.ShowHidden()
	return move.Source{View: v, Group: uint32(g), Holding: v.Holding()}
}
