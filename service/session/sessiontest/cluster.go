// Package sessiontest provides an in-memory backend for tests of sessions, fan-out hubs and HTTP handlers. It runs the
// real conversation state machine without Raft, and lets tests inject faults.
package sessiontest

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const group = 1

// Cluster simulates one Raft group on one node. It implements [session.Backend], [fanout.Leaders] and [fanout.Log].
type Cluster struct {
	Bus     *fanout.Bus
	Hub     *fanout.Hub
	Moves   *fanout.Moves
	Follows *fanout.Follows

	shards *shard.Map

	mu      sync.Mutex // guards the following fields
	store   *fsmtest.Store
	machine fsm.Machine
	index   uint64
	timeMS  int64
	salt    uint64
	readErr error
	refuse  func(cmd []byte) error
	hold    bool
	held    []proposal
	queue   []proposal
	results []fsm.Result
	watch   map[int]func()
	watches int
	node    shard.NodeID
	reads   int

	wake chan struct{}
	done chan struct{}
}

type proposal struct {
	cmd  []byte
	done func(fsm.Result, error)
}

// New starts a cluster at the latest feature level. It is stopped when the test finishes.
func New(tb testing.TB) *Cluster {
	tb.Helper()
	c := &Cluster{
		shards: Map(tb), store: fsmtest.NewStore(), timeMS: 1_760_000_000_000, watch: make(map[int]func()), node: "n1",
		wake: make(chan struct{}, 1), done: make(chan struct{}),
	}
	setup := fsmtest.Log{Machine: fsm.New(group, conv.New(), user.New()), Store: c.store}
	setup.Must(tb, c.timeMS, fsm.RaiseLevel{To: fsm.LevelMax})
	c.Bus = fanout.NewBus(func(chat.ConvID) bool { return c.leader() == "n1" })
	c.Moves = fanout.NewMoves(c)
	c.Moves.SendUpdates(c.readLed)
	c.Follows = fanout.NewFollows(c.Moves, func(chat.UserID, fanout.Interest) {})
	c.machine = fsm.New(group, conv.New(), user.New())
	c.machine.SetSink(sink{c.Bus, c.Moves.Group(group)})
	c.Moves.Lead(group)
	cfg := fanout.DefaultConfig()
	cfg.RetryWait = 5 * time.Millisecond
	ctx := tb.Context() // not in the goroutine below: the methods of a testing.F race with its fuzz target
	c.Hub = fanout.NewHub(ctx, cfg, fanout.Deps{
		Leaders: c, Feeds: func(shard.NodeID) fanout.Feed { return c.Bus }, Log: c,
	})
	go c.run()
	var moves sync.WaitGroup
	moves.Go(func() { c.Moves.Run(ctx) })
	tb.Cleanup(moves.Wait)
	tb.Cleanup(func() {
		c.mu.Lock()
		close(c.wake)
		c.mu.Unlock()
		<-c.done
		c.Hub.Close()
		c.Bus.Close()
	})
	return c
}

// Tails adapts the hub to [subscription.Tails].
func (c *Cluster) Tails(id chat.ConvID, live bool, moved func()) subscription.Tail {
	return c.Hub.OpenAndRead(id, live, moved)
}

// Propose implements [session.Backend].
func (c *Cluster) Propose(_ chat.ConvID, cmd []byte, _ time.Time, done func(fsm.Result, error)) {
	c.mu.Lock()
	if c.refuse != nil {
		if err := c.refuse(cmd); err != nil {
			c.mu.Unlock()
			done(fsm.Result{}, err)
			return
		}
	}
	if c.hold {
		c.held = append(c.held, proposal{cmd, done})
		c.mu.Unlock()
		return
	}
	c.queue = append(c.queue, proposal{cmd, done})
	c.signal()
	c.mu.Unlock()
}

// signal wakes run. The caller holds c.mu, because a response may finish the test, which closes c.wake.
func (c *Cluster) signal() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// run applies the proposed commands in batches, as a Raft group does.
func (c *Cluster) run() {
	defer close(c.done)
	var w fsm.BatchWriter
	var batch []proposal
	for range c.wake {
		for {
			c.mu.Lock()
			batch, c.queue = c.queue, batch[:0]
			if len(batch) == 0 {
				c.mu.Unlock()
				break
			}
			results := c.apply(&w, batch)
			c.mu.Unlock()
			for i, p := range batch {
				p.done(results[i], nil)
			}
		}
	}
}

