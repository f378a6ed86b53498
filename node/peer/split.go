package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/tuning/rawio"
	"github.com/chatnode/chatnode/shard"
)

// Split divides the connections of the peer port between gRPC, the Raft
// transport, files, enrolment and tunnels. With TLS the protocol that the handshake agreed on decides
// ([ALPN], [ALPNRaft], [ALPNFiles], [ALPNEnrol]); without, the first byte: gRPC's
// connections begin with 'P', those of files with 'F', tunnels with 'T', and the Raft transport's with none of these.
// g is asked for each connection. l is closed when all five are.
func Split(l net.Listener, cfg Config, g Guard) (rpc, raft, files, enrol, tunnels net.Listener) {
	s := &splitter{l: l, cfg: cfg, guard: g, tokens: make(chan struct{}, cfg.HandshakesMax), open: 5}
	s.ctx, s.cancel = context.WithCancel(context.Background()) // ends with the listeners
	s.rpc = &part{s: s, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.raft = &part{s: s, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.files = &part{s: s, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.enrol = &part{s: s, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.tunnels = &part{s: s, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.wg.Go(s.accept)
	return s.rpc, s.raft, s.files, s.enrol, s.tunnels
}

// TLSDialer dials peer ports with TLS for one protocol of the port. conf is asked for
// each connection.
func TLSDialer(via network.Network, conf func() *tls.Config, protocol string) Dialer {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTime)
		defer cancel()
		raw, err := network.Dial(ctx, via, addr)
		if err != nil {
			return nil, err
		}
		own := speaking(conf(), protocol)
		if own.ServerName == "" {
			own.ServerName, _, _ = net.SplitHostPort(addr) // it was dialled
		}
		t := secure(tls.Client, raw, own)
		if err := t.HandshakeContext(ctx); err != nil {
			raw.Close() // the handshake's error says why
			return nil, err
		}
		return t, nil
	}
}

func speaking(conf *tls.Config, protocols ...string) *tls.Config {
	conf = conf.Clone()
	conf.NextProtos = protocols
	return conf
}

const dialTime = 5 * time.Second

type splitter struct {
	l         net.Listener
	cfg       Config
	guard     Guard
	rpc, raft *part
	files     *part
	enrol     *part
	tunnels   *part
	tokens    chan struct{}   // of running handshakes
	ctx       context.Context // ends handshakes with the listeners
	cancel    context.CancelFunc
	wg        sync.WaitGroup

	mu   sync.Mutex // guards open and err
	open int        // parts not closed
	err  error      // why accepting ended
}

func (s *splitter) accept() {
	retry := backoff.Policy{Min: 5 * time.Millisecond, Max: time.Second}
	for failures := 1; ; failures++ {
		c, err := s.l.Accept()
		if err != nil {
			if s.ctx.Err() == nil && !errors.Is(err, net.ErrClosed) && mono.Sleep(s.ctx, retry.Delay(failures)) {
				continue // the error may be temporary, such as "too many open files"
			}
			s.end(err)
			return
		}
		failures = 0
		select {
		case s.tokens <- struct{}{}:
			s.wg.Go(func() {
				defer func() { <-s.tokens }()
				s.handle(c)
			})
		case <-s.ctx.Done():
			c.Close() // nobody wants it any more
		}
	}
}

func (s *splitter) end(err error) {
	s.mu.Lock()
	s.err = err
	s.mu.Unlock()
	s.cancel()
}

// handle finds out what a connection is and hands it over.
func (s *splitter) handle(raw net.Conn) {
	// In the other order, this deadline could replace that of a cancellation.
	raw.SetDeadline(time.Now().Add(s.cfg.HandshakeTime))                          //nolint:errcheck // reading tells
	stop := context.AfterFunc(s.ctx, func() { raw.SetDeadline(time.Unix(1, 0)) }) //nolint:errcheck // a closed one needs none
	to, c, err := s.sort(raw)
	if err == nil && stop() {
		err = c.SetDeadline(time.Time{})
	} else if err == nil {
		err = net.ErrClosed
	}
	if err != nil {
		c.Close() // it is the other side's fault
		return
	}
	select {
	case to.conns <- c:
	case <-to.closed:
		c.Close() // nobody wants it any more
	case <-s.ctx.Done():
		c.Close() // nobody wants it any more
	}
}

// firstByteTLS begins a handshake.
const firstByteTLS = 0x16

var errProtocol = errors.New("unrecognized protocol on the peer port")

func (s *splitter) sort(c net.Conn) (*part, net.Conn, error) {
	if conf := s.guard.own(); conf != nil {
		t := secure(tls.Server, c, speaking(conf, ALPN, ALPNRaft, ALPNFiles, alpnTunnel))
		to, err := s.handshake(t)
		return to, t, err
	}
	p := &peeked{Conn: c, socket: rawio.Of(c), held: true}
	if _, err := c.Read(p.first[:]); err != nil {
		return nil, c, err
	}
	if p.first[0] == firstByteTLS {
		conf := s.guard.server()
		if conf == nil {
			return nil, c, errProtocol
		}
		t := secure(tls.Server, p, conf)
		to, err := s.handshake(t)
		if err == nil && to != s.enrol {
			s.guard.track(c, certificateOf(t))
		}
		return to, t, err
	}
	if s.guard.mode() == shard.TLSRequired {
		return nil, c, errProtocol
	}
	s.guard.track(c, nil)
	switch p.first[0] {
	case firstByteFiles:
		return s.files, c, nil
	case firstByteTunnel:
		return s.tunnels, c, nil
	case 'P':
		return s.rpc, p, nil
	}
	return s.raft, p, nil
}

func (s *splitter) handshake(t secured) (*part, error) {
	if err := t.HandshakeContext(s.ctx); err != nil {
		return nil, err
	}
	switch t.ConnectionState().NegotiatedProtocol {
	case ALPN:
		return s.rpc, nil
	case ALPNFiles:
		return s.files, nil
	case alpnTunnel:
		return s.tunnels, nil
	case ALPNEnrol:
		return s.enrol, nil
	case ALPNRaft:
		if ofFrontend(t) {
			return nil, errFrontend()
		}
		return s.raft, nil
	}
	return nil, errProtocol
}

// peeked is a connection whose first byte was read.
type peeked struct {
	net.Conn
	socket io.ReadWriter // reads and writes Conn
	first  [1]byte
	held   bool
}

// NetConn is the connection below.
func (p *peeked) NetConn() net.Conn { return p.Conn }

// Read gives the first byte, then what follows.
func (p *peeked) Read(b []byte) (int, error) {
	if p.held && len(b) > 0 {
		p.held = false
		b[0] = p.first[0]
		return 1, nil
	}
	return p.socket.Read(b)
}

// Write implements [net.Conn].
func (p *peeked) Write(b []byte) (int, error) { return p.socket.Write(b) }

// part is the listener of one protocol.
type part struct {
	s      *splitter
	conns  chan net.Conn
	once   sync.Once
	closed chan struct{}
}

// Accept implements net.Listener.
func (p *part) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	case <-p.s.ctx.Done():
		p.s.mu.Lock()
		defer p.s.mu.Unlock()
		if p.s.err != nil {
			return nil, p.s.err
		}
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. The last of them closes the port and
// waits.
func (p *part) Close() (err error) {
	last := false
	p.once.Do(func() {
		close(p.closed)
		p.s.mu.Lock()
		p.s.open--
		last = p.s.open == 0
		p.s.mu.Unlock()
	})
	if last {
		p.s.cancel()
		err = p.s.l.Close()
		p.s.wg.Wait()
	}
	return err
}

// Addr implements net.Listener.
func (p *part) Addr() net.Addr { return p.s.l.Addr() }
