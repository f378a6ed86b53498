package router

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// script is a host and other nodes whose every word the test says.
type script struct {
	instant
	leads atomic.Value // shard.NodeID: whom the host takes for the leader
	down  atomic.Bool  // no other node can be reached
	full  atomic.Int64 // proposals to other nodes for which there is no room
	calls chan attempt // proposals that went to other nodes
	read  func(node shard.NodeID) ([]byte, error)
}

type attempt struct {
	node  shard.NodeID
	c     Caller
	token uint64
}

func (s *script) lead(id shard.NodeID) { s.leads.Store(id) }

func (s *script) Leader(shard.GroupID) (shard.NodeID, bool) {
	id := s.leads.Load().(shard.NodeID)
	return id, id != ""
}
func (s *script) IsLeader(g shard.GroupID) bool { id, _ := s.Leader(g); return id == "a" }
func (*script) Groups() []shard.GroupID         { return []shard.GroupID{0, 1, 2} }

func (s *script) Propose(g shard.GroupID, _ []byte, done func(fsm.Result, error)) {
	if !s.IsLeader(g) {
		done(fsm.Result{}, MovedTo(""))
		return
	}
	done(fsm.Result{}, nil)
}

type scriptRemote struct{ *script }

func (s scriptRemote) Up(shard.NodeID) bool { return !s.down.Load() }
func (s scriptRemote) Propose(node shard.NodeID, _ shard.GroupID, _ []byte, c Caller, token uint64) error {
	if s.full.Add(-1) >= 0 {
		return chat.E("forward", chat.Busy, "too many calls to one node", nil)
	}
	s.calls <- attempt{node, c, token}
	return nil
}
func (s scriptRemote) Read(_ context.Context, node shard.NodeID, _ shard.GroupID, _ []byte) ([]byte, error) {
	return s.read(node)
}

// newScript gives the router of node a, in a cluster of three whose groups have these replicas.
func newScript(t *testing.T, metrics Metrics, replicas ...shard.NodeID) (*script, *Router) {
	t.Helper()
	s := &script{calls: make(chan attempt, 16)}
	s.lead("")
	r, err := New(DefaultConfig(), Deps{Self: "a", Local: s, Remote: scriptRemote{s}, Answer: answer, Metrics: metrics})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	m := shard.Map{Cluster: "t", Epoch: 1, Level: 1}
	for _, id := range []shard.NodeID{"a", "b", "c"} {
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "x:1", Peer: "x:2", State: shard.Active, Level: 1})
	}
	for g := range shard.GroupID(2) {
		m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: replicas})
	}
	full, err := shard.New(m, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	r.SetMap(full)
	return s, r
}

// called waits for a proposal that goes to node.
func (s *script) called(t *testing.T, node shard.NodeID) attempt {
	t.Helper()
	for {
		select {
		case a := <-s.calls:
			if a.node == node {
				return a
			}
		case <-time.After(time.Minute):
			t.Fatalf("nothing was sent to %s within a minute", node)
		}
	}
}

// A proposal that waits for its next attempt is answered by an earlier one. Nobody
// waits any more, and the next proposal must not, when there is a leader.
func TestNobodyWaitsForNothing(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		s, r := newScript(t, Metrics{}, "a", "b", "c")
		s.lead("b")
		first := send(r, "room", command("room", 1), time.Minute)
		slow := s.called(t, "b")
		s.lead("c")
		quick := s.called(t, "c")
		s.lead("")
		s.down.Store(true) // nobody to try meanwhile
		quick.c.Answered(quick.token, fsm.Result{}, MovedTo(""))
		synctest.Wait() // the scheduler has had its look
		slow.c.Answered(slow.token, fsm.Result{}, nil)
		if o := await(t, first); o.err != nil {
			t.Fatal(o.err)
		}
		s.lead("a")
		select {
		case o := <-send(r, "room", command("room", 2), time.Minute):
			if o.err != nil {
				t.Error(o.err)
			}
		default:
			t.Error("a proposal to the leader waits, with nobody before it")
		}
	})
}

// How long a group took no proposals does not count the time in which it was asked for
// nothing.
func TestRecoveryIsOfWhatWaited(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		var recovered atomic.Int64
		s, r := newScript(t, Metrics{Recovered: func(time.Duration) { recovered.Add(1) }}, "a", "b", "c")
		if o := await(t, send(r, "room", command("room", 1), time.Millisecond)); chat.CodeOf(o.err) != chat.Unavailable {
			t.Fatalf("without a leader: %v", o.err)
		}
		s.lead("a")
		if o := await(t, send(r, "room", command("room", 2), time.Minute)); o.err != nil {
			t.Fatal(o.err)
		}
		if n := recovered.Load(); n != 0 {
			t.Errorf("%d recoveries of a group for which nobody waited", n)
		}
		s.lead("")
		waits := send(r, "room", command("room", 3), time.Minute)
		s.lead("a")
		if o := await(t, waits); o.err != nil || recovered.Load() != 1 {
			t.Errorf("%v, %d recoveries after one proposal has waited", o.err, recovered.Load())
		}
	})
}

