package bench

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/tuning/gcpace"
)

// Fanout sends to one conversation at a fixed rate and measures, at each of
// many subscribers, the time from the scheduled send to the delivery.
type Fanout struct {
	Subscribers []int
	Rate        float64 // messages per second
	Bytes       int
	Warmup      time.Duration
	Duration    time.Duration

	// With Live the subscribers are viewers of an open channel, who take the newest entries only.
	Live      bool
	Processes int           // that the viewers are in; 0 for as many as they need
	Yield     bool          // those get only the processor time that nobody else wants
	Idle      time.Duration // for which the viewers wait for the first message
	Burst     int           // messages that come at once then
	Others    float64       // messages per second in other conversations

	// With Views, live views are compared with WebSocket subscriptions.
	Views  bool
	Rounds int
}

// DefaultFanout has 100 to 10,000 subscribers.
func DefaultFanout() Fanout {
	return Fanout{
		Subscribers: []int{100, 1000, 10_000}, Rate: 2, Bytes: 256, Warmup: 2 * time.Second, Duration: 10 * time.Second,
		Idle: 5 * time.Second, Burst: 1, Others: 200, Rounds: 3,
	}
}

// connectionsMax bounds the connections of a workload.
const connectionsMax = 200_000

// Validate reports every fault at once.
func (w Fanout) Validate() error {
	var errs valid.Errors
	for _, n := range w.Subscribers {
		errs.Within("subscribers", n, 1, connectionsMax)
	}
	if len(w.Subscribers) == 0 || !(w.Rate > 0 && w.Rate <= 1e5) || w.Bytes < stampBytes || w.Bytes > chat.TextRunesMax || w.Duration <= 0 || w.Warmup < 0 {
		errs.Addf(
			"subscribers is required, rate must be at most 100000, payload must be %d to %d bytes, and durations must be positive",
			stampBytes, chat.TextRunesMax)
	}
	if n := w.Rate * w.Duration.Seconds(); !(n >= 1) {
		errs.Addf("rate: %g per second sends no message within %v", w.Rate, w.Duration)
	}
	if w.Live {
		errs.Within("processes", w.Processes, 0, processesMax)
		errs.Within("burst", w.Burst, 1, 10_000)
		if !(w.Others > 0 && w.Others <= 1e5) || w.Idle <= 0 {
			errs.Addf("others must be positive and at most 100000, and idle must be positive")
		}
	}
	if w.Views {
		errs.Within("rounds", w.Rounds, 1, 100)
	}
	if w.Views && w.Live {
		errs.Addf("views and live are different measurements; choose one")
	}
	return errs.Err()
}

// Run measures one point per number of subscribers.
func (w Fanout) Run(ctx context.Context, r *Run) error {
	point := w.point
	if w.Live {
		point = w.live
	} else if w.Views {
		point = w.views
	}
	for _, n := range w.Subscribers {
		if err := point(ctx, r, n); err != nil {
			return err
		}
	}
	return nil
}

// lean makes a connection that costs its owner little.
func lean(cfg *client.Config) {
	cfg.BufferBytes = 1 << 10
	cfg.PingInterval, cfg.PongTimeout = 50*time.Second, 20*time.Second
}

// shards is the number of histograms that deliveries are counted in.
const shards = 32

// deliveries is the deliveries of one point.
type deliveries struct {
	begin time.Time    // stamps count from here
	from  atomic.Int64 // the first stamp of the window
	seen  atomic.Int64
	calls atomic.Int64 // that they came in
	hist  [shards]sharedHist

	awaited []byte       // if set, the frames that contain it are counted
	reached atomic.Int64 // their number
}

func newDeliveries() *deliveries {
	a := &deliveries{begin: time.Now()}
	a.from.Store(math.MaxInt64)
	for i := range a.hist {
		a.hist[i].h = NewHistogram()
	}
	return a
}

// listen opens n readers, and records what they receive. The caller must call stop, even after an error.
func (a *deliveries) listen(n int, open func(i int) (frameReader, error)) (stop func(), err error) {
	var readers sync.WaitGroup
	reading, cancel := context.WithCancel(context.Background())
	stop = func() {
		cancel()
		readers.Wait()
	}
	return stop, each(n, 64, func(i int) error {
		reader, err := open(i)
		if err == nil {
			context.AfterFunc(reading, reader.close)
			readers.Go(func() { a.read(i, reader) })
		}
		return err
	})
}

// read records a reader's deliveries until its connection ends.
func (a *deliveries) read(shard int, reader frameReader) {
	var stamps []time.Duration
	for {
		frame, err := reader.next()
		if err != nil {
			return
		}
		stamps = appendStamps(stamps[:0], frame)
		a.deliver(shard, stamps)
		if len(stamps) == 0 && a.awaited != nil && bytes.Contains(frame, a.awaited) {
			a.reached.Add(1)
		}
	}
}

// stamped begins a text with the time when it was to be sent.
func stamped(text string, due time.Duration) string {
	stamp := strconv.FormatInt(int64(due), 10) + "|"
	return stamp + text[min(len(stamp), len(text)):]
}

// stampOf gives the time when a message was to be sent.
func stampOf(e *chat.Entry) (time.Duration, bool) {
	stamp, _, ok := strings.Cut(e.Body.Text, "|")
	due, err := strconv.ParseInt(stamp, 10, 64)
	return time.Duration(due), ok && err == nil
}

