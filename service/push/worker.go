package push

import (
	"container/heap"
	"context"
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/obs"
	"github.com/chatnode/chatnode/internal/stack"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// Timing of notifications.
const (
	readTime   = 3 * time.Second  // delay that lets a user who has the conversation open read the message
	activeTime = 30 * time.Second // additional delay if the user is active on another device
	retryLeast = 5 * time.Second
	retryMost  = 5 * time.Minute
	rowsAtOnce = 1000

	// MaxAge is the age at which a message no longer triggers a notification.
	MaxAge = 24 * time.Hour
)

// Worker sends the notifications and webhook requests of the users whose Raft groups this node leads.
type Worker struct {
	cfg         Config
	deps        Deps
	concurrency int                           // maximum number of users notified at the same time
	namesakes   *lru.Cache[string, namesakes] // by folded name
	attempts    *prometheus.CounterVec
	breaker     *Breaker // for push notifications
	posts       *Breaker // for webhook requests
	wake        wake.Signal
	pages       chan struct{} // semaphore for pages of entries being delivered to webhooks
	refused     obs.Rarely    // limits log messages about failed deliveries
	full        obs.Rarely    // limits log messages about the webhook limit
	busy        sync.WaitGroup

	mu      sync.Mutex // guards the fields below
	tasks   map[chat.UserID]*task
	queue   queue
	screens map[chat.UserID]*screens
	hooks   map[hookID]time.Time     // served webhooks, and when each started failing
	homes   map[hookID]shard.GroupID // the Raft group in which each webhook was last found
	looking map[shard.GroupID]*scan  // Raft groups being scanned for earlier pending records
}

// scan is the position of a scan for stored records of pending notifications in a Raft group.
type scan struct{ place []byte }

// task is the scheduling state of a user who has pending notifications.
type task struct {
	group   shard.GroupID
	home    shard.GroupID // the Raft group for the task's next run; the user's slot may move during the current run
	user    chat.UserID
	at      time.Time           // time of the next run
	place   int                 // index in the queue; -1 while running
	again   bool                // a new message arrived while the task was running
	missed  bool                // the task's first run found no pending record
	waited  bool                // the user has been given time to read on another device
	retries int                 // consecutive failed reads or writes
	sent    map[sent]chat.MsgNo // what has been delivered to some subscriptions but not yet to all
	late    map[chat.DeviceID]late

	unfinished map[chat.DeviceID]*attempt // requests to slow push services that an earlier run left in progress
}

type sent struct {
	device chat.DeviceID
	conv   chat.ConvID
}

func newWorker(cfg Config, deps Deps, concurrency int) *Worker {
	return &Worker{
		cfg: cfg, deps: deps, concurrency: concurrency, attempts: newAttemptCounter(), namesakes: lru.New[string, namesakes](namesakesBytesMax),
		breaker: NewBreaker(concurrency, retryMost, deps.Logger), posts: NewBreaker(postsMax, hookLook, deps.Logger),
		wake: wake.New(), pages: make(chan struct{}, postsMax), screens: make(map[chat.UserID]*screens),
		tasks: make(map[chat.UserID]*task), looking: make(map[shard.GroupID]*scan), hooks: make(map[hookID]time.Time),
		homes: make(map[hookID]shard.GroupID),
	}
}

// due schedules a user who has a new pending notification.
func (w *Worker) due(g shard.GroupID, u chat.UserID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.plan(g, u, time.Now().Add(readTime))
}

// plan schedules the processing of a user's pending notifications. The caller must hold w.mu.
func (w *Worker) plan(g shard.GroupID, u chat.UserID, at time.Time) {
	t := w.tasks[u]
	switch {
	case t == nil:
		t = &task{group: g, user: u, at: at}
		w.tasks[u] = t
		heap.Push(&w.queue, t)
	case t.place < 0:
		t.again = true
	case !t.waited && t.at.After(at):
		t.at = at
		heap.Fix(&w.queue, t.place)
	}
	t.home = g
	w.wake.Notify()
}

// rescan starts a scan of a Raft group for stored records of pending notifications.
func (w *Worker) rescan(g shard.GroupID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.looking[g] = new(scan)
	w.wake.Notify()
}

// resign stops processing notifications for the users of Raft groups that this node no longer leads.
func (w *Worker) resign() {
	led := make(map[shard.GroupID]bool)
	for _, g := range w.deps.Led() {
		led[g] = true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for g := range w.looking {
		if !led[g] {
			delete(w.looking, g)
		}
	}
	for u, t := range w.tasks {
		if !led[t.home] && t.place >= 0 {
			heap.Remove(&w.queue, t.place)
			delete(w.tasks, u)
		}
	}
}

// run sends notifications until ctx is canceled.
func (w *Worker) run(ctx context.Context) {
	defer w.busy.Wait()
	slots := make(chan struct{}, w.concurrency)
	every := time.Second / time.Duration(w.cfg.PerSecond)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wake:
		case <-timer.C:
		}
		w.continueScans()
		t, wait := w.next()
		if t == nil {
			if wait > 0 {
				timer.Reset(wait)
			}
			continue
		}
		select {
		case <-ctx.Done():
			return
		case slots <- struct{}{}:
		}
		w.busy.Go(func() {
			stack.Grow()
			defer func() { <-slots }()
			w.done(t, w.notify(ctx, t))
		})
		if !mono.Sleep(ctx, every) {
			return
		}
		w.wake.Notify()
	}
}

