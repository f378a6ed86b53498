package main

import (
	"bytes"
	"context"
	"math"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// dialAtOnce is how many subscribers connect at a time.
const dialAtOnce = 64

// drainMax is how long after the last message late deliveries are waited for.
const drainMax = 30 * time.Second

// note is what a subscriber gets.
type note struct {
	Due  time.Duration `json:"due"` // after the beginning of the run
	Text string        `json:"text"`
}

// dueOf returns the field Due of the note in a publication, without the cost of decoding the rest.
func dueOf(line []byte) (int64, error) {
	_, rest, _ := bytes.Cut(line, []byte(`"due":`))
	digits, _, _ := bytes.Cut(rest, []byte(","))
	return strconv.ParseInt(string(digits), 10, 64)
}

// fanout publishes at a fixed rate, and measures the time from the schedule to each delivery.
func (r *runner) fanout(ctx context.Context, c *centrifugo) error {
	r.res.Outstanding, r.res.TargetRate = r.o.Subscribers, r.o.Rate
	base := time.Now()
	var from, seen atomic.Int64
	from.Store(math.MaxInt64)
	h := newHistogram()
	got := func(line []byte) {
		due, err := dueOf(line)
		if err != nil || due < from.Load() {
			return
		}
		took := time.Since(base) - time.Duration(due)
		h.record(took)
		seen.Add(1)
	}
	if err := c.subscribeAll(ctx, r.o.Subscribers, got); err != nil {
		return err
	}
	sender, err := c.connect(ctx, func([]byte) {})
	if err != nil {
		return err
	}
	text := strings.Repeat("x", r.o.Bytes)
	var sent, failed atomic.Int64
	var publishing sync.WaitGroup
	m := r.schedule(ctx, base, r.o.Rate, &from, func(due time.Duration, counts bool) {
		publishing.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, drainMax)
			defer cancel()
			switch err := sender.call(ctx, "publish", map[string]any{"channel": channel, "data": note{due, text}}); {
			case !counts:
			case err != nil:
				failed.Add(1)
			default:
				sent.Add(1)
			}
		})
	})
	publishing.Wait()
	if m.r == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	for deadline := time.Now().Add(drainMax); seen.Load() < sent.Load()*int64(r.o.Subscribers) && time.Now().Before(deadline); {
		if err := wait(ctx, 10*time.Millisecond); err != nil {
			return err
		}
	}
	m.end(seen.Load())
	t := h.times()
	r.res.EndToEnd, r.res.Failed = &t, failed.Load()+max(0, sent.Load()*int64(r.o.Subscribers)-seen.Load())
	return nil
}

// subscribeAll opens n subscriptions, each on a connection of its own.
func (c *centrifugo) subscribeAll(ctx context.Context, n int, got func([]byte)) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	slots := make(chan struct{}, dialAtOnce)
	for range n {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			one, err := c.connect(ctx, got)
			if err == nil {
				err = one.call(ctx, "subscribe", map[string]any{"channel": channel})
			}
			if err != nil {
				cancel(err)
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}