// apply applies proposals in batches. The caller holds c.mu.
func (c *Cluster) apply(w *fsm.BatchWriter, batch []proposal) []fsm.Result {
	c.results = c.results[:0]
	for len(batch) > 0 {
		n := 0
		for n < len(batch) && w.Fits(len(batch[n].cmd)) {
			c.salt++
			var salt chat.Salt
			binary.BigEndian.PutUint64(salt[:], c.salt)
			w.Add(salt, batch[n].cmd)
			n++
		}
		c.timeMS++
		c.index++
		var err error
		c.results, err = c.machine.Apply(c.store, c.index, w.Finish(fsm.Stamp{TimeMS: c.timeMS}), c.results)
		if err != nil {
			panic(err) // the machine is broken: nothing that a test could go on with
		}
		batch = batch[n:]
	}
	return c.results
}

// Hold keeps proposals from being applied until Release.
func (c *Cluster) Hold() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hold = true
}

// Held returns the number of proposals that are being held.
func (c *Cluster) Held() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.held)
}

// Reverse reverses the order of the held proposals.
func (c *Cluster) Reverse() {
	c.mu.Lock()
	defer c.mu.Unlock()
	slices.Reverse(c.held)
}

// Release applies the held proposals, and stops holding new ones.
func (c *Cluster) Release() {
	c.mu.Lock()
	c.hold = false
	c.queue = append(c.queue, c.held...)
	c.held = nil
	c.signal()
	c.mu.Unlock()
}

// Refuse calls fn for each proposal, and fails the proposal if fn returns an error.
func (c *Cluster) Refuse(fn func(cmd []byte) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refuse = fn
}

// FailReads makes all reads fail with err. FailReads(nil) restores them.
func (c *Cluster) FailReads(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readErr = err
}

// Reads returns the number of reads that sessions have made.
func (c *Cluster) Reads() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.reads
}

// Lead transfers the leadership to node, or leaves the group without a leader if node is "". No events are published while
// another node leads.
func (c *Cluster) Lead(node shard.NodeID) {
	c.mu.Lock()
	c.node = node
	if node == "n1" {
		c.machine.SetSink(sink{c.Bus, c.Moves.Group(group)})
		c.Moves.Lead(group)
	} else {
		c.Moves.Resign(group)
		c.machine.SetSink(nil)
	}
	watch := maps.Clone(c.watch)
	c.mu.Unlock()
	c.Bus.Resign()
	for _, fn := range watch {
		fn()
	}
}

func (c *Cluster) leader() shard.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.node
}

// LeaderOf implements [fanout.Leaders].
func (c *Cluster) LeaderOf(chat.ConvID) (shard.NodeID, bool) {
	node := c.leader()
	return node, node != ""
}

// Watch implements [fanout.Leaders].
func (c *Cluster) Watch(changed func()) (stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watches++
	n := c.watches
	c.watch[n] = changed
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.watch, n)
	}
}

// Level implements [session.Backend].
func (c *Cluster) Level() fsm.Level {
	c.mu.Lock()
	defer c.mu.Unlock()
	level, err := c.machine.Level(c.store)
	if err != nil {
		panic(err) // as in apply
	}
	return level
}

// Read implements [session.Backend].
func (c *Cluster) Read(_ context.Context, req []byte) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.readErr != nil {
		return nil, c.readErr
	}
	c.reads++
	return answer(c.store, req)
}

// RoundTrip implements [session.Backend].
func (*Cluster) RoundTrip() *rtt.Estimate { return nil }

// ReadEach implements [session.Backend].
func (c *Cluster) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return AnswerEach(c.store, c.index, parts)
}

// readLed implements [fanout.ReadLed].
func (c *Cluster) readLed(g shard.GroupID, requests [][]byte) (responses [][]byte, slotSum, base uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, request := range requests {
		response, _ := answer(fsmtest.View{Reader: c.store, Applied: c.index}, request) // the session's own read will report an error
		responses = append(responses, response)
	}
	return responses, c.shards.SlotSum(g), 0
}

