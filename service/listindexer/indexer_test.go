package listindexer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

const group = 1

var errDown = errors.New("down")

// node leads the only Raft group of a cluster, and has the only board.
type node struct {
	*testing.T
	x *Indexer
	m *shard.Map

	undeliverable, unconfirmed atomic.Bool

	mu    sync.Mutex // guards the fields below
	log   fsmtest.Log
	store *fsmtest.Store
	g     *Group
}

type sink struct{ *Group }

func (sink) Appended(*chat.Entry, fsm.MemberView) {}

type view struct{ fsm.Reader }

func (view) Close() error { return nil }

// newNode applies the given commands, and then raises the feature level.
func newNode(t *testing.T, before ...fsm.Command) *node {
	t.Helper()
	m, err := shard.New(shard.Map{Cluster: "c", Level: uint32(fsm.Level6), ListIndex: 1, Groups: []shard.Group{{}, {ID: group}}}, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	m.Groups[shard.Meta].Replicas = []shard.NodeID{"n"}
	n := &node{T: t, m: m, store: fsmtest.NewStore()}
	n.log = fsmtest.Log{Machine: fsm.New(group, conv.New(), user.New()), Store: n.store}
	for _, c := range append(before, fsm.RaiseLevel{To: fsm.Level6}) {
		n.log.Must(t, time.Now().UnixMilli(), c)
	}
	groups := func() []shard.GroupID { return []shard.GroupID{group} }
	n.x = New(Config{Nodes: 1, Quiet: time.Minute}, Deps{
		Host: leaderjob.Host{Led: groups, View: n.view, Propose: n.propose, Logger: slog.New(slog.DiscardHandler)},
		Self: "n", Router: n, Groups: groups,
		WaitApplied: func(context.Context, shard.GroupID, uint64) error { return nil }, // a view waits for n.mu
		ConfirmLeader: func(_ shard.GroupID, done func(error)) {
			if !n.unconfirmed.Load() {
				done(nil)
			}
		},
	})
	n.lead()
	return n
}

// run starts the indexer, and waits until it has built the index.
func (n *node) run() *node {
	var running sync.WaitGroup
	running.Go(func() { n.x.Run(n.Context()) })
	n.Cleanup(running.Wait)
	n.pass(5 * time.Second)
	return n
}

func (n *node) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (n *node) lead() {
	g := n.x.Lead(group)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.g = g
	n.log.Machine.SetSink(sink{g})
}

func (n *node) Map() *shard.Map { return n.m }

func (n *node) view(shard.GroupID) (fsm.View, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return view{n.store.Clone()}, nil
}

func (n *node) propose(_ shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var w fsm.BatchWriter
	w.Add(chat.Salt{}, cmd)
	n.log.Index++
	res, err := n.log.Machine.Apply(n.store, n.log.Index, w.Finish(fsm.Stamp{TimeMS: time.Now().UnixMilli()}), nil)
	if err != nil {
		done(fsm.Result{}, err)
	} else {
		n.g.Delay(n.log.Index, cmd, res[0], done)
	}
}

func (n *node) ProposeTo(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
	if n.undeliverable.Load() {
		return fsm.Result{}, errDown
	}
	return fsm.Result{}, n.x.deps.Apply(ctx, g, c)
}

func create(id chat.ConvID) fsm.Command { return fsmtest.Group(id, "ann", fsmtest.IDv4(1)) }

// start proposes a command, and returns the channel on which its outcome arrives.
func (n *node) start(c fsm.Command) chan error {
	outcome := make(chan error, 1)
	n.propose(group, fsm.Encode(nil, c), func(res fsm.Result, err error) { outcome <- errors.Join(err, res.Err("test")) })
	synctest.Wait()
	return outcome
}

// wantAfter waits for an acknowledgment.
func (n *node) wantAfter(outcome chan error, least, most time.Duration) {
	n.Helper()
	began := time.Now()
	if err := <-outcome; err != nil || time.Since(began) < least || time.Since(began) > most {
		n.Fatalf("got %v after %v, want an acknowledgment after %v to %v", err, time.Since(began), least, most)
	}
}

// want checks what ann's index says about the slot of a conversation.
func (n *node) want(id chat.ConvID, want string) {
	n.Helper()
	q, slot := listindex.Query{User: "ann"}, shard.SlotOf(string(id))
	req, _ := q.Request()
	b, err := n.x.Answer(nil, group, req)
	a, errDecode := q.Decode(b)
	got := "absent"
	switch i := slices.IndexFunc(a.Entries, func(e listindex.Entry) bool { return e.Slot == slot }); {
	case a.Behind.Has(slot):
		got = "behind"
	case i >= 0 && a.Entries[i].Active:
		got = "active"
	case i >= 0:
		got = "dormant"
	}
	if err := errors.Join(err, errDecode); err != nil || got != want {
		n.Fatalf("the slot of %s is %s (%v), want %s", id, got, err, want)
	}
}

func TestIndexIsBuiltAndKeptCurrent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, fsm.RaiseLevel{To: fsm.Level5}, create("old"))
		n.want("old", "behind")
		n.run().want("old", "dormant")
		n.want("new", "absent")
		n.wantAfter(n.start(create("new")), 0, 0)
		n.want("new", "active")
		n.pass(2 * time.Minute)
		n.want("new", "dormant")
		v, _ := n.view(group)
		if err := rows.ScanUnindexed(v, group, func(u rows.Unindexed) bool { t.Errorf("%+v was not settled", u); return true }); err != nil {
			t.Error(err)
		}
	})
}

