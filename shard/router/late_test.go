package router

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// delaying is one Raft group with the real state machine, and the routers x and y of two other nodes. The link from x to the leader can
// hold proposals back.
type delaying struct {
	t    *testing.T
	x, y *Router

	mu     sync.Mutex // guards the fields below
	log    fsmtest.Log
	level  fsm.Level
	skew   time.Duration // of the leader's clock
	leader shard.NodeID
	holds  bool
	held   []func()
	sent   int
}

// link is a router's view of a [delaying] group.
type link struct {
	Local
	d     *delaying
	fromX bool
}

type linkRemote struct {
	Remote
	link link
}

func newDelaying(t *testing.T, cluster, group fsm.Level) *delaying {
	t.Helper()
	d := &delaying{t: t, leader: "a", level: group, log: fsmtest.Log{Machine: fsm.New(1, conv.New(), user.New()), Store: fsmtest.NewStore()}}
	d.log.Must(t, 1, fsm.RaiseLevel{To: group})
	m := *newCluster(t, DefaultConfig(), Metrics{}).m
	m.Level = uint32(cluster)
	start := func(id shard.NodeID) *Router {
		l := link{d: d, fromX: id == "x"}
		r, err := New(DefaultConfig(), Deps{Self: id, Local: l, Remote: linkRemote{link: l}})
		if err != nil {
			t.Fatal(err)
		}
		r.SetMap(&m)
		t.Cleanup(r.Close)
		return r
	}
	d.x, d.y = start("x"), start("y")
	return d
}

