package raftgroup

import (
	crand "crypto/rand"
	"math"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/ops/trace"
)

// proposal is one command that waits for an entry.
type proposal struct {
	cmd  []byte
	done func(fsm.Result, error)
	came time.Duration // by the proposer's clock
	span *trace.Span
}

// Entries in flight. What comes while one is becomes the next: batches grow with the
// load, and only a [deferral] waits when there is none. A second one goes beside it only when
// it would be no thinner and not thin at all, so that the processors have something
// to do while the disks write, and no more entries are made than without it.
const (
	entriesMax = 2
	secondMin  = 64 // commands
)

// proposer gathers the commands that wait for a group into entries.
type proposer struct {
	g *group

	mu      sync.Mutex // guards what follows
	work    sync.Cond  // workers wait for something to do
	moved   sync.Cond  // of sent and told: a worker waits for its turn, a transfer for what is in flight
	queue   []proposal
	head    int           // of queue; what is before it was taken
	bytes   int           // of queue[head:]
	taken   uint64        // entries so far
	sent    uint64        // those that Raft has got, in this order
	told    uint64        // and those whose results were handed out, in this order
	newest  int           // commands of the newest entry
	clock   time.Duration // moved by expire: reading a real one would cost every command
	open    bool
	ready   bool // the own term's entry is applied
	paused  int  // transfers in progress
	stopped bool
	deferral

	wg sync.WaitGroup
}

func newProposer(g *group) *proposer {
	p := &proposer{g: g}
	p.work.L, p.moved.L = &p.mu, &p.mu
	p.timeout = time.AfterFunc(fsm.BriefDeferral, p.endBriefDeferral)
	p.timeout.Stop()
	for range entriesMax {
		p.wg.Go(p.run)
	}
	return p
}

// propose queues a command or says at once why not.
func (p *proposer) propose(cmd []byte, done func(fsm.Result, error)) {
	if parent := p.g.host.deps.Tracer.Of(cmd); parent != nil {
		p.proposeTraced(parent, cmd, done)
	} else if err := p.push(cmd, done, nil); err != nil {
		done(fsm.Result{}, err)
	}
}

func (p *proposer) push(cmd []byte, done func(fsm.Result, error), span *trace.Span) error {
	c := &p.g.host.cfg
	if len(cmd) > fsm.CommandBytesMax {
		return errTooLarge
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.stopped:
		return errStopping
	case !p.open:
		return errNotLeader
	case len(p.queue)-p.head >= c.QueueCommandsMax || p.bytes+len(cmd) > c.QueueBytesMax:
		count(p.g.host.deps.Metrics.Refused)
		return errBusy
	}
	if err := fsm.Level(p.g.machine.level.Load()).Allow(cmd); err != nil {
		if !p.ready { // the entry that raises the level may be among those that are not applied yet
			return errNotLeader
		}
		return err
	}
	if p.head > 0 && len(p.queue) == cap(p.queue) {
		n := copy(p.queue, p.queue[p.head:])
		clear(p.queue[n:])
		p.queue, p.head = p.queue[:n], 0
	}
	wasDue := p.due()
	p.queue = append(p.queue, proposal{cmd, done, p.clock, span})
	p.bytes += len(cmd)
	p.noteQueued(cmd)
	if p.ready && !wasDue && p.due() {
		p.work.Signal()
	}
	return nil
}

// due reports whether enough commands are queued for the next entry. The caller must hold p.mu.
func (p *proposer) due() bool { return len(p.queue)-p.head >= p.least() }

// least is the number of waiting commands with which the next entry goes. The lock is
// held.
func (p *proposer) least() int {
	switch p.taken - p.told {
	case 0:
		if !p.urgent {
			return p.mayDefer + 1
		}
		return 1
	case entriesMax:
		return math.MaxInt
	default:
		return max(p.newest, secondMin)
	}
}

