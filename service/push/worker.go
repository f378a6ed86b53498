package push

import (
	"container/heap"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/internal/tuning/stack"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/shard"
)

// Timing of notifications.
const (
	readTime   = 3 * time.Second        // delay that lets a user who has the conversation open read the message
	activeTime = 30 * time.Second       // additional delay if the user is active on another device
	lagWait    = 100 * time.Millisecond // delay if reads do not reflect a pending record yet
	burstTime  = 20 * time.Millisecond  // the rate limit applies to periods of this length
	burstPause = 40 * time.Millisecond
	burstLeast = 6 // tasks
	retryLeast = 5 * time.Second
	retryMost  = 5 * time.Minute
	rowsAtOnce = 1000

	// clusterRetryMost replaces retryMost if the cluster itself has failed. Each new message causes an attempt, so a short surge reaches it.
	clusterRetryMost = 15 * time.Second

	// An overloaded node postpones notifications this many times as long as other work, so that each covers more messages.
	overloadFactor = 8

	// MaxAge is the age at which a message no longer triggers a notification.
	MaxAge = user.NoticeAgeMS * time.Millisecond
)

// Worker sends the notifications and webhook requests of the users whose Raft groups this node leads.
type Worker struct {
	cfg          Config
	deps         Deps
	medium       *medium
	urgent, bulk lane
	namesakes    *lru.Cache[usersearch.NameHash, namesakes]
	circles      *lru.Cache[circleID, circle]
	alerts       *lru.Cache[alert, alertAttempt]
	attempts     *prometheus.CounterVec
	posts        *Breaker // for webhook requests
	wake         wake.Signal
	load         wake.Signal   // the field looking is not empty
	pages        chan struct{} // semaphore for pages of entries being delivered to webhooks
	refused      obs.Rarely    // limits log messages about failed deliveries
	full         obs.Rarely    // limits log messages about the webhook limit
	busy         sync.WaitGroup

	mu      sync.Mutex // guards the fields below
	tasks   map[chat.UserID]*task
	streak  int // urgent tasks started since the last bulk task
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
	index   uint64              // the log index in the home group of the latest pending record
	bulk    bool                // the task's lane; it does not change while the task is running
	promote bool                // an urgent message arrived while the task was running
	urgent  bool                // the current run leaves an urgent notification pending
	waited  bool                // the user has been given time to read on another device
	rings   []chat.ConvID       // conversations with a call whose notification must not wait; guarded by [Worker.mu]
	retries int                 // consecutive failed reads or writes
	sent    map[sent]chat.MsgNo // what has been delivered to some subscriptions but not yet to all
	late    map[chat.DeviceID]late

	unfinished map[chat.DeviceID]*attempt // requests to slow push services that an earlier run left in progress

	// These fields are used only for email notices.
	mailed   []user.News // what has been sent but not yet stored as sent
	deferred bool        // the last failure concerned only this user's address
}

type sent struct {
	device chat.DeviceID
	conv   chat.ConvID
	ring   chat.Seq // as in [news]
}

func newWorker(cfg Config, deps Deps, m *medium, concurrency int) *Worker {
	deps.Router = &batchedReads{Router: deps.Router}
	return &Worker{
		cfg: cfg, deps: deps, medium: m, attempts: newAttemptCounter(), namesakes: lru.New[usersearch.NameHash, namesakes](namesakesBytesMax),
		urgent: lane{breaker: NewBreaker(concurrency, retryMost, deps.Logger), free: concurrency},
		bulk:   lane{breaker: NewBreaker(concurrency, retryMost, deps.Logger), free: concurrency},
		posts:  NewBreaker(postsMax, hookLook, deps.Logger), load: wake.New(), circles: lru.New[circleID, circle](circlesBytesMax),
		wake: wake.New(), pages: make(chan struct{}, postsMax), screens: make(map[chat.UserID]*screens),
		tasks: make(map[chat.UserID]*task), looking: make(map[shard.GroupID]*scan), hooks: make(map[hookID]time.Time),
		homes: make(map[hookID]shard.GroupID), alerts: lru.New[alert, alertAttempt](alertsBytesMax),
	}
}

// due schedules a user who has a pending notification. The index is that of the log entry that records it, or 0 if reads already
// reflect the record.
func (w *Worker) due(g shard.GroupID, index uint64, u chat.UserID, bulk bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t, at := w.tasks[u], time.Now().Add(w.medium.delay)
	if index == 0 { // the record may have waited under the previous leader
		at = time.Now().Add(readTime)
	}
	switch {
	case t == nil:
		t = &task{group: g, user: u, at: at, bulk: bulk}
		w.tasks[u] = t
		heap.Push(&w.lane(bulk).queue, t)
	case t.place < 0:
		t.at, t.again, t.promote = at, true, t.promote || !bulk
	case t.bulk && !bulk:
		heap.Remove(&w.bulk.queue, t.place)
		if t.at.Before(at) { // even if the task is overdue, the user gets time to read the new message
			t.waited = false
		}
		if !t.waited {
			t.at = at
		}
		t.bulk = false
		heap.Push(&w.urgent.queue, t)
	case !t.waited && t.at.After(at):
		t.at = at
		heap.Fix(&w.lane(t.bulk).queue, t.place)
	}
	if t.home != g || index > t.index {
		t.home, t.index = g, index
	}
	w.wake.Notify()
}

