package bench

import (
	"context"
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
)

// Throughput is a closed loop: a number of operations is always outstanding,
// and each answer starts the next one.
type Throughput struct {
	Outstanding   []int
	Connections   int // 0 for as many as the outstanding need, at least two per node
	Conversations int
	Zipf          float64 // exponent above 1 for a skewed choice of conversations, 0 for an even one
	Bytes         int     // of a message
	Reads         float64 // share of operations that read a page, from 0 to 1
	PageLimit     int     // entries of such a page
	Anywhere      bool    // pages begin at places drawn evenly; otherwise they are the newest
	Preload       int     // messages in each conversation before pages are read
	Warmup        time.Duration
	Duration      time.Duration
	Settle        time.Duration // between the load and the look at what is stored
}

// DefaultThroughput pipelines its operations over a few connections.
func DefaultThroughput() Throughput {
	return Throughput{
		Outstanding: []int{1, 16, 64, 256, 1024}, Conversations: 1000, Bytes: 256, PageLimit: 50, Preload: 100,
		Warmup: time.Second, Duration: 5 * time.Second,
	}
}

// Validate reports every fault at once.
func (w Throughput) Validate() error {
	var errs valid.Errors
	for _, n := range w.Outstanding {
		errs.Within("outstanding", n, 1, 65_536)
	}
	if len(w.Outstanding) == 0 {
		errs.Addf("outstanding: at least one number is required")
	}
	errs.Within("conversations", w.Conversations, 1, 1_000_000)
	if w.Zipf != 0 && !(w.Zipf > 1 && w.Zipf <= 1e6) {
		errs.Addf("zipf: %g must be 0, or greater than 1 and at most 1e6", w.Zipf)
	}
	if w.Bytes < 1 || w.Bytes > chat.TextBytesMax {
		errs.Addf("payload: %d bytes is out of range; use 1 to %d", w.Bytes, chat.TextBytesMax)
	}
	if !(w.Reads >= 0 && w.Reads <= 1) {
		errs.Addf("reads: %g must be between 0 and 1", w.Reads)
	}
	if w.Reads > 0 && (w.PageLimit < 1 || w.Preload < w.PageLimit) {
		errs.Addf("preload: %d messages do not fill a page of %d", w.Preload, w.PageLimit)
	}
	if w.Reads > 0 && float64(w.Preload)*float64(w.Conversations)*float64(textBytes(w.Bytes)) > preloadBytesMax {
		errs.Addf("preload: %d messages of %d bytes in each of %d conversations exceed %d GiB; preload fewer messages",
			w.Preload, textBytes(w.Bytes), w.Conversations, preloadBytesMax>>30)
	}
	if w.Duration <= 0 || w.Warmup < 0 || w.Settle < 0 {
		errs.Addf("duration: %v, warm-up %v and settle %v must be positive", w.Duration, w.Warmup, w.Settle)
	}
	return errs.Err()
}

// Run measures one point per number of outstanding operations.
func (w Throughput) Run(ctx context.Context, r *Run) error {
	convs, err := r.prepare(ctx, w.Conversations)
	if err != nil {
		return err
	}
	if w.Reads > 0 {
		if err := w.fill(ctx, r, convs, texts(rand.New(rand.NewPCG(r.Seed, 1)), w.Bytes)); err != nil {
			return err
		}
	}
	for _, n := range w.Outstanding {
		res, err := w.Point(ctx, r, convs, n)
		if err != nil {
			return err
		}
		if err := r.Sink.Add(res); err != nil {
			return err
		}
	}
	return nil
}

// connections says over how many connections n operations are spread: enough
// that no conversation has more in flight per device than a node allows.
func (w Throughput) connections(nodes, n int) int {
	if w.Connections > 0 {
		return min(w.Connections, n)
	}
	perConn := chat.UnackedPerConvMax * w.Conversations
	return min(n, max(2*nodes, (n+perConn-1)/perConn))
}

// phase of a closed loop.
const (
	warming int32 = iota
	measuring
	stopping
)

