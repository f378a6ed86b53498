package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/internal/consumer"
	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Grow adds Raft groups and then nodes to a cluster under steady load, and measures the effect on senders. Messages are sent on
// a schedule, and each has a subscriber on another node. Finally, it verifies all histories and replicas.
type Grow struct {
	Rate          float64 // messages a second
	Conversations int
	Bytes         int
	Add           int           // groups
	Join          int           // nodes
	Before        time.Duration // load before anything changes
	Patience      time.Duration // longest wait for each change to end
	Changes       bool          // also check the change stream, with a consumer that is killed at random
}

// DefaultGrow returns a workload that grows from 8 to 24 Raft groups, and from 3 to 5 nodes.
func DefaultGrow() Grow {
	return Grow{Rate: 5000, Conversations: 1000, Bytes: 100, Add: 16, Join: 2, Before: 15 * time.Second, Patience: 10 * time.Minute}
}

// Validate reports every fault at once.
func (w Grow) Validate() error {
	var errs valid.Errors
	if !(w.Rate >= 1 && w.Rate <= 100_000) {
		errs.Addf("rate: %g must be between 1 and 100000", w.Rate)
	}
	errs.Within("conversations", w.Conversations, 1, 1000)
	errs.Within("payload", w.Bytes, stampBytes, chat.TextRunesMax)
	errs.Within("add", w.Add, 1, 255)
	errs.Within("join", w.Join, 0, 13)
	if w.Before <= 0 || w.Patience <= 0 || w.Before > time.Hour || w.Patience > time.Hour {
		errs.Addf("before and patience must be positive and at most 1h")
	}
	return errs.Err()
}

// growStep is the interval over which the lowest rate and each point of the time series are measured.
const growStep = time.Second

// growPhase is a part of a run. A message belongs to the phase in which it was due.
type growPhase struct {
	name       string
	from, to   time.Duration
	acks, ends *Histogram
	cpu        time.Duration // that the nodes had used at its begin, and in it once it has ended
}

// growMessage is one message of a conversation.
type growMessage struct {
	due time.Duration
	seq chat.Seq // 0 without an acknowledgement
}

// growing is one run.
type growing struct {
	w       Grow
	usage   func() launch.Usage
	convs   []chat.ConvID
	senders []*client.Client
	readers []*client.Client
	begin   time.Time
	out     sync.WaitGroup
	errors  tally

	consumer *consumer.Consumer // nil unless the change stream is enabled

	mu       sync.Mutex // guards what follows
	phases   []*growPhase
	steps    []*Histogram    // of acknowledgements, by the step in which they came
	sent     [][]growMessage // by conversation, in order
	received []int           // of those, by the subscriber
	unseen   int             // messages that their subscribers lack
	disorder error           // the first delivery that was not the next message
}

// Run produces one result. It fails if any message failed, or if the stored data differs from what was acknowledged.
func (w Grow) Run(ctx context.Context, r *Run) error {
	if !r.Target.Spawned() {
		return errors.New("grow: Raft groups cannot be removed again, so this workload requires --spawn")
	}
	g := &growing{w: w, usage: r.Target.Usage, sent: make([][]growMessage, w.Conversations), received: make([]int, w.Conversations)}
	closeClients := sync.OnceFunc(func() { closeAll(slices.Concat(g.senders, g.readers)) })
	defer closeClients()
	if w.Changes {
		var err error
		if g.consumer, err = consumer.Start(ctx, r.Target.Backend(), r.Seed, 1); err != nil {
			return err
		}
		defer g.consumer.Stop()
	}
	if err := g.open(ctx, r); err != nil {
		return err
	}
	res := r.result(ctx, "grow", fmt.Sprintf("%d groups and %d nodes more", w.Add, w.Join), map[string]any{
		"rate": w.Rate, "conversations": w.Conversations, "payload_bytes": w.Bytes, "add": w.Add, "join": w.Join,
	})
	g.begin = time.Now()
	g.enter("before")
	sending, stop := context.WithCancel(ctx)
	var sender sync.WaitGroup
	sender.Go(func() { g.send(ctx, sending, r.Seed) })
	err := g.change(ctx, r)
	stop()
	sender.Wait()
	if err != nil {
		return err
	}
	g.enter("")
	drained(ctx, &g.out)
	settle(ctx, 10*time.Millisecond, func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.unseen == 0 || g.disorder != nil
	})
	g.figures(&res)
	r.say("reading all histories")
	err = errors.Join(r.Target.Alive(), g.verify(ctx))
	if err == nil && w.Changes {
		err = g.verifyConsumer(ctx, &res)
	}
	closeClients()
	if err == nil {
		r.say("comparing the replicas")
		var groups int
		groups, err = r.Target.StopAndCompare(ctx)
		res.Values["groups_with_equal_replicas"], res.Values["histories_verified"] = float64(groups), float64(len(g.convs))
	}
	return errors.Join(r.Sink.Add(res), err)
}

func (g *growing) open(ctx context.Context, r *Run) (err error) {
	if g.convs, err = r.prepare(ctx, g.w.Conversations); err != nil {
		return err
	}
	n := 2 * len(r.Target.URLs())
	if g.senders, err = r.dial(ctx, n, inFlight(1<<16)); err != nil {
		return err
	}
	if g.readers, err = r.dial(ctx, n, nil); err != nil {
		return err
	}
	return each(len(g.convs), atOnce, func(k int) error {
		s, err := g.readers[(k+1)%n].SubscribeFunc(g.convs[k], 0, func(entries []chat.Entry) { g.deliver(k, entries) })
		if err != nil {
			return err
		}
		return s.Ready(ctx)
	})
}

