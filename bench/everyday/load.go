package everyday

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/gcpace"
)

const (
	oldGroupsMax    = 50 // groups that have a history from the start, and whose pages are read
	oldMessages     = 25
	pageEntries     = 20
	pagesPerMessage = 0.25
	pingEvery       = 25 * time.Second

	setupAtOnce = 48
	setupMax    = 10 * time.Minute
	drainMax    = 5 * time.Second // for the last deliveries of a measurement
	pollEvery   = 5 * time.Millisecond
)

// load is the users, and the schedule on which they act.
type load struct {
	Workload
	begin   time.Time
	users   []*user
	convs   []*conversation
	window  atomic.Pointer[window]
	marking atomic.Bool // false during the setup

	// Only the goroutine that sends uses these fields.
	rnd   *rand.Rand
	words vocabulary
	pings int // that have been sent
}

func newLoad(w Workload, seed uint64) *load {
	l := &load{Workload: w, begin: time.Now(), rnd: rand.New(rand.NewPCG(seed, 1))}
	l.words = newVocabulary(l.rnd)
	l.users, l.convs = populate(l, l.rnd, fmt.Sprintf("e%06x", rand.N(1<<24))) // an existing cluster may have the users of earlier runs
	l.window.Store(newWindow(0, math.MaxInt64))
	return l
}

func (l *load) now() time.Duration { return time.Since(l.begin) }

func (l *load) count(what counter, n int) {
	w := l.window.Load()
	w.update(l.now(), func() { w.counts[what] += n })
}

func (l *load) failed(kind string) { l.window.Load().failed(kind) }

func (l *load) oldGroups() []*conversation { return l.convs[:min(oldGroupsMax, l.Users/groupSize)] }

func (l *load) close() {
	for _, u := range l.users {
		if u.conn != nil {
			u.conn.close()
		}
	}
}

// prepare connects the users, creates their conversations, and sends at least one message to each.
func (l *load) prepare(ctx context.Context, sys system) error {
	ctx, cancel := context.WithTimeout(ctx, setupMax)
	defer cancel()
	for _, step := range []func(context.Context, *user) error{
		func(ctx context.Context, u *user) (err error) {
			u.conn, err = sys.connect(ctx, u)
			return err
		},
		createConversations,
		func(ctx context.Context, u *user) error { return u.conn.follow(ctx) },
	} {
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(setupAtOnce)
		for _, u := range l.users {
			group.Go(func() error { return step(ctx, u) })
		}
		if err := group.Wait(); err != nil {
			return err
		}
	}
	defer context.AfterFunc(ctx, l.close)() // ends a write to a server that hangs
	for some := range slices.Chunk(slices.Concat(slices.Repeat(l.oldGroups(), oldMessages), l.convs), min(setupAtOnce, len(l.oldGroups()))) {
		for _, c := range some {
			l.send(c.members[l.rnd.IntN(len(c.members))], c, l.now())
		}
		l.drain(ctx, time.Minute)
		if missing, errors := l.window.Load().state(); missing != 0 || len(errors) > 0 {
			return fmt.Errorf("%d deliveries of the first messages are missing, with the errors %v", missing, errors)
		}
	}
	l.marking.Store(true)
	return nil
}

func createConversations(ctx context.Context, u *user) error {
	for _, c := range u.convs {
		if c.members[0] != u {
			continue
		}
		if err := u.conn.create(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

func (l *load) send(u *user, c *conversation, due time.Duration) {
	l.window.Load().sent(due, len(c.members)-1)
	u.conn.send(c, l.words.text(l.rnd, stamp{c.index, u.index, due}))
}

// drain waits for the missing deliveries.
func (l *load) drain(ctx context.Context, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		if missing, _ := l.window.Load().state(); missing <= 0 || !mono.Sleep(ctx, pollEvery) {
			return
		}
	}
}

// measure runs the load at one rate, and fills in the result.
func (l *load) measure(ctx context.Context, sys system, rate float64, res *bench.Result) error {
	defer context.AfterFunc(ctx, l.close)()
	defer gcpace.Postpone()()
	start := l.now()
	w := newWindow(start+l.Warmup, start+l.Warmup+l.Duration)
	l.window.Store(w)
	l.pings = l.pingsDue(start)
	l.play(ctx, rate, start, w.from)
	before, err := sys.usage()
	if err != nil {
		return err
	}
	l.play(ctx, rate, w.from, w.to)
	after, err := sys.usage()
	if err != nil {
		return err
	}
	l.drain(ctx, drainMax)
	w.report(res, l.now(), l.Limit)
	res.SetUsage(after.Sub(before), res.Cluster.Kind != bench.Existing)
	return ctx.Err()
}

// play acts for a period. If it falls behind, it catches up, and the delay counts as latency.
func (l *load) play(ctx context.Context, rate float64, from, to time.Duration) {
	for due := from; ctx.Err() == nil; {
		due += time.Duration(l.rnd.ExpFloat64() / rate * float64(time.Second))
		if !mono.Sleep(ctx, min(due, to)-l.now()) || due >= to {
			return
		}
		u := l.users[l.rnd.IntN(len(l.users))]
		l.send(u, u.convs[l.rnd.IntN(len(u.convs))], due)
		if l.rnd.Float64() < pagesPerMessage {
			c := l.convs[l.rnd.IntN(len(l.oldGroups()))]
			c.members[l.rnd.IntN(groupSize)].conn.readPage(c)
		}
		for ; l.pings < l.pingsDue(due); l.pings++ {
			l.users[l.pings%len(l.users)].conn.ping()
		}
	}
}

func (l *load) pingsDue(t time.Duration) int {
	return int(t / (pingEvery / time.Duration(len(l.users))))
}