// continueScans continues the scans for stored records of pending notifications that were written before this node became the leader.
func (w *Worker) continueScans() {
	w.mu.Lock()
	looking := maps.Clone(w.looking)
	w.mu.Unlock()
	for g, s := range looking {
		users, next, err := w.waiting(g, s.place)
		w.mu.Lock()
		for _, u := range users {
			w.plan(g, u, time.Now().Add(readTime))
		}
		if w.looking[g] == s {
			s.place = next
			if err != nil || next == nil {
				delete(w.looking, g) // the scan is complete, or the new leader takes it over
			} else {
				w.wake.Notify() // continue the scan, even if it has found no user yet
			}
		}
		w.mu.Unlock()
	}
}

func (w *Worker) waiting(g shard.GroupID, place []byte) ([]chat.UserID, []byte, error) {
	v, err := w.deps.View(g)
	if err != nil {
		return nil, nil, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	return user.ReadWaiting(v, uint32(g), place, rowsAtOnce)
}

// next returns the next task that is due. If none is due, it returns the time until one will be.
func (w *Worker) next() (*task, time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.queue) == 0 {
		return nil, 0
	}
	if wait := time.Until(w.queue[0].at); wait > 0 {
		return nil, wait
	}
	t := heap.Pop(&w.queue).(*task)
	t.group = t.home
	return t, 0
}

// done schedules the next run of a user's task after the given delay. A delay of 0 removes the task.
func (w *Worker) done(t *task, after time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if t.again && (!t.waited || t.home != t.group) && (after == 0 || after > readTime) {
		after = readTime
	}
	t.again = false
	if after == 0 {
		delete(w.tasks, t.user)
		return
	}
	t.at = time.Now().Add(after)
	heap.Push(&w.queue, t)
	w.wake.Notify()
}

// queue is a min-heap of tasks, ordered by the time of their next run.
type queue []*task

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].at.Before(q[j].at) }
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].place, q[j].place = i, j
}

// Push implements [heap.Interface].
func (q *queue) Push(x any) {
	t := x.(*task)
	t.place = len(*q)
	*q = append(*q, t)
}

// Pop implements [heap.Interface].
func (q *queue) Pop() any {
	old := *q
	t := old[len(old)-1]
	old[len(old)-1] = nil
	*q, t.place = old[:len(old)-1], -1
	return t
}
