package transport

import (
	"bufio"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

var errUnreachable = chat.E("raft transport", chat.Unavailable, "no connection to the peer", nil)

// call waits for the answer to one request. Exactly one of the methods is
// called, once, from a read loop or from who ends the connection; neither may
// block.
type call interface {
	answer(k kind, payload []byte)
	fail(err error)
}

// peer is the outbound side to one node: a connection that is kept while it is
// asked for, and the requests that wait for answers on it.
type peer struct {
	hub *Hub
	id  shard.NodeID

	unprobed atomic.Bool // no dial has begun since a connection broke
	delay    peakDelay

	mu        sync.Mutex // guards what follows
	link      *link
	calls     map[uint64]call
	nextReq   uint64
	beats     []beat        // heartbeats that wait for the tick
	up        chan struct{} // closed when a connection comes up; then replaced
	kick      wake.Signal   // shortens the wait before the next dial
	running   bool
	wanted    time.Time // last demand for a connection
	suspected time.Time // a connection broke
	settled   int64     // when the connection last owed no answer, as mono.Now
	reported  time.Time // last told dead
	boot      uint64    // the peer's process, as it greeted
	refusal   string    // last logged, so that it is logged once
}

func newPeer(h *Hub, id shard.NodeID) *peer {
	return &peer{hub: h, id: id, calls: make(map[uint64]call), up: make(chan struct{}), kick: wake.New(), settled: mono.Now()}
}

func (p *peer) connected() bool { return p.current() != nil }

// demand asks for a connection; the returned channel is closed when one is up.
// now says whether one is up already.
func (p *peer) demand() (up <-chan struct{}, now bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.demandLocked()
	return p.up, p.link != nil
}

func (p *peer) demandLocked() {
	if p.link != nil {
		return
	}
	p.wanted = time.Now()
	if !p.running {
		p.running = p.hub.spawn(p.run)
	}
}

// current returns the connection, or nil.
func (p *peer) current() *link {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.link
}

// start sends a request whose answer goes to c. On an error c was not and will not be called.
func (p *peer) start(k kind, g shard.GroupID, c call, urgent bool, enc func([]byte) []byte) error {
	return p.startOn(p.current(), k, g, c, urgent, enc)
}

// startOn is like start, but fails unless l is still the connection.
func (p *peer) startOn(l *link, k kind, g shard.GroupID, c call, urgent bool, enc func([]byte) []byte) error {
	p.mu.Lock()
	if l == nil || l != p.link {
		p.demandLocked()
		p.mu.Unlock()
		return errUnreachable
	}
	p.nextReq++
	req := p.nextReq
	p.calls[req] = c
	p.mu.Unlock()
	err := l.send(k, g, req, urgent, enc)
	if err == nil {
		return nil
	}
	p.mu.Lock()
	_, mine := p.calls[req]
	delete(p.calls, req)
	p.mu.Unlock()
	if !mine {
		return nil // the end of the connection has told c
	}
	return err
}

// forget drops a call whose caller no longer waits.
func (p *peer) forget(c call) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for req, have := range p.calls {
		if have == c {
			delete(p.calls, req)
		}
	}
}

var redialBackoff = backoff.Policy{Min: 2 * time.Millisecond, Max: 250 * time.Millisecond}

// run keeps a connection while there is demand for one.
func (p *peer) run() {
	failures := 1
	for p.hub.ctx.Err() == nil {
		first := p.unprobed.Swap(false)
		r, release, err := p.connect(dialBackoff(failures))
		if err == nil {
			failures = 1
			p.drop(p.read(r))
			release()
			p.suspect()
			continue
		}
		p.refused(err, first)
		if !p.stillWanted() {
			return
		}
		t := time.NewTimer(redialBackoff.Delay(failures))
		select {
		case <-p.hub.ctx.Done():
		case <-p.kick:
			failures = 1
		case <-t.C:
			failures++
		}
		t.Stop()
	}
	p.mu.Lock()
	p.running = false
	p.mu.Unlock()
}

func (p *peer) stillWanted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = time.Since(p.wanted) < demandFor
	return p.running
}

