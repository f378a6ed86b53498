package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// Storm kills a front-end with many clients, which all reconnect to the other front-ends. It measures how long these clients
// miss messages, and the effect on the clients of other front-ends.
type Storm struct {
	Clients       int           // of each front-end
	Conversations int           // that the clients are spread over
	Interval      time.Duration // between two messages of a conversation
	Calm          time.Duration // before the front-end is killed
	Return        time.Duration // within which the clients of a front-end that has gone come back; 0 for as it told them
	Recovery      time.Duration // longest time until all have resumed
}

// DefaultStorm has 5,000 clients on the front-end that is killed.
func DefaultStorm() Storm {
	return Storm{Clients: 5000, Conversations: 50, Interval: 2 * time.Second, Calm: 10 * time.Second, Recovery: 2 * time.Minute}
}

// Validate reports every fault at once.
func (w Storm) Validate() error {
	var errs valid.Errors
	errs.Within("clients", w.Clients, 1, connectionsMax)
	errs.Within("conversations", w.Conversations, 1, 10_000)
	if w.Interval < time.Millisecond || w.Calm <= 0 || w.Return < 0 || w.Recovery <= 0 {
		errs.Addf("interval (at least 1ms), calm and recovery must be positive, and return not negative")
	}
	return errs.Err()
}

// Run kills the first front-end once.
func (w Storm) Run(ctx context.Context, r *Run) error {
	if len(r.Target.Frontends) < 2 {
		return errors.New("storm: at least two front-ends are required; use --spawn 3 --frontends 3")
	}
	// Senders connect to a front-end that is not killed.
	urls, begin := r.Target.URLs(), time.Now()
	sender, err := client.Dial(ctx, urls[1:], r.Target.Tokens(loadUser), client.DefaultConfig())
	if err != nil {
		return err
	}
	defer closeAll([]*client.Client{sender})
	convs, err := r.conversations(ctx, sender, w.Conversations)
	if err != nil {
		return err
	}
	r.say("connecting %d clients", w.Clients*len(urls))
	token, err := r.Target.Tokens(loadUser)(ctx)
	if err != nil {
		return err
	}
	all, err := startClients(ctx, len(urls))
	defer all.stop()
	if err != nil {
		return err
	}
	err = all.call("Clients.Open", func(own int) any {
		return Opening{Addresses: slices.Concat(urls[own:], urls[:own]), Token: token, Clients: w.Clients, Return: w.Return, Convs: convs, Begin: begin}
	}, nothing)
	if err != nil {
		return err
	}
	sending, stop := context.WithCancel(ctx)
	defer stop()
	var wg sync.WaitGroup
	newest := make([]chat.Seq, len(convs))
	wg.Go(func() { newest = w.send(sending, sender, begin, convs, r.Seed) })
	if !mono.Sleep(ctx, w.Calm) {
		return ctx.Err()
	}
	killed := time.Now()
	if err := all.call("Clients.Kill", func(own int) any { return Killing{At: killed.Sub(begin), Own: own == 0} }, nothing); err != nil {
		return err
	}
	if err := r.Target.Frontends[0].Kill(); err != nil {
		return err
	}
	waiting := w.Clients
	for waiting > 0 && time.Since(killed) < w.Recovery {
		if !mono.Sleep(ctx, 10*time.Millisecond) {
			return ctx.Err()
		}
		if err := all[0].Call("Clients.Waiting", struct{}{}, &waiting); err != nil {
			return err
		}
	}
	took := time.Since(killed)
	r.say("%d of %d clients have resumed after %v", w.Clients-waiting, w.Clients, took.Round(time.Millisecond))
	stop()
	wg.Wait()
	seen := make([]Seen, len(all))
	if err := all.call("Clients.End", func(int) any { return newest }, func(i int) any { return &seen[i] }); err != nil {
		return err
	}
	res := r.result(ctx, "storm", fmt.Sprintf("%d clients of a killed front-end", w.Clients), map[string]any{
		"clients": w.Clients * len(urls), "conversations": w.Conversations, "interval_ms": float64(w.Interval) / 1e6,
	})
	if err := sum(&res, seen); err != nil {
		return err
	}
	res.count(res.Latency["others"].Count, took)
	res.Values["not_resumed"] = float64(waiting)
	return r.Sink.Add(res)
}

// send writes to each conversation once per interval until ctx is canceled, and returns the latest entry of each.
func (w Storm) send(ctx context.Context, c *client.Client, begin time.Time, convs []chat.ConvID, seed uint64) []chat.Seq {
	text := texts(rand.New(rand.NewPCG(seed, 7)), 256)[0]
	newest := make([]atomic.Uint64, len(convs))
	var out sync.WaitGroup
	from := time.Since(begin)
	step := w.Interval / time.Duration(len(convs))
	for i := 0; ; i++ {
		due := from + time.Duration(i)*step
		if !mono.Sleep(ctx, max(0, due-time.Since(begin))) {
			break
		}
		at := &newest[i%len(convs)]
		out.Add(1)
		err := c.SendAsync(context.WithoutCancel(ctx), client.Message{Conv: convs[i%len(convs)], Text: stamped(text, due)}, func(ack chat.Ack, err error) {
			defer out.Done()
			if err == nil {
				at.Store(max(at.Load(), uint64(ack.Seq)))
			}
		})
		if err != nil {
			out.Done()
			break
		}
	}
	out.Wait()
	all := make([]chat.Seq, len(convs))
	for i := range all {
		all[i] = chat.Seq(newest[i].Load())
	}
	return all
}

// nothing is the reply type of a call that returns only an error.
func nothing(int) any { return &struct{}{} }

// sum adds what the clients of each front-end have seen, those of the killed one first.
func sum(res *Result, seen []Seen) error {
	calm, others := NewHistogram(), NewHistogram()
	for i, s := range seen {
		before, err := s.Before.Histogram()
		if err != nil {
			return err
		}
		calm.Merge(before)
		if i > 0 {
			after, err := s.After.Histogram()
			if err != nil {
				return err
			}
			others.Merge(after)
		}
		res.Values["gaps"] += float64(s.Gaps)
		res.Values["behind"] += float64(s.Behind)
	}
	res.Latency["calm"], res.Latency["others"] = calm.Latency(), others.Latency()
	res.Latency["victims"], res.Latency["resume"] = seen[0].After, seen[0].Resumed

	return nil
}
