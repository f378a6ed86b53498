package sfu

import (
	"time"

	"golang.org/x/time/rate"
)

// sourceKind is one of the four streams that a peer can send.
type sourceKind int

const (
	microphone sourceKind = iota
	smallCamera
	largeCamera
	screen
	sourceKinds
)

// bitsPerSecondMax is well above what the SDK asks a browser to send, because encoders overshoot.
var bitsPerSecondMax = [sourceKinds]int{microphone: 256_000, smallCamera: 500_000, largeCamera: 2_000_000, screen: 3_000_000}

const (
	// burstSeconds lets a key frame, or the packets that a brief outage has held back, exceed the bitrate.
	burstSeconds = 2
	// packetCostBytesMin makes the limit on the bitrate also limit the number of packets.
	packetCostBytesMin = 200
	// A browser silently stops the large camera when its uplink or processor is too slow. After this time, receivers get the small one.
	sourceIdleAfter = time.Second
	// keyFrameInterval keeps the receivers from making a sender send nothing but key frames.
	keyFrameInterval = 500 * time.Millisecond
	// reorderPacketsMax is how far behind the newest packet another one is still of use. It divides 65,536.
	reorderPacketsMax = 1024
)

// source is a stream from a peer. The lock of the call guards its fields.
type source struct {
	owner *peer
	kind  sourceKind
	ssrc  uint32
	limit *rate.Limiter

	lastPacket, lastKeyFrameRequest time.Time
	seen                            seenPackets
	recent                          []audioFrame // the latest consecutive frames of a microphone, oldest first
}

func newSource(owner *peer, kind sourceKind, ssrc uint32) *source {
	bytesPerSecond := bitsPerSecondMax[kind] / 8
	return &source{owner: owner, kind: kind, ssrc: ssrc, limit: rate.NewLimiter(rate.Limit(bytesPerSecond), burstSeconds*bytesPerSecond)}
}

func (s *source) withinLimit(now time.Time, bytes int) bool {
	return s.limit.AllowN(now, max(bytes, packetCostBytesMin))
}

func (s *source) isLive(now time.Time) bool {
	return s != nil && now.Sub(s.lastPacket) < sourceIdleAfter
}

func (s *source) requestKeyFrame(now time.Time) {
	if now.Sub(s.lastKeyFrameRequest) < keyFrameInterval {
		return
	}
	s.lastKeyFrameRequest = now
	select {
	case s.owner.keyFrameRequests <- s.ssrc:
	default: // the receiver that needs it asks again
	}
}

// remember returns the frames that directly precede a frame, as far as they are known.
func (s *source) remember(frame audioFrame) (earlier []audioFrame) {
	if n := len(s.recent); n > 0 {
		switch distance := int16(frame.seq - s.recent[n-1].seq); {
		case distance < 0:
			return nil
		case distance == 1:
			earlier = s.recent[max(0, n-redundancyMax):]
		}
	}
	s.recent = append(earlier, frame)
	return earlier
}

// seenPackets finds duplicates. These are common: RED repeats frames, and browsers probe their uplink with retransmissions.
type seenPackets struct {
	started bool
	newest  uint16
	seen    [reorderPacketsMax]bool
}

// add reports whether the packet is neither a duplicate nor too old.
func (s *seenPackets) add(seq uint16) bool {
	if !s.started {
		s.started, s.newest = true, seq
	}
	ahead := int(int16(seq - s.newest))
	if ahead <= -reorderPacketsMax {
		return false
	}
	for i := range min(ahead, reorderPacketsMax) {
		s.seen[(seq-uint16(i))%reorderPacketsMax] = false
	}
	if ahead > 0 {
		s.newest = seq
	}
	duplicate := s.seen[seq%reorderPacketsMax]
	s.seen[seq%reorderPacketsMax] = true
	return !duplicate
}
