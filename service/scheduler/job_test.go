package scheduler_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/scheduler"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/store"
)

var errLost = chat.E("test", chat.Unavailable, "no response", nil)

// cluster is one Raft group with a running job, in virtual time. Ann is a member of the conversations "tea" and "soup".
type cluster struct {
	writes.Backend // only the methods below are called
	scheduler.Service
	t *testing.T

	mu       sync.Mutex // guards the fields below
	log      fsmtest.Log
	rows     *fsmtest.Store
	fault    func(key chat.ConvID, cmd []byte) (apply, respond bool) // may be nil
	appended int
	notified []chat.ScheduledState
}

type view struct{ fsm.Reader }

func (view) Close() error { return nil }

func run(t *testing.T, test func(*cluster)) {
	t.Helper()
	runFrom(t, fsm.LevelMax, test)
}

// runFrom starts the Raft group at a feature level. The test must raise it before any item is due.
func runFrom(t *testing.T, level fsm.Level, test func(*cluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, rows: fsmtest.NewStore()}
		c.log = fsmtest.Log{Machine: fsm.New(1, conv.New(), user.New()), Store: c.rows}
		c.Service = scheduler.Service{Backend: c, Sender: writes.NewSender(writes.SenderDeps{Backend: c})}
		c.do(fsm.RaiseLevel{To: level}, fsmtest.Group("tea", "ann", fsmtest.IDv4(1)), fsmtest.Group("soup", "ann", fsmtest.IDv4(2)))
		job := &scheduler.Job{Service: c.Service, Notify: c.notify, Host: leaderjob.Host{
			Level: c.Level, Led: func() []shard.GroupID { return []shard.GroupID{1} }, View: c.view, Logger: slog.New(slog.DiscardHandler),
		}}
		var running sync.WaitGroup
		running.Go(func() { job.Run(t.Context()) })
		t.Cleanup(running.Wait)
		test(c)
	})
}

func (*cluster) Level() fsm.Level { return fsm.LevelMax }

func (*cluster) Clock() *clustertime.Clock { return nil }

func (*cluster) RoundTrip() *rtt.Estimate { return new(rtt.Estimate) }

func (c *cluster) view(shard.GroupID) (fsm.View, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return view{c.rows.Clone()}, nil
}

func (c *cluster) Read(_ context.Context, req []byte) ([]byte, error) {
	v, _ := c.view(1)
	if h, _, _ := fsm.CutReadHeader(req); h.Kind == fsm.QueryAccesses {
		return reads.Answer(nil, v, 1, req)
	}
	return user.Answer(nil, v, 1, req)
}

func (c *cluster) Propose(key chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	apply, respond := true, true
	var res fsm.Result
	c.mu.Lock()
	if c.fault != nil {
		apply, respond = c.fault(key, cmd)
	}
	if apply {
		res = c.applyLocked(cmd)
	}
	c.mu.Unlock()
	if respond {
		done(res, nil)
	} else {
		time.AfterFunc(time.Until(deadline), func() { done(fsm.Result{}, errLost) })
	}
}

func (c *cluster) applyLocked(cmd []byte) fsm.Result {
	var batch fsm.BatchWriter
	batch.Add(chat.Salt{1}, cmd)
	c.log.Index++
	results, err := c.log.Machine.Apply(c.rows, c.log.Index, batch.Finish(fsm.Stamp{TimeMS: time.Now().UnixMilli()}), nil)
	if err != nil {
		panic(err)
	}
	if ack := results[0].Ack; ack.MsgNo != 0 && !ack.Dup {
		c.appended++
	}
	return results[0]
}

func (c *cluster) notify(_ context.Context, _ chat.UserID, item *chat.Scheduled) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.notified = append(c.notified, item.State)
	return len(c.notified) > 1, nil // the first attempt fails
}

func (c *cluster) do(commands ...fsm.Command) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, cmd := range commands {
		if res := c.applyLocked(fsm.Encode(nil, cmd)); res.Refused() {
			c.t.Fatalf("%+v: %+v", cmd, res)
		}
	}
}