func (p *proposer) depth() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.queue) - p.head
}

// run is one worker: it has at most one entry in flight.
func (p *proposer) run() {
	w := worker{p: p, salts: saltSource()}
	for w.round() {
	}
}

// worker holds what one worker uses again and again.
type worker struct {
	p     *proposer
	batch []proposal
	write fsm.BatchWriter
	salts *rand.ChaCha8
	ender ender
	turn  uint64 // number of the entry
}

func saltSource() *rand.ChaCha8 {
	var seed [32]byte
	_, _ = crand.Read(seed[:]) // never fails
	return rand.NewChaCha8(seed)
}

// round takes one batch through Raft; false when the proposer is stopped.
func (w *worker) round() bool {
	p := w.p
	if !w.take() {
		return false
	}
	start := time.Now()
	payload := w.seal()
	w.inTurn(&p.sent)
	if m := p.g.host.deps.Metrics.Proposed; m != nil {
		m(len(w.batch), len(payload))
	}
	p.g.awaiting.Add(1)
	var f raft.ApplyFuture
	if gone, r := p.g.gone.Load(), p.g.raft.Load(); r != nil {
		f = r.Apply(payload, 0)
		w.ender.end(f, *gone)
	}
	w.pass(&p.sent)
	w.deliver(f, start)
	p.g.awaiting.Add(-1)
	clear(w.batch)
	w.pass(&p.told)
	return true
}

// inTurn waits until a count of entries has come to that of w.
func (w *worker) inTurn(count *uint64) {
	w.p.mu.Lock()
	defer w.p.mu.Unlock()
	for *count != w.turn {
		w.p.moved.Wait()
	}
}

// pass counts the entry of w, and lets the next one have its turn.
func (w *worker) pass(count *uint64) {
	w.p.mu.Lock()
	defer w.p.mu.Unlock()
	*count++
	w.p.moved.Broadcast()
}

// await waits until a command may go; false when the proposer is stopped. The
// lock is held.
func (p *proposer) await() bool {
	for !p.stopped && (!p.ready || p.paused > 0 || !p.due()) {
		p.work.Wait()
	}
	return !p.stopped
}

// take waits for commands and moves as many as one entry holds into the batch.
func (w *worker) take() bool {
	p := w.p
	w.batch = w.batch[:0]
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.await() {
		return false
	}
	p.mu.Unlock()
	runtime.Gosched() // who has several commands shall get along with all of them
	p.mu.Lock()
	if !p.await() {
		return false
	}
	size := 0
	for p.head < len(p.queue) && len(w.batch) < fsm.BatchCommandsMax {
		size += len(p.queue[p.head].cmd) + len(chat.Salt{}) + 4
		if len(w.batch) > 0 && size > fsm.BatchBytesMax-64 {
			break
		}
		w.batch = append(w.batch, p.pop())
	}
	if p.head == len(p.queue) {
		p.queue, p.head, p.urgent = p.queue[:0], 0, false
	}
	w.turn, p.newest = p.taken, len(w.batch)
	p.taken++
	if p.due() { // more than one entry holds
		p.work.Signal()
	}
	return true
}

// seal writes the batch as an entry's payload, stamped with the time and with a
// salt for each command.
func (w *worker) seal() []byte {
	var salt chat.Salt
	size := 0
	for i := range w.batch {
		size += len(w.batch[i].cmd)
	}
	w.write.Grow(len(w.batch), size)
	for i := range w.batch {
		_, _ = w.salts.Read(salt[:]) // never fails
		w.write.Add(salt, w.batch[i].cmd)
	}
	return w.write.Detach(fsm.Stamp{TimeMS: w.p.g.host.deps.Clock.Stamp().UnixMilli()})
}