// rescan starts a scan of a Raft group for stored records of pending notifications.
func (w *Worker) rescan(g shard.GroupID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.looking[g] = new(scan)
	w.load.Notify()
}

// resign stops processing notifications for the users of a Raft group that this node no longer leads.
func (w *Worker) resign(g shard.GroupID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.looking, g)
	for u, t := range w.tasks {
		if t.home == g && t.place >= 0 {
			heap.Remove(&w.lane(t.bulk).queue, t.place)
			delete(w.tasks, u)
		}
	}
}

// run calls notify for each task that is due, until ctx is canceled. The result of notify is the delay for [Worker.done].
func (w *Worker) run(ctx context.Context, notify func(context.Context, *task) time.Duration) {
	defer w.busy.Wait()
	w.busy.Go(func() { // loading is not rate-limited, because an urgent record may be stored after many bulk records
		var retry <-chan time.Time
		for {
			select {
			case <-ctx.Done():
				return
			case <-w.load:
			case <-retry:
			}
			if w.continueScans() {
				retry = time.After(retryLeast)
			}
		}
	})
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
		size, pause := w.burst()
		started, wait := w.start(ctx, notify, size)
		if started == 0 {
			if wait > 0 {
				timer.Reset(wait)
			}
			continue
		}
		if !mono.Sleep(ctx, max(time.Duration(started)*every, pause)) {
			return
		}
		w.wake.Notify()
	}
}

// burst returns how many tasks to start together, and the least pause after them. Tasks that run together share requests and thread
// wake-ups, but live messages wait behind them. Unless a backlog needs the whole rate limit, a burst therefore has only a third of the due
// tasks, and a pause follows.
func (w *Worker) burst() (size int, pause time.Duration) {
	const parts = 3
	most, now := max(w.cfg.PerSecond/int(time.Second/burstTime), 1), time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	due := w.urgent.queue.due(0, now, parts*most) + w.bulk.queue.due(0, now, parts*most)
	if size = max(due/parts, burstLeast); size >= most || due <= size {
		return most, 0
	}
	return size, burstPause
}

// start starts at most `size` tasks that are due. If no task is due, it returns the time until one will be.
func (w *Worker) start(ctx context.Context, notify func(context.Context, *task) time.Duration, size int) (started int, wait time.Duration) {
	for ; started < size; started++ {
		t, wait := w.next()
		if t == nil {
			return started, wait
		}
		w.busy.Go(func() {
			stack.Grow()
			w.done(t, notify(ctx, t))
		})
	}
	return started, 0
}

// continueScans continues the scans for stored records of pending notifications that were written before this node became the leader.
// It reports whether a read must be retried.
func (w *Worker) continueScans() (failed bool) {
	w.mu.Lock()
	looking := maps.Clone(w.looking)
	w.mu.Unlock()
	for g, s := range looking {
		users, next, err := w.waiting(g, s.place)
		if w.mustRetry(g, err) {
			failed = true
			continue
		}
		for _, u := range users {
			w.due(g, 0, u.User, u.Bulk)
		}
		w.mu.Lock()
		if w.looking[g] == s {
			s.place = next
			if err != nil || next == nil {
				delete(w.looking, g) // the scan is complete, or the new leader takes it over
			} else {
				w.load.Notify()
			}
		}
		w.mu.Unlock()
	}
	return failed
}

// mustRetry reports whether a read has failed although no other leader takes over its work.
func (w *Worker) mustRetry(g shard.GroupID, err error) bool {
	return err != nil && chat.CodeOf(err) != chat.Moved && slices.Contains(w.deps.Led(), g)
}

func (w *Worker) waiting(g shard.GroupID, place []byte) ([]user.Waiting, []byte, error) {
	v, err := w.deps.View(g)
	if err != nil {
		return nil, nil, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	return w.medium.readWaiting(v, uint32(g), place, rowsAtOnce)
}

// next returns the next task that is due. If none is due, it returns the time until one will be.
func (w *Worker) next() (*task, time.Duration) {
	delay := overloadFactor * w.deps.CPU.Delay()
	w.mu.Lock()
	defer w.mu.Unlock()
	urgent, urgentWait := w.urgent.ready(delay)
	bulk, bulkWait := w.bulk.ready(delay)
	if !urgent && !bulk {
		return nil, sooner(urgentWait, bulkWait)
	}
	l := &w.urgent
	w.streak++
	if bulk && (!urgent || w.streak >= bulkShare) {
		l, w.streak = &w.bulk, 0
	}
	l.free--
	t := heap.Pop(&l.queue).(*task)
	t.group, t.urgent = t.home, !t.bulk
	return t, 0
}

// lags reports whether a view at the given log index lacks a pending record of the task. Records are announced before reads reflect them.
func (w *Worker) lags(t *task, index uint64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return index < t.index
}

// done schedules the next run of a user's task after the given delay. A delay of 0 removes the task.
func (w *Worker) done(t *task, after time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	keepsWaiting := t.waited && len(t.rings) == 0 && t.home == t.group // for the user to read on another device
	if t.again && (!keepsWaiting || after == 0) {
		after = sooner(after, max(time.Until(t.at), time.Millisecond))
	}
	w.lane(t.bulk).free++
	w.wake.Notify()
	t.bulk = !t.urgent && !t.promote
	t.again, t.promote = false, false
	if after == 0 {
		delete(w.tasks, t.user)
		return
	}
	t.at = time.Now().Add(after)
	heap.Push(&w.lane(t.bulk).queue, t)
}
