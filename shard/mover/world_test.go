package mover

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const groups = 3

// world is a cluster without Raft, on one goroutine: the real machines on the real store, and clients who write at every
// turn of the mover. Beside it runs a twin, one group that has all slots and never moves any.
type world struct {
	t      testing.TB
	r      *rand.Rand
	groups [groups + 1]*replica
	maps   []*shard.Map // all so far: clients route by any of them
	clients

	// onPropose stands between the mover and the groups. By default it is [world.deliver].
	onPropose Proposer
	onView    func()
	history   []sent // what the mover has ever proposed
}

type sent struct {
	g shard.GroupID
	c fsm.Command
}

type replica struct {
	id      shard.GroupID
	state   *store.GroupState
	machine fsm.Machine
	index   uint64
	files
}

func (w *world) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func newWorld(tb testing.TB, seed uint64) *world {
	tb.Helper()
	w := &world{t: tb, r: rand.New(rand.NewPCG(seed, 2)), clients: newClients(seed)}
	w.onPropose = w.deliver
	state, err := store.OpenState(tb.TempDir(), store.StateOptions{Number: rows.EntryNumber})
	w.check(err)
	tb.Cleanup(func() { w.check(state.Close()) })
	for g := range shard.GroupID(groups + 1) {
		r := &replica{id: g, index: 100_000 * uint64(groups-g), files: files{stale: make(map[string]bool)}} // logs of very different lengths
		r.state, err = state.Group(g)
		w.check(err)
		w.restart(r)
		w.groups[g] = r
	}
	founder := shard.Node{ID: "n1", Client: "a:1", Peer: "a:2", Level: uint32(fsm.Level4)}
	w.operate(meta.Bootstrap{Cluster: "c1", Groups: groups, Founder: founder})
	w.operate(fsm.RaiseLevel{To: fsm.Level3})
	for _, r := range w.groups[1:] {
		w.apply(r, fsm.RaiseLevel{To: fsm.Level3})
	}
	w.open()
	return w
}

// restart loses all that the machine has in memory.
func (w *world) restart(r *replica) {
	r.machine = fsm.New(0, meta.New())
	if r.id != shard.Meta {
		r.machine = fsm.New(uint32(r.id), conv.New(), user.New(), move.New().Watch(w.stepped))
	}
}

func (w *world) stepped(c fsm.SlotChange) {
	if c.Step == fsm.Activated {
		for s := range c.Slots.All() {
			w.arrived[s] = c.Index
		}
	}
}

// reinstall replaces the rows of a replica by a snapshot of them.
func (w *world) reinstall(r *replica) {
	snap, err := r.state.Snapshot()
	w.check(err)
	all, err := io.ReadAll(snap)
	w.check(err)
	w.check(snap.Close())
	w.check(r.state.Drop())
	in, err := r.state.NewInstall()
	w.check(err)
	_, err = in.Write(all)
	w.check(err)
	w.check(in.Commit())
	r.machine.Reset()
}

// apply applies one entry of a log.
func (w *world) apply(r *replica, cmds ...fsm.Command) []fsm.Result {
	w.t.Helper()
	var batch fsm.BatchWriter
	for i, c := range cmds {
		b := fsm.Encode(nil, c)
		if r.id != shard.Meta {
			w.check(fsm.CheckCommand(fsm.Level(w.current().Level), b, conv.Check, user.Check, move.Check))
		}
		r.logged = r.logged || bytes.Contains(b, []byte(canary))
		batch.Add(fsmtest.Salt(w.salts+uint64(i)), b)
	}
	w.salts += uint64(len(cmds))
	r.index++
	b := r.state.Begin()
	r.Writer = b
	results, err := r.machine.Apply(&r.files, r.index, batch.Finish(fsm.Stamp{TimeMS: w.gen.Now}), nil)
	w.check(err)
	w.check(b.Commit(r.index, 1))
	if r.id == shard.Meta {
		w.look(r, func(v *store.View) {
			m, _, err := meta.Read(v)
			w.check(err)
			m, err = shard.Decode(m.Append(nil)) // as other nodes get it
			w.check(err)
			w.maps = append(w.maps, m)
		})
	}
	return results
}