// Point measures one number of outstanding operations.
func (w Throughput) Point(ctx context.Context, r *Run, convs []chat.ConvID, n int) (Result, error) {
	conns := w.connections(len(r.Target.Nodes), n)
	clients, err := r.dial(ctx, conns, inFlight(n+1))
	if err != nil {
		return Result{}, err
	}
	defer closeAll(clients)
	l := newLoop(ctx, w, convs, clients, n, r.Seed)
	label := fmt.Sprintf("%d outstanding", n)
	r.storing()
	l.start()
	mono.Sleep(ctx, w.Warmup)
	elections, watching := r.elections(ctx), r.watchBacklog(ctx)
	before := r.Target.Usage()
	begin := time.Now()
	l.phase.Store(measuring)
	series := l.watch(ctx, w.Duration, func(s Sample) { r.say("%s: %.0f/s", label, s.Rate) })
	l.phase.Store(stopping)
	window := time.Since(begin)
	used, backlog := r.Target.Usage().Sub(before), watching()
	l.drain(ctx)
	res := r.result(ctx, "throughput", label, map[string]any{
		"outstanding": n, "connections": conns, "conversations": w.Conversations, "zipf": w.Zipf,
		"payload_bytes": textBytes(w.Bytes), "reads": w.Reads, "page_limit": w.PageLimit, "anywhere": w.Anywhere, "preload": w.Preload,
		"settle_seconds": w.Settle.Seconds(),
	})
	r.appended += l.report(&res, window)
	res.Series = series
	maps.Copy(res.Values, backlog)
	if err := r.use(&res, used); err != nil {
		return res, err
	}
	elections(&res)
	mono.Sleep(ctx, w.Settle)
	res.Resources.StoredBytesPerOp = r.storedEach()
	r.say("%s: %.0f/s p50 %.2f ms p99 %.2f ms, %.1f us CPU of nodes and %.1f of load per operation",
		label, res.Rate, res.Latency["ack"].P50, res.Latency["ack"].P99, res.Resources.NodeCPUPerOpUS, res.Resources.LoadCPUPerOpUS)
	return res, ctx.Err()
}

// maximum measures how many appends a second the cluster takes, unless that is known.
func (r *Run) maximum(ctx context.Context, known float64, convs []chat.ConvID, bytes int) (float64, error) {
	if known > 0 {
		return known, nil
	}
	t := DefaultThroughput()
	t.Conversations, t.Bytes = len(convs), bytes
	res, err := t.Point(ctx, r, convs, 1024)
	if err == nil {
		r.say("maximum: %.0f/s", res.Rate)
	}
	return res.Rate, err
}

// loop is the running load of one point.
type loop struct {
	ctx    context.Context // ends the whole load: callbacks have no other
	w      Throughput
	convs  []chat.ConvID
	texts  []string
	conns  []*lane
	phase  atomic.Int32
	done   atomic.Int64 // answers within the window
	busy   sync.WaitGroup
	errors tally

	acks, reads *sharedHist // a pair for each connection would take enough memory to slow the load down
}

// lane is one connection of a loop. Its counts belong to the goroutine that
// reads the connection, and to nobody until then.
type lane struct {
	c        *client.Client
	appended int64 // acknowledged, within the window or not
	slots    []slot
}

// slot is one outstanding operation.
type slot struct {
	l      *loop
	lane   *lane
	rnd    *rand.Rand
	zipf   *rand.Zipf
	start  time.Time
	onAck  func(chat.Ack, error)
	onPage func(client.Page, error)
}

func newLoop(ctx context.Context, w Throughput, convs []chat.ConvID, clients []*client.Client, n int, seed uint64) *loop {
	l := &loop{
		ctx: ctx, w: w, convs: convs, texts: texts(rand.New(rand.NewPCG(seed, 1)), w.Bytes), acks: newSharedHist(), reads: newSharedHist(),
	}
	for i, c := range clients {
		count := n / len(clients)
		if i < n%len(clients) {
			count++
		}
		ln := &lane{c: c, slots: make([]slot, count)}
		for k := range ln.slots {
			s := &ln.slots[k]
			s.l, s.lane = l, ln
			s.rnd = rand.New(rand.NewPCG(seed, uint64(i)<<32|uint64(k)+2))
			if w.Zipf > 1 {
				s.zipf = rand.NewZipf(s.rnd, w.Zipf, 1, uint64(len(convs)-1))
			}
			s.onAck = func(_ chat.Ack, err error) {
				if err == nil {
					s.lane.appended++
				}
				s.finish(l.acks, err)
			}
			s.onPage = func(p client.Page, err error) {
				if err == nil && len(p.Entries) < w.PageLimit {
					err = errShortPage
				}
				s.finish(l.reads, err)
			}
		}
		l.conns = append(l.conns, ln)
	}
	return l
}

// start fills every slot.
func (l *loop) start() {
	for _, ln := range l.conns {
		for k := range ln.slots {
			s := &ln.slots[k]
			l.busy.Add(1)
			s.next()
		}
	}
}