func (c *cluster) setFault(fault func(key chat.ConvID, cmd []byte) (apply, respond bool)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fault = fault
}

// schedule saves ann's message number n, which is due immediately.
func (c *cluster) schedule(n uint64, to chat.ConvID) {
	item := chat.Scheduled{Kind: chat.ScheduledMessage, Conv: to, Text: "hi", DueMS: time.Now().UnixMilli()}
	if _, err := c.Save(c.t.Context(), &auth.Principal{User: "ann"}, fsmtest.IDv4(n), item); err != nil {
		c.t.Fatal(err)
	}
}

// want checks the state of a message, and the number of all appended messages.
func (c *cluster) want(n uint64, state chat.ScheduledState, appended int) {
	c.t.Helper()
	synctest.Wait()
	item, err := c.Get(c.t.Context(), "ann", fsmtest.IDv4(n))
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil || item.State != state || c.appended != appended {
		c.t.Fatalf("%d messages were appended, and the item is %+v, %v; want %d and %q", c.appended, item, err, appended, state)
	}
}

var disable = user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled}

func TestLostAcknowledgmentIsNoFailure(t *testing.T) {
	run(t, func(c *cluster) {
		c.setFault(func(key chat.ConvID, _ []byte) (bool, bool) { return true, key != "tea" })
		c.schedule(1, "tea")
		time.Sleep(time.Minute)
		c.want(1, chat.ScheduledSending, 1)
		c.do(disable)
		c.setFault(nil)
		time.Sleep(5 * time.Minute)
		c.want(1, chat.ScheduledSent, 1)
	})
}

func TestFailedMessageCannotArriveLate(t *testing.T) {
	run(t, func(c *cluster) {
		var delayed []byte
		c.setFault(func(key chat.ConvID, cmd []byte) (bool, bool) {
			if key == "tea" {
				delayed = cmd
			}
			return key != "tea", key != "tea"
		})
		c.schedule(1, "tea")
		time.Sleep(5 * time.Second)
		c.do(disable)
		c.setFault(nil)
		time.Sleep(5 * time.Minute)
		c.Propose("tea", delayed, time.Now(), func(fsm.Result, error) {})
		c.want(1, chat.ScheduledFailed, 0)
		if got := fmt.Sprint(c.notified); got != "[failed failed]" {
			c.t.Errorf("the notifications are %s, want one that fails and one that succeeds", got)
		}
	})
}

func TestUnavailableConversationDelaysNoOther(t *testing.T) {
	run(t, func(c *cluster) {
		c.setFault(func(key chat.ConvID, _ []byte) (bool, bool) { return key != "tea", key != "tea" })
		for n := range uint64(3) {
			c.schedule(n+1, "tea")
		}
		c.schedule(4, "soup")
		time.Sleep(time.Second)
		c.want(4, chat.ScheduledSent, 1)
		time.Sleep(time.Minute)
		c.setFault(nil)
		time.Sleep(5 * time.Minute)
		c.want(3, chat.ScheduledSent, 4)
	})
}

func TestRetriedMessageIsNotOvertaken(t *testing.T) {
	run(t, func(c *cluster) {
		c.setFault(func(key chat.ConvID, _ []byte) (bool, bool) { return key != "tea", key != "tea" })
		c.schedule(3, "tea")
		time.Sleep(time.Minute)
		c.setFault(nil)
		for _, n := range []uint64{2, 1} {
			c.schedule(n, "tea")
			time.Sleep(2 * time.Second)
			c.want(n, chat.ScheduledPending, 0)
		}
		time.Sleep(time.Minute)
		for i, n := range []uint64{3, 2, 1} {
			if item, err := c.Get(c.t.Context(), "ann", fsmtest.IDv4(n)); err != nil || item.Seq != chat.Seq(i+2) {
				c.t.Errorf("message %d is %+v, %v", i+1, item, err)
			}
		}
	})
}

