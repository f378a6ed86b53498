package caller

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/sdp/v3"
	"github.com/pion/webrtc/v4"

	"github.com/chatnode/chatnode/internal/mono"
)

// Kind is one of the streams that a caller sends.
type Kind byte

// The kinds of streams.
const (
	Microphone Kind = iota
	SmallCamera
	LargeCamera
	Screen
	streamKinds
)

const (
	tick            = 20 * time.Millisecond // one audio frame
	ticksPerPicture = 3
	audioBytes      = 80
	audioSamples    = 960
	pictureSamples  = 5400
	videoBytes      = 900 // one packet per picture is 120 kbit/s
	descriptorBytes = 4
	// Each frame ends with a label: the caller's name, the kind of the stream, and the number of the packet.
	labelBytes = 6
)

var packetsPerPicture = [streamKinds]int{SmallCamera: 1, LargeCamera: 5, Screen: 5}

// PacketsPerSecond returns the rate at which a caller sends a stream, unless it lacks the CPU time.
func (k Kind) PacketsPerSecond() float64 {
	if k == Microphone {
		return 1 / tick.Seconds()
	}
	return float64(packetsPerPicture[k]) / (ticksPerPicture * tick).Seconds()
}

// stream belongs to the goroutine that sends, except for keyFrameWanted.
type stream struct {
	track          *webrtc.TrackLocalStaticRTP
	sender         *webrtc.RTPSender
	extensions     []webrtc.RTPHeaderExtensionParameter
	keyFrameWanted atomic.Bool
	packets        uint32
	pictures       uint32
}

func (c *Caller) addStreams() error {
	for kind := range streamKinds {
		codec, rid := vp8, map[Kind]string{SmallCamera: "s", LargeCamera: "l"}[kind]
		if kind == Microphone {
			codec = red
			if c.options.NoRED {
				codec = opus
			}
		}
		name := [...]string{"microphone", "camera", "camera", "screen"}[kind]
		track, err := webrtc.NewTrackLocalStaticRTP(codec, name, "caller", webrtc.WithRTPStreamID(rid))
		if err != nil {
			return err
		}
		s := &stream{track: track}
		if s.sender, err = c.addTrack(kind, track); err != nil {
			return err
		}
		c.streams[kind] = s
	}
	for _, s := range c.streams { // pion's readers race with the addition of a layer
		c.workers.Go(s.readFeedback)
	}
	return nil
}

func (c *Caller) addTrack(kind Kind, track webrtc.TrackLocal) (*webrtc.RTPSender, error) {
	if kind == LargeCamera {
		camera := c.streams[SmallCamera].sender
		err := camera.AddEncoding(track)
		return camera, err
	}
	section, err := c.conn.AddTransceiverFromTrack(track, webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionSendonly})
	if err != nil {
		return nil, err
	}
	return section.Sender(), nil
}

func (s *stream) readFeedback() {
	for {
		packets, _, err := s.sender.ReadSimulcastRTCP(s.track.RID())
		if err != nil {
			return
		}
		for _, packet := range packets {
			if _, ok := packet.(*rtcp.PictureLossIndication); ok {
				s.keyFrameWanted.Store(true)
			}
		}
	}
}

func (c *Caller) send(ctx context.Context) {
	ticks := 0
	for range mono.Ticks(ctx, tick) {
		if c.conn.ConnectionState() != webrtc.PeerConnectionStateConnected {
			continue
		}
		c.sendAudio()
		if ticks++; ticks%ticksPerPicture != 0 {
			continue
		}
		c.mu.Lock()
		state := c.state
		c.mu.Unlock()
		if state.Camera {
			c.sendPicture(SmallCamera)
			c.sendPicture(LargeCamera)
		}
		if state.Screen {
			c.sendPicture(Screen)
		}
	}
}

func (c *Caller) frame(kind Kind, number uint32, bytes int) []byte {
	return binary.BigEndian.AppendUint32(append(make([]byte, bytes-labelBytes, bytes), c.options.Name, byte(kind)), number)
}

func (c *Caller) sendAudio() {
	s := c.streams[Microphone]
	s.packets++
	var payload []byte
	if !c.options.NoRED { // like Chromium, repeat one frame
		payload = binary.BigEndian.AppendUint32(nil, (0x80|opusType)<<24|audioSamples<<10|audioBytes)
		payload = append(append(payload, opusType), c.frame(Microphone, s.packets-1, audioBytes)...)
	}
	payload = append(payload, c.frame(Microphone, s.packets, audioBytes)...)
	header := rtp.Header{Version: 2, SequenceNumber: uint16(s.packets), Timestamp: s.packets * audioSamples}
	_ = s.track.WriteRTP(&rtp.Packet{Header: header, Payload: payload}) // a failure shows at the receivers
}

// sendPicture sends a key frame only on request, so that a receiver gets none unless the forwarding unit asks.
func (c *Caller) sendPicture(kind Kind) {
	s := c.streams[kind]
	s.pictures++
	key := s.keyFrameWanted.Swap(false)
	pictureID := uint16(s.pictures) + 1000*uint16(kind) // each stream has its own numbers, as in a browser
	for i := range packetsPerPicture[kind] {
		s.packets++
		payload := c.frame(kind, s.packets, videoBytes)
		payload[0], payload[1] = 0x80, 0x80 // a descriptor with a long picture ID
		binary.BigEndian.PutUint16(payload[2:], 0x8000|pictureID)
		if i == 0 {
			payload[0] |= 0x10
		}
		if !key {
			payload[descriptorBytes] = 1
		}
		header := rtp.Header{Version: 2, Marker: i == packetsPerPicture[kind]-1, SequenceNumber: uint16(s.packets), Timestamp: s.pictures * pictureSamples}
		s.identify(&header)
		_ = s.track.WriteRTP(&rtp.Packet{Header: header, Payload: payload}) // a failure shows at the receivers
	}
}

// identify names the section and the layer of a camera's packet, which pion leaves to the application.
func (s *stream) identify(header *rtp.Header) {
	if s.track.RID() == "" {
		return
	}
	values := map[string]string{sdp.SDESMidURI: "1", sdp.SDESRTPStreamIDURI: s.track.RID()}
	if s.extensions == nil {
		s.extensions = s.sender.GetParameters().HeaderExtensions
	}
	for _, extension := range s.extensions {
		if value, ok := values[extension.URI]; ok {
			_ = header.SetExtension(uint8(extension.ID), []byte(value)) // fails only for a value that is too long
		}
	}
}
