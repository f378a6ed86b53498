package bench

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Viewers runs part of a channel's audience in a separate process, because one process cannot open enough sockets for all
// viewers. [Fanout] calls its methods.
type Viewers struct {
	ctx   context.Context
	begin time.Time // stamps count from here
	all   []viewer

	opening  atomic.Int64 // the stamp of the messages that open the show
	first    *sharedHist  // their deliveries
	delivery *sharedHist  // those of all messages
	frames   atomic.Int64 // calls with entries
	skipped  atomic.Int64 // entries that were announced as left out
	gaps     atomic.Int64 // entries and skips that did not follow the one before
}

func newViewers(ctx context.Context) *Viewers {
	return &Viewers{ctx: ctx, first: newSharedHist(), delivery: newSharedHist()}
}

func (v *Viewers) clients() (all []*client.Client) {
	for i := range v.all {
		all = append(all, v.all[i].Client)
	}
	return all
}

type viewer struct {
	*client.Client
	next atomic.Uint64 // the seq that the next entry or skip has to begin with
}

// Audience says which viewers there are to be.
type Audience struct {
	Addresses []string // the viewers connect to them in turn
	Source    string   // the local address that they connect from; "" for any
	Tokens    []string // one for each viewer
	Conv      chat.ConvID
	From      chat.Seq
	Begin     time.Time // stamps count from here
	Yield     bool      // see [Fanout]
	Members   bool      // the viewers follow their conversation lists, and fail over to the other addresses
}

func viewerName(i int) string { return fmt.Sprint("viewer-", i) }

// share returns the audience with the addresses and tokens of the viewers from `first` up to but excluding `end`.
func (a Audience) share(ctx context.Context, r *Run, first, end int) (Audience, error) {
	a.Addresses = rotated(r.Target.URLs(), first)
	for i := first; i < end; i++ {
		token, err := r.Target.Tokens(viewerName(i))(ctx)
		if err != nil {
			return a, err
		}
		a.Tokens = append(a.Tokens, token)
	}
	return a, nil
}

func rotated(addresses []string, by int) []string {
	by %= len(addresses)
	return slices.Concat(addresses[by:], addresses[:by])
}

// openViewers divides a range of viewers among the processes, and connects them.
func (all clientProcesses) openViewers(ctx context.Context, r *Run, a Audience, first, end int) error {
	return each(len(all), len(all), func(p int) error {
		share, err := a.share(ctx, r, first+p*(end-first)/len(all), first+(p+1)*(end-first)/len(all))
		if err != nil {
			return err
		}
		if r.Target.Spawned() && runtime.GOOS == "linux" { // where all of 127/8 is loopback, and each address has its own ports
			share.Source = fmt.Sprintf("127.0.1.%d", p+1)
		}
		return all[p].Call("Viewers.Open", share, nothing(p))
	})
}

// joinMax bounds the time in which one viewer connects and subscribes. The SDK would retry for ever at a full front-end.
const joinMax = time.Minute

// Open connects the viewers, and returns when all have subscribed.
func (v *Viewers) Open(a Audience, _ *struct{}) error {
	if a.Yield {
		if err := yield(); err != nil {
			return err
		}
	}
	v.begin, v.all = a.Begin, make([]viewer, len(a.Tokens))
	cfg := client.DefaultConfig()
	lean(&cfg)
	cfg.Agent, cfg.InOrder = "chatbench", true
	if a.Source != "" {
		cfg.NetDial = (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(a.Source)}}).DialContext
	}
	return each(len(v.all), atOnce, func(i int) error {
		addresses := rotated(a.Addresses, i)
		if !a.Members {
			addresses = addresses[:1]
		}
		if err := v.join(&v.all[i], addresses, a.Tokens[i], &a, cfg); err != nil {
			return fmt.Errorf(
				"connect a viewer to %s: %w (a front-end accepts connections up to three quarters of `ulimit -n`; you may need more front-ends)", addresses[0], err)
		}
		return nil
	})
}

func (v *Viewers) join(one *viewer, addresses []string, token string, a *Audience, cfg client.Config) (err error) {
	ctx, cancel := context.WithTimeout(v.ctx, joinMax)
	defer cancel()
	if one.Client, err = client.Dial(ctx, addresses, client.StaticToken(token), cfg); err != nil {
		return err
	}
	if a.Members {
		if _, err := one.Feed(ctx, client.FeedQuery{}); err != nil { // the server pushes changes from now on
			return err
		}
	}
	one.next.Store(uint64(a.From))
	sub, err := one.SubscribeLiveFunc(a.Conv, a.From, func(e []chat.Entry) { v.deliver(one, e) }, func(from, to chat.Seq) {
		v.cover(one, from, to)
		v.skipped.Add(int64(to - from + 1))
	})
	if err != nil {
		return err
	}
	return sub.Ready(ctx)
}

func (v *Viewers) deliver(one *viewer, entries []chat.Entry) {
	now := time.Since(v.begin)
	v.frames.Add(1)
	for i := range entries {
		if due, ok := stampOf(&entries[i]); ok {
			v.delivery.record(now - due)
			if int64(due) == v.opening.Load() {
				v.first.record(now - due)
			}
		}
		v.cover(one, entries[i].Seq, entries[i].Seq)
	}
}

// cover records that a viewer has received a range of entries, or a notice that they were skipped.
func (v *Viewers) cover(one *viewer, from, to chat.Seq) {
	if one.next.Swap(uint64(to)+1) != uint64(from) {
		v.gaps.Add(1)
	}
}

// Start tells the stamp of the first messages.
func (v *Viewers) Start(at time.Duration, _ *struct{}) error {
	v.opening.Store(int64(at))
	return nil
}

// Viewed is what viewers have seen.
type Viewed struct {
	First, Delivery Latency
	Frames, Skipped int64
	Gaps            int64 // including those that the SDK has filled by subscribing again
	Reconnects      int
	Behind          int // viewers who have not reached the newest entry
}

// End returns the results once every viewer has reached the latest entry, or after a timeout.
func (v *Viewers) End(newest chat.Seq, seen *Viewed) error {
	settle(v.ctx, 20*time.Millisecond, func() bool {
		seen.Behind = 0
		for i := range v.all {
			if chat.Seq(v.all[i].next.Load()) <= newest {
				seen.Behind++
			}
		}
		return seen.Behind == 0
	})
	seen.First, seen.Delivery = v.first.latency(), v.delivery.latency()
	seen.Frames, seen.Skipped, seen.Gaps = v.frames.Load(), v.skipped.Load(), v.gaps.Load()
	for i := range v.all {
		stats := v.all[i].Stats()
		seen.Gaps += int64(stats.Gaps)
		seen.Reconnects += stats.Connects - 1
	}
	return nil
}