// connect dials and greets, and makes the connection the peer's.
func (p *peer) connect(timeout time.Duration) (_ io.Reader, release func() bool, _ error) {
	conn, err := p.hub.dial(p.hub.ctx, p.id, timeout)
	if err != nil {
		return nil, nil, err
	}
	boot, release, err := p.hub.handshake(p.hub.ctx, conn, p.id, purposeMessages)
	if err != nil {
		_ = conn.Close() // the handshake's error counts
		return nil, nil, err
	}
	p.greeted(boot)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.link = newLink(conn, p.hub.tick)
	p.refusal = ""
	close(p.up)
	p.up = make(chan struct{})
	if p.hub.ctx.Err() != nil {
		p.link.fail(errLinkClosed)
	}
	return bufio.NewReaderSize(conn, readBufferBytes), release, nil
}

// read hands answers to their calls until the connection ends.
func (p *peer) read(r io.Reader) error {
	l := p.current()
	if l == nil {
		return errLinkClosed
	}
	fr := frameReader{r: r}
	for {
		f, err := fr.next()
		if err != nil {
			return err
		}
		l.recv.Store(mono.Now())
		if f.kind == kindBeatsResp {
			if err := p.answerBeats(f); err != nil {
				return err
			}
			continue
		}
		p.mu.Lock()
		c := p.calls[f.req]
		delete(p.calls, f.req)
		p.mu.Unlock()
		if c != nil {
			c.answer(f.kind, f.payload)
		}
	}
}

// drop ends the connection and fails what waits on it.
func (p *peer) drop(err error) {
	p.mu.Lock()
	l, calls, beats := p.link, p.calls, p.beats
	p.link, p.calls, p.beats = nil, make(map[uint64]call), nil
	p.mu.Unlock()
	if l == nil {
		return
	}
	l.fail(err)
	<-l.done
	for _, c := range calls {
		c.fail(err)
	}
	for _, b := range beats {
		b.call.fail(err)
	}
}

// checkStall ends a connection that owes an answer and has been silent. It probes the peer first, because the answer may be waiting for a
// slow disk.
func (p *peer) checkStall(limit time.Duration) {
	p.mu.Lock()
	if len(p.calls) == 0 {
		p.settled = mono.Now() // silence counts from the next request
	}
	l, settled := p.link, p.settled
	p.mu.Unlock()
	if l == nil {
		return
	}
	switch silent := mono.Since(max(l.recv.Load(), settled)); {
	case silent > limit+p.slack():
		l.fail(errors.New("timed out waiting for data from the peer"))
	case silent > limit/4:
		p.probe(l, 0)
	}
}

// suspect notes that a connection to or from the peer broke, and dials: what
// the dial meets tells a dead process from a broken path.
func (p *peer) suspect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.suspected = time.Now()
	p.unprobed.Store(true)
	p.demandLocked()
	p.kick.Notify()
}

// refused looks at a failed dial. The first one after a broken connection counts however late
// a busy machine has made it.
func (p *peer) refused(err error, first bool) {
	p.mu.Lock()
	fresh := first || time.Since(p.suspected) < suspectFor
	text := network.Fault(err)
	logIt := text != p.refusal && p.hub.ctx.Err() == nil
	p.refusal = text
	p.mu.Unlock()
	if logIt {
		// Do not reword this message: the admin console of released versions matches it.
		p.hub.log.Warn("cannot connect to a peer", "peer", string(p.id), "err", err)
	}
	if fresh && errors.Is(err, syscall.ECONNREFUSED) {
		p.dead()
	}
}

// greeted notes which process the peer is; another one than before means that
// the one before has ended.
func (p *peer) greeted(boot uint64) {
	p.mu.Lock()
	replaced := p.boot != 0 && p.boot != boot
	p.boot = boot
	if replaced && p.link == nil {
		p.kick.Notify() // it is back: dial now
	}
	p.mu.Unlock()
	if replaced {
		p.dead()
	}
}

func (p *peer) dead() {
	p.mu.Lock()
	tell := p.hub.cfg.OnDead != nil && p.hub.ctx.Err() == nil && time.Since(p.reported) >= deadEvery
	if tell {
		p.reported = time.Now()
	}
	p.mu.Unlock()
	if tell {
		p.hub.cfg.OnDead(p.id)
	}
}
