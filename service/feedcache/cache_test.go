package feedcache_test

import (
	"fmt"
	"io"
	"reflect"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/feedcache"
	"github.com/chatnode/chatnode/shard/store"
)

const group = 1

type replica struct {
	*store.GroupState
	state *store.State
	t     testing.TB
	log   fsmtest.Log
	cache *feedcache.Cache
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func newReplica(tb testing.TB) *replica {
	tb.Helper()
	s, err := store.OpenState("state", store.StateOptions{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	check(tb, err)
	tb.Cleanup(func() { s.Close() })
	g, err := s.Group(group)
	check(tb, err)
	return &replica{g, s, tb, fsmtest.Log{Machine: fsm.New(group, conv.New())}, feedcache.New()}
}

func (r *replica) apply(ms int64, c fsm.Command) fsm.Result {
	b := r.Begin()
	r.log.Store = b
	res, err := r.log.Apply(ms, c)
	check(r.t, err)
	check(r.t, b.Commit(r.log.Index, 1))
	return res[0]
}

// fill makes the lists of some users long.
func (r *replica) fill(level fsm.Level, users ...chat.UserID) {
	r.apply(fsmtest.Epoch, fsm.RaiseLevel{To: level})
	var members []chat.Change
	for _, u := range users {
		members = append(members, chat.Change{User: u, Role: chat.Writer})
	}
	for i := range rooms {
		r.apply(fsmtest.Epoch, fsmtest.Group(room(i), "host", fsmtest.ID(fsmtest.Epoch, 0), members...))
	}
}

const rooms = 70

func room(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("room", i)) }

func (r *replica) install(from *replica) {
	snap, err := from.Snapshot()
	check(r.t, err)
	defer snap.Close()
	in, err := r.NewInstall()
	check(r.t, err)
	_, err = io.Copy(in, snap)
	check(r.t, err)
	check(r.t, in.Commit())
	r.log.Machine.Reset()
	r.log.Index, r.log.Salts = from.log.Index, from.log.Salts
}

func (r *replica) view() *store.View {
	v, err := r.View()
	check(r.t, err)
	return v
}

// compare reads a feed with the cache and without, and closes the view.
func (r *replica) compare(v *store.View, q reads.FeedQuery) {
	defer v.Close()
	want, wantErr := reads.ReadFeed(v, group, q)
	got, err := reads.ReadFeed(r.cache.Over(v).(reads.FeedView), group, q)
	if chat.CodeOf(err) != chat.CodeOf(wantErr) || !reflect.DeepEqual(got, want) {
		r.t.Errorf("%+v at index %d: got %v, want %v (-plain +cached):\n%s", q, v.Index(), err, wantErr, cmp.Diff(want, got))
	}
	if err != nil {
		return
	}
	plain, _ := reads.ReadList(v, group, q.User)
	cached, _ := reads.ListOf(r.cache.Over(v), group, q.User)
	if !reflect.DeepEqual(plain, cached) {
		if diff := cmp.Diff(plain, cached, cmp.AllowUnexported(reads.List{}, reads.Listed{}), cmpopts.EquateEmpty()); diff != "" {
			r.t.Errorf("the list of %s at index %d (-plain +cached):\n%s", q.User, v.Index(), diff)
		}
	}
}

// Two replicas take turns at being read, as leaders do. They flush, fall behind, lose their rows and install snapshots. Some
// users have long lists, and the others short ones.
func TestCachedEqualsPlain(t *testing.T) {
	seeds := uint64(4)
	if testing.Short() { // as with the race detector
		seeds = 1
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			g, model := fsmtest.NewGenerator(seed), fsmtest.NewModel()
			leader, follower, behind := newReplica(t), newReplica(t), true
			level := []fsm.Level{fsm.Level5, fsm.Level3}[seed%4/3]
			leader.fill(level, g.Users[:2]...)
			check(t, model.Check(fsmtest.Epoch, fsmtest.Salt(0), fsm.RaiseLevel{To: level}, fsm.Result{}))
			apply := func(ms int64, c fsm.Command) fsm.Result {
				if !behind {
					follower.apply(ms, c)
				}
				return leader.apply(ms, c)
			}
			tokens := make(map[chat.UserID]uint64)
			for n := uint64(1); n < 1000 && !t.Failed(); n++ {
				ms, c, old := g.Tick(), g.NextWithMarks(), leader.view()
				switch k := g.Intn(6); {
				case k < 2:
					c = g.Vary(model, g.NextAbout(model))
				case k == 2 && level >= fsm.Level4:
					c = g.NextInChannel(model)
				default:
					c = g.Vary(model, c)
				}
				res := apply(ms, c)
				check(t, model.Check(ms, fsmtest.Salt(leader.log.Salts), c, res))
				if g.Intn(4) == 0 {
					send := fsmtest.Send(room(g.Intn(rooms)), "host", fsmtest.ID(ms, n), "hello")
					send.Mentions = []chat.UserID{g.User()}
					apply(ms, send)
				}
				if g.Intn(8) == 0 {
					first := chat.Seq(2)
					apply(ms, conv.Act{
						Conv: room(g.Intn(rooms)), Sender: "host", Device: "phone", ClientID: fsmtest.ID(ms, n), Type: chat.Redact, Target: first,
					})
				}
				q := reads.FeedQuery{User: g.User(), After: uint64(g.Intn(2) * g.Intn(int(old.Index()))), Details: n%2 == 0}
				if g.Intn(2) == 0 {
					q.After = tokens[q.User]
				}
				tokens[q.User] = leader.log.Index
				leader.compare(leader.view(), q)
				if g.Intn(20) == 0 {
					leader.compare(old, q) // a reader that was overtaken
				} else {
					old.Close()
				}
				switch k := g.Intn(200); {
				case k == 0:
					check(t, leader.Barrier())
				case k == 1:
					check(t, follower.Drop())
					follower.compare(follower.view(), q)
					behind = true
				case k == 2:
					behind = true
				case k < 10:
					if behind {
						follower.install(leader)
					}
					leader, follower, behind = follower, leader, false
				}
			}
		})
	}
}

func TestReadersBesideTheWriter(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	r.fill(fsm.Level3, "ann")
	var wg sync.WaitGroup
	for n := range 200 {
		v := r.view()
		wg.Go(func() { r.compare(v, reads.FeedQuery{User: "ann", Details: true}) })
		r.apply(fsmtest.Epoch+int64(n), fsmtest.Send(room(n%rooms), "host", fsmtest.ID(fsmtest.Epoch, uint64(n+1)), "hello"))
	}
	wg.Wait()
}

func TestOnlyWhatChangedIsReadAgain(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	r.fill(fsm.Level3, "ann")
	read := make(map[*reads.Listed]bool)
	for n := range 3 {
		r.apply(fsmtest.Epoch+1, fsmtest.Send(room(n), "host", fsmtest.ID(fsmtest.Epoch, 1), "hello"))
		v := r.view()
		l, err := reads.ListOf(r.cache.Over(v), group, "ann")
		v.Close()
		check(t, err)
		for _, c := range l.Items() {
			read[c] = true
		}
		if len(read) != rooms+n {
			t.Errorf("%d conversations were read, want %d", len(read), rooms+n)
		}
	}
}