func (w *world) look(r *replica, fn func(*store.View)) {
	w.t.Helper()
	v, err := r.state.View()
	w.check(err)
	defer v.Close()
	fn(v)
}

func (w *world) holding(g shard.GroupID) (h *fsm.SlotOwnership) {
	w.look(w.groups[g], func(v *store.View) { h = v.Holding() })
	return h
}

func (w *world) current() *shard.Map { return w.maps[len(w.maps)-1] }

// operate gives the meta group a command that it has to accept.
func (w *world) operate(c fsm.Command) {
	w.t.Helper()
	w.check(w.apply(w.groups[shard.Meta], c)[0].Err("operate"))
}

// deliver applies a command of the mover, in one entry with those of clients.
func (w *world) deliver(_ context.Context, g shard.GroupID, c fsm.Command) (res fsm.Result, err error) {
	w.history = append(w.history, sent{g, c})
	w.talk(2)
	if g == shard.Meta {
		res = w.apply(w.groups[g], c)[0]
	} else {
		res = w.amidTalk(g, c)
	}
	w.checkServed()
	return res, nil
}

// deliverAlone applies a command of the mover while the clients are silent.
func (w *world) deliverAlone(_ context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
	return w.apply(w.groups[g], c)[0], nil
}

func (w *world) mover(cfg Config) *Mover {
	propose := func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error) {
		return w.onPropose(ctx, g, c)
	}
	return New(cfg, Deps{
		Map: w.current, Local: propose, Propose: propose, Logger: slog.New(slog.DiscardHandler),
		CurrentMap: func(context.Context) (*shard.Map, error) { return w.current(), nil },
		View: func(g shard.GroupID) (View, error) {
			if w.onView != nil {
				w.onView()
			}
			v, err := w.groups[g].state.View()
			w.check(err)
			v.ShowHidden()
			return v, nil
		},
	})
}

// begin begins to move the slot of the canary's conversation, and half of the others in its group.
func (w *world) begin() shard.Move {
	m := w.current()
	from := m.GroupOfKey(canaryConv)
	c := meta.BeginMove{From: from, To: (from+shard.GroupID(w.r.IntN(groups-1)))%groups + 1, Slots: shard.SlotSetOf(shard.SlotOf(canaryConv))}
	for i, word := range m.SlotsOf(from) {
		c.Slots[i] |= word * w.r.Uint64N(2)
	}
	w.operate(c)
	return w.current().Moves[0]
}

// finish does what the leaders of both groups do until the move has ended. Each attempt is that of a new leader, who knows nothing.
func (w *world) finish(mv shard.Move) {
	w.t.Helper()
	var err error
	for range 10 {
		m := w.mover(Config{PageBytes: 16 << 10, DropRows: 200, CountRows: 200})
		err = m.newJob(mv, mv.From).carry(w.t.Context())
		if len(w.current().Moves) == 0 {
			return
		}
		if isAborting(w.current(), mv) {
			_ = m.newJob(mv, mv.To).clean(w.t.Context()) // if it fails, so does the next attempt
		}
	}
	w.t.Fatalf("the move does not end: %v", err)
}

// files follows what the files of a replica would keep of the canary, were it not for [fsm.Tx.Erase].
type files struct {
	fsm.Writer
	stale  map[string]bool // keys under which it was, and is no more; nil in benchmarks
	logged bool            // it is in the log, behind the last erasure
}

func (f *files) replace(key, val []byte) {
	if f.stale == nil {
		return
	}
	if old, _, _ := f.Get(key); bytes.Contains(old, []byte(canary)) && !bytes.Contains(val, []byte(canary)) {
		f.stale[string(key)] = true
	}
}

func (f *files) Set(key, val []byte) error {
	f.replace(key, val)
	return f.Writer.Set(key, val)
}

func (f *files) Delete(key []byte) error {
	f.replace(key, nil)
	return f.Writer.Delete(key)
}

func (f *files) Erase(first, last []byte, _ int64) {
	f.logged = false
	maps.DeleteFunc(f.stale, func(key string, _ bool) bool { return key >= string(first) && key <= string(last) })
}
