package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Client is one session of one device. Its methods may be called from any
// number of goroutines.
type Client struct {
	cfg       Config
	addresses []string
	tokens    TokenSource
	log       *slog.Logger
	stop      context.CancelFunc
	done      chan struct{}  // closed when the goroutine that connects has ended
	over      chan struct{}  // closed before that, when the client fails
	working   sync.WaitGroup // compares histories after a restore, seals and opens; that goroutine waits for it
	ring      atomic.Pointer[keyring]

	// calling is held while a frame is handled, and while callbacks and handlers run. It
	// is locked before mu.
	calling    sync.Mutex
	frameBytes int // of that frame

	// mu guards all below. No callback, handler or I/O runs under it.
	mu       sync.Mutex
	conn     *conn // nil while not connected
	failed   error // why the client is over; nil while it lives
	hello    wire.WelcomeBody
	returnMS uint64 // after which the client goes elsewhere if the node is gone, as that said last
	leave    func() // lets it go now; nil while it does not wait for that
	ids      ids
	box      outbox
	waiters  []*waiter   // callers of send that wait for room
	expiry   *time.Timer // at the deadline of the oldest send
	calls    map[uint64]*call
	callWait []*call // to be written
	callRef  uint64
	onWire   int // calls written and not answered
	subs     map[chat.ConvID]*Subscription
	feeds    map[*feedWatch]struct{}
	screens  map[*screen]struct{}
	state    wire.PresenceState // that the caller has set; 0 for none
	typed    struct {           // told last
		conv chat.ConvID
		at   time.Time
	}
	files   *fileRoutes // nil until the first transfer
	stats   Stats
	request wire.SendRequest // scratch of fill

	cluster    string         // the last that a node has named
	acked      []acknowledged // the newest, for Config.OnRewound
	ackedBytes int
}

// Stats counts what happened beneath the calls.
type Stats struct {
	Connects   int // connections made
	Resent     int // sends written again on another connection
	Refused    int // sends refused for now and written again
	Resubs     int // subscriptions opened again after a break, a gap or a full queue
	Gaps       int // jumps seen within a subscription
	Duplicates int // entries dropped because they were delivered before
}

// Connected reports whether there is a connection now. Without one the client is
// looking for it, and what is sent waits.
func (c *Client) Connected() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.conn != nil
}

// Dial connects to the first of the addresses that answers and returns when
// the node has welcomed the client. An address is host:port, an http or https URL
// as [BaseURL] reads it, or the ws or wss URL of a socket; any node of a cluster
// serves every conversation.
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
	if cfg.Device == "" && !cfg.DeviceFromToken {
		id := NewID()
		cfg.Device = chat.DeviceID("go-" + hex.EncodeToString(id[8:]))
	}
	if cfg.AnswerTimeout <= 0 {
		cfg.AnswerTimeout = answerTimeout
	}
	c := &Client{
		cfg: cfg, addresses: urls, tokens: tokens, log: cfg.Logger,
		done:  make(chan struct{}),
		over:  make(chan struct{}),
		ids:   newIDs(),
		box:   newOutbox(cfg.PerConvMax),
		calls: make(map[uint64]*call),
		subs:  make(map[chat.ConvID]*Subscription),
		feeds: make(map[*feedWatch]struct{}), screens: make(map[*screen]struct{}),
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
		_ = c.Close() // waits for the connector, so its fields may be read
		ended := contextError(ctx, "dial")
		if r.lastErr == nil {
			return nil, ended
		}
		return nil, fault("dial", chat.CodeOf(ended), "could not connect before the timeout or cancellation", errors.Join(ended, r.lastErr))
	}
}

// answerTimeout is well above the time for which a node waits for a quorum.
const answerTimeout = 30 * time.Second

// fail ends the client: everything that waits gets err.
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
		wake(w.turn)
	}
	c.waiters = nil
	for ref, k := range c.calls {
		if k.done != nil && !k.once { // an opening ends with its subscription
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

// Close ends the connection, answers everything that waits with canceled, and
// returns when no goroutine of the client is left.
func (c *Client) Close() error {
	c.stop()
	<-c.done
	c.closeRoutes()
	return nil
}

// Welcome is what the node of the present or last connection said.
func (c *Client) Welcome() wire.WelcomeBody {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hello
}

// Stats counts since the start.
func (c *Client) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}

// InFlight is the number of sends without an answer.
func (c *Client) InFlight() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.box.count
}
