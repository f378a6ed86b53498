package media

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
)

// The errors of [Process.Connect] wrap one of these, or the context's error.
var (
	// ErrBadOffer means that repeating the offer cannot help.
	ErrBadOffer = errors.New("invalid offer")
	// ErrFull means that the process has reached its [PeerLimit].
	ErrFull = errors.New("the media process is full")
	// ErrUnavailable means that another offer may succeed.
	ErrUnavailable = errors.New("the media process is unavailable")
)

var restartPolicy = backoff.Policy{Min: 50 * time.Millisecond, Max: 5 * time.Second}

// stableAfter is how long a child must have run for its exit to count as a first failure.
const stableAfter = 30 * time.Second

// Config configures a [Process].
type Config struct {
	// Listen is the local HOST:PORT, for both UDP and TCP. Port 0 selects a free port.
	Listen string
	// Advertise is the HOST or HOST:PORT at which browsers reach that port. The host may be a name. Either part defaults to the local one, and a
	// wildcard address stands for the addresses of this machine.
	Advertise string
	Logger    *slog.Logger
}

// Stats describes a [Process]. Its counters include earlier children, and are up to [ReportInterval] old.
type Stats struct {
	Usage
	Restarts uint64
	// PID is the ID of the child, or 0 while there is none.
	PID int
}

// Process keeps one child running. It is safe for concurrent use.
type Process struct {
	log        *slog.Logger
	advertiser *advertiser
	local      netip.AddrPort
	stop       context.CancelFunc
	supervisor sync.WaitGroup

	mu    sync.Mutex
	child *child // nil between two children, and after Close
	stats Stats
}

// Start starts the child, and returns once it listens. The caller must call [Process.Close].
func Start(config Config) (*Process, error) {
	advertiser, err := newAdvertiser(config.Advertise)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	p := &Process{log: config.Logger, advertiser: advertiser, stop: stop}
	if p.log == nil {
		p.log = slog.New(slog.DiscardHandler)
	}
	first, err := startChild(ctx, config.Listen, p.addUsage)
	if err != nil {
		stop()
		return nil, err
	}
	p.local, p.child = first.local, first
	p.supervisor.Go(func() { p.supervise(ctx, first) })
	return p, nil
}

// supervise replaces each child that exits, until ctx ends.
func (p *Process) supervise(ctx context.Context, c *child) {
	for failures := 1; ; failures++ {
		started := time.Now()
		err := c.wait()
		p.setChild(nil)
		if ctx.Err() != nil {
			return
		}
		p.log.Error("the media process ended and will be restarted; calls reconnect automatically", "err", err)
		if time.Since(started) > stableAfter {
			failures = 1
		}
		for ; ; failures++ {
			if !mono.Sleep(ctx, restartPolicy.Delay(failures)) {
				return
			}
			c, err = startChild(ctx, p.local.String(), p.addUsage)
			if err == nil {
				break
			}
			if ctx.Err() == nil {
				p.log.Error("cannot restart the media process; this server hosts no calls until a retry succeeds", "err", err)
			}
		}
		p.setChild(c)
	}
}

func (p *Process) setChild(c *child) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.child = c
	p.stats.Calls, p.stats.Peers = 0, 0
	if c != nil {
		p.stats.Restarts++
	}
}

func (p *Process) addUsage(u Usage) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stats.Calls, p.stats.Peers = u.Calls, u.Peers
	p.stats.SentPackets += u.SentPackets
	p.stats.SentBytes += u.SentBytes
	p.stats.DroppedPackets += u.DroppedPackets
}

// Connect answers a browser's offer for a seat, and closes the seat's earlier peer. Peers with the same call receive each other's media.
// The context limits only the wait for the answer.
func (p *Process) Connect(ctx context.Context, call string, seat int, offer string) (*Peer, error) {
	if len(offer) > OfferBytesMax {
		return nil, fmt.Errorf("%w: it has %d bytes, and the limit is %d", ErrBadOffer, len(offer), OfferBytesMax)
	}
	addresses, err := p.advertiser.addresses(ctx, p.local)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	p.mu.Lock()
	c := p.child
	p.mu.Unlock()
	if c == nil {
		return nil, ErrUnavailable
	}
	return c.connect(ctx, &Offer{Call: call, Seat: seat, SDP: offer, Addresses: addresses})
}

// Addr returns the local address of the media port.
func (p *Process) Addr() netip.AddrPort { return p.local }

// Stats returns the current statistics.
func (p *Process) Stats() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	stats := p.stats
	if p.child != nil {
		stats.PID = p.child.cmd.Process.Pid
	}
	return stats
}

// Close ends the child and all peers, and waits until the port is free.
func (p *Process) Close() {
	p.stop()
	p.supervisor.Wait()
}
