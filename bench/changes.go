package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/mono"
)

// Changes measures the change stream: the delay until a polling consumer and a cluster webhook receive messages that are sent at a fixed
// rate, and the peak throughput with the stream enabled and disabled.
type Changes struct {
	Rate          float64 // messages per second
	Conversations int
	Bytes         int
	Duration      time.Duration // of each measurement
	Receiver      time.Duration // that the webhook's receiver takes for each request
	Lanes         int
	MaxBatch      int
	Rounds        int // of the peak throughput, each with the stream disabled and enabled
	Outstanding   int // requests in flight for the peak throughput
}

// DefaultChanges returns the workload of the figures in the documentation.
func DefaultChanges() Changes {
	return Changes{
		Rate: 5000, Conversations: 20_000, Bytes: 100, Duration: 20 * time.Second, Receiver: 50 * time.Millisecond, Lanes: 4, MaxBatch: 500,
		Rounds: 4, Outstanding: 1024,
	}
}

// Validate reports every fault at once.
func (w Changes) Validate() error {
	var errs valid.Errors
	if !(w.Rate >= 1 && w.Rate <= 100_000) {
		errs.Addf("rate: %g must be between 1 and 100000", w.Rate)
	}
	errs.Within("conversations", w.Conversations, 1, 1_000_000)
	errs.Within("payload", w.Bytes, 1, chat.TextRunesMax)
	errs.Within("lanes", w.Lanes, 1, 16)
	errs.Within("max-batch", w.MaxBatch, 0, 1000)
	errs.Within("rounds", w.Rounds, 0, 100)
	errs.Within("outstanding", w.Outstanding, 1, 65_536)
	if w.Duration <= 0 || w.Receiver < 0 {
		errs.Addf("duration must be positive, and receiver must not be negative")
	}
	return errs.Err()
}

// Run produces one result for the consumer, one for the webhook, and one for the peak throughput.
func (w Changes) Run(ctx context.Context, r *Run) error {
	if !r.Target.Spawned() {
		return errors.New("changes: disabling the change stream would expire the cursors of real consumers, so this workload requires --spawn")
	}
	app, err := backend.New(r.Target.Backend())
	if err != nil {
		return err
	}
	convs, err := r.prepare(ctx, w.Conversations)
	if err == nil {
		err = app.EnableChanges(ctx)
	}
	if err == nil {
		err = w.measureConsumer(ctx, r, app, convs)
	}
	if err == nil {
		err = w.measureWebhook(ctx, r, app, convs)
	}
	if err != nil || w.Rounds == 0 {
		return err
	}
	return w.measurePeak(ctx, r, app, convs)
}

// arrivals records the entries that reach a consumer or a webhook's receiver.
type arrivals struct {
	mu                         sync.Mutex // guards the fields below
	last                       map[chat.ConvID]chat.Seq
	delays                     *Histogram
	requests, duplicates, gaps int64
}

func newArrivals() *arrivals {
	return &arrivals{last: make(map[chat.ConvID]chat.Seq), delays: NewHistogram()}
}

// add records the entries of one request. An entry's time is when the leader proposed it, so the delay includes the commit itself.
func (a *arrivals) add(entries []*chat.Entry) {
	now := time.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.requests++
	for _, e := range entries {
		last, known := a.last[e.Conv]
		if known && e.Seq <= last {
			a.duplicates++
			continue
		}
		if known && e.Seq != last+1 {
			a.gaps++
		}
		a.last[e.Conv] = e.Seq
		a.delays.Record(max(now.Sub(time.UnixMilli(e.TimeMS)), 0))
	}
}

func (a *arrivals) count() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.delays.Count()
}

func (w Changes) measureConsumer(ctx context.Context, r *Run, app *backend.Client, convs []chat.ConvID) error {
	start, err := app.ReadChanges(ctx, backend.ChangesOptions{})
	if err != nil {
		return err
	}
	got := newArrivals()
	following, stop := context.WithCancel(ctx)
	var consumer sync.WaitGroup
	var failed error
	consumer.Go(func() {
		for page, err := range app.FollowChanges(following, backend.ChangesOptions{Cursor: start.Cursor, Limit: 1000}) {
			var entries []*chat.Entry
			for _, change := range page.Changes {
				for i := range change.Entries {
					entries = append(entries, &change.Entries[i])
				}
			}
			got.add(entries)
			failed = err
		}
	})
	err = w.measure(ctx, r, "polling consumer", convs, got)
	stop()
	consumer.Wait()
	return errors.Join(failed, err)
}

