package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

// people are the users of a run of [Presence].
type people struct {
	w    Presence
	r    *Run
	name string
	all  []*person

	watchers, movers []int // who looks at others, and who comes and goes
	byID             map[chat.UserID]*person

	offline, online *sharedHist // later than it is to be seen
	answers         *sharedHist // to who looks at others
	errors          tally
}

// person is one user.
type person struct {
	id   chat.UserID
	conn *client.Client

	mu         sync.Mutex // guards what follows
	left, back time.Time
	shows      map[chat.UserID]wire.PresenceState // on the screen
}

func newPeople(w Presence, r *Run) *people {
	p := &people{
		w: w, r: r, name: fmt.Sprintf("p%08x", rand.Uint32()), all: make([]*person, w.Users), byID: make(map[chat.UserID]*person, w.Users),
		offline: newSharedHist(), online: newSharedHist(), answers: newSharedHist(),
	}
	for i := range p.all {
		p.all[i] = &person{id: chat.UserID(fmt.Sprintf("%s-%d", p.name, i))}
		p.byID[p.all[i].id] = p.all[i]
		if int(float64(i+1)*w.Watchers) > int(float64(i)*w.Watchers) {
			p.watchers = append(p.watchers, i)
		} else {
			p.movers = append(p.movers, i)
		}
	}
	return p
}

func (p *people) close() {
	var all []*client.Client
	for _, u := range p.all {
		all = append(all, u.conn)
	}
	closeAll(all)
}

// dial connects a user to their assigned node or front-end.
func (p *people) dial(ctx context.Context, i int) (err error) {
	p.all[i].conn, err = p.r.dialOne(ctx, i, string(p.all[i].id), lean)
	return err
}

func (p *people) connect(ctx context.Context) error {
	return each(p.w.Users, atOnce, func(i int) error { return p.dial(ctx, i) })
}

// group is the one of user i, or the conversations that it would be.
func (p *people) group(i int) chat.ConvID {
	return chat.ConvID(fmt.Sprintf("%s-g%d", p.name, i/circle))
}

// others gives those whom user i may look at.
func (p *people) others(i int) []*person {
	from := i / circle * circle
	all := p.all[max(0, min(from, len(p.all)-p.w.Watched-1)):min(from+circle, len(p.all))]
	var others []*person
	for _, u := range all {
		if u != p.all[i] {
			others = append(others, u)
		}
	}
	if p.w.Direct {
		return others[:p.w.Watched]
	}
	return others
}

// introduce creates the conversations that allow the users to see each other's presence.
func (p *people) introduce(ctx context.Context) error {
	if p.w.Direct {
		return each(len(p.watchers), atOnce, func(k int) error {
			i := p.watchers[k]
			for _, u := range p.others(i) {
				if _, err := p.all[i].conn.Create(ctx, client.Conversation{Kind: chat.Direct, To: u.id}); err != nil {
					return fmt.Errorf("create: %w", err)
				}
			}
			return nil
		})
	}
	return each((p.w.Users+circle-1)/circle, atOnce, func(g int) error {
		first := g * circle
		made := client.Conversation{Conv: p.group(first), Title: "bench", MembersMax: 2 * circle}
		for _, u := range p.others(first) {
			made.Members = append(made.Members, chat.Change{User: u.id, Role: chat.Writer})
		}
		_, err := p.all[first].conn.Create(ctx, made)
		return err
	})
}

// watchAll starts the watchers. They run until the returned function is called.
func (p *people) watchAll(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	for _, i := range p.watchers {
		rnd := rand.New(rand.NewPCG(p.r.Seed, uint64(i)))
		wg.Go(func() {
			for look := time.Duration(rnd.Int64N(int64(p.w.Look))); ctx.Err() == nil; look = p.w.Look {
				p.look(ctx, i, rnd, look)
			}
		})
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// look watches the presence of some users for a period.
func (p *people) look(ctx context.Context, i int, rnd *rand.Rand, over time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, over)
	defer cancel()
	conv, others := p.group(i), p.others(i)
	if p.w.Direct {
		conv = ""
	}
	ids := make([]chat.UserID, p.w.Watched)
	for k, at := range rnd.Perm(len(others))[:len(ids)] {
		ids[k] = others[at].id
	}
	u, asked := p.all[i], time.Now()
	u.mu.Lock()
	u.shows = nil
	u.mu.Unlock()
	for news, err := range u.conn.WatchPresence(ctx, conv, ids...) {
		if err != nil {
			if ctx.Err() == nil {
				p.errors.add(err)
				mono.Sleep(ctx, time.Second)
			}
			return
		}
		p.see(u, news.Users, len(ids), asked)
	}
}

// see records the presence states that a watcher receives. The first states are a snapshot, and later ones are changes.
func (p *people) see(u *person, news []wire.Presence, want int, asked time.Time) {
	u.mu.Lock()
	first := u.shows == nil
	if first {
		u.shows = make(map[chat.UserID]wire.PresenceState, want)
		p.answers.record(time.Since(asked))
	}
	var changed []wire.Presence
	for _, n := range news {
		if before := u.shows[n.User]; !first && before != wire.StateUnknown && before != n.State {
			changed = append(changed, n)
		}
		u.shows[n.User] = n.State
	}
	u.mu.Unlock()
	for _, n := range changed {
		o := p.byID[n.User]
		o.mu.Lock()
		left, back := o.left, o.back
		o.mu.Unlock()
		switch {
		case n.State == wire.StateOffline && !left.IsZero():
			p.offline.record(time.Since(left) - offlineAfter)
		case n.State == wire.StateOnline && !back.IsZero():
			p.online.record(time.Since(back) - onlineAfter)
		}
	}
}

// comeAndGo disconnects and reconnects users, each at most once.
func (p *people) comeAndGo(ctx context.Context) *sync.WaitGroup {
	var wg sync.WaitGroup
	step := p.w.Session / time.Duration(p.w.Users)
	begin, over := time.Now(), p.w.Duration+awayFor
	wg.Go(func() {
		for k, at := range rand.New(rand.NewPCG(p.r.Seed, 8)).Perm(len(p.movers)) {
			due := time.Duration(k) * step
			if due > over || !mono.Sleep(ctx, due-time.Since(begin)) {
				return
			}
			wg.Go(func() { p.away(ctx, p.movers[at]) })
		}
	})
	return &wg
}

func (p *people) away(ctx context.Context, i int) {
	u := p.all[i]
	u.mu.Lock()
	u.left = time.Now()
	u.mu.Unlock()
	_ = u.conn.Close() // it gives none
	if !mono.Sleep(ctx, awayFor) {
		return
	}
	if err := p.dial(ctx, i); err != nil {
		p.errors.add(err)
		return
	}
	u.mu.Lock()
	u.back = time.Now()
	u.mu.Unlock()
}

// wrong counts incorrect presence states some time after the last user has reconnected, when all users are online.
func (p *people) wrong(ctx context.Context) (n int) {
	settle(ctx, 100*time.Millisecond, func() bool {
		n = 0
		for _, i := range p.watchers {
			u := p.all[i]
			u.mu.Lock()
			n += p.w.Watched - len(u.shows)
			for _, state := range u.shows {
				if state != wire.StateOnline {
					n++
				}
			}
			u.mu.Unlock()
		}
		return n == 0
	})
	return n
}
