package presence

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	simGroups = 8
	simLimit  = 30 * time.Second
	simWatch  = 20 // users on the screen of who watches
)

// cluster is stores and trackers in virtual time.
type cluster struct {
	t     *testing.T
	begin time.Time
	ctx   context.Context
	wg    sync.WaitGroup

	hidden atomic.Bool  // everybody, from now on
	pause  atomic.Value // everybody's Pause

	mu       sync.Mutex // guards what follows
	leaders  [simGroups]shard.NodeID
	stores   map[shard.NodeID]*simStore
	trackers []*simTracker
}

type simStore struct {
	owners *Owners
	ctx    context.Context
	kill   context.CancelFunc
}

type simTracker struct {
	*Tracker
	ctx  context.Context
	kill context.CancelFunc
}

// newCluster makes one without nodes, and has the test run on one thread. The race detector may crash when two threads
// fire timers of a bubble at once (golang/go#78156), and a timer that is due already is fired by who sets it.
func newCluster(ctx context.Context, t *testing.T) *cluster {
	t.Helper()
	procs := runtime.GOMAXPROCS(1)
	t.Cleanup(func() { runtime.GOMAXPROCS(procs) })
	return &cluster{t: t, begin: time.Now(), ctx: ctx, stores: make(map[shard.NodeID]*simStore)}
}

func (c *cluster) now() int64 { return int64(time.Since(c.begin) + time.Hour) }

func (c *cluster) config() Config {
	return Config{Limit: simLimit, UsersMax: 1 << 20, Begin: wire.StateOnline, Now: c.now}
}

func (c *cluster) leader(g shard.GroupID) (shard.NodeID, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leaders[g], c.leaders[g] != ""
}

func (c *cluster) addStore(id shard.NodeID) {
	owners := NewOwners(c.config(), OwnersDeps{
		Leads: func(g shard.GroupID) bool { node, _ := c.leader(g); return node == id },
		Facts: func(shard.GroupID, chat.UserID) (Facts, error) {
			pause, _ := c.pause.Load().(Pause)
			if c.hidden.Load() {
				return Facts{Reach: Nobody, Pause: pause}, nil
			}
			return Facts{Reach: Everyone, Pause: pause}, nil
		},
		Save: func(shard.GroupID, map[chat.UserID]uint64) {},
	})
	ctx, kill := context.WithCancel(c.ctx)
	c.stores[id] = &simStore{owners, ctx, kill}
	c.wg.Go(func() { owners.Run(ctx) })
}

func (c *cluster) addTracker() {
	ctx, kill := context.WithCancel(c.ctx)
	f := &simTracker{ctx: ctx, kill: kill, Tracker: NewTracker(c.config(), TrackerDeps{GroupOf: groupOf, Leader: c.leader})}
	c.trackers = append(c.trackers, f)
	c.wg.Go(func() { f.Run(ctx) })
	for id, s := range c.stores {
		both, cancel := context.WithCancel(ctx)
		stop := context.AfterFunc(s.ctx, cancel)
		c.wg.Go(func() {
			defer stop()
			defer cancel()
			Link(both, id, f.Tracker, s.owners)
		})
	}
}

func groupOf(u chat.UserID) (shard.GroupID, error) {
	n, err := strconv.Atoi(string(u[1:]))
	return shard.GroupID(n % simGroups), err
}

// killStore ends a store. Its groups have other leaders a little later.
func (c *cluster) killStore(id shard.NodeID) {
	c.stores[id].kill()
	delete(c.stores, id)
	c.mu.Lock()
	for g := range c.leaders {
		if c.leaders[g] == id {
			c.leaders[g] = ""
		}
	}
	c.mu.Unlock()
	time.Sleep(200 * time.Millisecond)
	c.mu.Lock()
	for g := range c.leaders {
		if c.leaders[g] == "" {
			for other := range c.stores {
				c.leaders[g] = other
			}
		}
	}
	c.mu.Unlock()
	for _, f := range c.trackers {
		f.LeadersChanged()
	}
}

// simUser is a user with a device, and what is true of him.
type simUser struct {
	id      chat.UserID
	member  *Member
	tracker *simTracker // nil while he is not connected
	back    time.Time   // when he connects again
	since   time.Time   // of being there without a break that others are to see; zero while he is not
}

func (c *cluster) join(u *simUser) {
	u.tracker = c.trackers[rand.IntN(len(c.trackers))]
	u.member = u.tracker.Join(u.id, "phone")
	if u.since.IsZero() {
		u.since = time.Now()
	}
}

// seen is what a viewer shows.
type seen struct {
	mu       sync.Mutex
	states   map[chat.UserID]State
	mistakes int // times somebody was shown as offline who was there
}

