package router

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// half is a host that leads group 2, while nobody leads group 1.
type half struct{ instant }

func (half) Leader(g shard.GroupID) (shard.NodeID, bool) { return "a", g == 2 }
func (half) IsLeader(g shard.GroupID) bool               { return g == 2 }
func (half) Groups() []shard.GroupID                     { return []shard.GroupID{0, 1, 2} }

// newHalf gives a router over it, and a conversation of either group.
func newHalf(t *testing.T, cfg Config) (r *Router, dead, live chat.ConvID) {
	t.Helper()
	r, err := New(cfg, Deps{Self: "a", Local: half{}, Answer: answer})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	nodes := []shard.Node{{ID: "a", Client: "x:1", Peer: "x:2", State: shard.Active, Level: 1}}
	m := shard.Map{Cluster: "t", Epoch: 1, Level: 1, Nodes: nodes}
	for g := range shard.GroupID(3) {
		m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: []shard.NodeID{"a"}})
	}
	full, err := shard.New(m, shard.Spread(2))
	if err != nil {
		t.Fatal(err)
	}
	r.SetMap(full)
	for i := 0; dead == "" || live == ""; i++ {
		id := chat.ConvID(fmt.Sprint("room", i))
		if full.GroupOfKey(string(id)) == 1 {
			dead = id
		} else {
			live = id
		}
	}
	return r, dead, live
}

// However many reads wait for the leader of one group, those of others are served.
func TestReadsOfALeaderlessGroupLeaveRoom(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.ReadsMax = 16
	r, dead, live := newHalf(t, cfg)
	ctx, cancel := context.WithCancel(t.Context())
	refused := make(chan error, 2*cfg.ReadsMax)
	var wg sync.WaitGroup
	for range 2 * cfg.ReadsMax {
		wg.Go(func() {
			_, err := Ask(ctx, r, room(dead, wire.Linearizable))
			if chat.CodeOf(err) == chat.Busy {
				refused <- err
			}
		})
	}
	for range cfg.ReadsMax { // as many at least: the rest waits
		select {
		case <-refused:
		case <-time.After(time.Minute):
			t.Fatal("more reads wait than there is room for")
		}
	}
	if _, err := Ask(ctx, r, room(live, wire.Linearizable)); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("a read of the group that is well: %v, want not_found", err)
	}
	cancel()
	wg.Wait()
	if n := r.reads.Taken(); n != 0 {
		t.Errorf("%d places are taken when all have left", n)
	}
}

// However many proposals wait for the leader of one group, those of others are taken.
func TestProposalsOfALeaderlessGroupLeaveRoom(t *testing.T) {
	t.Parallel()
	for _, limit := range []struct {
		name string
		set  func(*Config)
	}{
		{"number", func(c *Config) { c.ProposalsMax = 16 }},
		{"bytes", func(c *Config) { c.BytesMax = 16 * int64(len(command("room1", 1))) }},
	} {
		t.Run(limit.name, func(t *testing.T) {
			cfg := DefaultConfig()
			limit.set(&cfg)
			r, dead, live := newHalf(t, cfg)
			busy := 0
			for i := range 32 {
				r.Propose(string(dead), command(string(dead), i), time.Time{}, func(_ fsm.Result, err error) {
					if chat.CodeOf(err) == chat.Busy { // before Propose returns
						busy++
					}
				})
			}
			if busy == 0 || busy == 32 {
				t.Errorf("%d of 32 proposals were refused", busy)
			}
			if o := await(t, send(r, string(live), command(string(live), 99), time.Minute)); o.err != nil {
				t.Errorf("a proposal of the group that is well: %v", o.err)
			}
		})
	}
}

// TestRoom: any number of groups that take what they can leave some for one more, and
// all of them never have more than there is.
func TestRoom(t *testing.T) {
	t.Parallel()
	const most = 1000
	r := NewRoom(most)
	for g := range shard.GroupID(6) {
		n := int64(0)
		for r.Take(g, 1) {
			n++
		}
		if want := (most - r.Taken() + n) / 2; n < want || n > want+1 {
			t.Errorf("group %d got %d places, want half of what was left, %d", g, n, want)
		}
		if n == 0 || r.Taken() > most {
			t.Fatalf("group %d got %d places, %d are taken", g, n, r.Taken())
		}
	}
	if r = NewRoom(10); r.Take(0, 11) || !r.Take(0, 10) || r.Take(1, 1) {
		t.Error("a room of 10 is not filled by 10, or is by 11")
	}
	r.Give(0, 10)
	if r.Taken() != 0 || !r.Take(1, 1) {
		t.Error("what was given back is not free")
	}
}
