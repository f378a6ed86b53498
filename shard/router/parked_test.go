package router

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// moving is a store node that leads three groups, and a front-end before it. The slot of one key moves as the test says.
// Answers take a while, as those of a log do.
type moving struct {
	instant
	t           *testing.T
	store, edge *Router
	answers     chan func()

	mu      sync.Mutex // guards what follows
	m       *shard.Map
	serving shard.GroupID // that takes the slot of movedKey; 0 while it is frozen
	log     []string
	refused int
	mute    bool // refusals are never answered
}

const movedKey = "room"

func newMoving(t *testing.T) *moving {
	t.Helper()
	passZeroOfMono()
	c := &moving{t: t, answers: make(chan func(), 1<<16)}
	var err error
	if c.store, err = New(DefaultConfig(), Deps{Self: "a", Local: c, Remote: movingRemote{c}, Answer: c.answer}); err != nil {
		t.Fatal(err)
	}
	fetch := func(shard.NodeID) { c.edge.SetMap(c.store.Map()) }
	if c.edge, err = New(DefaultConfig(), Deps{Self: "front", Local: noReplica{}, Remote: movingRemote{c}, FetchMap: fetch}); err != nil {
		t.Fatal(err)
	}
	c.serving = 1
	c.switchTo(1)
	c.edge.SetMap(c.m)
	var answering sync.WaitGroup
	answering.Go(func() {
		for answer := range c.answers {
			time.Sleep(50 * time.Microsecond)
			answer()
		}
	})
	t.Cleanup(func() {
		c.edge.Close()
		c.store.Close()
		close(c.answers)
		answering.Wait()
	})
	return c
}

// switchTo gives the store node a map with the slot in a group. Group 1 has all others.
func (c *moving) switchTo(g shard.GroupID) {
	m := shard.Map{Cluster: "t", Epoch: 1, Level: 3, Nodes: []shard.Node{{ID: "a", Client: "x:1", Peer: "x:2", State: shard.Active, Level: 3}}}
	if c.m != nil {
		m.Epoch = c.m.Epoch + 1
	}
	for g := range shard.GroupID(4) {
		m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: []shard.NodeID{"a"}})
	}
	slots := shard.Spread(1)
	slots[shard.SlotOf(movedKey)] = g
	var err error
	if c.m, err = shard.New(m, slots); err != nil {
		c.t.Fatal(err)
	}
	c.store.SetMap(c.m)
}

func (c *moving) serveAt(g shard.GroupID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.serving = g
}

func (c *moving) serves(g shard.GroupID, key string) bool {
	if key == movedKey {
		return g == c.serving
	}
	return g == 1
}

func (c *moving) entries() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.log)
}

func (c *moving) Leader(shard.GroupID) (shard.NodeID, bool) { return "a", true }
func (c *moving) IsLeader(shard.GroupID) bool               { return true }
func (*moving) Groups() []shard.GroupID                     { return []shard.GroupID{0, 1, 2, 3} }

func (c *moving) Propose(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
	var keys, texts []string
	switch decoded, _ := conv.Decode(cmd); decoded := decoded.(type) {
	case conv.Append:
		keys, texts = []string{string(decoded.Conv)}, []string{decoded.Text}
	case conv.Marks:
		for _, i := range decoded.Items {
			keys, texts = append(keys, string(i.Conv)), append(texts, fmt.Sprint("mark of ", i.Conv, " in ", g))
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var res fsm.Result
	if slices.ContainsFunc(keys, func(key string) bool { return !c.serves(g, key) }) {
		res.Code = chat.Moved
		c.refused++
		if c.mute {
			return
		}
	} else {
		c.log = append(c.log, texts...)
	}
	c.answers <- func() { done(res, nil) }
}

// answer names the group, and for a list whether it has the slot.
func (c *moving) answer(dst []byte, _ fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	gone := func(u chat.UserID) bool { return !c.serves(g, string(u)) }
	if key := keyOf(req); key != "" && !c.serves(g, key) || slices.ContainsFunc(user.AskedAbout(req), gone) {
		return dst, chat.E("read", chat.Moved, "", nil)
	}
	return fmt.Append(dst, g, c.serves(g, movedKey)), nil
}

type noReplica struct{ instant }

func (noReplica) Leader(shard.GroupID) (shard.NodeID, bool) { return "", false }
func (noReplica) IsLeader(shard.GroupID) bool               { return false }
func (noReplica) Groups() []shard.GroupID                   { return nil }

type movingRemote struct{ c *moving }

func (movingRemote) Up(shard.NodeID) bool { return true }

func (r movingRemote) Propose(_ shard.NodeID, g shard.GroupID, cmd []byte, c Caller, token uint64) error {
	r.c.store.ServePropose(g, cmd, func(res fsm.Result, err error) { c.Answered(token, res, err) })
	return nil
}

func (r movingRemote) Read(ctx context.Context, _ shard.NodeID, g shard.GroupID, req []byte) ([]byte, error) {
	return r.c.store.ServeRead(ctx, g, req, nil)
}

func TestProposalsFollowTheirSlotInOrder(t *testing.T) {
	for seed := range uint64(10) {
		synctest.Test(t, func(t *testing.T) {
			c, rnd := newMoving(t), rand.New(rand.NewPCG(seed, 0))
			via := [...]*Router{c.store, c.edge}[seed%2]
			var answers []<-chan outcome
			var want []string
			some := func() {
				for range rnd.IntN(20) {
					want = append(want, fmt.Sprint("text ", len(want)))
					answers = append(answers, send(via, movedKey, command(movedKey, len(answers)), time.Minute))
					time.Sleep(time.Duration(rnd.IntN(3)) * time.Duration(rnd.IntN(3000)) * time.Microsecond)
				}
			}
			for at := shard.GroupID(1); len(want) < 300; {
				some()
				c.serveAt(0)
				some()
				time.Sleep(5 * time.Millisecond)           // the refusals are on their way back: none is overtaken by a thaw
				at = (at+shard.GroupID(rnd.IntN(3)))%3 + 1 // or the same: the move is given up
				c.serveAt(at)
				some()
				c.switchTo(at)
			}
			for i, ch := range answers {
				if o := await(t, ch); o.err != nil || o.res.Refused() {
					t.Fatalf("seed %d: message %d got %+v", seed, i, o)
				}
			}
			if got := c.entries(); !slices.Equal(got, want) {
				t.Errorf("seed %d: the logs have %q", seed, got)
			}
			if n, bytes := via.InFlight(); n != 0 || bytes != 0 {
				t.Errorf("seed %d: %d proposals with %d bytes keep their room", seed, n, bytes)
			}
		})
	}
}

func TestFrozenSlotHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		c.serveAt(0)
		first := send(c.edge, movedKey, command(movedKey, 0), 5*time.Second)
		time.Sleep(time.Second)
		for i := range 100 {
			send(c.edge, movedKey, command(movedKey, 1+i), time.Minute)
		}
		began := time.Now()
		if o := await(t, send(c.edge, "other", command("other", 0), time.Minute)); o.err != nil || time.Since(began) > time.Millisecond {
			t.Errorf("a message of another slot got %+v after %v", o, time.Since(began))
		}
		o := await(t, first)
		if e, ok := errors.AsType[*chat.Error](o.err); !ok || e.Code != chat.Unavailable || !e.NoEffect {
			t.Errorf("at its deadline a message got %+v, want unavailable without effect", o)
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.refused > 60 {
			t.Errorf("the log had to refuse %d commands in five seconds", c.refused)
		}
	})
}

