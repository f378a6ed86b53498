package calls

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/calls/media"
)

const (
	handOverWait    = time.Second // a stopping node may have no quorum left
	handOversAtOnce = 64
)

// host holds the media connections of the calls that this server hosts.
type host struct {
	cfg     Config
	deps    Deps
	ctx     context.Context // ends the watchers
	cancel  context.CancelFunc
	running sync.WaitGroup

	takeovers, unconnected atomic.Uint64
	users                  userCalls
	failures               obs.Rarely

	process  atomic.Pointer[media.Process] // nil until first use
	starting wake.Mutex                    // guards closed, and the start of the process
	closed   bool

	mu      sync.Mutex                // guards the fields below
	calls   map[hosting][]*connection // each key has one watcher, which deletes it
	retired bool                      // the server is draining or stopping
}

func newHost(cfg Config, deps Deps) *host {
	ctx, cancel := context.WithCancel(context.Background())
	return &host{cfg: cfg, deps: deps, ctx: ctx, cancel: cancel, calls: make(map[hosting][]*connection)}
}

func errRetired() error {
	return chat.E("call", chat.ShuttingDn, "this server is draining; connect to another server", errNoHost)
}

// errMedia explains why the media process has not taken a connection. A full host keeps its calls, whose other participants are connected.
func (h *host) errMedia(cause error) error {
	switch {
	case errors.Is(cause, media.ErrBadOffer):
		return chat.E("call", chat.Invalid, "the sdp field is an "+cause.Error(), nil)
	case errors.Is(cause, media.ErrFull):
		limit := media.PeerLimit(memlimit.Bytes())
		if held, ok := h.failures.Now(time.Now()); ok {
			h.deps.Logger.Warn("rejected a participant of a call, because this server is full; add memory or servers", "limit", limit, "not_logged", held)
		}
		msg := fmt.Sprintf("this server has reached its limit of %d participants in calls; try again later", limit)
		return chat.E("call", chat.Unavailable, msg, nil).WithReason(chat.ReasonCallServerFull).WithArgs(chat.Args{Limit: int64(limit)})
	case !errors.Is(cause, context.Canceled): // otherwise the client has given up
		if held, ok := h.failures.Now(time.Now()); ok { // the client's response omits the cause
			h.deps.Logger.Warn("cannot connect a participant of a call; if this persists, check calls.listen and calls.advertise", "err", cause, "not_logged", held)
		}
	}
	return chat.E("call", chat.Unavailable, "this server cannot forward media right now; try again", errors.Join(errNoHost, cause)).
		WithReason(chat.ReasonCallMediaFailed)
}

// mediaProcess returns the media process, and starts it on first use.
func (h *host) mediaProcess() (*media.Process, error) {
	h.starting.Lock()
	defer h.starting.Unlock()
	if h.closed {
		return nil, errRetired()
	}
	if h.process.Load() == nil {
		process, err := media.Start(media.Config{Listen: h.cfg.Listen, Advertise: h.cfg.Advertise, Logger: h.deps.Logger})
		if err != nil {
			return nil, fmt.Errorf("calls.listen: %w", err)
		}
		h.process.Store(process)
	}
	return h.process.Load(), nil
}

// readyProcess returns the media process, or an error if the server cannot take a call.
func (h *host) readyProcess() (*media.Process, error) {
	h.mu.Lock()
	retired := h.retired
	h.mu.Unlock()
	if retired {
		return nil, errRetired()
	}
	process, err := h.mediaProcess()
	if err != nil {
		return nil, h.errMedia(err)
	}
	return process, nil
}

// connect answers the offer of a seat's holder. The new connection replaces the seat's earlier one.
func (h *host) connect(ctx context.Context, who *auth.Principal, call *rows.ActiveCall, seat int, sdp []byte) (_ Answer, err error) {
	process, err := h.readyProcess()
	if err != nil {
		return Answer{}, err
	}
	if err := h.users.acquire(who.User, call.Conv); err != nil {
		return Answer{}, err
	}
	c := &connection{user: who.User}
	defer func() {
		if err != nil { // otherwise the connection's goroutine does this
			h.users.release(who.User, call.Conv)
			c.close()
		}
	}()
	defer contain.Recover(h.deps.Logger, contain.Call, func(failure error) { err = failure })
	c.seatID = call.Seats[seat].ID
	if c.access, err = h.deps.Subscriptions.WatchAccess(ctx, *who, call.Conv); err != nil {
		return Answer{}, err
	}
	key := hosting{call.Conv, call.ID, call.Epoch}
	if c.peer, err = process.Connect(ctx, key.name(), seat, string(sdp)); err != nil {
		return Answer{}, h.errMedia(err)
	}
	if !h.add(key, c) {
		return Answer{}, errRetired()
	}
	return Answer{SDP: c.peer.Answer, Epoch: call.Epoch}, nil
}

// add starts a connection's goroutine, and the watcher of its call if there is none. It reports false if the server has retired.
func (h *host) add(key hosting, c *connection) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.retired {
		return false
	}
	if _, watched := h.calls[key]; !watched {
		h.running.Go(func() { h.watch(key) })
	}
	h.calls[key] = append(h.calls[key], c)
	h.running.Go(func() {
		if wasConnected := c.run(h.deps.Logger); !wasConnected {
			h.unconnected.Add(1)
		}
		h.users.release(c.user, key.conv)
		h.mu.Lock()
		defer h.mu.Unlock()
		h.calls[key] = slices.DeleteFunc(h.calls[key], func(other *connection) bool { return other == c })
	})
	return true
}

// connectionsOrForget returns the connections of a call. If there are none, it forgets the call, and the watcher must return.
func (h *host) connectionsOrForget(key hosting) []*connection {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.calls[key]) == 0 {
		delete(h.calls, key)
	}
	return slices.Clone(h.calls[key])
}

// snapshot returns a copy of the hosted calls that have connections.
func (h *host) snapshot() map[hosting][]*connection {
	h.mu.Lock()
	defer h.mu.Unlock()
	calls := make(map[hosting][]*connection, len(h.calls))
	for key, connections := range h.calls {
		if len(connections) > 0 {
			calls[key] = slices.Clone(connections)
		}
	}
	return calls
}

func (h *host) setRetired(retired bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.retired = retired
}

func (h *host) handOver(ctx context.Context) {
	h.setRetired(true)
	ctx, cancel := context.WithTimeout(ctx, h.deps.Backend.RoundTrip().Timeout(handOverWait))
	defer cancel()
	var releases errgroup.Group
	releases.SetLimit(handOversAtOnce)
	for key, connections := range h.snapshot() {
		releases.Go(func() error {
			h.release(ctx, key)
			closeAll(connections)
			return nil
		})
	}
	_ = releases.Wait() // they return no error
}

func (h *host) close(ctx context.Context) {
	h.handOver(ctx)
	h.cancel()
	h.running.Wait()
	h.starting.Lock()
	defer h.starting.Unlock()
	h.closed = true
	if process := h.process.Load(); process != nil {
		process.Close()
	}
}

func (h *host) stats() Stats {
	calls := h.snapshot()
	stats := Stats{Calls: len(calls), Takeovers: h.takeovers.Load(), Unconnected: h.unconnected.Load()}
	if process := h.process.Load(); process != nil {
		stats.Media = process.Stats()
	}
	for _, connections := range calls {
		for _, c := range connections {
			if c.peer.Connected() {
				stats.Participants++
			}
		}
	}
	return stats
}