// What a read learns of a leader is told like everything else: who follows leaders
// would hear of it from nobody else.
func TestReadTellsOfTheLeader(t *testing.T) {
	t.Parallel()
	s, r := newScript(t, Metrics{}, "b", "c")
	s.read = func(node shard.NodeID) ([]byte, error) {
		if node == "c" {
			return nil, chat.E("read", chat.NotFound, "", nil)
		}
		return nil, MovedTo("c")
	}
	r.LeaderChanged(1, "b")
	var mu sync.Mutex
	var heard []shard.NodeID
	defer r.Watch(func() {
		mu.Lock()
		defer mu.Unlock()
		id, _ := r.GroupLeader(1)
		heard = append(heard, id)
	})()
	if _, err := Ask(t.Context(), r, room("room", wire.Linearizable)); chat.CodeOf(err) != chat.NotFound {
		t.Fatalf("read: %v", err)
	}
	r.LeaderChanged(1, "c") // c's next ping
	mu.Lock()
	defer mu.Unlock()
	if len(heard) != 1 || heard[0] != "c" {
		t.Errorf("watchers heard of %v, want c once", heard)
	}
}

// A full stream to the leader is no sign that another node leads: what did not fit is sent
// there as soon as there is room.
func TestFullStreamIsNoOtherLeader(t *testing.T) {
	t.Parallel()
	var moved atomic.Int64
	s, r := newScript(t, Metrics{Moved: func() { moved.Add(1) }}, "a", "b", "c")
	s.lead("b")
	s.full.Store(3)
	answer := send(r, "room", command("room", 1), time.Minute)
	next := s.called(t, "b")
	next.c.Answered(next.token, fsm.Result{}, nil)
	if o := await(t, answer); o.err != nil || moved.Load() != 0 {
		t.Errorf("%v; %d attempts are counted as having met a node that does not lead", o.err, moved.Load())
	}
}

// Who waits until a time learns what is known at that time.
func TestWaitSaysWhatIsKnown(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		s, r := newScript(t, Metrics{}, "a", "b", "c")
		for _, tt := range []struct {
			leader shard.NodeID
			maybe  bool
		}{{"", false}, {"b", true}} {
			s.lead(tt.leader)
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Millisecond)
			_, err := r.ProposeWait(ctx, "room", command("room", 1))
			cancel()
			if maybe := strings.Contains(fmt.Sprint(err), "may or may not have been"); chat.CodeOf(err) != chat.Unavailable || maybe != tt.maybe {
				t.Errorf("leader %q: %v, names an ambiguous outcome: %v, want %v", tt.leader, err, maybe, tt.maybe)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := r.ProposeWait(ctx, "room", command("room", 2)); !strings.Contains(fmt.Sprint(err), "may or may not have been") {
			t.Errorf("of a caller that left: %v", err)
		}
	})
}

// A node that does not know the cluster yet appends nothing, and says so.
func TestServeWithoutAMap(t *testing.T) {
	t.Parallel()
	r, err := New(DefaultConfig(), Deps{Self: "a", Local: instant{}, Answer: answer})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	r.ServePropose(1, command("room", 1), func(_ fsm.Result, err error) {
		if v := judge(err); v != again {
			t.Errorf("%v, judged as %d, want %d: not appended, another attempt may succeed", err, v, again)
		}
	})
}

func TestSchedulerVisitsOnlyActiveGroups(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		s, r := newScript(t, Metrics{}, "a", "b", "c")
		m := shard.Map{Cluster: "t", Epoch: 2, Level: 1, Nodes: r.Map().Nodes}
		for g := range shard.GroupID(shard.GroupsMax + 1) {
			m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: []shard.NodeID{"b"}})
		}
		slots := shard.Spread(shard.GroupsMax)
		slots[shard.SlotOf("room")] = shard.GroupsMax
		full, err := shard.New(m, slots)
		if err != nil {
			t.Fatal(err)
		}
		r.SetMap(full)
		s.lead("b")
		synctest.Wait()
		for range 2 { // the group comes to rest in between
			outcome := send(r, "room", command("room", 1), time.Second)
			s.called(t, "b")
			time.Sleep(time.Second / 2)
			if active := slices.Collect(r.active.all); !slices.Equal(active, []shard.GroupID{shard.GroupsMax}) {
				t.Errorf("the active groups are %v", active)
			}
			if o := await(t, outcome); chat.CodeOf(o.err) != chat.Unavailable {
				t.Errorf("an unanswered proposal ends with %v", o.err)
			}
			r.sweepAll(0)
			if active := slices.Collect(r.active.all); len(active) > 0 {
				t.Errorf("without proposals, the active groups are %v", active)
			}
		}
	})
}

// A node without a link to the new leader gets no ping from it, and a former replica cannot name it.
func TestReadLeavesAFormerReplica(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		s, r := newScript(t, Metrics{}, "c")
		s.read = func(node shard.NodeID) ([]byte, error) {
			if node == "c" {
				return nil, chat.E("read", chat.NotFound, "", nil)
			}
			return nil, MovedTo("")
		}
		r.LeaderChanged(1, "b")
		if _, err := Ask(t.Context(), r, room("room", wire.Linearizable)); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("the read has not reached the leader: %v", err)
		}
	})
}

// A new leader refuses reads until it is ready, while its followers already name it.
func TestReadReturnsToANewLeader(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		s, r := newScript(t, Metrics{}, "b", "c")
		ready := false
		s.read = func(node shard.NodeID) ([]byte, error) {
			switch {
			case node != "c":
				return nil, MovedTo("c")
			case !ready:
				ready = true
				return nil, MovedTo("")
			}
			return nil, chat.E("read", chat.NotFound, "", nil)
		}
		r.LeaderChanged(1, "c")
		if _, err := Ask(t.Context(), r, room("room", wire.Linearizable)); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("the read has not reached the leader: %v", err)
		}
	})
}