func (a *deliveries) deliver(shard int, stamps []time.Duration) {
	seen := false
	for _, due := range stamps {
		if int64(due) < a.from.Load() {
			continue
		}
		a.hist[shard%shards].record(time.Since(a.begin) - due)
		a.seen.Add(1)
		seen = true
	}
	if seen {
		a.calls.Add(1)
	}
}

func (w Fanout) point(ctx context.Context, r *Run, n int) error {
	sender, err := r.dial(ctx, 1, nil)
	if err != nil {
		return err
	}
	defer closeAll(sender)
	convs, err := r.conversations(ctx, sender[0], 1)
	if err != nil {
		return err
	}
	a, urls := newDeliveries(), r.Target.URLs()
	appends := w.appends(ctx, r, sender[0], convs[0])
	stop, err := a.listen(n, func(i int) (frameReader, error) { return r.subscribe(ctx, urls[i%len(urls)], loadUser, convs[0]) })
	defer stop()
	if err != nil {
		return err
	}
	res := r.result(ctx, "fanout", fmt.Sprintf("%d subscribers", n), map[string]any{
		"subscribers": n, "rate": w.Rate, "payload_bytes": w.Bytes,
	})
	sent, used, err := w.measure(ctx, r, sender[0], convs[0], a, n, &res)
	if err != nil {
		return err
	}
	together := float64(a.seen.Load()) / float64(max(a.calls.Load(), 1))
	res.Values["entries_per_frame"] = together
	res.Values["append_cpu_us"] = appends.Seconds() * 1e6 / float64(max(sent, 1))
	if together < 1.5 { // else messages waited, were appended together, too, and cost less than alone
		res.Values["delivery_cpu_us"] = (used.CPU - appends).Seconds() * 1e6 / float64(max(res.Count, 1))
	}
	if bare, err := bareWrite(ctx, n, frameBytes(w.Bytes)); err == nil {
		res.Values["bare_write_us"] = bare.Seconds() * 1e6
	}
	return r.Sink.Add(res)
}

// measure sends the messages to a conversation with n readers, and adds their deliveries and the resources to a result.
func (w Fanout) measure(
	ctx context.Context, r *Run, sender *client.Client, conv chat.ConvID, a *deliveries, n int, res *Result,
) (sent int64, used launch.Usage, err error) {
	defer gcpace.Postpone()()
	offset := time.Since(a.begin)
	a.from.Store(int64(offset + w.Warmup))
	sent, before := w.send(ctx, r, sender, conv, a.begin, offset)
	// What nodes and load do after the schedule, to deliver what is late, counts: a
	// cluster that falls behind would else look faster and cheaper.
	took, used := w.Duration, r.Target.Usage().Sub(before)
	for deadline := time.Now().Add(drainMax); a.seen.Load() < sent*int64(n) && time.Now().Before(deadline); {
		if !mono.Sleep(ctx, 10*time.Millisecond) {
			return sent, used, ctx.Err()
		}
		if a.seen.Load() >= sent*int64(n) {
			took, used = time.Since(a.begin)-offset-w.Warmup, r.Target.Usage().Sub(before)
		}
	}
	all := NewHistogram()
	for i := range a.hist {
		all.Merge(a.hist[i].h)
	}
	res.count(all.Count(), max(took, w.Duration))
	res.Latency["delivery"] = all.Latency()
	res.Values["messages"] = float64(sent)
	res.Values["deliveries_missing"] = float64(sent*int64(n) - all.Count())
	if err := r.use(res, used); err != nil {
		return sent, used, err
	}
	r.say("%d subscribers: %.0f deliveries/s, p50 %.1f p99 %.1f ms, %.1f us CPU of nodes per delivery", n, res.Rate,
		res.Latency["delivery"].P50, res.Latency["delivery"].P99, res.Resources.NodeCPUPerOpUS)
	return sent, used, nil
}

// appends sends the same messages while nobody subscribes. It gives the processor time that the nodes
// take for that, and for being there: what they take besides is for deliveries.
func (w Fanout) appends(ctx context.Context, r *Run, c *client.Client, conv chat.ConvID) time.Duration {
	_, before := w.send(ctx, r, c, conv, time.Now(), 0)
	return r.Target.Usage().Sub(before).CPU
}

// send follows the schedule, which starts at begin and offset, and gives the messages
// of the window and what had been used at its begin.
func (w Fanout) send(ctx context.Context, r *Run, c *client.Client, conv chat.ConvID, begin time.Time, offset time.Duration) (sent int64, before launch.Usage) {
	filler := texts(rand.New(rand.NewPCG(r.Seed, 6)), w.Bytes)[0]
	started := false
	for i := 0; ; i++ {
		due := time.Duration(float64(i) / w.Rate * float64(time.Second))
		if due >= w.Warmup+w.Duration || !mono.Sleep(ctx, max(0, offset+due-time.Since(begin))) {
			mono.Sleep(ctx, offset+w.Warmup+w.Duration-time.Since(begin))
			return sent, before
		}
		if due >= w.Warmup {
			if !started {
				started, before = true, r.Target.Usage()
			}
			sent++
		}
		err := c.SendAsync(ctx, client.Message{Conv: conv, Text: stamped(filler, offset+due)}, nil)
		if err != nil {
			return sent, before
		}
	}
}