func (w Changes) measureWebhook(ctx context.Context, r *Run, app *backend.Client, convs []chat.ConvID) error {
	got := newArrivals()
	var secret atomic.Value
	secret.Store("")
	receiver := httptest.NewServer(http.HandlerFunc(func(resp http.ResponseWriter, req *http.Request) {
		current, _ := secret.Load().(string)
		events, err := backend.ReadEvents(req, current)
		if err != nil {
			http.Error(resp, err.Error(), http.StatusBadRequest)
			return
		}
		entries := make([]*chat.Entry, len(events))
		for i := range events {
			entries[i] = &events[i].Entry
		}
		got.add(entries)
		mono.Sleep(req.Context(), w.Receiver)
	}))
	defer receiver.Close()
	created, err := app.PutWebhook(ctx, "bench", backend.WebhookSettings{URL: receiver.URL, Lanes: w.Lanes, MaxBatch: w.MaxBatch})
	if err != nil {
		return err
	}
	secret.Store(created)
	err = w.measure(ctx, r, fmt.Sprintf("webhook receiver that takes %v", w.Receiver), convs, got)
	return errors.Join(err, app.DeleteWebhook(ctx, "bench"))
}

// measure sends messages on schedule, and waits until they have arrived.
func (w Changes) measure(ctx context.Context, r *Run, label string, convs []chat.ConvID, got *arrivals) error {
	senders, err := r.dial(ctx, 2*len(r.Target.URLs()), inFlight(1<<16))
	if err != nil {
		return err
	}
	defer closeAll(senders)
	r.say("%s", label)
	rnd := rand.New(rand.NewPCG(r.Seed, 7))
	fillers, acks := texts(rnd, w.Bytes), newSharedHist()
	var failures tally
	var out sync.WaitGroup
	before, begin, total := r.Target.Usage(), time.Now(), int64(w.Rate*w.Duration.Seconds())
	for i := range total {
		due := begin.Add(time.Duration(float64(i) / w.Rate * float64(time.Second)))
		if early := time.Until(due); early > 0 && !mono.Sleep(ctx, early) {
			return ctx.Err()
		}
		out.Add(1)
		done := func(_ chat.Ack, err error) {
			defer out.Done()
			if err != nil {
				failures.add(err)
				return
			}
			acks.record(time.Since(due))
		}
		k := rnd.IntN(len(convs))
		if err := senders[k%len(senders)].SendAsync(ctx, client.Message{Conv: convs[k], Text: fillers[rnd.IntN(len(fillers))]}, done); err != nil {
			done(chat.Ack{}, err)
		}
	}
	drained(ctx, &out)
	window, acked := time.Since(begin), total-failures.total.Load()
	settle(ctx, time.Millisecond, func() bool { return got.count() >= acked })
	drain, used := time.Since(begin)-window, r.Target.Usage().Sub(before)

	res := r.result(ctx, "changes", label, map[string]any{
		"rate": w.Rate, "conversations": w.Conversations, "payload_bytes": w.Bytes, "lanes": w.Lanes, "max_batch": w.MaxBatch,
	})
	got.mu.Lock()
	defer got.mu.Unlock()
	res.count(got.delays.Count(), window)
	res.Latency["ack"], res.Latency["commit_to_consumer"], res.Errors = acks.latency(), got.delays.Latency(), failures.counts()
	res.Values["requests"], res.Values["duplicates"], res.Values["drain_ms"] = float64(got.requests), float64(got.duplicates), drain.Seconds()*1000
	if err := errors.Join(r.use(&res, used), r.Sink.Add(res)); err != nil {
		return err
	}
	if got.gaps > 0 || res.Count < acked {
		return fmt.Errorf("%s: received %d of %d messages, with %d gaps", label, res.Count, acked, got.gaps)
	}
	return nil
}

// measurePeak compares the peak throughput with the stream disabled and enabled. The order alternates between rounds, because the
// throughput drifts as the stores grow.
func (w Changes) measurePeak(ctx context.Context, r *Run, app *backend.Client, convs []chat.ConvID) error {
	load := DefaultThroughput()
	load.Conversations, load.Bytes, load.Duration = len(convs), w.Bytes, w.Duration
	rates, cpu := make(map[bool][]float64), make(map[bool][]float64)
	var count int64
	for i := range 2 * w.Rounds {
		enabled, set := (i+1)/2%2 == 1, app.DisableChanges
		if enabled {
			set = app.EnableChanges
		}
		if err := set(ctx); err != nil {
			return err
		}
		r.say("peak throughput, change stream enabled: %v", enabled)
		point, err := load.Point(ctx, r, convs, w.Outstanding)
		if err != nil {
			return err
		}
		rates[enabled], cpu[enabled] = append(rates[enabled], point.Rate), append(cpu[enabled], point.Resources.NodeCPUPerOpUS)
		count += point.Count
	}
	res := r.result(ctx, "changes", "peak throughput", map[string]any{
		"conversations": w.Conversations, "payload_bytes": w.Bytes, "outstanding": w.Outstanding, "rounds": w.Rounds,
	})
	res.count(count, time.Duration(2*w.Rounds)*w.Duration)
	res.Values["disabled_per_second"], res.Values["enabled_per_second"] = Median(rates[false]), Median(rates[true])
	res.Values["disabled_cpu_us"], res.Values["enabled_cpu_us"] = Median(cpu[false]), Median(cpu[true])
	res.Values["throughput_ratio"] = Median(rates[true]) / max(Median(rates[false]), 1)
	return r.Sink.Add(res)
}
