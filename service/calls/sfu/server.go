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

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/calls/media"
)

// server holds the calls of this process.
type server struct {
	port    *port
	workers sync.WaitGroup

	sentPackets, sentBytes, droppedPackets atomic.Uint64 // since the last report

	eventsMu sync.Mutex
	events   *json.Encoder

	mu    sync.Mutex // taken before the lock of a call
	calls map[string]*call
	peers map[uint64]*peer // includes those that are closing, which still use memory
}

// Serve listens for media on a UDP and TCP port, and executes the requests of [media.Process] until they end.
func Serve(listen string, requests io.Reader, events io.Writer) error {
	s := &server{events: json.NewEncoder(events), calls: make(map[string]*call), peers: make(map[uint64]*peer)}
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
	readErr := media.ReadLines(requests, func(request media.Request) {
		if request.Offer != nil {
			s.connect(ctx, request.Peer, request.Offer)
		} else {
			s.disconnect(request.Peer)
		}
	})
	stop()
	s.workers.Wait()
	return errors.Join(readErr, s.port.close())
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
	limit := media.PeersMax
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