// deliver waits for Raft and hands out the results, behind those of the entries before.
func (w *worker) deliver(f raft.ApplyFuture, start time.Time) {
	err := proposeError(raft.ErrNotLeader)
	if f != nil {
		if err = f.Error(); err != nil {
			err = proposeError(err)
		}
	}
	var o *outcome
	if err == nil {
		if o, _ = f.Response().(*outcome); o == nil {
			err = errLost
		} else if o.err != nil {
			err = proposeError(o.err)
		} else if len(o.results) != len(w.batch) {
			err = proposeError(errOutcome)
		}
	}
	w.inTurn(&w.p.told)
	var delayer fsm.ResultSink
	if err == nil {
		delayer, err = w.p.g.delayer()
	}
	if err != nil {
		for i := range w.batch {
			w.batch[i].done(fsm.Result{}, err)
		}
		return
	}
	if m := w.p.g.host.deps.Metrics.Committed; m != nil {
		m(time.Since(start))
	}
	if w.p.g.host.deps.Tracer != nil {
		w.trace(start, f.Index(), o)
	}
	for i := range w.batch {
		q := &w.batch[i]
		if delayer != nil {
			delayer.Delay(f.Index(), q.cmd, o.results[i], q.done)
		} else {
			q.done(o.results[i], nil)
		}
	}
	w.p.g.machine.recycle(o)
}

// admit opens the queue when the replica begins to lead; what is queued goes out
// once ready.
func (p *proposer) admit() { p.set(func() { p.open = true }) }

// begin lets entries out: the own term's entry is applied.
func (p *proposer) begin() { p.set(func() { p.open, p.ready = true, true }) }

func (p *proposer) set(fn func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fn()
	p.work.Broadcast()
}

// refuse closes the queue and answers what waits in it: it is in no log.
func (p *proposer) refuse(err error) {
	p.mu.Lock()
	gone := p.queue[p.head:]
	p.queue, p.head, p.bytes = nil, 0, 0
	p.open, p.ready = false, false
	p.mu.Unlock()
	for _, q := range gone {
		q.done(fsm.Result{}, err)
	}
}

// expire is told how much time has passed, and refuses the commands that have waited too long.
// An overloaded group would otherwise work only for callers who have given up, while their
// repeats queue up behind.
func (p *proposer) expire(passed time.Duration) {
	var stale []proposal
	p.mu.Lock()
	p.clock += passed
	for p.head < len(p.queue) && p.clock-p.queue[p.head].came > p.g.host.cfg.QueueWaitMax {
		stale = append(stale, p.pop())
	}
	p.mu.Unlock()
	for _, q := range stale {
		count(p.g.host.deps.Metrics.Refused)
		q.done(fsm.Result{}, errStale)
	}
}

// pop takes the oldest command out of the queue. The lock is held.
func (p *proposer) pop() proposal {
	q := p.queue[p.head]
	p.queue[p.head] = proposal{}
	p.head++
	p.bytes -= len(q.cmd)
	return q
}

// pause holds commands back in the queue and waits until nothing is in flight
// or the time is over. resume ends it.
func (p *proposer) pause(limit time.Duration) {
	end := time.Now().Add(limit) // before the timer: its wake-up is the only one
	t := time.AfterFunc(limit, func() { p.set(func() { p.moved.Broadcast() }) })
	defer t.Stop()
	p.mu.Lock()
	defer p.mu.Unlock()
	if turn := p.taken; turn == p.told && p.releaseDeferred() { // the next leader would repeat the notifications that these record
		for p.taken == turn && p.ready && p.paused == 0 && time.Now().Before(end) {
			p.moved.Wait()
		}
	}
	p.paused++
	for p.taken != p.told && time.Now().Before(end) {
		p.moved.Wait()
	}
}

func (p *proposer) resume() { p.set(func() { p.paused-- }) }

// stop ends the workers and answers what waits. Raft has stopped before, so that
// nothing stays in flight.
func (p *proposer) stop() {
	p.set(func() { p.stopped = true })
	p.refuse(errStopping)
	p.wg.Wait()
}
