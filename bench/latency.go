package bench

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// LatencyLoad is an open loop: messages are sent at scheduled times, whatever the
// answers do, and every message is also awaited by a subscriber on another
// node.
type LatencyLoad struct {
	Rates         []float64 // messages per second
	Shares        []float64 // or shares of Max
	Max           float64   // messages per second; 0 to measure it first
	Connections   int       // that send; 0 for two per node, or more where few conversations need them
	Conversations int
	Bytes         int
	Warmup        time.Duration
	Duration      time.Duration
}

// DefaultLatency is the load of the figures that the project states.
func DefaultLatency() LatencyLoad {
	return LatencyLoad{
		Shares: []float64{0.25, 0.5, 0.8}, Conversations: 200, Bytes: 256,
		Warmup: 2 * time.Second, Duration: 10 * time.Second,
	}
}

// stampBytes is the least size of a message: it begins with its number.
const stampBytes = 20

// Validate reports every fault at once.
func (w LatencyLoad) Validate() error {
	var errs valid.Errors
	if len(w.Rates) == 0 && len(w.Shares) == 0 {
		errs.Addf("rate: specify --rate or --share")
	}
	for _, v := range w.Rates {
		if !(v > 0 && v <= 1e6) { // no number is neither
			errs.Addf("rate: %g must be between 0 and 1000000", v)
		}
	}
	for _, v := range w.Shares {
		if !(v > 0 && v <= 1) {
			errs.Addf("share: %g must be between 0 and 1", v)
		}
	}
	if !(w.Max >= 0 && w.Max <= 1e9) {
		errs.Addf("max: %g must be between 0 and 1e9", w.Max)
	}
	if w.Connections < 0 {
		errs.Addf("connections: %d must not be negative", w.Connections)
	}
	errs.Within("conversations", w.Conversations, 1, 1000)
	if w.Bytes < stampBytes || w.Bytes > chat.TextRunesMax {
		errs.Addf("payload: %d bytes is out of range; use %d to %d", w.Bytes, stampBytes, chat.TextRunesMax)
	}
	if w.Duration <= 0 || w.Warmup < 0 {
		errs.Addf("duration: %v and warm-up %v must be positive", w.Duration, w.Warmup)
	}
	return errs.Err()
}

// Run measures one point per rate.
func (w LatencyLoad) Run(ctx context.Context, r *Run) error {
	if w.Connections == 1 && len(r.Target.Nodes) > 1 {
		return errors.New("connections: use at least 2, so that the sender and the subscriber connect to different nodes")
	}
	convs, err := r.prepare(ctx, w.Conversations)
	var most float64
	if err == nil && len(w.Shares) > 0 {
		most, err = r.maximum(ctx, w.Max, convs, w.Bytes)
	}
	if err != nil {
		return err
	}
	for _, rate := range w.Rates {
		if err := w.point(ctx, r, convs, rate, 0, fmt.Sprintf("%.0f/s", rate)); err != nil {
			return err
		}
	}
	for _, share := range w.Shares {
		if err := w.point(ctx, r, convs, share*most, share, fmt.Sprintf("%.0f %% of maximum", 100*share)); err != nil {
			return err
		}
	}
	return nil
}

// connections says how many send: a node takes a number of messages in flight
// from one device to one conversation, and few conversations need more devices.
func (w LatencyLoad) connections(nodes int) int {
	if w.Connections > 0 {
		return w.Connections
	}
	const perConv = latencyInFlight / chat.UnackedPerConvMax
	return max(2*nodes, (perConv+w.Conversations-1)/w.Conversations)
}

// latencyInFlight is how many messages the connections can have in flight.
const latencyInFlight = 1024

// flight is the load of one rate.
type flight struct {
	w       LatencyLoad
	convs   []chat.ConvID
	nodes   int
	senders []*client.Client
	readers []*client.Client
	filler  string
	begin   time.Time     // of the schedule
	from    time.Duration // of the window, on the schedule
	to      time.Duration
	acks    []*Histogram // by sender
	ends    []*Histogram // by reader
	out     sync.WaitGroup
	arrived atomic.Int64 // deliveries of the window
	errors  tally
}

func (w LatencyLoad) point(ctx context.Context, r *Run, convs []chat.ConvID, rate, share float64, label string) error {
	res, err := w.measure(ctx, r, convs, rate, share, label, func() {})
	if err != nil {
		return err
	}
	return r.Sink.Add(res)
}

