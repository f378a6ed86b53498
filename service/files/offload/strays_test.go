package offload

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// fixture is a cluster of two Raft groups and their object store, for tests in virtual time. The first Raft group owns all slots.
type fixture struct {
	*testing.T
	firstPut chan struct{} // the first upload blocks until this channel is closed

	mu       sync.Mutex // guards the fields below
	m        *shard.Map
	logs     map[shard.GroupID]*storetest.Replica
	objects  map[rows.FileKey]bool
	puts     int
	outage   error                 // returned by Claim
	rejected map[rows.FileKey]bool // files for which every request and command fails
	queries  int                   // number of queries for the status of attachments
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	fx := &fixture{T: t, firstPut: make(chan struct{}), logs: map[shard.GroupID]*storetest.Replica{}, objects: map[rows.FileKey]bool{}}
	groups := []shard.Group{{ID: 0, Epoch: 1}, {ID: 1, Epoch: 1}, {ID: 2, Epoch: 1}}
	var err error
	fx.m, err = shard.New(shard.Map{Cluster: "c", Epoch: 1, Level: 3, Groups: groups}, shard.Spread(1))
	fx.check(err)
	for _, g := range fx.m.ConvGroups() {
		fx.logs[g] = storetest.NewReplica(t, g, conv.New(), move.New())
		fx.must(g, fsm.RaiseLevel{To: fsm.LevelMax})
	}
	return fx
}

func (fx *fixture) check(err error) {
	fx.Helper()
	if err != nil {
		fx.Fatal(err)
	}
}

func (fx *fixture) with(fn func()) {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fn()
}

func (fx *fixture) must(g shard.GroupID, c fsm.Command) fsm.Result {
	fx.Helper()
	return fx.logs[g].Must(fsmtest.Epoch, c)
}

// view returns a view that stays open until the test ends.
func (fx *fixture) view(g shard.GroupID) storetest.CountedView {
	v := fx.logs[g].View()
	fx.Cleanup(func() { v.Close() })
	return v
}

// host returns a node that leads the Raft group g.
func (fx *fixture) host(g shard.GroupID) leaderjob.Host {
	return leaderjob.Host{
		Level:  func() fsm.Level { return fsm.LevelMax },
		Led:    func() []shard.GroupID { return []shard.GroupID{g} },
		View:   func(g shard.GroupID) (fsm.View, error) { return fx.logs[g].View(), nil },
		Logger: slog.New(slog.DiscardHandler),
		Propose: func(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			c, err := conv.Decode(cmd)
			if err != nil {
				fx.Error(err)
			}
			fx.with(func() {
				if m, ok := c.(conv.MoveFile); ok && m.To == rows.Expired && fx.rejected[m.Key] {
					done(fsm.Result{}, errors.New("rejected"))
					return
				}
				done(fx.logs[g].Apply(time.Now().UnixMilli(), c))
			})
		},
	}
}

// background runs a function until the test ends.
func (fx *fixture) background(run func(context.Context)) {
	var running sync.WaitGroup
	running.Go(func() { run(fx.Context()) })
	fx.Cleanup(running.Wait)
}

// lead starts the job of the node that leads the Raft group g.
func (fx *fixture) lead(g shard.GroupID) *Job {
	job := NewJob(time.Hour, Deps{
		Host: fx.host(g), Store: fx, Health: new(Health), Fates: fx.fates,
		Map: func() (m *shard.Map) { fx.with(func() { m = fx.m }); return m },
		Open: func(context.Context, rows.File) (io.ReadCloser, error) {
			return io.NopCloser(strings.NewReader("")), nil
		},
	})
	fx.background(job.Run)
	return job
}

func (fx *fixture) fates(_ context.Context, g shard.GroupID, keys []rows.FileKey) ([]reads.Fate, error) {
	fx.with(func() { fx.queries++ })
	q := reads.FateQuery{Files: keys}
	req, errRequest := q.Request()
	v := fx.logs[g].View()
	defer v.Close()
	b, err := reads.Answer(nil, v, uint32(g), req)
	if err = errors.Join(errRequest, err); err != nil {
		return nil, err
	}
	return q.Decode(b)
}