// sink receives the events of the state machine.
type sink struct {
	*fanout.Bus
	fanout.GroupMoves
}

func (s sink) Marked(index uint64, id chat.ConvID, user chat.UserID, read, delivered chat.Seq) {
	s.GroupMoves.Marked(index, id, user, read, delivered)
	s.Delivered(id, user, read, delivered)
}

func (s sink) Delivered(id chat.ConvID, user chat.UserID, read, delivered chat.Seq) {
	s.Bus.Marked(id, reads.Mark{User: user, Read: read, Delivered: delivered})
}

// Conversations implements [fanout.Source].
func (c *Cluster) Conversations(_ shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, u := range users {
		if err := reads.EachConversation(c.store, group, u, func(id []byte) { fn(i, id) }); err != nil {
			return err
		}
	}
	return nil
}

// Lacks implements [fanout.Source].
func (c *Cluster) Lacks(shard.GroupID, fsm.UserKey, uint64) bool { return false }

// WaitApplied implements [fanout.Source]. Taking the lock is enough, because changes are published while it is held.
func (c *Cluster) WaitApplied(context.Context, shard.GroupID, uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return nil
}

// Map implements [session.Backend].
func (c *Cluster) Map() *shard.Map { return c.shards }

// Handovers implements [session.Backend].
func (*Cluster) Handovers(_, _ uint64) ([]router.Handover, bool) { return nil, true }

// ReadAfter implements [fanout.Log].
func (c *Cluster) ReadAfter(_ context.Context, id chat.ConvID, after chat.Seq, limit int) ([]chat.Entry, chat.Seq, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.readErr != nil {
		return nil, 0, c.readErr
	}
	p, err := reads.ReadPage(c.store, group, reads.Query{Conv: id, All: true, Mode: reads.After, Seq: after, Limit: limit})
	return p.Entries, p.Head, err
}

// Do proposes a command and waits for its result.
func (c *Cluster) Do(tb testing.TB, cmd fsm.Command) fsm.Result {
	tb.Helper()
	got := make(chan fsm.Result, 1)
	c.Propose("", fsm.Encode(nil, cmd), time.Time{}, func(r fsm.Result, err error) {
		if err != nil {
			r.Code = chat.CodeOf(err)
		}
		got <- r
	})
	return <-got
}

// Must is Do for a command that must be accepted.
func (c *Cluster) Must(tb testing.TB, cmd fsm.Command) chat.Ack {
	tb.Helper()
	r := c.Do(tb, cmd)
	if r.Code != chat.OK {
		tb.Fatalf("%+v was refused: %s %s", cmd, r.Code, r.Msg)
	}
	return r.Ack
}

// ID returns a distinct client ID for each n, with a timestamp that matches the cluster's clock.
func ID(n uint64) chat.ClientID { return fsmtest.ID(1_760_000_000_000, n) }

// Room creates a group conversation with ann as its owner and the given writers.
func (c *Cluster) Room(tb testing.TB, id chat.ConvID, writers ...chat.UserID) {
	tb.Helper()
	c.Must(tb, conv.Create{
		Conv: id, Kind: chat.Group, Policy: chat.AllHistory, Creator: "ann", Device: "d", ClientID: ID(1 << 40), Members: withRole(chat.Writer, writers),
	})
}

// Say appends a message from ann.
func (c *Cluster) Say(tb testing.TB, id chat.ConvID, n uint64, text string) chat.Ack {
	tb.Helper()
	return c.Must(tb, conv.Append{Conv: id, Sender: "ann", Device: "d", ClientID: ID(n), Text: text})
}

// Members gives users a role, acting as ann.
func (c *Cluster) Members(tb testing.TB, id chat.ConvID, n uint64, role chat.Role, users ...chat.UserID) chat.Ack {
	tb.Helper()
	return c.Must(tb, conv.ChangeMembers{Conv: id, Actor: "ann", Device: "d", ClientID: ID(n), Changes: withRole(role, users)})
}

func withRole(role chat.Role, users []chat.UserID) (changes []chat.Change) {
	for _, u := range users {
		changes = append(changes, chat.Change{User: u, Role: role})
	}
	return changes
}

// Clock returns the system clock.
func (*Cluster) Clock() *clustertime.Clock { return nil }
