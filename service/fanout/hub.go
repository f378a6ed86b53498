package fanout

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Config bounds a hub. Start from [DefaultConfig].
type Config struct {
	ReadsMax      int           // conversations that are read at once; as many again of those whose read timed out
	FirstReadWait time.Duration // for the first read
	ReadWait      time.Duration // for a read after one that timed out
	RetryWait     time.Duration // before another try to attach or to read
	PageMax       int           // entries in one read
}

// DefaultConfig gives the configuration of a node.
func DefaultConfig() Config {
	return Config{ReadsMax: 16, FirstReadWait: 100 * time.Millisecond, ReadWait: 5 * time.Second, RetryWait: 100 * time.Millisecond, PageMax: 200}
}

// Deps is what a hub stands on.
type Deps struct {
	Leaders Leaders
	Feeds   Feeds
	Log     Log
	Removed func(conv chat.ConvID, user chat.UserID) // is told who is no member any more; nil for nobody
	Lost    func()                                   // is told before attachments that were lost are tried again: the map may be old; may be nil
}

// Hub is the index of conversations that this node's clients have open.
type Hub struct {
	cfg  Config
	deps Deps

	// topics has a *topic for each conversation. It has no lock: after a crash thousands of clients open
	// theirs at once, and an entry that is to be delivered would wait behind them.
	topics sync.Map

	mu     sync.Mutex // guards closed; taken alone
	closed bool

	reads     readSlots     // first reads of a catch-up
	slowReads readSlots     // reads after one that timed out
	leaders   chan struct{} // leaders changed
	retry     chan struct{} // a topic could not be attached: try again later
	ctx       context.Context
	cancel    context.CancelFunc
	wg        sync.WaitGroup
	stop      func()
}

// readSlots bounds the reads that run at once. A read of a group that has lost its quorum
// takes all of its time, and there may be thousands: once one has timed out, its topic uses
// slots of their own, so that it holds up the others for a moment only.
type readSlots struct {
	tokens chan struct{} // one per read that runs
	wait   time.Duration // for one read
}

// NewHub starts a hub, which runs until ctx ends or Close.
func NewHub(ctx context.Context, cfg Config, deps Deps) *Hub {
	ctx, cancel := context.WithCancel(ctx)
	h := &Hub{
		cfg: cfg, deps: deps,
		reads:     readSlots{make(chan struct{}, cfg.ReadsMax), cfg.FirstReadWait},
		slowReads: readSlots{make(chan struct{}, cfg.ReadsMax), cfg.ReadWait},
		leaders:   make(chan struct{}, 1), retry: make(chan struct{}, 1),
		ctx: ctx, cancel: cancel,
	}
	h.stop = deps.Leaders.Watch(h.leadersChanged)
	h.wg.Go(h.run)
	return h
}

// Close stops the hub and waits for what it has started. Watches stay usable
// and see nothing new.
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

// Open declares interest in a conversation, live if the newest entries are enough. moved is
// called after its head has moved, from any goroutine; it must not block and not call the
// watch.
func (h *Hub) Open(conv chat.ConvID, live bool, moved func()) *Watch {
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
		h.topics.CompareAndDelete(conv, other) // it has just been closed
	}
}

// open adds a watcher, unless the topic is closed.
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

// reattach attaches a conversation again that was opened anew while its former
// topic was being detached, which may have ended the newer attachment.
func (h *Hub) reattach(conv chat.ConvID) {
	if t := h.topic(conv); t != nil {
		t.mu.Lock()
		t.feed = nil
		t.mu.Unlock()
		h.leadersChanged()
	}
}

// Len counts the open conversations.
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

// goUnlessClosed runs fn on its own goroutine unless the hub stops.
func (h *Hub) goUnlessClosed(fn func()) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}
	h.wg.Go(fn)
	return true
}

// run attaches topics anew when leaders change, and a little after one was lost.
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
