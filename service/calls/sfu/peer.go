package sfu

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"

	"github.com/chatnode/chatnode/service/calls/media"
)

const (
	audioQueuePackets = 256 // half a second of a full call
	videoQueuePackets = 512 // a key frame of every stream
	packetBytesMax    = 1500
)

// peer is the connection of one browser.
type peer struct {
	server *server
	call   *call
	id     uint64
	seat   int
	ctx    context.Context // ends when the peer loses its seat or its connection
	stop   context.CancelFunc

	conn    *webrtc.PeerConnection
	link    link
	slots   [slotCount]*slot
	workers sync.WaitGroup
	stateMu sync.Mutex // keeps the events about the connection in order

	// The writer empties these.
	audioQueue, videoQueue chan outgoing
	keyFrameRequests       chan uint32 // the SSRCs of this peer's sources

	// The lock of the call guards the remaining fields.
	connected bool
	sources   [sourceKinds]*source
	state     clientState
	share     uint64 // orders the peers by when they started to share a screen
	quality   quality
}

func newPeer(ctx context.Context, s *server, id uint64, seat int) *peer {
	p := &peer{
		server: s, id: id, seat: seat, quality: initialQuality,
		audioQueue: make(chan outgoing, audioQueuePackets), videoQueue: make(chan outgoing, videoQueuePackets),
		keyFrameRequests: make(chan uint32, sourceKinds),
	}
	p.ctx, p.stop = context.WithCancel(ctx)
	for i := range p.slots {
		kind, _ := expectedSection(firstSlotSection + i)
		p.slots[i] = newSlot(i, webrtc.NewRTPCodecType(kind))
	}
	return p
}

// run answers the offer and serves the peer until it ends. It returns an error only if the offer cannot be answered.
func (p *peer) run(offer string, addresses []netip.AddrPort) (err error) {
	defer p.close()
	if p.conn, err = newConnection(p.server.port.settings, &p.link); err != nil {
		return err
	}
	p.conn.OnConnectionStateChange(func(webrtc.PeerConnectionState) { p.stateChanged() })
	p.conn.OnTrack(p.receive)
	channel, err := p.openControl()
	if err != nil {
		return err
	}
	gathered := webrtc.GatheringCompletePromise(p.conn)
	if err := p.negotiate(offer); err != nil {
		return err
	}
	select {
	case <-gathered: // the shared port now accepts this peer's ICE checks
	case <-p.ctx.Done():
		return nil
	}
	p.server.emit(media.Event{Kind: media.Answered, Peer: p.id, Text: advertise(p.conn.LocalDescription().SDP, addresses)})
	p.workers.Go(p.write)
	p.control(channel)
	return nil
}

func (p *peer) close() {
	p.call.unseat(p)
	if p.conn != nil {
		_ = p.conn.GracefulClose() // fails only for a connection that is already broken
	}
	p.workers.Wait()
}

func (p *peer) negotiate(offer string) error {
	if err := p.conn.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeOffer, SDP: offer}); err != nil {
		return err
	}
	sections := p.conn.GetTransceivers()
	if len(sections) != mediaSections || sections[microphoneSection].Receiver() == nil {
		return errors.New("each section must have its own mid and one direction")
	}
	if err := preferRED(sections[microphoneSection]); err != nil {
		return err
	}
	for i, s := range p.slots {
		// Only AddTrack connects a sender to the interceptors, without which it would silently not retransmit. It takes the first free section.
		sender, err := p.conn.AddTrack(s)
		if err != nil {
			return err
		}
		if sections[firstSlotSection+i].Sender() != sender {
			return fmt.Errorf("section %d cannot receive %s", firstSlotSection+i, s.kind)
		}
		p.workers.Go(func() { p.readFeedback(s, sender) })
	}
	answer, err := p.conn.CreateAnswer(nil)
	if err != nil {
		return err
	}
	return p.conn.SetLocalDescription(answer)
}

// stateChanged reads the state itself, because pion calls it from several goroutines in no particular order.
func (p *peer) stateChanged() {
	p.stateMu.Lock()
	defer p.stateMu.Unlock()
	switch p.conn.ConnectionState() {
	case webrtc.PeerConnectionStateConnected:
		p.call.setConnected(p, true)
		p.server.emit(media.Event{Kind: media.Connected, Peer: p.id})
	case webrtc.PeerConnectionStateDisconnected:
		p.call.setConnected(p, false)
		p.server.emit(media.Event{Kind: media.Disconnected, Peer: p.id})
	case webrtc.PeerConnectionStateFailed, webrtc.PeerConnectionStateClosed:
		p.stop()
	}
}

