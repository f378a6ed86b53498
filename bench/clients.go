package bench

import (
	"context"
	"io"
	"net/rpc"
	"net/rpc/jsonrpc"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Clients runs the clients of one front-end in a separate process. Otherwise, thousands of reconnecting clients would delay the
// clients that measure the effect on other front-ends. [Storm] calls its methods.
type Clients struct {
	ctx     context.Context
	begin   time.Time    // stamps count from here
	killed  atomic.Int64 // when a front-end was, 0 before
	own     atomic.Bool  // it was theirs
	waiting atomic.Int64 // who has got nothing written since
	gaps    atomic.Int64 // entries that did not follow the one before
	before  *sharedHist  // deliveries until then
	after   *sharedHist  // and of what was written since
	resumed *sharedHist  // from then until a client has got some of it

	mu      sync.Mutex // guards what follows
	clients []*subscriber
}

// subscriber is a client with one conversation.
type subscriber struct {
	*client.Client
	conv int
	last chat.Seq // only its subscription uses what follows
	back bool
	seen atomic.Uint64 // last, for others
}

// ServeClients serves requests from a [Storm], [Fanout] or [Calls] in another process until in is closed. The program supplies the
// participants of calls, so that the other users of this package do not link a WebRTC library.
func ServeClients(ctx context.Context, in io.Reader, out io.WriteCloser, participants any) error {
	c := &Clients{ctx: ctx, before: newSharedHist(), after: newSharedHist(), resumed: newSharedHist()}
	s := rpc.NewServer()
	for name, service := range map[string]any{"Clients": c, "Viewers": newViewers(ctx), "Participants": participants} {
		if err := s.RegisterName(name, service); err != nil {
			return err
		}
	}
	s.ServeCodec(jsonrpc.NewServerCodec(duplex{in, out}))
	return nil // its connections end with the process
}

// Yield lets the whole process run only when a CPU is otherwise idle.
func (*Clients) Yield(_ struct{}, _ *struct{}) error { return yield() }

// duplex is a connection of two pipes.
type duplex struct {
	io.Reader
	io.WriteCloser
}

// Opening says which clients there are to be.
type Opening struct {
	Addresses []string // of the front-ends, their own first
	Token     string
	Clients   int
	Return    time.Duration // see [Storm]
	Convs     []chat.ConvID
	Begin     time.Time // stamps count from here
}

// Open connects the clients. Each client knows all front-ends, and connects to its assigned one first.
func (s *Clients) Open(o Opening, _ *struct{}) error {
	s.begin = o.Begin
	s.waiting.Store(int64(o.Clients))
	return each(o.Clients, atOnce, func(i int) error { return s.open(o, i) })
}

func (s *Clients) open(o Opening, i int) error {
	cfg := client.DefaultConfig()
	lean(&cfg)
	cfg.InOrder = true
	if o.Return > 0 {
		cfg.BackoffMin, cfg.BackoffMax = o.Return, max(o.Return, cfg.BackoffMax)
	}
	others := o.Addresses[1:]
	at := i % max(1, len(others)) // they would all go to the same one
	c, err := client.Dial(s.ctx, slices.Concat(o.Addresses[:1], others[at:], others[:at]), client.StaticToken(o.Token), cfg)
	if err != nil {
		return err
	}
	one := &subscriber{Client: c, conv: i % len(o.Convs)}
	s.mu.Lock()
	s.clients = append(s.clients, one)
	s.mu.Unlock()
	sub, err := c.SubscribeFunc(o.Convs[one.conv], 1, func(e []chat.Entry) { s.deliver(one, e) })
	if err != nil {
		return err
	}
	return sub.Ready(s.ctx)
}

func (s *Clients) deliver(c *subscriber, entries []chat.Entry) {
	now := time.Since(s.begin)
	for i := range entries {
		e := &entries[i]
		if e.Seq != c.last+1 {
			s.gaps.Add(1)
		}
		c.last = e.Seq
		due, ok := stampOf(e)
		if !ok {
			continue
		}
		killed := time.Duration(s.killed.Load())
		if killed == 0 {
			s.before.record(now - due)
			continue
		}
		if s.own.Load() && due < killed {
			continue // it may have come before
		}
		s.after.record(now - due)
		if !c.back {
			c.back = true
			s.resumed.record(now - killed)
			s.waiting.Add(-1)
		}
	}
	c.seen.Store(uint64(c.last))
}

// Killing is the end of a front-end.
type Killing struct {
	At  time.Duration // from the begin
	Own bool          // it is that of these clients
}

// Kill begins the second part of the run.
func (s *Clients) Kill(k Killing, _ *struct{}) error {
	s.own.Store(k.Own)
	s.killed.Store(int64(k.At))
	return nil
}

// Waiting returns the number of clients that have not received any message sent after the kill.
func (s *Clients) Waiting(_ struct{}, n *int) error {
	*n = int(s.waiting.Load())
	return nil
}

// Seen is what the clients have seen.
type Seen struct {
	Before, After, Resumed Latency
	Gaps                   int64
	Behind                 int // clients without the newest entries
}

// End returns the results once every client has the latest entry of its conversation, or after a timeout.
func (s *Clients) End(newest []chat.Seq, seen *Seen) error {
	seen.Before, seen.After, seen.Resumed = s.before.latency(), s.after.latency(), s.resumed.latency()
	s.mu.Lock()
	defer s.mu.Unlock()
	settle(s.ctx, 100*time.Millisecond, func() bool {
		seen.Behind, seen.Gaps = 0, s.gaps.Load()
		for _, c := range s.clients {
			if chat.Seq(c.seen.Load()) < newest[c.conv] {
				seen.Behind++
			}
		}
		return seen.Behind == 0
	})
	return nil
}