// change grows the cluster, a phase for each step.
func (g *growing) change(ctx context.Context, r *Run) error {
	if !mono.Sleep(ctx, g.w.Before) {
		return ctx.Err()
	}
	step := func(name string, do func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, g.w.Patience)
		defer cancel()
		r.say("%s, after %.0f s", name, time.Since(g.begin).Seconds())
		g.enter(name)
		return do(ctx)
	}
	err := step("moves", func(ctx context.Context) error { return r.Target.AddGroups(ctx, g.w.Add) })
	if err == nil && g.w.Join > 0 {
		err = step("joins", func(ctx context.Context) error { return r.Target.AddNodes(ctx, g.w.Join) })
	}
	return err
}

// enter ends the current phase, and starts a new one unless the name is empty.
func (g *growing) enter(name string) {
	cpu := g.usage().CPU
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Since(g.begin)
	if len(g.phases) > 0 {
		last := g.phases[len(g.phases)-1]
		last.to, last.cpu = now, cpu-last.cpu
	}
	if name != "" {
		g.phases = append(g.phases, &growPhase{name: name, from: now, cpu: cpu, acks: NewHistogram(), ends: NewHistogram()})
	}
}

// phaseOf needs the lock.
func (g *growing) phaseOf(due time.Duration) *growPhase {
	for _, p := range slices.Backward(g.phases) {
		if p.from <= due {
			return p
		}
	}
	return g.phases[0]
}

// send sends messages on schedule until sending ends. Each conversation has one sender, so the order of its messages is known.
func (g *growing) send(ctx, sending context.Context, seed uint64) {
	rnd := rand.New(rand.NewPCG(seed, 6))
	fillers := texts(rnd, g.w.Bytes)
	for i := 0; sending.Err() == nil; i++ {
		due := time.Duration(float64(i) / g.w.Rate * float64(time.Second))
		if early := due - time.Since(g.begin); early > 0 && !mono.Sleep(sending, early) {
			return
		}
		k := rnd.IntN(len(g.convs))
		g.mu.Lock()
		at := len(g.sent[k])
		g.sent[k] = append(g.sent[k], growMessage{due: due})
		g.unseen++
		g.mu.Unlock()
		g.out.Add(1)
		done := func(ack chat.Ack, err error) { g.answered(k, at, ack, err) }
		if err := g.senders[k%len(g.senders)].SendAsync(ctx, client.Message{Conv: g.convs[k], Text: stamped(fillers[i%len(fillers)], due)}, done); err != nil {
			done(chat.Ack{}, err)
		}
	}
}

func (g *growing) answered(k, at int, ack chat.Ack, err error) {
	defer g.out.Done()
	if err != nil {
		g.errors.add(err)
		return
	}
	now := time.Since(g.begin)
	g.mu.Lock()
	defer g.mu.Unlock()
	m := &g.sent[k][at]
	m.seq = ack.Seq
	g.phaseOf(m.due).acks.Record(now - m.due)
	for len(g.steps) <= int(now/growStep) {
		g.steps = append(g.steps, NewHistogram())
	}
	g.steps[now/growStep].Record(now - m.due)
}

func (g *growing) deliver(k int, entries []chat.Entry) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for i := range entries {
		due, ok := stampOf(&entries[i])
		if !ok || g.disorder != nil {
			continue
		}
		if at := g.received[k]; at == len(g.sent[k]) || g.sent[k][at].due != due {
			g.disorder = fmt.Errorf("the subscriber of %s received an unexpected message at seq %d", g.convs[k], entries[i].Seq)
			continue
		}
		g.received[k]++
		g.unseen--
		g.phaseOf(due).ends.Record(time.Since(g.begin) - due)
	}
}

// figures computes the latencies of each phase, and its average and worst-interval rates relative to the first phase.
func (g *growing) figures(res *Result) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for i, h := range g.steps {
		res.Series = append(res.Series, Sample{At: float64(i+1) * growStep.Seconds(), Rate: float64(h.Count()) / growStep.Seconds(), P99MS: h.Latency().P99})
	}
	var acked int64
	var before float64
	for i, p := range g.phases {
		acked += p.acks.Count()
		res.Marks = append(res.Marks, Mark{At: p.from.Seconds(), Text: p.name})
		res.Latency[p.name], res.Latency[p.name+"_end_to_end"] = p.acks.Latency(), p.ends.Latency()
		res.Values[p.name+"_s"], res.Values[p.name+"_node_cores"] = (p.to - p.from).Seconds(), float64(p.cpu)/float64(p.to-p.from)
		end := min(int(p.to/growStep), len(res.Series))
		whole := res.Series[min(int((p.from+growStep/2)/growStep), end):end]
		if len(whole) == 0 {
			continue
		}
		mean, lowest := 0.0, whole[0].Rate
		for _, s := range whole {
			mean, lowest = mean+s.Rate/float64(len(whole)), min(lowest, s.Rate)
		}
		if i == 0 {
			before = mean
		} else if before > 0 {
			res.Values[p.name+"_rate_ratio"], res.Values[p.name+"_lowest_second_ratio"] = mean/before, lowest/before
		}
	}
	for _, p := range g.phases[1:] {
		res.Values["longest_wait_ms"] = max(res.Values["longest_wait_ms"], res.Latency[p.name].Max)
	}
	res.count(acked, g.phases[len(g.phases)-1].to)
	res.Errors, res.Values["failed"] = g.errors.counts(), float64(g.errors.total.Load())
}