// receive forwards one stream of the browser. pion calls it in a goroutine of its own, and ends its reads when the connection closes.
func (p *peer) receive(track *webrtc.TrackRemote, receiver *webrtc.RTPReceiver) {
	kind, ok := kindOf(slices.Index(p.conn.GetTransceivers(), receiver.RTPTransceiver()), track.RID())
	if !ok {
		return
	}
	from := p.call.addSource(p, kind, uint32(track.SSRC()))
	if from == nil {
		return
	}
	var reports sync.WaitGroup
	defer reports.Wait()
	reports.Go(func() { drainReports(track, receiver) })
	buffer := make([]byte, packetBytesMax)
	for {
		n, _, err := track.Read(buffer)
		if err != nil && !errors.Is(err, webrtc.ErrCodecNotFound) {
			return
		}
		var packet rtp.Packet
		if err != nil || packet.Unmarshal(buffer[:n]) != nil {
			continue
		}
		if kind != microphone {
			p.call.forwardVideo(from, &packet)
			continue
		}
		frames := []audioFrame{{seq: packet.SequenceNumber, timestamp: packet.Timestamp, data: slices.Clone(packet.Payload)}}
		if strings.EqualFold(track.Codec().MimeType, mimeTypeRED) && len(packet.Payload) > 0 {
			frames = unpackRED(frames[0])
		}
		p.call.forwardAudio(from, frames, len(packet.Payload))
	}
}

func kindOf(section int, rid string) (sourceKind, bool) {
	switch {
	case section == microphoneSection:
		return microphone, true
	case section == screenSection:
		return screen, true
	case section != cameraSection:
		return 0, false
	case rid == smallLayerID || rid == "": // a camera in only one size is for everybody
		return smallCamera, true
	}
	return largeCamera, true
}

// drainReports lets the interceptors see the sender's reports, from which the browser gets its round-trip time.
func drainReports(track *webrtc.TrackRemote, receiver *webrtc.RTPReceiver) {
	buffer := make([]byte, packetBytesMax)
	for err := error(nil); err == nil; {
		if rid := track.RID(); rid != "" {
			_, _, err = receiver.ReadSimulcast(buffer, rid)
		} else {
			_, _, err = receiver.Read(buffer)
		}
	}
}

// readFeedback handles the browser's reports about a slot. Reading them also makes pion retransmit.
func (p *peer) readFeedback(s *slot, sender *webrtc.RTPSender) {
	for {
		packets, _, err := sender.ReadRTCP()
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrClosedPipe) || p.ctx.Err() != nil {
			return
		}
		for _, packet := range packets { // none if the report was malformed
			switch packet := packet.(type) {
			case *rtcp.PictureLossIndication, *rtcp.FullIntraRequest:
				if s.kind == webrtc.RTPCodecTypeVideo {
					p.call.requestKeyFrame(s)
				}
			case *rtcp.TransportLayerCC:
				p.link.addFeedback(packet)
			}
		}
	}
}

// enqueue never blocks. A receiver that is too slow loses the packet.
func (p *peer) enqueue(queue chan<- outgoing, packet outgoing) {
	select {
	case queue <- packet:
	default:
		p.server.droppedPackets.Add(1)
		p.link.addOverflow()
	}
}

// write sends the queued packets, audio first. It ignores errors, because a broken connection shows in the connection's state.
func (p *peer) write() {
	for p.ctx.Err() == nil {
		var packet outgoing
		select {
		case packet = <-p.audioQueue:
		default:
			select {
			case packet = <-p.audioQueue:
			case packet = <-p.videoQueue:
			case ssrc := <-p.keyFrameRequests:
				_ = p.conn.WriteRTCP([]rtcp.Packet{&rtcp.PictureLossIndication{MediaSSRC: ssrc}})
				continue
			case <-p.ctx.Done():
				return
			}
		}
		_, _ = packet.stream.WriteRTP(&packet.header, packet.payload)
		p.server.sentPackets.Add(1)
		p.server.sentBytes.Add(uint64(len(packet.payload)))
	}
}