// TestNobodyIsTakenForOffline: whichever processes die, nobody is shown as offline who is there, and in
// the end all that is shown is true. CHATNODE_SLOW does it with 100,000 users.
func TestNobodyIsTakenForOffline(t *testing.T) {
	users := 300
	if os.Getenv("CHATNODE_SLOW") != "" {
		users = 100_000
	}
	for _, tt := range []struct {
		name string
		kill func(*cluster)
	}{
		{"an owner", func(c *cluster) { c.killStore("s0") }},
		{"a tracker", func(c *cluster) { c.killTracker() }},
		{"both", func(c *cluster) { c.killTracker(); c.killStore("s0") }},
	} {
		t.Run(tt.name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { simulate(t, users, tt.kill) }) })
	}
}

func (c *cluster) killTracker() {
	c.trackers[0].kill()
	c.trackers = c.trackers[1:]
}

func simulate(t *testing.T, users int, kill func(*cluster)) {
	t.Helper()
	ctx, end := context.WithCancel(t.Context())
	c := newCluster(ctx, t)
	for g := range c.leaders {
		c.leaders[g] = shard.NodeID(fmt.Sprintf("s%d", g%3))
	}
	for i := range 3 {
		c.addStore(shard.NodeID(fmt.Sprintf("s%d", i)))
	}
	for range 4 {
		c.addTracker()
	}
	all := make([]simUser, users)
	for i := range all {
		all[i].id = chat.UserID(fmt.Sprintf("u%d", i))
		c.join(&all[i])
	}
	time.Sleep(5 * time.Second)
	var truth sync.Mutex // guards since of all users
	views := c.watch(ctx, all, &truth)
	for s := range 150 {
		switch s {
		case 20:
			kill(c)
		case 60: // a tenth logs out, a tenth falls silent
			truth.Lock()
			for i := range all {
				if u := &all[i]; u.tracker != nil && i%10 < 2 {
					u.since, u.back = (time.Time{}), time.Now().Add(time.Hour)
					if i%10 == 0 {
						u.member.Set(wire.StateOffline)
						u.member.Leave(true)
					}
					u.tracker = nil
				}
			}
			truth.Unlock()
		}
		for i := range all {
			u := &all[i]
			switch {
			case u.tracker != nil && u.tracker.ctx.Err() != nil: // the client notices, and goes elsewhere
				u.tracker, u.back = nil, time.Now().Add(rand.N(8*time.Second))
			case u.tracker != nil:
				u.member.Heard(c.now())
			case time.Now().After(u.back):
				c.join(u)
			case i%10 == 1:
				u.member.Heard(0) // its tracker looks, and nothing has come
			}
		}
		time.Sleep(time.Second)
	}
	wrong, offline, total := 0, 0, 0
	for _, v := range views {
		v.mu.Lock()
		offline += v.mistakes
		for u, state := range v.states {
			n, _ := strconv.Atoi(string(u[1:]))
			total++
			if (state == wire.StateOnline) != !all[n].since.IsZero() {
				wrong++
			}
		}
		v.mu.Unlock()
	}
	if wrong > 0 || offline > 0 || total != len(views)*simWatch {
		t.Errorf("of %d states that are shown %d are not true in the end; %d times somebody was taken for offline", total, wrong, offline)
	}
	end()
	c.wg.Wait()
	time.Sleep(time.Minute) // what was planned comes to nothing
}

// watch lets every tenth user look at others.
func (c *cluster) watch(ctx context.Context, all []simUser, truth *sync.Mutex) []*seen {
	var views []*seen
	for i := 5; i < len(all); i += 10 {
		v := &seen{states: make(map[chat.UserID]State)}
		views = append(views, v)
		take := func(list []wire.Presence) bool {
			truth.Lock()
			defer truth.Unlock()
			v.mu.Lock()
			defer v.mu.Unlock()
			for _, p := range list {
				n, _ := strconv.Atoi(string(p.User[1:]))
				if since := all[n].since; p.State == wire.StateOffline && !since.IsZero() && time.Since(since) > 5*time.Second {
					v.mistakes++
				}
				v.states[p.User] = p.State
			}
			return true
		}
		users := make(map[chat.UserID]struct{})
		for len(users) < simWatch {
			users[all[rand.IntN(len(all))].id] = struct{}{}
		}
		list := make([]chat.UserID, 0, simWatch)
		for u := range maps.Keys(users) {
			list = append(list, u)
		}
		tracker := c.trackers[len(c.trackers)-1-i%3] // one that stays
		view := tracker.View(all[i].id, nil, nil, take)
		states, err := view.Turn("").Watch(ctx, list, nil)
		if err != nil {
			c.t.Fatal(err)
		}
		take(states)
	}
	return views
}
