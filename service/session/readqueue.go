package session

import (
	"context"
	"time"
)

// readQueue holds reads, of which ReadersMax run at once. Each kind of read has its own
// queue, so that none waits behind another kind.
type readQueue struct {
	jobs    []func()
	running int // jobs that run and hold a slot
}

// readQueues holds the pending reads of a session.
type readQueues struct {
	ctx       context.Context // ends with the session
	cancel    context.CancelFunc
	requests  readQueue // history, info and proof
	stale     readQueue // those of level stale
	subscribe readQueue // first tries to read of subscriptions, and small work
	retry     readQueue // further tries
}

// reading gives the queues of reads. The lock is held.
func (s *Session) reading() *readQueues {
	if s.reads == nil {
		s.reads = new(readQueues)
		s.reads.ctx, s.reads.cancel = context.WithCancel(s.ctx)
	}
	return s.reads
}

// end drops what has not begun, and cancels the rest.
func (r *readQueues) end() {
	for _, q := range [...]*readQueue{&r.requests, &r.stale, &r.subscribe, &r.retry} {
		q.jobs = nil
	}
	r.cancel()
}

// readStart is when a read was requested: its deadline counts from here.
type readStart struct {
	at     time.Time
	paused time.Duration // of the session at that time
}

// startRead starts the clock of a read. The lock is held.
func (s *Session) startRead() readStart { return readStart{at: time.Now(), paused: s.out.paused} }

// timeLeft is what remains of ReadWait. The time in which the client took nothing, so
// that no read could run, does not count.
func (s *Session) timeLeft(a readStart) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg.ReadWait + s.out.paused - a.paused - time.Since(a.at)
}

// enqueueRead runs job when its turn comes. The lock is held.
func (s *Session) enqueueRead(q *readQueue, job func()) {
	q.jobs = append(q.jobs, job)
	s.startWorker(q)
}

// startWorker starts a worker if there is a free slot and a job. The lock is held.
func (s *Session) startWorker(q *readQueue) {
	if q.running < s.cfg.ReadersMax && len(q.jobs) > 0 && s.state < ending {
		q.running++
		s.wg.Go(func() { s.runWorker(q) })
	}
}

// runWorker runs jobs until none is left, each once there is room for its answer.
func (s *Session) runWorker(q *readQueue) {
	for {
		s.mu.Lock()
		s.awaitRoom()
		if len(q.jobs) == 0 || q.running > s.cfg.ReadersMax || s.state >= ending {
			q.running--
			s.mu.Unlock()
			return
		}
		job := q.jobs[0]
		q.jobs[0] = nil
		if q.jobs = q.jobs[1:]; len(q.jobs) == 0 {
			q.jobs = nil
		}
		s.mu.Unlock()
		job()
	}
}

// awaitRoom waits until the queue to the client is below its limit, and reports
// whether it had to. The lock is held.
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

// wakeWaiting wakes those that wait for room. The lock is held.
func (s *Session) wakeWaiting() {
	if !s.out.fullSince.IsZero() {
		s.out.paused += time.Since(s.out.fullSince)
		s.out.fullSince = time.Time{}
	}
	s.out.room.Broadcast()
}

// readSlot is one of the ReadersMax slots of a queue. A read that takes longer than
// SlotWait is waiting for a quorum or for another node and has no page in memory yet, so
// it releases its slot to the next read. When it returns it counts again, and others
// start only once the queue is below its limit.
type readSlot struct {
	s        *Session
	queue    *readQueue
	timer    *time.Timer
	released bool // guarded by the session's lock, as done is
	done     bool
}

func (s *Session) acquireSlot(q *readQueue) *readSlot {
	p := &readSlot{s: s, queue: q}
	p.timer = time.AfterFunc(s.cfg.SlotWait, p.release)
	return p
}

func (p *readSlot) release() {
	p.s.mu.Lock()
	defer p.s.mu.Unlock()
	if p.done {
		return
	}
	p.released = true
	p.queue.running--
	p.s.startWorker(p.queue)
}

// reacquire ends a read. One that still has its slot waits for room in the queue to the
// client. Of those that had released it many may return at once with a page each, so they
// do not wait: without room the page is dropped and read again later. The lock is held,
// and the page is queued before it is unlocked.
func (p *readSlot) reacquire() (room bool) {
	p.timer.Stop()
	p.done = true
	if !p.released {
		p.s.awaitRoom()
		return true
	}
	p.queue.running++
	return p.s.out.size() < p.s.cfg.QueueBytesMax || p.s.state >= ending
}
