package convlist

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/wire"
)

// Client is the receiver of a [Live]'s updates, such as a WebSocket connection. Its methods are called with the lock of the Live held, so
// they must not block or call the Live.
type Client interface {
	// Schedule runs a read on another goroutine, once the client has room for its result. It returns false if the client is closing.
	Schedule(read func()) bool
	// Push queues an update, after all responses that have been queued so far.
	Push(update wire.Feed)
}

// LiveDeps contains the dependencies of a [Live].
type LiveDeps struct {
	Backend  Backend
	Follow   Follow
	Client   Client
	Who      *auth.Principal
	Sealed   bool              // whether the client supports end-to-end encryption
	ReadWait time.Duration     // the timeout for reading an update from all Raft groups
	CPU      *cpubudget.Budget // nil means that the process is never overloaded
}

// Live keeps the conversation lists of one client up to date: the whole list, and the filtered lists that the client has opened. For each
// request, call [Live.Open] in the order of arrival, then [Live.Fetch], and then [Live.Follow] once the response is queued. All methods are
// safe for concurrent use.
type Live struct {
	deps LiveDeps
	ctx  context.Context // for the reads of updates

	mu    sync.Mutex // guards the following fields; the client's lock may be acquired while it is held
	feed  feedPush
	lists []*feedPush // the filtered conversation lists
}

// NewLive returns a Live that follows nothing yet. The context limits the reads of updates.
func NewLive(ctx context.Context, deps LiveDeps) *Live { return &Live{deps: deps, ctx: ctx} }

// Close ends the updates of all lists.
func (l *Live) Close() {
	l.mu.Lock()
	all := append([]*feedPush{&l.feed}, l.lists...)
	l.mu.Unlock()
	for _, p := range all {
		l.stopFeed(p)
	}
}

// Open opens, replaces or closes the filtered list that a request names, and does nothing for other requests. It reports whether the
// request has closed a list, in which case there is nothing to fetch.
func (l *Live) Open(req *wire.FeedRequest) (closed bool, err error) {
	if req.List == 0 || req.Place != "" {
		return false, nil
	}
	l.closeList(req.List)
	if req.Close {
		return true, nil
	}
	return false, l.openList(req)
}

func (l *Live) openList(req *wire.FeedRequest) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.lists) >= wire.FeedListsMax {
		return chat.E("feed", chat.TooLarge, fmt.Sprintf("a connection can follow at most %d filtered lists; close one first", wire.FeedListsMax), nil)
	}
	l.lists = append(l.lists, &feedPush{opener: req})
	return nil
}

// closeList ends the updates of a filtered list, if it is open.
func (l *Live) closeList(number uint64) {
	l.mu.Lock()
	i := slices.IndexFunc(l.lists, func(p *feedPush) bool { return p.opener.List == number })
	if i < 0 {
		l.mu.Unlock()
		return
	}
	p := l.lists[i]
	l.lists = slices.Delete(l.lists, i, i+1)
	l.mu.Unlock()
	l.stopFeed(p)
}

// pushOf returns the state of the updates that follow a request, or nil if none do.
func (l *Live) pushOf(req *wire.FeedRequest) *feedPush {
	if req.Filter == nil {
		return &l.feed
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.lists, func(p *feedPush) bool { return p.opener == req }); i >= 0 {
		return l.lists[i]
	}
	return nil
}