func TestMessagesWithOneTimeKeepTheirOrder(t *testing.T) {
	runFrom(t, fsm.Level7, func(c *cluster) {
		item := chat.Scheduled{Kind: chat.ScheduledMessage, Conv: "tea", Text: "hi", DueMS: time.Now().Add(time.Second).UnixMilli()}
		for _, n := range []uint64{3, 4, 1, 2} { // the first one predates the upgrade
			c.do(user.SaveScheduled{User: "ann", ID: fsmtest.IDv4(n), Content: item}, fsm.RaiseLevel{To: fsm.LevelMax})
		}
		item.Text = "edited"
		c.do(user.SaveScheduled{User: "ann", ID: fsmtest.IDv4(4), Base: 1, Content: item})
		time.Sleep(time.Minute)
		for i, n := range []uint64{3, 4, 1, 2} {
			if got, err := c.Get(c.t.Context(), "ann", fsmtest.IDv4(n)); err != nil || got.Seq != chat.Seq(i+2) {
				c.t.Errorf("message %d is %+v, %v", i+1, got, err)
			}
		}
	})
}

func TestMistypedConversationIsRejected(t *testing.T) {
	run(t, func(c *cluster) {
		c.do(fsmtest.Group("secret", "bob", fsmtest.IDv4(3)))
		answers := map[string]bool{}
		for _, kind := range []chat.ScheduledKind{chat.ScheduledMessage, chat.ScheduledReminder} {
			for _, to := range []chat.ConvID{"tae", "secret", "d~bob~ann", "d~bob~cy"} {
				item := chat.Scheduled{Kind: kind, Conv: to, Text: "hi", DueMS: time.Now().UnixMilli()}
				_, err := c.Save(c.t.Context(), &auth.Principal{User: "ann"}, fsmtest.IDv4(1), item)
				answers[fmt.Sprint(err)] = true
				if chat.CodeOf(err) != chat.NotFound || len(answers) > 1 {
					c.t.Errorf("a %s for %s: %v", kind, to, err)
				}
			}
		}
	})
}

// BenchmarkIdleRound measures the job's only read while a million items are pending and none is due.
func BenchmarkIdleRound(b *testing.B) {
	state, err := store.OpenState(b.TempDir(), store.StateOptions{})
	if err != nil {
		b.Fatal(err)
	}
	defer state.Close()
	g, err := state.Group(1)
	if err != nil {
		b.Fatal(err)
	}
	machine := fsm.New(1, user.New())
	for index := range uint64(1_000_000 / chat.ScheduledMax) {
		var batch fsm.BatchWriter
		if index == 0 {
			batch.Add(chat.Salt{1}, fsm.Encode(nil, fsm.RaiseLevel{To: fsm.LevelMax}))
		}
		for n := range uint64(chat.ScheduledMax) {
			item := chat.Scheduled{Kind: chat.ScheduledReminder, Text: "tea", DueMS: fsmtest.Epoch + int64(n+1)*60_000}
			batch.Add(chat.Salt{1}, fsm.Encode(nil, user.SaveScheduled{User: chat.UserID(fmt.Sprint("u", index)), ID: fsmtest.IDv4(n + 1), Content: item}))
		}
		tx := g.Begin()
		if err := machine.Replay(tx, index+1, batch.Finish(fsm.Stamp{TimeMS: fsmtest.Epoch})); err != nil {
			b.Fatal(err)
		}
		if err := tx.Commit(index+1, 1); err != nil {
			b.Fatal(err)
		}
	}
	host := leaderjob.Host{View: func(shard.GroupID) (fsm.View, error) { return g.View() }}
	expired := func(untilMS int64) (n int) {
		count := func(user.Timer) bool { n++; return true }
		if err := host.Read(1, func(r fsm.Reader) error { return user.EachTimer(r, 1, untilMS, count) }); err != nil {
			b.Fatal(err)
		}
		return n
	}
	if n := expired(2 * fsmtest.Epoch); n != 1_000_000 {
		b.Fatalf("%d items are pending", n)
	}
	before := state.RowsRead()
	for b.Loop() {
		expired(fsmtest.Epoch)
	}
	b.ReportMetric(float64(state.RowsRead()-before)/float64(b.N), "rows/op")
}
