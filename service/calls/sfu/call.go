package sfu

import (
	"iter"
	"sync"
	"time"

	"github.com/pion/rtp"

	"github.com/chatnode/chatnode/service/calls/media"
)

// largeCamerasMax is how many cameras a receiver can get in the large size. With more, or with a shared screen, its tiles are small anyway.
const largeCamerasMax = 3

// call decides who receives what. Its lock also guards the sources and slots of its peers.
type call struct {
	mu     sync.Mutex
	seats  [media.Seats]*peer
	shares uint64 // counts the times that someone has started to share a screen
}

// seat makes p the peer of its seat, and ends the earlier one.
func (c *call) seat(p *peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if earlier := c.seats[p.seat]; earlier != nil {
		earlier.stop()
	}
	c.seats[p.seat] = p
}

// unseat ends a peer. From now on, it neither sends nor receives.
func (c *call) unseat(p *peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p.stop()
	if c.seats[p.seat] == p {
		c.seats[p.seat] = nil
	}
}

func (c *call) isTaken(seat int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.seats[seat] != nil
}

func (c *call) size() (peers int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.seats {
		if p != nil {
			peers++
		}
	}
	return peers
}

// connected yields the connected peers in the order of their seats. It requires the lock.
func (c *call) connected() iter.Seq[*peer] {
	return func(yield func(*peer) bool) {
		for _, p := range c.seats {
			if p == nil || !p.connected {
				continue
			}
			if !yield(p) {
				return
			}
		}
	}
}

// view is what a call shows at one moment.
type view struct {
	presenter *peer // the latest peer to have started sharing a screen, or nil
	cameras   int
}

func (c *call) view() view {
	var v view
	var latest uint64
	for p := range c.connected() {
		if p.state.Camera {
			v.cameras++
		}
		if p.state.Screen && p.share > latest {
			v.presenter, latest = p, p.share
		}
	}
	return v
}

// wanted returns the slot of a receiver that belongs to a video source, and the source that it should show, which may be nil.
func (v view) wanted(from *source, to *peer, now time.Time) (*slot, *source) {
	sender := from.owner
	if from.kind == screen {
		if v.presenter == nil || v.presenter == to || to.quality.video < videoScreen {
			return to.slots[screenSlot], nil
		}
		return to.slots[screenSlot], v.presenter.sources[screen]
	}
	s := to.slots[cameraSlot(sender.seat)]
	if !sender.state.Camera || to.quality.video < videoSmall {
		return s, nil
	}
	cameras := v.cameras
	if to.state.Camera {
		cameras--
	}
	small, large := sender.sources[smallCamera], sender.sources[largeCamera]
	hasRoom := to.quality.video == videoLarge && cameras <= largeCamerasMax && v.presenter == nil
	if hasRoom && large.isLive(now) {
		return s, large
	}
	return s, small
}

// admit reports whether a packet may be forwarded. It requires the lock.
func (c *call) admit(from *source, bytes int, now time.Time) bool {
	sender := from.owner
	if c.seats[sender.seat] != sender {
		return false
	}
	if !from.withinLimit(now, bytes) {
		sender.server.droppedPackets.Add(1)
		return false
	}
	from.lastPacket = now
	return true
}

// forwardAudio queues the frames of one packet for the other peers.
func (c *call) forwardAudio(from *source, frames []audioFrame, bytes int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if !c.admit(from, bytes, now) {
		return
	}
	sender := from.owner
	for i, frame := range frames {
		if !from.seen.add(frame.seq) {
			continue
		}
		// A recovered frame becomes a packet of its own, and so counts toward the limit.
		if recovered := i < len(frames)-1; recovered && !c.admit(from, 0, now) {
			continue
		}
		earlier := from.remember(frame)
		for to := range c.connected() {
			s := to.slots[audioSlot(sender.seat)]
			if to == sender || sender.state.Muted {
				s.source = nil
				continue
			}
			repeated := earlier[max(0, len(earlier)-to.quality.redundancy):]
			if packet, ok := s.audioPacket(from, repeated, frame, now); ok {
				to.enqueue(to.audioQueue, packet)
			}
		}
	}
}

// forwardVideo queues a packet for the peers that show its source, or should do so.
func (c *call) forwardVideo(from *source, in *rtp.Packet) {
	descriptor := parseVP8(in.Payload)
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if !from.seen.add(in.SequenceNumber) || !c.admit(from, len(in.Payload), now) {
		return
	}
	v := c.view()
	for to := range c.connected() {
		if to == from.owner {
			continue
		}
		s, wanted := v.wanted(from, to, now)
		if packet, ok := s.videoPacket(from, wanted, in, descriptor, now); ok {
			to.enqueue(to.videoQueue, packet)
		}
	}
}

// requestKeyFrame passes a receiver's request on to the source of its slot.
func (c *call) requestKeyFrame(s *slot) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.source != nil {
		s.source.requestKeyFrame(time.Now())
	}
}

// addSource returns nil if the peer already has a stream of that kind.
func (c *call) addSource(p *peer, kind sourceKind, ssrc uint32) *source {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.sources[kind] != nil {
		return nil
	}
	p.sources[kind] = newSource(p, kind, ssrc)
	return p.sources[kind]
}

func (c *call) setConnected(p *peer, connected bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p.connected = connected
	for _, s := range p.slots {
		s.source = nil // it has missed packets, so its video must resume with a key frame
	}
}