// move moves a slot from Raft group 1 to Raft group 2.
func (fx *fixture) move(slot shard.Slot) {
	fx.Helper()
	const id = 2
	slots := shard.SlotSetOf(slot)
	source := func() move.Source {
		v := fx.view(1)
		v.ShowHidden()
		h, err := fsm.ReadHolding(v, 1)
		fx.check(err)
		return move.Source{View: v, Group: 1, Holding: h}
	}
	fx.must(1, move.Begin{Move: id, Step: fsm.Sending, Slots: slots, Held: fx.m.SlotsOf(1)})
	fx.must(2, move.Begin{Move: id, Step: fsm.Receiving, Slots: slots})
	fx.must(1, move.Advance{Move: id, From: fsm.Sending, To: fsm.Frozen})
	page, err := source().Page(move.Position{}, 1<<20)
	fx.check(err)
	state, err := move.StateOf(fx.must(2, page.Import))
	fx.check(err)
	fx.must(2, move.Activate{Move: id, Sum: state.Sum})
	fx.must(1, move.Advance{Move: id, From: fsm.Frozen, To: fsm.Released})
	drop, _, err := source().Leftovers(nil, 1000)
	fx.check(err)
	fx.must(1, drop)
	fx.must(1, move.Advance{Move: id, From: fsm.Released, To: fsm.Cleaned})
	table := fx.m.SlotTable()
	table[slot] = 2
	fx.with(func() { fx.m, err = shard.New(*fx.m, table) })
	fx.check(err)
}

// wantInAMinute waits for a minute, and then checks the number of objects.
func (fx *fixture) wantInAMinute(when string, want int) {
	fx.Helper()
	time.Sleep(time.Minute)
	synctest.Wait()
	fx.with(func() {
		if got := len(fx.objects); got != want {
			fx.Errorf("%s the bucket has %d objects, want %d", when, got, want)
		}
	})
}

func (*fixture) Takes(int64) bool { return true }

func (fx *fixture) Claim(context.Context, string) (err error) {
	fx.with(func() { err = fx.outage })
	return err
}

func (*fixture) AbortUploads(context.Context, func(rows.FileKey) bool) error { return nil }

func (fx *fixture) Put(ctx context.Context, f rows.File, _ io.Reader) error {
	var first bool
	fx.with(func() { fx.puts++; first = fx.puts == 1 })
	if first {
		select {
		case <-fx.firstPut:
		case <-ctx.Done():
		}
	}
	return fx.unlessRejected(f.Key, func() { fx.objects[f.Key] = true })
}

func (fx *fixture) unlessRejected(key rows.FileKey, change func()) error {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	if fx.rejected[key] {
		return chat.Plain("bucket", chat.Unavailable, "AccessDenied", nil)
	}
	change()
	return nil
}

func (fx *fixture) Delete(_ context.Context, key rows.FileKey) error {
	return fx.unlessRejected(key, func() { delete(fx.objects, key) })
}

func (fx *fixture) List(_ context.Context, visit func(rows.FileKey) error) (err error) {
	var all map[rows.FileKey]bool
	fx.with(func() { all = maps.Clone(fx.objects) })
	for key := range all {
		err = errors.Join(err, visit(key))
	}
	return err
}

// TestUploadThatEndsAfterASlotMove covers an object that the old Raft group can no longer record, and that the new one did not upload.
func TestUploadThatEndsAfterASlotMove(t *testing.T) {
	for name, test := range map[string]func(fx *fixture, erase func()){
		"erased during the write": func(fx *fixture, erase func()) {
			fx.lead(2)
			fx.wantInAMinute("after the new leader's copy and audit", 1)
			erase()
			fx.wantInAMinute("after the erasure", 0)
			close(fx.firstPut)
			fx.wantInAMinute("after the late write", 0)
		},
		"erased before the new leader gets to it": func(fx *fixture, erase func()) {
			close(fx.firstPut)
			fx.wantInAMinute("while the file is there", 1)
			erase()
			fx.wantInAMinute("after the erasure", 0)
		},
		"not erased": func(fx *fixture, _ func()) {
			fx.lead(2)
			fx.wantInAMinute("after the new leader's copy", 1)
			close(fx.firstPut)
			fx.wantInAMinute("after the late write", 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				fx.must(1, fsmtest.Group("g", "ann", fsmtest.IDv4(1)))
				message := fsmtest.Send("g", "ann", fsmtest.IDv4(2), "")
				message.Attachments = []chat.Attachment{{Name: "a", Size: 100, SHA256: strings.Repeat("ab", 32), File: fsmtest.IDv4(3).String()}}
				seq := fx.must(1, message).Ack.Seq
				fx.lead(1)
				fx.wantInAMinute("during the write", 0)
				fx.move(shard.SlotOf("g"))
				test(fx, func() {
					fx.must(2, conv.Act{Conv: "g", Sender: "ann", Device: "phone", ClientID: fsmtest.IDv4(4), Type: chat.Redact, Target: seq})
				})
				fx.with(func() { fx.queries = 0 })
				time.Sleep(time.Minute)
				fx.with(func() {
					if fx.queries > 0 {
						t.Error("the old leader keeps querying the status of the file")
					}
				})
			})
		})
	}
}