func TestProbeIsNotAwaitedOnceTheMapHasSwitched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		c.serveAt(0)
		answer := send(c.store, movedKey, command(movedKey, 0), time.Minute)
		time.Sleep(movePauseLeast / 2)
		c.mu.Lock()
		c.mute = true
		c.mu.Unlock()
		time.Sleep(time.Second)
		c.serveAt(2)
		c.switchTo(2)
		if o := await(t, answer); o.err != nil || o.res.Refused() || len(c.entries()) != 1 {
			t.Errorf("the message got %+v, and the logs have %q", o, c.entries())
		}
	})
}

// elected is a replica that has won an election, and has yet to apply the log.
type elected struct{ *moving }

func (elected) IsLeader(shard.GroupID) bool { return false }

// Were the proposal refused, its sender would try other nodes for a while.
func TestElectedLeaderQueuesProposals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		r, err := New(DefaultConfig(), Deps{Self: "a", Local: elected{c}, Remote: movingRemote{c}})
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		r.SetMap(c.m)
		answer := make(chan outcome, 1)
		r.ServePropose(1, command("other", 0), func(res fsm.Result, err error) { answer <- outcome{res, err} })
		if o := await(t, answer); o.err != nil {
			t.Errorf("the proposal got %v", o.err)
		}
	})
}

func TestMarksOfTwoGroupsAreSplit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		c.serveAt(2)
		c.switchTo(2)
		marks := conv.Marks{Conv: "other", Items: []conv.MarkItem{{Conv: "other", User: "u", Read: 1}, {Conv: movedKey, User: "u", Read: 1}}}
		if o := await(t, send(c.edge, "other", fsm.Encode(nil, marks), time.Minute)); o.err != nil || o.res.Refused() {
			t.Fatalf("the marks got %+v", o)
		}
		if got, want := slices.Sorted(slices.Values(c.entries())), []string{"mark of other in 1", "mark of room in 2"}; !slices.Equal(got, want) {
			t.Errorf("the logs have %q, want %q", got, want)
		}
	})
}

func TestReadsOfAFrontEndWithAnOldMap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		move := func(g shard.GroupID) {
			c.serveAt(g)
			c.switchTo(g)
		}
		keyed, _ := room(movedKey, wire.Leader).Request()
		move(2)
		if b, err := c.edge.Read(t.Context(), keyed); err != nil || string(b) != "2 true" {
			t.Errorf("a read got %q, %v", b, err)
		}
		move(3)
		parts := []GroupRead{{Group: 2, Request: keyed, Optional: true}}
		if err := c.edge.ReadEach(t.Context(), parts, time.Second); err != nil || string(parts[0].Answer) != "3 true" {
			t.Errorf("a part with a key got %q, %v", parts[0].Answer, err)
		}
		move(2) // the front-end takes group 2 for empty, and does not ask it
		list, _ := reads.FeedQuery{User: "u"}.Request()
		parts, err := WithStableMap(c.edge, func(m *shard.Map) ([]GroupRead, error) {
			parts := ToEach(m.Holders(), list)
			return parts, c.edge.ReadEach(t.Context(), parts, time.Second)
		})
		if err != nil || len(parts) != 2 || string(parts[0].Answer) != "1 false" || string(parts[1].Answer) != "2 true" {
			t.Errorf("a list got %+v, %v", parts, err)
		}
	})
}

// No group will ever answer such a read, and its caller has to hear that to sort the users anew.
func TestReadAboutUsersWhoHaveParted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMoving(t)
		c.serveAt(2)
		c.switchTo(2)
		req, _ := user.ReachedQuery{Users: []chat.UserID{"other", movedKey}}.Request()
		began := time.Now()
		if _, err := c.edge.Read(t.Context(), req); chat.CodeOf(err) != chat.Busy || time.Since(began) > time.Second {
			t.Errorf("the read got %v after %v, want busy at once", err, time.Since(began))
		}
	})
}