// A conversation of feature level 1 has no read state rows for the build to find.
func TestBuildWaitsForBackfill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, create("old")).run()
		n.want("old", "behind")
		n.wantAfter(n.start(conv.Backfill{}), 0, 0)
		n.pass(5 * time.Second)
		n.want("old", "dormant")
	})
}

func TestUndeliveredChangeIsAcknowledgedWhenThePromiseEnds(t *testing.T) {
	for _, confirmed := range []bool{true, false} { // whether reports continue
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t).run()
			n.undeliverable.Store(true)
			n.unconfirmed.Store(!confirmed)
			first := n.start(create("new"))
			second := n.start(fsmtest.Send("new", "ann", fsmtest.IDv4(2), "records nothing, but depends on the same update"))
			n.wantAfter(n.start(conv.Marks{Conv: "other"}), 0, 0)
			n.wantAfter(second, promiseLife-reportEvery, promiseLife+expiryCheck)
			n.wantAfter(first, 0, 0)
			n.want("new", "behind")
			n.wantAfter(n.start(create("next")), 0, 0)
			n.want("next", "behind")
			n.undeliverable.Store(false)
			n.unconfirmed.Store(false)
			n.pass(3 * time.Second)
			n.want("next", "active")
		})
	}
}

func TestNewLeaderDelaysWhatItsPredecessorDelayed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t).run()
		n.undeliverable.Store(true)
		delayed := n.start(create("new"))
		n.x.Resign(group)
		for _, outcome := range [...]chan error{delayed, n.start(create("late"))} {
			if err := <-outcome; !errors.Is(err, raftgroup.ErrAmbiguous) {
				t.Fatalf("a former leader returns %v, want an error that makes the caller retry", err)
			}
		}
		n.lead()
		n.wantAfter(n.start(create("new")), promiseLife, promiseLife+expiryCheck)
		n.want("new", "behind")
	})
}

func TestLeaseExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		ctx, cancel := context.WithCancel(t.Context())
		go n.x.Run(ctx)
		n.pass(5 * time.Second)
		cancel()
		n.want("new", "absent")
		n.pass(leaseLife)
		n.want("new", "behind")
	})
}

// loadNow does the work of [Group.keepLoaded] once.
func (n *node) loadNow() {
	n.Helper()
	if err := n.g.load(n.store, n.g.changes); err != nil {
		n.Fatal(err)
	}
}

// tracked returns a node whose index is built, and whose indexer does not run.
func tracked(t *testing.T) *node {
	t.Helper()
	n := newNode(t)
	n.start(conv.TrackLists{Slots: shard.AllSlots(), Generation: 1})
	n.start(conv.TrackLists{Slots: shard.AllSlots(), Generation: 1, Built: true})
	n.loadNow()
	return n
}

func TestOverflowStopsReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := tracked(t)
		for i := range pendingMax {
			n.g.Unindexed(1, rows.Unindexed{Conv: "huge", User: chat.UserID(fmt.Sprint("u", i)), Version: 1})
		}
		if len(n.g.report(nil)) != 1 {
			t.Fatal("a full group does not report")
		}
		dropped := n.start(create("new"))
		n.loadNow()
		if pending, _ := n.x.Stats(); pending != pendingMax || len(n.g.report(nil)) != 0 {
			t.Fatalf("a group with %d updates reports although it has dropped one", pending)
		}
		n.wantAfter(dropped, promiseLife, promiseLife+expiryCheck)
		n.g.finish(n.g.take(group, n.g.lanes[group]), true)
		n.loadNow()
		if len(n.g.report(nil)) != 1 || n.g.pending["new"] == nil {
			t.Error("the dropped update was not loaded when there was room")
		}
	})
}

// The slot of an update leaves, and returns while a delivery that has found it gone is still running.
func TestUpdateOfReturnedSlotIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := tracked(t)
		n.start(create("new"))
		findGone := func() []attempt {
			batch := n.g.take(group, n.g.lanes[group])
			batch[0].gone = true
			return batch
		}
		n.g.finish(findGone(), true)
		running := findGone()
		n.pass(2 * promiseLife)
		n.g.TrackingChanged(n.log.Index, nil)
		n.loadNow()
		n.g.finish(running, true)
		if r := n.g.report(nil); len(r) != 1 || !r[0].owed.Has(shard.SlotOf("ann")) {
			t.Error("the report omits an update that was never delivered")
		}
	})
}