func (d *delaying) with(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

func (link) Groups() []shard.GroupID { return []shard.GroupID{0, 1, 2} }

func (l link) Leader(shard.GroupID) (leader shard.NodeID, ok bool) {
	l.d.with(func() { leader = l.d.leader })
	return leader, true
}

func (linkRemote) Up(shard.NodeID) bool { return true }

func (r linkRemote) Propose(_ shard.NodeID, _ shard.GroupID, cmd []byte, c Caller, token uint64) error {
	d := r.link.d
	deliver := func() {
		res, err := d.apply(cmd)
		c.Answered(token, res, err)
	}
	held := false
	d.with(func() {
		if held = d.holds && r.link.fromX; held {
			d.held = append(d.held, deliver)
		}
	})
	if !held {
		deliver()
	}
	return nil
}

func (d *delaying) apply(cmd []byte) (fsm.Result, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := fsm.CheckCommand(d.level, cmd, conv.Check, user.Check); err != nil {
		return fsm.Result{}, err
	}
	var w fsm.BatchWriter
	d.log.Index++
	w.Add(fsmtest.Salt(d.log.Index), cmd)
	results, err := d.log.Machine.Apply(d.log.Store, d.log.Index, w.Finish(fsm.Stamp{TimeMS: time.Now().Add(d.skew).UnixMilli()}), nil)
	if err != nil {
		d.t.Error(err)
		return fsm.Result{}, err
	}
	return results[0], nil
}

// hold proposes a command at x, whose link to the leader keeps it until the call of release.
func (d *delaying) hold(ctx context.Context, cmd fsm.Command) <-chan outcome {
	d.with(func() { d.holds = true })
	ch := make(chan outcome, 1)
	go func() {
		res, err := propose(ctx, d.x, cmd)
		ch <- outcome{res, err}
	}()
	synctest.Wait()
	d.with(func() { d.holds = false })
	return ch
}

func (d *delaying) release() {
	var held []func()
	d.with(func() { held, d.held = d.held, nil })
	for _, deliver := range held {
		deliver()
	}
	synctest.Wait()
}

func propose(ctx context.Context, r *Router, cmd fsm.Command) (fsm.Result, error) {
	encoded := fsm.Encode(nil, cmd)
	key, _, _ := fsm.KeyOf(encoded)
	return r.ProposeWait(ctx, key, encoded)
}

func (d *delaying) must(ctx context.Context, r *Router, cmd fsm.Command) fsm.Result {
	d.t.Helper()
	res, err := propose(ctx, r, cmd)
	if err != nil || res.Refused() {
		d.t.Fatalf("%+v: %v %s %s", cmd, err, res.Code, res.Msg)
	}
	return res
}

var annAndBob = chat.DirectID("ann", "bob")

func block(on bool) conv.SetMark {
	c := conv.SetMark{Conv: annAndBob, User: "ann", Device: "phone", Mask: rows.Blocks}
	if on {
		c.Flags = rows.Blocks
	}
	return c
}

// blocked reports whether Ann's block rejects a message from Bob.
func (d *delaying) blocked() bool {
	d.sent++
	res, err := propose(d.t.Context(), d.y, fsmtest.Send(annAndBob, "bob", fsmtest.IDv4(uint64(d.sent)), "hello"))
	if err != nil {
		d.t.Fatal(err)
	}
	return res.Refused()
}

func keyed(t *testing.T, n uint64) context.Context {
	t.Helper()
	return WithKey(t.Context(), late.Key{Caller: "ann", ID: fsmtest.IDv4(n)})
}

// TestLateRequestUndoesNothing delays an unblock request in each way that the router can see, while the user blocks again. At feature
// level 4, which has no protection, every case loses the block.
func TestLateRequestUndoesNothing(t *testing.T) {
	const year = 365 * 24 * time.Hour
	abandon := func(after time.Duration) func(*testing.T, *delaying) {
		return func(t *testing.T, d *delaying) {
			t.Helper()
			answer := d.hold(t.Context(), block(false))
			time.Sleep(time.Second)
			d.must(t.Context(), d.y, block(true))
			time.Sleep(after)
			d.release()
			if o := await(t, answer); d.level >= fsm.Level5 && chat.CodeOf(o.err) != chat.Unavailable {
				t.Errorf("the abandoned request got %v, want unavailable", o.err)
			}
		}
	}
	cases := map[string]func(*testing.T, *delaying){
		"the client retries on another node without a key": func(t *testing.T, d *delaying) {
			t.Helper()
			d.hold(t.Context(), block(false))
			time.Sleep(3 * time.Second)
			d.must(t.Context(), d.y, block(false))
			d.must(t.Context(), d.y, block(true))
			time.Sleep(3500 * time.Millisecond)
			d.release()
		},
		"the router retries with a new leader": func(t *testing.T, d *delaying) {
			t.Helper()
			answer := d.hold(t.Context(), block(false))
			d.with(func() { d.leader = "b" })
			if o := await(t, answer); o.err != nil || o.res.Refused() {
				t.Fatalf("the retry got %+v", o)
			}
			d.must(t.Context(), d.x, block(true))
			d.release()
		},
		"a proxy delivers the request after its retry": func(t *testing.T, d *delaying) {
			t.Helper()
			d.must(keyed(t, 1), d.y, block(false))
			d.must(keyed(t, 2), d.y, block(true))
			time.Sleep(30 * time.Minute)
			d.must(keyed(t, 1), d.x, block(false))
		},
		"abandoned while the router waits":        abandon(time.Second),
		"abandoned after the router's deadline":   abandon(20 * time.Second),
		"abandoned for longer than is remembered": abandon(2 * time.Hour),
	}
	for name, delay := range cases {
		for _, run := range []struct {
			name  string
			level fsm.Level
			skew  time.Duration
		}{{"level 4", fsm.Level4, 0}, {"level 5", fsm.Level5, 0}, {"node behind", fsm.Level5, 2 * year}, {"node ahead", fsm.Level5, -2 * year}} {
			t.Run(name+"/"+run.name, func(t *testing.T) {
				virtually(t, func(t *testing.T) {
					d := newDelaying(t, run.level, run.level)
					d.with(func() { d.skew = run.skew })
					d.must(t.Context(), d.y, block(true))
					delay(t, d)
					if got, want := d.blocked(), run.level >= fsm.Level5; got != want {
						t.Errorf("blocked = %v, want %v", got, want)
					}
				})
			})
		}
	}
}

// TestAbandonedChangeWithAnID covers the commands that detect their own retries, but used to be applied however late they came.
func TestAbandonedChangeWithAnID(t *testing.T) {
	virtually(t, func(t *testing.T) {
		d := newDelaying(t, fsm.Level5, fsm.Level5)
		role := func(id uint64, u chat.UserID, role chat.Role) fsm.Command {
			return fsmtest.Change("room", "ann", fsmtest.IDv4(id), role, u)
		}
		d.must(t.Context(), d.y, fsmtest.Group("room", "ann", fsmtest.IDv4(1)))
		promotion, other := d.hold(t.Context(), role(2, "bob", chat.Admin)), d.hold(t.Context(), role(3, "eve", chat.Writer))
		time.Sleep(time.Second)
		d.must(t.Context(), d.y, role(4, "bob", chat.Reader))
		d.release()
		if o := await(t, promotion); chat.CodeOf(o.err) != chat.Unavailable {
			t.Errorf("the overtaken promotion got %+v, want unavailable", o)
		}
		if o := await(t, other); o.err != nil || o.res.Ack.Root == (chat.Hash{}) {
			t.Errorf("the change of another member got %+v, want an acknowledgment with a root", o)
		}
		if res := d.must(t.Context(), d.x, role(4, "bob", chat.Reader)); !res.Ack.Dup {
			t.Errorf("the retry got %+v, want a duplicate", res)
		}
	})
}

func TestQueuedChangesAreAllApplied(t *testing.T) {
	virtually(t, func(t *testing.T) {
		d := newDelaying(t, fsm.Level5, fsm.Level5)
		var answers []<-chan outcome
		for _, on := range []bool{true, false, true, false} {
			answers = append(answers, d.hold(t.Context(), block(on)))
		}
		time.Sleep(3 * time.Second) // as during an election
		d.release()
		for i, answer := range answers {
			if o := await(t, answer); o.err != nil || o.res.Refused() {
				t.Errorf("change %d got %+v", i, o)
			}
		}
		if d.blocked() {
			t.Error("the last change is not in effect")
		}
	})
}

func TestChangesSurviveClockJumps(t *testing.T) {
	virtually(t, func(t *testing.T) {
		d := newDelaying(t, fsm.Level5, fsm.Level5)
		const year = 365 * 24 * time.Hour
		for i, skew := range []time.Duration{0, 2 * year, 0, -2 * year, 0, 30 * time.Second, 0, -3 * time.Second, 0} {
			d.with(func() { d.skew = skew })
			d.must(t.Context(), d.x, block(true))
			d.must(t.Context(), d.y, block(false))
			if d.blocked() {
				t.Errorf("step %d: the last change is not in effect", i)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestChangeWhileTheLevelIsRaised(t *testing.T) {
	virtually(t, func(t *testing.T) {
		d := newDelaying(t, fsm.Level5, fsm.Level4)
		d.must(keyed(t, 1), d.x, block(true))
		if !d.blocked() {
			t.Error("the change is not in effect")
		}
	})
}

// TestSignInOverALeaderChange covers a result that is too large to be remembered. The caller must get a session that stays valid.
func TestSignInOverALeaderChange(t *testing.T) {
	virtually(t, func(t *testing.T) {
		d := newDelaying(t, fsm.Level5, fsm.Level5)
		d.must(t.Context(), d.y, user.Register{User: "ann", Password: "hash"})
		answer := d.hold(t.Context(), user.OpenSession{User: "ann", Device: "phone", Was: "hash"})
		d.with(func() { d.holds, d.leader = true, "b" })
		time.Sleep(time.Second)
		var first, retry func()
		d.with(func() { first, retry, d.held, d.holds = d.held[0], d.held[1], nil, false })
		retry()
		first()
		o := await(t, answer)
		s, err := user.ReadResult("phone", o.res.Data)
		if o.err != nil || err != nil {
			t.Fatal(o.err, err)
		}
		d.must(t.Context(), d.y, user.RenewSession{User: "ann", Device: "phone", Epoch: s.Epoch, Generation: s.Generation})
	})
}
