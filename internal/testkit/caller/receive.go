package caller

import (
	"encoding/binary"
	"slices"

	"github.com/pion/rtp"
	"github.com/pion/rtp/codecs"
	"github.com/pion/webrtc/v4"
)

// Received describes what has arrived in a slot.
type Received struct {
	// Packets counts the packets without duplicates.
	Packets int
	// Contiguous counts them from the first one up to the first gap in the sequence numbers. A frame that RED repeats does not fill a gap.
	Contiguous int
	// Name, Kind and Number are those that the sender gave the latest packet.
	Name   byte
	Kind   Kind
	Number uint32
	// RED is whether the latest packet has that format, and Repeated is how many of the directly preceding frames it correctly repeats.
	RED      bool
	Repeated int
	// Undecodable counts the video packets that start a source without a key frame, or whose picture ID or timestamp is not continuous.
	Undecodable int
}

// pendingPacketsMax limits the memory for the packets after a gap that is never filled.
const pendingPacketsMax = 4096

type reception struct {
	Received
	next    uint16 // the first missing sequence number
	pending map[uint16]bool

	seq, pictureID uint16 // of the latest packet
	timestamp      uint32
}

// Received returns the current state of a slot.
func (c *Caller) Received(slot int) Received {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.received[slot].Received
}

func (c *Caller) addSlots() error {
	var receivers []*webrtc.RTPReceiver
	for slot := range c.received {
		kind := webrtc.RTPCodecTypeVideo
		if slot%2 == 0 && slot != ScreenSlot {
			kind = webrtc.RTPCodecTypeAudio
		}
		section, err := c.conn.AddTransceiverFromKind(kind, webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionRecvonly})
		if err != nil {
			return err
		}
		receivers = append(receivers, section.Receiver())
	}
	c.conn.OnTrack(func(track *webrtc.TrackRemote, receiver *webrtc.RTPReceiver) {
		r := &c.received[slices.Index(receivers, receiver)]
		buffer := make([]byte, 1500)
		for {
			n, _, err := track.Read(buffer)
			if err != nil {
				return
			}
			var packet rtp.Packet
			if packet.Unmarshal(buffer[:n]) == nil && len(packet.Payload) > labelBytes {
				c.mu.Lock()
				r.add(&packet)
				c.mu.Unlock()
			}
		}
	})
	return nil
}

func (r *reception) add(packet *rtp.Packet) {
	seq, first := packet.SequenceNumber, r.Packets == 0
	if first {
		r.next, r.pending = seq, make(map[uint16]bool)
	}
	stuck := len(r.pending) >= pendingPacketsMax
	if !stuck {
		if int16(seq-r.next) < 0 || r.pending[seq] {
			return
		}
		r.pending[seq] = true
	}
	r.Packets++
	for ; !stuck && r.pending[r.next]; r.next++ {
		delete(r.pending, r.next)
		r.Contiguous++
	}
	if !first && int16(seq-r.seq) < 0 {
		return
	}
	name, kind, number := label(packet.Payload)
	if kind != Microphone {
		switched := first || name != r.Name || kind != r.Kind
		r.checkPicture(packet, switched, !first && seq == r.seq+1)
	}
	r.seq, r.timestamp, r.Name, r.Kind, r.Number = seq, packet.Timestamp, name, kind, number
	r.RED, r.Repeated = packet.PayloadType == redType, 0
	if r.RED {
		r.Repeated = repeatedFrames(packet.Payload, number)
	}
}

func label(frame []byte) (name byte, kind Kind, number uint32) {
	end := frame[len(frame)-labelBytes:]
	return end[0], Kind(end[1]), binary.BigEndian.Uint32(end[2:])
}

func (r *reception) checkPicture(packet *rtp.Packet, switched, consecutive bool) {
	var picture codecs.VP8Packet
	frame, err := picture.Unmarshal(packet.Payload)
	if err != nil {
		r.Undecodable++
		return
	}
	key := picture.S == 1 && frame[0]&1 == 0
	continuous := (picture.PictureID-r.pictureID)&0x7fff == uint16(picture.S) && int32(packet.Timestamp-r.timestamp) >= int32(picture.S)
	if switched && !key {
		r.Undecodable++
	}
	if consecutive && !continuous {
		r.Undecodable++
	}
	r.pictureID = picture.PictureID
}

// repeatedFrames returns 0 unless each block of a RED payload has the expected header and frame.
func repeatedFrames(payload []byte, number uint32) int {
	const blockBytes = 4 + audioBytes
	count := (len(payload) - 1 - audioBytes) / blockBytes
	for i := range count {
		age := uint32(count - i)
		_, _, repeated := label(payload[:4*count+1+(i+1)*audioBytes])
		if binary.BigEndian.Uint32(payload[4*i:]) != (0x80|opusType)<<24|age*audioSamples<<10|audioBytes || repeated != number-age {
			return 0
		}
	}
	return count
}