// next starts the slot's next operation.
func (s *slot) next() {
	w := &s.l.w
	conv := s.pick()
	s.start = time.Now()
	var err error
	if w.Reads > 0 && s.rnd.Float64() < w.Reads {
		err = s.lane.c.HistoryAsync(w.page(s.rnd, conv), s.onPage)
	} else {
		text := s.l.texts[s.rnd.IntN(len(s.l.texts))]
		err = s.lane.c.SendAsync(s.l.ctx, client.Message{Conv: conv, Text: text, NoWait: true}, s.onAck)
	}
	if err != nil {
		s.l.errors.add(err)
		s.l.busy.Done() // this connection is over
	}
}

func (s *slot) pick() chat.ConvID {
	if s.zipf != nil {
		return s.l.convs[s.zipf.Uint64()]
	}
	return s.l.convs[s.rnd.IntN(len(s.l.convs))]
}

// finish takes an answer and goes on unless the point is over.
func (s *slot) finish(h *sharedHist, err error) {
	switch phase := s.l.phase.Load(); {
	case err != nil:
		s.l.errors.add(err)
	case phase == measuring:
		h.record(time.Since(s.start))
		s.l.done.Add(1)
	}
	if s.l.phase.Load() == stopping || s.l.ctx.Err() != nil {
		s.l.busy.Done()
		return
	}
	s.next()
}

// watch waits for the window and samples the rate each second.
func (l *loop) watch(ctx context.Context, d time.Duration, tell func(Sample)) []Sample {
	var series []Sample
	begin, last := time.Now(), int64(0)
	at := begin
	for left := d; left > 0; left = d - time.Since(begin) {
		if !mono.Sleep(ctx, min(left, time.Second)) {
			return series
		}
		now, n := time.Now(), l.done.Load()
		s := Sample{At: now.Sub(begin).Seconds(), Rate: float64(n-last) / now.Sub(at).Seconds()}
		at, last = now, n
		series = append(series, s)
		tell(s)
	}
	return series
}

// drain waits for the operations that are still out.
func (l *loop) drain(ctx context.Context) {
	drained(ctx, &l.busy)
	for _, ln := range l.conns {
		_ = ln.c.Close() // answers what is left, so that nothing runs after this
	}
	l.busy.Wait()
}

// report fills in what the loop saw, and tells how many appends there were in all.
func (l *loop) report(res *Result, window time.Duration) (appended int64) {
	acks, reads := l.acks.h, l.reads.h
	for _, ln := range l.conns {
		appended += ln.appended
		stats := ln.c.Stats()
		res.Values["resent"] += float64(stats.Resent)
		res.Values["refused"] += float64(stats.Refused)
	}
	res.count(acks.Count()+reads.Count(), window)
	res.Latency["ack"] = acks.Latency()
	if reads.Count() > 0 {
		res.Latency["read"] = reads.Latency()
		res.Values["appends_per_second"] = float64(acks.Count()) / window.Seconds()
		res.Values["pages_per_second"] = float64(reads.Count()) / window.Seconds()
	}
	res.Errors = l.errors.counts()
	return appended
}

// Contender is a cluster under a closed loop that the caller starts, samples and stops.
type Contender struct {
	PIDs        []int
	Start, Stop func() error
	Counts      func() (acknowledged, failed int64, err error)
	Finish      func(*Result) // adds what only this kind of cluster reports
}

// Contend connects the clients of a closed loop with n outstanding operations.
func (w Throughput) Contend(ctx context.Context, r *Run, n int) (*Contender, error) {
	convs, err := r.prepare(ctx, w.Conversations)
	if err != nil {
		return nil, err
	}
	clients, err := r.dial(ctx, w.connections(len(r.Target.Nodes), n), inFlight(n+1))
	if err != nil {
		return nil, err
	}
	l := newLoop(ctx, w, convs, clients, n, r.Seed)
	l.phase.Store(measuring)
	elections := r.elections(ctx)
	return &Contender{
		PIDs:   r.Target.PIDs(),
		Start:  func() error { l.start(); return nil },
		Counts: func() (int64, int64, error) { return l.done.Load(), l.errors.total.Load(), r.Target.Alive() },
		Stop:   func() error { l.phase.Store(stopping); l.drain(ctx); return nil },
		Finish: func(res *Result) {
			res.Versions.System, res.Cluster = r.describe(ctx)
			elections(res)
			if lags, err := r.Target.Metric(ctx, indexLagMetric); err == nil && len(lags) > 0 {
				res.Values["index_lag_max_seconds"] = slices.Max(lags)
			}
		},
	}, nil
}
