package sfu

import (
	"encoding/binary"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/pion/interceptor"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/sdp/v3"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	// unreportedPacketsMax is how many of the latest packets can be matched with feedback. It divides 65,536.
	unreportedPacketsMax = 2048
	// The shortest transit time is forgotten after one to two of these periods, because routes change and clocks drift.
	// Until then, a slower route looks like a queue, and pauses the video.
	baselinePeriod    = 10 * time.Second
	referenceTimeUnit = 64 * time.Millisecond
)

// link measures the path to a receiver with transport-wide feedback, in which the browser reports when each packet arrived. That reveals a
// growing queue within a fraction of a second and before packets are lost, whereas receiver reports on audio come only every five seconds.
type link struct {
	mu      sync.Mutex
	nextSeq uint16
	sent    [unreportedPacketsMax]sentPacket
	current linkSample

	// A transit time is an arrival on the browser's clock minus a departure on ours, so only the differences between two have a meaning.
	shortest, previousShortest time.Duration
	periodStart                int64 // 0 before the first arrival
}

type sentPacket struct {
	seq uint16
	at  int64 // 0 once the packet has been reported
}

// linkSample summarizes the feedback of one control interval.
type linkSample struct {
	received, lost int
	// delay is the least time that a received packet spent in queues. Unlike a mean, it ignores bursts such as a key frame.
	delay    time.Duration
	overflow bool // the receiver's queue in this process was full
}

// sample returns the feedback since the previous call.
func (l *link) sample() linkSample {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.current
	l.current = linkSample{}
	return s
}

func (l *link) addOverflow() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.current.overflow = true
}

// addPacket returns the transport-wide sequence number for a packet that leaves now.
func (l *link) addPacket() uint16 {
	l.mu.Lock()
	defer l.mu.Unlock()
	seq := l.nextSeq
	l.nextSeq++
	l.sent[seq%unreportedPacketsMax] = sentPacket{seq: seq, at: mono.Now()}
	return seq
}

func (l *link) addFeedback(feedback *rtcp.TransportLayerCC) {
	l.mu.Lock()
	defer l.mu.Unlock()
	arrival, deltas := time.Duration(feedback.ReferenceTime)*referenceTimeUnit, feedback.RecvDeltas
	seq := feedback.BaseSequenceNumber
	for symbol := range symbols(feedback) {
		received := symbol == rtcp.TypeTCCPacketReceivedSmallDelta || symbol == rtcp.TypeTCCPacketReceivedLargeDelta
		if received {
			if len(deltas) == 0 {
				return
			}
			arrival += time.Duration(deltas[0].Delta) * time.Microsecond
			deltas = deltas[1:]
		}
		if packet := &l.sent[seq%unreportedPacketsMax]; packet.seq == seq && packet.at != 0 {
			if received {
				l.addArrival(arrival - time.Duration(packet.at))
			} else {
				l.current.lost++
			}
			packet.at = 0
		}
		seq++
	}
}

// transitJumpMax exceeds any real queue. A larger change means that the browser's clock has wrapped around.
const transitJumpMax = time.Minute

func (l *link) addArrival(transit time.Duration) {
	switch {
	case l.periodStart == 0 || (transit-l.shortest).Abs() > transitJumpMax:
		l.periodStart, l.previousShortest, l.shortest = mono.Now(), transit, transit
	case mono.Since(l.periodStart) > baselinePeriod:
		l.periodStart, l.previousShortest, l.shortest = mono.Now(), l.shortest, transit
	}
	l.shortest = min(l.shortest, transit)
	delay := transit - min(l.shortest, l.previousShortest)
	if l.current.received == 0 || delay < l.current.delay {
		l.current.delay = delay
	}
	l.current.received++
}

// symbols yields the status of each packet that a feedback message covers.
func symbols(feedback *rtcp.TransportLayerCC) iter.Seq[uint16] {
	return func(yield func(uint16) bool) {
		left := min(int(feedback.PacketStatusCount), unreportedPacketsMax)
		emit := func(symbol uint16) bool {
			left--
			return left >= 0 && yield(symbol)
		}
		for _, chunk := range feedback.PacketChunks {
			switch chunk := chunk.(type) {
			case *rtcp.RunLengthChunk:
				for range chunk.RunLength {
					if !emit(chunk.PacketStatusSymbol) {
						return
					}
				}
			case *rtcp.StatusVectorChunk:
				for _, symbol := range chunk.SymbolList {
					if !emit(symbol) {
						return
					}
				}
			}
		}
	}
}

// sequencer is the interceptor that gives each outgoing packet its transport-wide sequence number.
type sequencer struct {
	interceptor.NoOp
	link *link
}

// NewInterceptor implements [interceptor.Factory]. A sequencer serves only one connection.
func (s *sequencer) NewInterceptor(string) (interceptor.Interceptor, error) { return s, nil }

// BindLocalStream implements [interceptor.Interceptor].
func (s *sequencer) BindLocalStream(info *interceptor.StreamInfo, next interceptor.RTPWriter) interceptor.RTPWriter {
	i := slices.IndexFunc(info.RTPHeaderExtensions, func(e interceptor.RTPHeaderExtension) bool { return e.URI == sdp.TransportCCURI })
	if i < 0 {
		return next
	}
	id := uint8(info.RTPHeaderExtensions[i].ID)
	return interceptor.RTPWriterFunc(func(header *rtp.Header, payload []byte, attributes interceptor.Attributes) (int, error) {
		numbered := *header // the original may be kept for retransmission
		numbered.Extension, numbered.Extensions = false, nil
		if err := numbered.SetExtension(id, binary.BigEndian.AppendUint16(nil, s.link.addPacket())); err != nil {
			return 0, err
		}
		return next.Write(&numbered, payload, attributes)
	})
}
