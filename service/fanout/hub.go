package fanout

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// Config holds the limits of a hub. Start from [DefaultConfig].
type Config struct {
	ReadsMax      int           // maximum concurrent catch-up reads; retries after a timeout have a separate, equal limit
	FirstReadWait time.Duration // timeout of the first read
	ReadWait      time.Duration // timeout for a read that is retried after an earlier timeout
	RetryWait     time.Duration // delay before retrying an attach or a read
	PageMax       int           // maximum number of entries per read
}

// DefaultConfig returns the configuration that nodes use.
func DefaultConfig() Config {
	return Config{ReadsMax: 16, FirstReadWait: 100 * time.Millisecond, ReadWait: 5 * time.Second, RetryWait: 100 * time.Millisecond, PageMax: 200}
}

// Deps holds the dependencies of a [Hub].
type Deps struct {
	Leaders Leaders
	Feeds   Feeds
	Log     Log
	Removed func(conv chat.ConvID, user chat.UserID) // called for each removed member; may be nil
	Lost    func()                                   // called before reattaching, because the placement map may be stale; may be nil

	RoundTrip *rtt.Estimate     // to the leaders
	CPU       *cpubudget.Budget // may be nil
}

// Hub tracks the conversations that this node's clients have open, and delivers new entries to them.
type Hub struct {
	cfg  Config
	deps Deps

	// topics maps each conversation ID to its *topic. It is a sync.Map because thousands of clients reopen their conversations at
	// the same time after a crash, and a mutex would make deliveries wait behind them.
	topics sync.Map

	mu     sync.Mutex // guards closed; never held together with another lock
	closed bool

	reads     readSlots     // limits the concurrent first attempts of catch-up reads
	slowReads readSlots     // limits the concurrent reads that are retried after a timeout
	leaders   chan struct{} // signaled when Raft leaders change
	retry     chan struct{} // signaled when a topic could not be attached and needs a retry
	ctx       context.Context
	cancel    context.CancelFunc
	wg        sync.WaitGroup
	stop      func()
}

// readSlots limits the number of concurrent reads. A read from a Raft group without a quorum blocks until it times out, and there may be
// thousands of such reads. After one timeout, a conversation's reads therefore count against a separate limit, so that they delay other
// conversations only briefly.
type readSlots struct {
	tokens *semaphore.Weighted // a read holds [rtt.OverlapMax] tokens on a LAN, and fewer with distance
	wait   time.Duration       // timeout of one read
}

// NewHub starts a hub, which runs until ctx is canceled or Close is called.
func NewHub(ctx context.Context, cfg Config, deps Deps) *Hub {
	ctx, cancel := context.WithCancel(ctx)
	h := &Hub{
		cfg: cfg, deps: deps,
		reads:     readSlots{semaphore.NewWeighted(int64(cfg.ReadsMax) * rtt.OverlapMax), cfg.FirstReadWait},
		slowReads: readSlots{semaphore.NewWeighted(int64(cfg.ReadsMax) * rtt.OverlapMax), cfg.ReadWait},
		leaders:   make(chan struct{}, 1), retry: make(chan struct{}, 1),
		ctx: ctx, cancel: cancel,
	}
	h.stop = deps.Leaders.Watch(h.leadersChanged)
	h.wg.Go(h.run)
	return h
}

// Close stops the hub and waits for its goroutines. Existing watches remain usable but receive no new entries.
func (h *Hub) Close() {
	h.stop()
	h.cancel()
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	h.wg.Wait()
	for _, t := range h.all() {
		t.mu.Lock()
		feed := t.attachedTo
		t.feed, t.attachedTo, t.closed = nil, nil, true
		t.mu.Unlock()
		if feed != nil {
			feed.Detach(t.conv, h)
		}
	}
}

// Open subscribes to a conversation. Set `live` if the subscriber needs only the latest entries and may skip older ones. The callback
// `moved` is called, from any goroutine, after the conversation has received new entries. The callback must not block or call methods of
// the watch.
func (h *Hub) Open(conv chat.ConvID, live bool, moved func()) *Watch {
	w := h.OpenAndRead(conv, live, moved)
	w.SetHead(0)
	return w
}

// OpenAndRead is like [Hub.Open], for a subscriber that reads the conversation anyway. That read replaces the one that the hub needs for
// invariant F3. The subscriber calls [Watch.AwaitStream], reads linearizably, and passes the result to [Watch.SetHead].
func (h *Hub) OpenAndRead(conv chat.ConvID, live bool, moved func()) *Watch {
	if t := h.topic(conv); t != nil {
		if w := t.open(live, moved); w != nil {
			return w
		}
	}
	t := newTopic(h, conv)
	w := t.open(live, moved)
	for {
		other, there := h.topics.LoadOrStore(conv, t)
		if !there {
			h.attach(t)
			return w
		}
		if w := other.(*topic).open(live, moved); w != nil {
			return w
		}
		h.topics.CompareAndDelete(conv, other) // the existing topic has just been closed
	}
}

// open adds a subscriber to the conversation, unless this topic has been closed.
func (t *topic) open(live bool, moved func()) *Watch {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return nil
	}
	w := &Watch{t: t, a: t.audience(live), moved: moved}
	w.a.watchers[w] = struct{}{}
	w.a.moved = nil
	return w
}

func (h *Hub) leave(w *Watch) {
	t := w.t
	t.mu.Lock()
	if _, ok := w.a.watchers[w]; !ok {
		t.mu.Unlock()
		return
	}
	delete(w.a.watchers, w)
	delete(t.marks.wanted, w)
	w.a.moved = nil
	last := !slices.ContainsFunc(t.audiences, func(a *audience) bool { return len(a.watchers) > 0 })
	feed := t.attachedTo
	if last {
		t.closed, t.feed, t.attachedTo = true, nil, nil
	}
	t.mu.Unlock()
	if !last {
		return
	}
	h.topics.CompareAndDelete(t.conv, t)
	if feed != nil {
		feed.Detach(t.conv, h)
		h.reattach(t.conv)
	}
}

// reattach subscribes a conversation to its leader again if a client reopened the conversation while the previous subscription was being
// canceled. The cancellation may have removed the new subscription.
func (h *Hub) reattach(conv chat.ConvID) {
	if t := h.topic(conv); t != nil {
		t.mu.Lock()
		t.feed = nil
		t.mu.Unlock()
		h.leadersChanged()
	}
}

// Len returns the number of open conversations.
func (h *Hub) Len() int { return len(h.all()) }

func (h *Hub) all() (all []*topic) {
	h.topics.Range(func(_, t any) bool {
		all = append(all, t.(*topic))
		return true
	})
	return all
}

func (h *Hub) topic(conv chat.ConvID) *topic {
	t, _ := h.topics.Load(conv)
	found, _ := t.(*topic)
	return found
}

func (h *Hub) leadersChanged() { signal(h.leaders) }

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// goUnlessClosed runs fn in a new goroutine, unless the hub is closed. It reports whether it did.
func (h *Hub) goUnlessClosed(fn func()) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}
	h.wg.Go(fn)
	return true
}

// run subscribes the open conversations to their leaders again when leaders change, and shortly after a conversation loses its stream of
// new entries.
func (h *Hub) run() {
	var retry <-chan time.Time
	for {
		select {
		case <-h.ctx.Done():
			return
		case <-h.retry:
			if retry == nil {
				if h.deps.Lost != nil {
					h.deps.Lost()
				}
				retry = time.After(h.cfg.RetryWait)
			}
			continue
		case <-h.leaders:
		case <-retry:
			retry = nil
		}
		for _, t := range h.all() {
			h.attach(t)
		}
	}
}
