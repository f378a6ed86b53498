package push

import (
	"container/heap"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/obs"
	"github.com/chatnode/chatnode/shard"
)

// Times of a notice.
const (
	readTime   = 3 * time.Second  // for who is looking at the conversation
	activeTime = 30 * time.Second // for who is at another device
	retryLeast = 5 * time.Second
	retryMost  = 5 * time.Minute
	rowsAtOnce = 1000

	// MaxAge is the age from which on a message is no news.
	MaxAge = 24 * time.Hour
)

// Config bounds a worker.
type Config struct {
	Preview   bool          // notices have the text of messages
	PerSecond int           // users who are told
	AtOnce    int           // of them
	FirstTime time.Duration // within which all know that a user has set a target
}

// Validate reports every fault at once.
func (c Config) Validate() error {
	var errs []error
	if c.PerSecond < 1 {
		errs = append(errs, fmt.Errorf("per_second: must be at least 1, got %d", c.PerSecond))
	}
	if c.AtOnce < 1 {
		errs = append(errs, fmt.Errorf("at_once: must be at least 1, got %d", c.AtOnce))
	}
	return errors.Join(errs...)
}

// View is a view of a group.
type View interface {
	fsm.Reader
	Close() error
}

// Deps is what a worker needs of the node.
type Deps struct {
	Led     func() []shard.GroupID
	View    func(g shard.GroupID) (View, error)                  // of a group that is led here, else an error
	Active  func(g shard.GroupID, u chat.UserID) []chat.DeviceID // whose user is there
	Reader  Reader
	Propose func(ctx context.Context, g shard.GroupID, c fsm.Command) error // to a group that is led here
	Sender  Sender
	Follow  func(u chat.UserID, moved func()) (stop func())           // of the feed of a user
	Post    func(ctx context.Context, t *Target, body []byte) Outcome // to a hook
	Count   func(kind string, r Result)                               // of each notice, and each request to a hook
	Logger  *slog.Logger
}

// Worker tells the users whose groups this node leads.
type Worker struct {
	cfg     Config
	deps    Deps
	breaker *Breaker // of notices
	posts   *Breaker // of what goes to hooks
	wake    chan struct{}
	pages   chan struct{} // holds one for each page that is on its way to a hook
	refused obs.Rarely    // of notices that a service refuses
	full    obs.Rarely    // of hooks for which there is no room
	busy    sync.WaitGroup

	mu      sync.Mutex // guards what follows
	tasks   map[chat.UserID]*task
	queue   queue
	screens map[chat.UserID]*screens
	hooks   map[hookID]time.Time     // that are served, and since when they take nothing
	homes   map[hookID]shard.GroupID // in which each of these was found last
	looking map[shard.GroupID]*scan  // groups that are looked through for notes from before
}

// scan is one look through a group.
type scan struct{ place []byte }

// task is a user who is to be told of something.
type task struct {
	group   shard.GroupID
	home    shard.GroupID // the group of the next look: the user's slot may move during this one
	user    chat.UserID
	at      time.Time           // of the next look
	place   int                 // in the queue, -1 while it is looked at
	again   bool                // something came meanwhile
	missed  bool                // nothing was found at the first look
	waited  bool                // for him to read at another device
	retries int                 // after something could not be read
	sent    map[sent]chat.MsgNo // what some targets have taken while others have not
	late    map[chat.DeviceID]late
}

type sent struct {
	device chat.DeviceID
	conv   chat.ConvID
}

// NewWorker makes a worker; [Worker.Run] does the work.
func NewWorker(cfg Config, deps Deps) (*Worker, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	return &Worker{
		cfg: cfg, deps: deps, breaker: NewBreaker(cfg.AtOnce, retryMost, deps.Logger), posts: NewBreaker(postsMax, hookLook, deps.Logger),
		wake: make(chan struct{}, 1), pages: make(chan struct{}, postsMax), screens: make(map[chat.UserID]*screens),
		tasks: make(map[chat.UserID]*task), looking: make(map[shard.GroupID]*scan), hooks: make(map[hookID]time.Time),
		homes: make(map[hookID]shard.GroupID),
	}, nil
}

// Due implements [fsm.DueSink]. It does not block. A nil Worker tells nobody.
func (w *Worker) Due(group uint32, u chat.UserID) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.plan(shard.GroupID(group), u, time.Now().Add(readTime))
}

// plan has a user looked at. The lock is held.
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
	w.nudge()
}

// Leads says that this node leads a group from now on, or that one which it leads has got slots: what
// its users are to be told of is on disk.
func (w *Worker) Leads(g shard.GroupID) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.looking[g] = new(scan)
	w.nudge()
}

// Resign drops the users of groups that this node does not lead any more.
func (w *Worker) Resign() {
	if w == nil {
		return
	}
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

func (w *Worker) nudge() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Run works until ctx ends.
func (w *Worker) Run(ctx context.Context) {
	defer w.busy.Wait()
	slots := make(chan struct{}, w.cfg.AtOnce)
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
		w.look()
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
			defer func() { <-slots }()
			w.done(t, w.tell(ctx, t))
		})
		if !mono.Sleep(ctx, every) {
			return
		}
		w.nudge()
	}
}

// look goes on looking for notes from before this node led their groups.
func (w *Worker) look() {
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
				delete(w.looking, g) // who leads it now looks
			} else {
				w.nudge() // perhaps nobody was found so far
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
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	return user.ReadWaiting(v, uint32(g), place, rowsAtOnce)
}

// next gives the user whose turn it is, or says when somebody's will be.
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

// done plans the next look at a user, after some time, or forgets him at 0.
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
	w.nudge()
}

// queue has the users by the time of their next look.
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