// measure runs the load at one rate. It calls opens when the warm-up ends, in a goroutine that it waits for.
func (w LatencyLoad) measure(ctx context.Context, r *Run, convs []chat.ConvID, rate, share float64, label string, opens func()) (Result, error) {
	f, err := w.open(ctx, r, convs)
	if err != nil {
		f.close()
		return Result{}, err
	}
	r.say("%s: warming up for %v, then measuring for %v", label, w.Warmup, w.Duration)
	elections, watching := r.elections(ctx), r.watchBacklog(ctx)
	before := make(chan launch.Usage, 1)
	f.begin = time.Now()
	sent := f.send(ctx, rate, r.Seed, func() {
		go func() { // the schedule does not wait for it
			used := r.Target.Usage()
			opens()
			before <- used
		}()
	})
	backlog := watching()
	drained(ctx, &f.out)
	// Until the last answer, not to the end of the schedule: a cluster that falls
	// behind would else have the rate that was asked of it.
	took := max(w.Duration, time.Since(f.begin)-f.from)
	var used launch.Usage
	if sent > 0 {
		used = r.Target.Usage().Sub(<-before)
	}
	settle(ctx, 10*time.Millisecond, func() bool { return f.arrived.Load()+f.errors.total.Load() >= sent })
	res := r.result(ctx, "latency", label, map[string]any{
		"rate": rate, "share": share, "connections": len(f.senders), "conversations": len(convs), "payload_bytes": w.Bytes,
	})
	f.close()
	acks, ends := merged(f.acks), merged(f.ends)
	res.count(acks.Count(), took)
	res.Latency["ack"], res.Latency["end_to_end"] = acks.Latency(), ends.Latency()
	res.Values["scheduled"] = float64(sent)
	maps.Copy(res.Values, backlog)
	res.Errors = f.errors.counts()
	if err := r.use(&res, used); err != nil {
		return Result{}, err
	}
	elections(&res)
	if err := ctx.Err(); err != nil {
		return Result{}, err
	}
	r.say("%s: ack p50 %.2f p99 %.2f ms, to a subscriber p50 %.2f p99 %.2f ms", label,
		res.Latency["ack"].P50, res.Latency["ack"].P99, res.Latency["end_to_end"].P50, res.Latency["end_to_end"].P99)
	return res, nil
}

// open connects senders and, on other nodes, readers of every conversation.
func (w LatencyLoad) open(ctx context.Context, r *Run, convs []chat.ConvID) (*flight, error) {
	n := w.connections(len(r.Target.Nodes))
	f := &flight{
		w: w, convs: convs, nodes: len(r.Target.Nodes), filler: texts(rand.New(rand.NewPCG(r.Seed, 3)), w.Bytes)[0],
		from: w.Warmup, to: w.Warmup + w.Duration,
	}
	var err error
	if f.senders, err = r.dial(ctx, n, inFlight(1<<16)); err != nil {
		return f, err
	}
	if f.readers, err = r.dial(ctx, n, nil); err != nil {
		return f, err
	}
	for range n {
		f.acks = append(f.acks, NewHistogram())
		f.ends = append(f.ends, NewHistogram())
	}
	var subs []*client.Subscription
	for i, conv := range convs {
		k := f.reader(i)
		s, err := f.readers[k].SubscribeFunc(conv, 0, func(entries []chat.Entry) { f.deliver(k, entries) })
		if err != nil {
			return f, err
		}
		subs = append(subs, s)
	}
	for _, s := range subs {
		if err := s.Ready(ctx); err != nil {
			return f, err
		}
	}
	return f, nil
}

// send follows the schedule and gives the number of messages of the window, whose
// begin it tells.
func (f *flight) send(ctx context.Context, rate float64, seed uint64, opens func()) (sent int64) {
	rnd := rand.New(rand.NewPCG(seed, 4))
	for i := 0; ; i++ {
		due := time.Duration(float64(i) / rate * float64(time.Second))
		if due >= f.to {
			return sent
		}
		if late := time.Since(f.begin) - due; late < -50*time.Microsecond && !mono.Sleep(ctx, -late) || ctx.Err() != nil {
			return sent
		}
		k := rnd.IntN(len(f.convs))
		if due >= f.from {
			if sent == 0 {
				opens()
			}
			sent++
		}
		f.one(ctx, f.sender(rnd, k), k, due)
	}
}

// sender is a connection for a message to conversation k: its own, or, with fewer
// conversations than connections, any. It is on another node than the reader,
// where there is one.
func (f *flight) sender(rnd *rand.Rand, k int) int {
	n := len(f.senders)
	i := k % n
	if n < 2 || f.nodes < 2 {
		return i
	}
	if len(f.convs) < n {
		i = rnd.IntN(n)
	}
	for i%f.nodes == f.reader(k)%f.nodes { // connections 0 and 1 are on different nodes
		i = rnd.IntN(n)
	}
	return i
}

// reader is the connection that awaits the messages of conversation k.
func (f *flight) reader(k int) int { return (k + 1) % len(f.readers) }

// one sends a message to conversation k whose text begins with its scheduled time.
func (f *flight) one(ctx context.Context, sender, k int, due time.Duration) {
	h := f.acks[sender]
	f.out.Add(1)
	err := f.senders[sender].SendAsync(ctx, client.Message{Conv: f.convs[k], Text: stamped(f.filler, due)}, func(_ chat.Ack, err error) {
		defer f.out.Done()
		if err != nil {
			f.errors.add(err)
		} else if due >= f.from {
			h.Record(time.Since(f.begin) - due)
		}
	})
	if err != nil {
		f.errors.add(err)
		f.out.Done()
	}
}

// deliver takes entries at reader k.
func (f *flight) deliver(k int, entries []chat.Entry) {
	for i := range entries {
		if due, ok := stampOf(&entries[i]); ok && due >= f.from {
			f.ends[k].Record(time.Since(f.begin) - due)
			f.arrived.Add(1)
		}
	}
}

func (f *flight) close() { closeAll(slices.Concat(f.senders, f.readers)) }
