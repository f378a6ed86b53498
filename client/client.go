package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// Client is a connection to a chatnode cluster for one device of one user. It reconnects automatically. Create
// one with [Dial]. A Client is safe for concurrent use.
type Client struct {
	randomDevice chat.DeviceID // used unless the configuration or the token names a device

	cfg       Config
	addresses []string
	tokens    TokenSource
	log       *slog.Logger
	stop      context.CancelFunc
	done      chan struct{}  // closed when the connector goroutine has exited
	over      chan struct{}  // closed earlier, when the client stops permanently
	working   sync.WaitGroup // background work (restore checks, encryption); the connector waits for it
	ring      atomic.Pointer[keyring]
	groups    atomic.Pointer[knownUserGroups]
	greeted   atomic.Pointer[string] // the token of the latest successful handshake

	// calling is held while a frame is handled, and while callbacks and handlers run. Lock it before mu.
	calling    sync.Mutex
	frameBytes int // size of the frame being handled

	// mu guards the fields below. Callbacks, handlers and I/O never run while it is held.
	mu               sync.Mutex
	conn             *conn // nil while not connected
	failed           error // why the client stopped; nil while it is running
	hello            wire.WelcomeBody
	returnMS         uint64 // the node's latest instruction on how long to wait before failing over
	leave            func() // ends that wait early; nil if the client is not waiting
	ids              ids
	box              outbox
	waiters          []*waiter   // senders that are waiting for space in the outbox
	expiry           *time.Timer // fires at the deadline of the oldest send
	calls            map[uint64]*call
	callWait         []*call // calls that have not been written yet
	callRef          uint64
	onWire           int // number of written calls without a response
	subs             map[chat.ConvID]*Subscription
	feeds            map[*feedWatch]struct{}
	feedLists        uint64 // the number of the latest filtered watch
	screens          map[*screen]struct{}
	scheduledWatches map[wake.Signal]struct{} // of the running WatchScheduled calls
	state            wire.PresenceState       // presence set by SetPresence; 0 if unset
	typed            struct {                 // the last typing indicator sent
		conv chat.ConvID
		at   time.Time
	}
	files   *fileRoutes // nil until the first transfer
	stats   Stats
	request wire.SendRequest // reused by fill

	cluster    string         // the last cluster ID that a node reported
	acked      []acknowledged // recently acknowledged messages, for Config.OnRewound
	ackedBytes int
}

// Stats counts the reconnects and retries that a client has handled internally.
type Stats struct {
	Connects   int // connections established
	Resent     int // messages resent after a reconnect
	Refused    int // messages resent after a temporary error
	Resubs     int // subscriptions reopened after a disconnect, a gap or a full queue
	Gaps       int // gaps detected in the sequence numbers of subscriptions
	Duplicates int // entries dropped because they had already been delivered
}

// Connected reports whether the client currently has a connection. While it is reconnecting, messages and
// requests are queued.
func (c *Client) Connected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conn != nil
}

// Dial connects to one of the given nodes and returns when the node has accepted the session. It retries until
// ctx is done or an error is permanent. ctx limits only the initial connection; call [Client.Close] to
// disconnect.
//
// An address is an http or https URL, the ws or wss URL of the WebSocket endpoint, or HOST:PORT, which means https
// except on loopback (see [BaseURL]).
// Every node serves every conversation, so additional addresses are used for failover. To build cfg, start with
// [DefaultConfig] and change the fields that you need.
func Dial(ctx context.Context, addresses []string, tokens TokenSource, cfg Config) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fault("dial", chat.Invalid, "invalid client configuration: "+strings.ReplaceAll(err.Error(), "\n", "; "), nil)
	}
	if len(addresses) == 0 || tokens == nil {
		return nil, fault("dial", chat.Invalid, "Dial requires at least one server address and a token source", nil)
	}
	urls := make([]string, len(addresses))
	for i, a := range addresses {
		u, err := endpoint(a)
		if err != nil {
			return nil, fault("dial", chat.Invalid, fmt.Sprintf("invalid server address %q (expected HOST:PORT or https://HOST:PORT)", a), err)
		}
		urls[i] = u
	}
	if cfg.AnswerTimeout <= 0 {
		cfg.AnswerTimeout = answerTimeout
	}
	c := &Client{
		cfg: cfg, addresses: urls, tokens: tokens, log: cfg.Logger, randomDevice: newDeviceID(),
		done:  make(chan struct{}),
		over:  make(chan struct{}),
		ids:   newIDs(),
		box:   newOutbox(cfg.PerConvMax),
		calls: make(map[uint64]*call),
		subs:  make(map[chat.ConvID]*Subscription),
		feeds: make(map[*feedWatch]struct{}), screens: make(map[*screen]struct{}), scheduledWatches: make(map[wake.Signal]struct{}),
	}
	if c.log == nil {
		c.log = slog.New(slog.DiscardHandler)
	}
	life, stop := context.WithCancel(context.WithoutCancel(ctx))
	c.stop = stop
	r := newConnector(c)
	go r.run(life)
	select {
	case err := <-r.first:
		if err != nil {
			_ = c.Close()
			return nil, err
		}
		return c, nil
	case <-ctx.Done():
		_ = c.Close() // waits for the connector to exit, so that its fields are safe to read
		ended := contextError(ctx, "dial")
		if r.lastErr == nil {
			return nil, ended
		}
		return nil, fault("dial", chat.CodeOf(ended), "could not connect before the timeout or cancellation", errors.Join(ended, r.lastErr))
	}
}

// answerTimeout is the default for Config.AnswerTimeout. It is much longer than a node waits for a quorum.
const answerTimeout = 30 * time.Second

// fail stops the client permanently, and fails all pending operations with err.
func (c *Client) fail(err error) {
	var done []finished
	var waits []func(*wire.Reply, error)
	c.calling.Lock()
	defer c.calling.Unlock()
	c.mu.Lock()
	if c.failed == nil {
		close(c.over)
	}
	c.failed = err
	for c.box.head != nil {
		o := c.box.head
		done = append(done, finished{done: o.done, err: o.closedError(err)})
		o.conv.stopTimer()
		c.box.remove(o)
	}
	if c.expiry != nil {
		c.expiry.Stop()
	}
	for _, w := range c.waiters {
		w.turn.Notify()
	}
	c.waiters = nil
	for ref, k := range c.calls {
		if k.done != nil && !k.once { // a subscribe request fails together with its subscription, below
			waits = append(waits, k.done)
		}
		delete(c.calls, ref)
	}
	c.callWait = nil
	for _, s := range c.subs {
		s.endLocked(err)
	}
	c.mu.Unlock()
	for i := range done {
		done[i].run()
	}
	for _, done := range waits {
		done(nil, err)
	}
}

// Close closes the connection and waits for the client's goroutines to exit. Pending operations fail with the
// code [chat.Canceled]. Close always returns nil.
func (c *Client) Close() error {
	c.stop()
	<-c.done
	c.closeRoutes()
	return nil
}

// Welcome returns the handshake response of the current or most recent connection. It includes the user ID and
// the server's features and limits.
func (c *Client) Welcome() wire.WelcomeBody {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hello
}

// Stats returns the client's counters since [Dial].
func (c *Client) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}

// InFlight returns the number of messages in the outbox, which have not been acknowledged yet.
func (c *Client) InFlight() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.box.count
}
