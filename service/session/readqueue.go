package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/tuning/stack"
)

// readQueue holds pending reads, of which only a few run concurrently. Each kind of read has its own queue, so that one
// kind cannot delay another.
type readQueue struct {
	jobs    []func()
	running int // the number of running jobs that count toward ReadersMax
}

// readQueues holds the pending reads of a session.
type readQueues struct {
	ctx       context.Context // canceled when the session closes
	cancel    context.CancelFunc
	requests  readQueue // the client's read requests
	stale     readQueue // the client's read requests with the consistency level "stale"
	subscribe readQueue // the first read attempts of subscriptions, and other short jobs
	retry     readQueue // the retried reads of subscriptions
}

// reading returns the session's read queues, creating them on first use. The caller holds s.mu.
func (s *Session) reading() *readQueues {
	if s.reads == nil {
		s.reads = new(readQueues)
		s.reads.ctx, s.reads.cancel = context.WithCancel(s.ctx)
	}
	return s.reads
}

func (r *readQueues) forSubscriptions(q *readQueue) bool { return q == &r.subscribe || q == &r.retry }

// end discards the queued reads and cancels the running ones.
func (r *readQueues) end() {
	for _, q := range [...]*readQueue{&r.requests, &r.stale, &r.subscribe, &r.retry} {
		q.jobs = nil
	}
	r.cancel()
}

// readStart records when a read was requested. Its timeout is measured from that point.
type readStart struct {
	at     time.Time
	paused time.Duration // the value of output.paused at that time
}

// startRead starts the timeout of a read. The caller holds s.mu.
func (s *Session) startRead() readStart { return readStart{at: time.Now(), paused: s.out.paused} }

// timeLeft returns the remainder of a read's timeout (ReadWait). Time during which reads were paused by a full output queue is not counted.
func (s *Session) timeLeft(a readStart) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.ReadWait + s.out.paused - a.paused - time.Since(a.at)
}

// enqueueRead adds a job to a read queue. The caller holds s.mu.
func (s *Session) enqueueRead(q *readQueue, job func()) {
	q.jobs = append(q.jobs, job)
	s.startWorker(q)
}

// readersMax returns a queue's limit on concurrent reads. A reconnecting client opens hundreds of subscriptions, so their limit grows with
// the distance to the nodes. CatchUpBytes bounds their pages, whereas the larger results of requests need a [readSlot].
func (s *Session) readersMax(q *readQueue) int {
	if s.reads.forSubscriptions(q) {
		return s.cfg.ReadersMax * s.deps.Backend.RoundTrip().Overlap()
	}
	return s.cfg.ReadersMax
}

// startWorker starts a worker if the queue has a job and is below its limit on concurrent reads. The caller holds s.mu.
func (s *Session) startWorker(q *readQueue) {
	if q.running < s.readersMax(q) && len(q.jobs) > 0 && s.state < ending {
		q.running++
		s.wg.Go(func() { s.runWorker(q) })
	}
}

// runWorker runs jobs until none is left. Before each job, it waits for space in the output queue.
func (s *Session) runWorker(q *readQueue) {
	kind := contain.Request
	if s.reads.forSubscriptions(q) {
		kind = contain.Subscription
	}
	defer contain.Recover(s.deps.Logger, kind, s.fail)
	stack.Grow()
	for job := s.nextJob(q); job != nil; job = s.nextJob(q) {
		job()
	}
}

// nextJob returns nil if the calling worker must stop.
func (s *Session) nextJob(q *readQueue) func() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaitRoom()
	if len(q.jobs) == 0 || q.running > s.readersMax(q) || s.state >= ending {
		q.running--
		return nil
	}
	job := q.jobs[0]
	q.jobs[0] = nil
	if q.jobs = q.jobs[1:]; len(q.jobs) == 0 {
		q.jobs = nil
	}
	s.startWorker(q) // the limit may have grown
	return job
}

// awaitRoom blocks until the output queue is below its limit, and reports whether it had to wait. The caller holds s.mu.
func (s *Session) awaitRoom() (waited bool) {
	for s.out.size() >= s.cfg.QueueBytesMax && s.state < ending {
		if s.out.fullSince.IsZero() {
			s.out.fullSince = time.Now()
		}
		s.out.room.Wait()
		waited = true
	}
	return waited
}

// awaitRoomFor is like awaitRoom for a caller that holds a page of the given size.
func (s *Session) awaitRoomFor(bytes int) {
	s.out.held += bytes
	s.awaitRoom()
	s.out.held -= bytes
}

// wakeWaiting wakes the goroutines that are blocked in awaitRoom. The caller holds s.mu.
func (s *Session) wakeWaiting() {
	if !s.out.fullSince.IsZero() {
		s.out.paused += time.Since(s.out.fullSince)
		s.out.fullSince = time.Time{}
	}
	s.out.room.Broadcast()
}

// readSlot is one of the ReadersMax slots of a read queue. A read that takes longer than SlotWait is assumed to be waiting for a quorum or
// another node. Such a read has no page in memory yet, so it releases its slot to the next read. When the slow read returns, it counts
// against the limit again, and no other read starts until the queue is back below the limit.
type readSlot struct {
	s        *Session
	queue    *readQueue
	timer    *time.Timer
	released bool // `released` and `done` are guarded by the session's lock
	done     bool
}

func (s *Session) acquireSlot(q *readQueue) *readSlot {
	p := &readSlot{s: s, queue: q}
	p.timer = time.AfterFunc(s.cfg.SlotWait, p.release)
	return p
}

func (p *readSlot) release() {
	defer contain.Recover(p.s.deps.Logger, contain.Request, p.s.fail)
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	if p.done {
		return
	}
	p.released = true
	p.queue.running--
	p.s.startWorker(p.queue)
}

// reacquire finishes a read, and reports whether its result may be queued for output. A read that still counts against the concurrency
// limit waits for space in the output queue. Slow reads that no longer count against that limit do not wait, because many could return
// together and each would hold a page in memory. If there is no space, their page is dropped and read again later.
//
// The caller holds s.mu, and must queue the read's result before unlocking s.mu.
func (p *readSlot) reacquire() (room bool) {
	p.timer.Stop()
	p.done = true
	if !p.released {
		p.s.awaitRoomFor(p.s.out.size()) // the page is probably like the one that has filled the queue
		return true
	}
	p.queue.running++
	return p.s.out.size() < p.s.cfg.QueueBytesMax || p.s.state >= ending
}
