package sfu

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/service/calls/media"
)

const (
	// exitWait limits the closing of connections. If the parent has died, nobody kills a hung process, and it would keep the port.
	exitWait = 750 * time.Millisecond
	// queuedRequestsMax lets the process see the end of its input while a request hangs.
	queuedRequestsMax = 64
)

var errHung = errors.New("the media process did not close its connections in time")

// server holds the calls of this process.
type server struct {
	port      *port
	peerLimit int
	workers   sync.WaitGroup

	sentPackets, sentBytes, droppedPackets atomic.Uint64 // since the last report

	eventsMu sync.Mutex
	events   *json.Encoder

	mu    sync.Mutex // taken before the lock of a call
	calls map[string]*call
	peers map[uint64]*peer // includes those that are closing, which still use memory
}

// Serve listens for media on a UDP and TCP port, and executes the requests of [media.Process] until they end. It needs a process of its own,
// which must exit when Serve returns.
func Serve(listen string, requests io.Reader, events io.Writer) error {
	limitMemory(memlimit.Bytes())
	return newServer(media.PeerLimit(memlimit.Bytes()), events).serve(listen, requests)
}

func newServer(peerLimit int, events io.Writer) *server {
	return &server{peerLimit: peerLimit, events: json.NewEncoder(events), calls: make(map[string]*call), peers: make(map[uint64]*peer)}
}

func (s *server) serve(listen string, requests io.Reader) error {
	var err error
	if s.port, err = openPort(listen); err != nil {
		s.emit(media.Event{Kind: media.ListenFailed, Text: err.Error()})
		return err
	}
	s.emit(media.Event{Kind: media.Listening, Text: s.port.local.String()})

	ctx, stop := context.WithCancel(context.Background())
	s.workers.Go(func() {
		for range mono.Ticks(ctx, media.ReportInterval) {
			s.emit(media.Event{Kind: media.Report, Usage: s.usage()})
		}
	})
	queue := make(chan media.Request, queuedRequestsMax)
	s.workers.Go(func() {
		for request := range queue {
			if request.Offer != nil {
				s.connect(ctx, request.Peer, request.Offer)
			} else {
				s.disconnect(request.Peer)
			}
		}
	})
	readErr := media.ReadLines(requests, func(request media.Request) { queue <- request })
	close(queue)
	stop()
	return errors.Join(readErr, s.close())
}

// close waits for the workers, and closes the port. After [exitWait], it leaves both to the exit of the process.
func (s *server) close() error {
	closed := make(chan error, 1)
	go func() {
		s.workers.Wait()
		closed <- s.port.close()
	}()
	select {
	case err := <-closed:
		return err
	case <-time.After(exitWait):
		return errHung
	}
}

func (s *server) emit(event media.Event) {
	s.eventsMu.Lock()
	defer s.eventsMu.Unlock()
	_ = s.events.Encode(event) // fails only if the parent is gone, in which case the requests end too
}

// usage takes every lock, so that a deadlock in any call stops the reports and the parent restarts this process.
func (s *server) usage() media.Usage {
	s.mu.Lock()
	calls := slices.Collect(maps.Values(s.calls))
	s.mu.Unlock()
	u := media.Usage{Calls: len(calls), SentPackets: s.sentPackets.Swap(0), SentBytes: s.sentBytes.Swap(0), DroppedPackets: s.droppedPackets.Swap(0)}
	for _, c := range calls {
		u.Peers += c.size()
	}
	return u
}

// connect seats the peer before it returns, so that offers take effect in their order. The slower negotiation runs in the background.
func (s *server) connect(ctx context.Context, id uint64, offer *media.Offer) {
	sdp, err := checkOffer(offer)
	if err != nil {
		s.emit(media.Event{Kind: media.BadOffer, Peer: id, Text: err.Error()})
		return
	}
	p := newPeer(ctx, s, id, offer.Seat)
	if !s.add(p, offer.Call) {
		p.stop()
		s.emit(media.Event{Kind: media.Full, Peer: id})
		return
	}
	s.workers.Go(func() {
		if err := p.run(sdp, offer.Addresses); err != nil {
			s.emit(media.Event{Kind: media.BadOffer, Peer: id, Text: err.Error()})
		}
		s.remove(p, offer.Call)
		s.emit(media.Event{Kind: media.Closed, Peer: id})
	})
}

// closingPeersMax lets the participants on a full server reconnect, for which their old and new peers overlap.
const closingPeersMax = 2 * media.Seats

func (s *server) add(p *peer, name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.calls[name]
	if c == nil {
		c = &call{}
	}
	limit := s.peerLimit
	if c.isTaken(p.seat) {
		limit += closingPeersMax
	}
	if len(s.peers) >= limit {
		return false
	}
	s.calls[name], s.peers[p.id], p.call = c, p, c
	c.seat(p)
	return true
}

func (s *server) disconnect(id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.peers[id]; p != nil {
		p.call.unseat(p)
	}
}

func (s *server) remove(p *peer, name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.peers, p.id)
	if s.calls[name] == p.call && p.call.size() == 0 {
		delete(s.calls, name)
	}
}
