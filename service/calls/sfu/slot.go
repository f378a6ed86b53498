package sfu

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
)

const (
	audioClockRate = 48_000
	videoClockRate = 90_000
)

// counters are the numbers in a packet that a decoder expects to be continuous.
type counters struct {
	seq       uint16
	timestamp uint32
	pictureID uint16
	baseIndex uint8
}

func (c counters) plus(d counters) counters {
	return counters{c.seq + d.seq, c.timestamp + d.timestamp, c.pictureID + d.pictureID, c.baseIndex + d.baseIndex}
}

func (c counters) minus(d counters) counters {
	return counters{c.seq - d.seq, c.timestamp - d.timestamp, c.pictureID - d.pictureID, c.baseIndex - d.baseIndex}
}

// slot is a stream to a peer, and pion's local track for it. To the browser it is one continuous stream, whichever source it shows.
type slot struct {
	index   int
	kind    webrtc.RTPCodecType
	binding atomic.Pointer[binding] // nil until pion has started the stream

	// The lock of the call guards the remaining fields.
	source   *source  // nil while the slot is paused
	offset   counters // from the source's numbers to the slot's
	oldest   uint16   // a packet before this one would reuse a number of the previous source
	newest   counters
	newestAt time.Time
}

// binding is what was negotiated for a slot.
type binding struct {
	stream      webrtc.TrackLocalWriter
	ssrc        uint32
	payloadType uint8 // Opus or VP8
	redType     uint8
	hasRED      bool
}

func newSlot(index int, kind webrtc.RTPCodecType) *slot {
	// SRTP loses track of a stream whose sequence number wraps around before a packet has arrived.
	return &slot{index: index, kind: kind, newest: counters{seq: rand.N[uint16](1 << 15), timestamp: rand.Uint32()}, newestAt: time.Now()}
}

// switchTo continues the stream with a source, beginning at the packet that has the given numbers.
func (s *slot) switchTo(from *source, first counters, now time.Time) {
	clockRate := int64(videoClockRate)
	if s.kind == webrtc.RTPCodecTypeAudio {
		clockRate = audioClockRate
	}
	pause := max(now.Sub(s.newestAt).Milliseconds(), shortestSwitchPause.Milliseconds())
	next := s.newest.plus(counters{seq: 1, timestamp: uint32(pause * clockRate / 1000), pictureID: 1, baseIndex: 1})
	s.source, s.offset, s.oldest = from, next.minus(first), next.seq
}

// shortestSwitchPause is the length of an audio frame, so that the first frame of a source does not overlap the last one of its predecessor.
const shortestSwitchPause = 20 * time.Millisecond

// translate returns the slot's numbers for a packet of its source, or false if the packet is from before the switch.
func (s *slot) translate(in counters, now time.Time) (counters, bool) {
	out := in.plus(s.offset)
	if int16(out.seq-s.oldest) < 0 {
		return counters{}, false
	}
	if int16(out.seq-s.newest.seq) > 0 {
		s.newest, s.newestAt = out, now
		if out.seq-s.oldest > reorderPacketsMax {
			s.oldest = out.seq - reorderPacketsMax
		}
	}
	return out, true
}

// outgoing is a packet in a receiver's queue.
type outgoing struct {
	stream  webrtc.TrackLocalWriter
	header  rtp.Header
	payload []byte
}

func (b *binding) packet(numbers counters, marker bool, payload []byte) outgoing {
	header := rtp.Header{Version: 2, Marker: marker, PayloadType: b.payloadType, SequenceNumber: numbers.seq, Timestamp: numbers.timestamp, SSRC: b.ssrc}
	if len(payload) == 0 { // padding is forwarded, because the receiver would ask for a missing sequence number
		header.Padding, header.PaddingSize = true, 1
	}
	return outgoing{stream: b.stream, header: header, payload: payload}
}

// audioPacket returns the packet for a frame, which repeats the earlier frames if the receiver has RED.
func (s *slot) audioPacket(from *source, earlier []audioFrame, frame audioFrame, now time.Time) (outgoing, bool) {
	b := s.binding.Load()
	if b == nil {
		return outgoing{}, false
	}
	in := counters{seq: frame.seq, timestamp: frame.timestamp}
	if s.source != from {
		s.switchTo(from, in, now)
	}
	numbers, ok := s.translate(in, now)
	packet := b.packet(numbers, false, frame.data)
	if b.hasRED && len(frame.data) > 0 {
		sinceSwitch := min(len(earlier), int(numbers.seq-s.oldest))
		packet.header.PayloadType, packet.payload = b.redType, packRED(b.payloadType, earlier[len(earlier)-sinceSwitch:], frame)
	}
	return packet, ok
}

// videoPacket returns the packet to forward, if any. The slot keeps showing its source until the wanted one sends a key frame.
func (s *slot) videoPacket(from, wanted *source, packet *rtp.Packet, d vp8Descriptor, now time.Time) (outgoing, bool) {
	b := s.binding.Load()
	if b == nil || wanted == nil {
		s.source = nil
		return outgoing{}, false
	}
	in := counters{seq: packet.SequenceNumber, timestamp: packet.Timestamp, pictureID: d.pictureID, baseIndex: d.baseIndex}
	if from == wanted && from != s.source {
		if d.startsKeyFrame {
			s.switchTo(from, in, now)
		} else {
			from.requestKeyFrame(now)
		}
	}
	if from != s.source {
		return outgoing{}, false
	}
	if len(packet.Payload) == 0 { // padding belongs to no picture
		last := s.newest.minus(s.offset)
		in.pictureID, in.baseIndex = last.pictureID, last.baseIndex
	}
	numbers, ok := s.translate(in, now)
	return b.packet(numbers, packet.Marker, d.renumber(packet.Payload, numbers.pictureID, numbers.baseIndex)), ok
}

// Bind implements [webrtc.TrackLocal].
func (s *slot) Bind(track webrtc.TrackLocalContext) (webrtc.RTPCodecParameters, error) {
	mimeType := webrtc.MimeTypeVP8
	if s.kind == webrtc.RTPCodecTypeAudio {
		mimeType = webrtc.MimeTypeOpus
	}
	codec, ok := findCodec(track.CodecParameters(), mimeType)
	if !ok {
		return codec, fmt.Errorf("section %d must offer the codec %s", firstSlotSection+s.index, mimeType)
	}
	red, hasRED := findCodec(track.CodecParameters(), mimeTypeRED)
	s.binding.Store(&binding{
		stream: track.WriteStream(), ssrc: uint32(track.SSRC()), payloadType: uint8(codec.PayloadType), redType: uint8(red.PayloadType), hasRED: hasRED,
	})
	return codec, nil
}

// Unbind implements [webrtc.TrackLocal].
func (s *slot) Unbind(webrtc.TrackLocalContext) error {
	s.binding.Store(nil)
	return nil
}

// ID implements [webrtc.TrackLocal].
func (s *slot) ID() string { return "slot" + strconv.Itoa(s.index) }

// StreamID implements [webrtc.TrackLocal]. The two slots of a seat share it, which makes a browser synchronize them.
func (s *slot) StreamID() string { return "seat" + strconv.Itoa(s.index/2) }

// RID implements [webrtc.TrackLocal].
func (s *slot) RID() string { return "" }

// Kind implements [webrtc.TrackLocal].
func (s *slot) Kind() webrtc.RTPCodecType { return s.kind }
