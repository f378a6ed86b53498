package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// Connections opens many connections at once, leaves them idle, and then lets a
// few of them send.
type Connections struct {
	Connections []int
	AtOnce      int     // connects under way at a time
	Active      float64 // share of the connections that send once a second
	Lists       bool    // each idle connection has its own user, and follows that user's conversation list
	Idle        time.Duration
	Duration    time.Duration
	Hold        time.Duration // after all this the last ones stay open for so long while other processes end; 0 for not
}

// DefaultConnections opens up to 10,000.
func DefaultConnections() Connections {
	return Connections{Connections: []int{1000, 10_000}, AtOnce: 256, Active: 0.01, Idle: 5 * time.Second, Duration: 10 * time.Second}
}

// Validate reports every fault at once.
func (w Connections) Validate() error {
	var errs valid.Errors
	for _, n := range w.Connections {
		errs.Within("connections", n, 1, connectionsMax)
	}
	if !slices.IsSorted(w.Connections) {
		errs.Addf("connections: list the numbers in ascending order, because a node keeps the memory that earlier connections used")
	}
	if w.Hold < 0 || w.Hold > 24*time.Hour {
		errs.Addf("hold: %v must be between 0 and 24h", w.Hold)
	}
	if len(w.Connections) == 0 || w.AtOnce < 1 || w.AtOnce > 10_000 || !(w.Active >= 0 && w.Active <= 1) || w.Idle <= 0 || w.Duration <= 0 {
		errs.Addf("connections is required, at-once must be between 1 and 10000, active must be between 0 and 1, and durations must be positive")
	}
	return errs.Err()
}

// Run measures one point per number of connections.
func (w Connections) Run(ctx context.Context, r *Run) error {
	if w.Hold > 0 && (len(r.Target.Frontends) < 2 || len(r.Target.Nodes) < 3) {
		return errors.New("connections: --hold requires three nodes and two front-ends; use --spawn 3 --frontends 2")
	}
	// A node keeps memory that connections of an earlier point have left, so all
	// points count from the same beginning.
	live, err := r.Target.Live(ctx)
	if err != nil {
		return err
	}
	base := memoryUse{rss: r.Target.Usage().RSS, live: live}
	for i, n := range w.Connections {
		if err := w.point(ctx, r, n, base, i == len(w.Connections)-1); err != nil {
			return err
		}
	}
	return nil
}

// memoryUse is the memory of all processes.
type memoryUse struct {
	rss  int64
	live int64 // after a collection; 0 where that is not known
}

func (w Connections) point(ctx context.Context, r *Run, n int, base memoryUse, last bool) error {
	fronts := len(r.Target.Serving())
	if w.Hold > 0 {
		fronts = 1
	}
	shared := n
	if w.Lists {
		shared = w.speakers(n)
	}
	start := r.Target.Usage()
	begin := time.Now()
	clients, took, err := r.open(ctx, fronts, n, w.AtOnce, shared)
	defer closeAll(clients)
	if err != nil {
		return err
	}
	storm := time.Since(begin)
	opened := r.Target.Usage()
	r.say("%d connections in %.1f s", n, storm.Seconds())
	if !mono.Sleep(ctx, w.Idle) {
		return ctx.Err()
	}
	idle := r.Target.Usage()
	live, err := r.Target.Live(ctx)
	if err != nil {
		return err
	}
	convs, err := r.conversations(ctx, clients[0], w.speakers(n))
	if err != nil {
		return err
	}
	before := r.Target.Usage()
	acks, errs, err := w.speak(ctx, clients, convs)
	if err != nil {
		return err
	}
	active := r.Target.Usage()
	res := r.result(ctx, "connections", fmt.Sprintf("%d connections", n), map[string]any{
		"connections": n, "at_once": w.AtOnce, "active": w.Active, "lists": w.Lists, "idle_s": w.Idle.Seconds(),
	})
	res.count(acks.Count(), w.Duration)
	res.Latency["connect"], res.Latency["ack"] = took.Latency(), acks.Latency()
	res.Errors = errs
	res.Values["connects_per_second"] = float64(n) / storm.Seconds()
	res.Values["connect_cpu_us"] = opened.Sub(start).CPU.Seconds() * 1e6 / float64(n)
	res.Values["idle_kib_per_connection"] = float64(idle.RSS-base.rss) / float64(n) / 1024
	res.Values["active_kib_per_connection"] = float64(active.RSS-base.rss) / float64(n) / 1024
	if live > 0 {
		res.Values["live_kib_per_connection"] = float64(live-base.live) / float64(n) / 1024
	}
	res.Values["idle_cores"] = idle.Sub(opened).CPU.Seconds() / w.Idle.Seconds()
	if err := r.use(&res, active.Sub(before)); err != nil {
		return err
	}
	r.say("%d connections: %.0f connects/s, ack p99 %.2f ms", n, res.Values["connects_per_second"], res.Latency["ack"].P99)
	if err := r.Sink.Add(res); err != nil || !last || w.Hold == 0 {
		return err
	}
	return w.hold(ctx, r, clients)
}

// speakers is how many of n connections send.
func (w Connections) speakers(n int) int {
	if w.Active == 0 {
		return 0
	}
	return max(1, int(w.Active*float64(n)))
}

// speak lets one connection for each conversation send once a second, spread over
// the second.
func (w Connections) speak(ctx context.Context, clients []*client.Client, convs []chat.ConvID) (*Histogram, map[string]int64, error) {
	n := len(convs)
	acks, errs := newSharedHist(), new(tally)
	if n == 0 {
		mono.Sleep(ctx, w.Duration)
		return acks.h, errs.counts(), ctx.Err()
	}
	var out sync.WaitGroup
	begin := time.Now()
	step := time.Second / time.Duration(n)
	for i := 0; ; i++ {
		due := time.Duration(i) * step
		if due >= w.Duration {
			break
		}
		if early := due - time.Since(begin); early > 0 && !mono.Sleep(ctx, early) {
			break
		}
		out.Add(1)
		err := clients[i%n].SendAsync(ctx, client.Message{Conv: convs[i%n], Text: "hello"}, func(_ chat.Ack, err error) {
			defer out.Done()
			if err != nil {
				errs.add(err)
				return
			}
			acks.record(time.Since(begin) - due)
		})
		if err != nil {
			out.Done()
			return nil, nil, err
		}
	}
	if err := answered(ctx, &out); err != nil {
		return nil, nil, err
	}
	return acks.h, errs.counts(), ctx.Err()
}

// open makes n lean connections to the first fronts addresses in turn, limit at a time, and gives how long each took. The first
// `shared` belong to the load user. Each of the others has its own user, and follows that user's conversation list.
func (r *Run) open(ctx context.Context, fronts, n, limit, shared int) ([]*client.Client, *Histogram, error) {
	clients, took := make([]*client.Client, n), newSharedHist()
	return clients, took.h, each(n, limit, func(i int) (err error) {
		start, user := time.Now(), loadUser
		if i >= shared {
			user = fmt.Sprint("idle", i)
		}
		clients[i], err = r.dialOne(ctx, i%fronts, user, lean)
		took.record(time.Since(start))
		if err == nil && i >= shared {
			_, err = clients[i].Feed(ctx, client.FeedQuery{})
		}
		return err
	})
}
