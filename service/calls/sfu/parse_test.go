package sfu

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp/codecs"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/service/calls/media"
)

// FuzzRED checks that whatever can be unpacked survives packing, except for the earlier frames that do not fit.
func FuzzRED(f *testing.F) {
	f.Add([]byte{0xef, 0x0f, 0x00, 0x02, 0x6f, 1, 2, 3})
	f.Add([]byte{0xef, 0x0f, 0x00, 0x09, 0x6f, 1})
	f.Add([]byte{0x6f})
	f.Add([]byte{0xef})
	f.Fuzz(func(t *testing.T, payload []byte) {
		packet := audioFrame{seq: 1, timestamp: 500, data: payload}
		frames := unpackRED(packet)
		if frames == nil {
			return
		}
		last := len(frames) - 1
		packet.data = packRED(111, frames[:last], frames[last])
		again := unpackRED(packet)
		if len(again) == 0 || !reflect.DeepEqual(again, frames[len(frames)-len(again):]) {
			t.Fatalf("%v became %v", frames, again)
		}
		if len(payload) <= redPacketBytesMax && len(again) != len(frames) {
			t.Fatalf("only %d of %d frames were packed", len(again), len(frames))
		}
	})
}

// FuzzVP8 compares the parser with pion's, before and after renumbering.
func FuzzVP8(f *testing.F) {
	f.Add([]byte{0x90, 0xe0, 0x81, 0x02, 0x03, 0x40, 0x00, 0x09})
	f.Add([]byte{0x90, 0x80, 0x05, 0x01})
	f.Add([]byte{0x10, 0x00})
	f.Add([]byte{0x90, 0xe0, 0x81})
	f.Fuzz(func(t *testing.T, payload []byte) {
		d := parseVP8(payload)
		renumbered := d.renumber(payload, 77, 5)
		var before, after codecs.VP8Packet
		frame, err := before.Unmarshal(payload)
		if err != nil || len(frame) == 0 {
			if d != (vp8Descriptor{}) {
				t.Fatalf("a truncated payload gives %+v", d)
			}
			return
		}
		key := before.S == 1 && before.PID == 0 && frame[0]&1 == 0
		if d.startsKeyFrame != key || d.pictureID != before.PictureID || d.baseIndex != before.TL0PICIDX {
			t.Fatalf("got %+v, but pion reads %+v", d, before)
		}
		if sameFrame, err := after.Unmarshal(renumbered); err != nil || !bytes.Equal(frame, sameFrame) {
			t.Fatalf("renumbering changed the frame: %v", err)
		}
		if after.PictureID != 77*uint16(before.I) || after.TL0PICIDX != 5*before.L {
			t.Fatalf("renumbering gives %+v", after)
		}
	})
}

// FuzzOffer checks that no candidate of an accepted offer reaches pion.
func FuzzOffer(f *testing.F) {
	offer := newCaller(f, caller.Options{}).Offer
	f.Add(strings.Replace(offer, "a=mid:0\r\n", "a=mid:0\r\na=candidate:1 1 udp 1 127.0.0.1 9 typ host\r\n", 1))
	f.Add("v=0\r\n")
	f.Fuzz(func(t *testing.T, offer string) {
		checked, err := checkOffer(&media.Offer{SDP: offer})
		if err == nil && strings.Contains(checked, "\na=candidate:") {
			t.Fatalf("a candidate remains in %q", checked)
		}
	})
}

// FuzzFeedback checks that a receiver cannot report more packets than it was sent, or a negative delay.
func FuzzFeedback(f *testing.F) {
	f.Add([]byte{0xaf, 0xcd, 0, 5, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 9, 0, 0x20, 0x01, 0x94, 0x01})
	f.Fuzz(func(t *testing.T, message []byte) {
		var feedback rtcp.TransportLayerCC
		if feedback.Unmarshal(message) != nil {
			return
		}
		const sent = 50
		var l link
		for range sent {
			l.addPacket()
		}
		l.addFeedback(&feedback)
		l.addFeedback(&feedback)
		if s := l.sample(); s.received+s.lost > sent || s.delay < 0 {
			t.Fatalf("got %+v", s)
		}
	})
}

func TestSeenPacketsAcrossAWrap(t *testing.T) {
	var seen seenPackets
	for i, step := range []struct {
		seq   uint16
		fresh bool
	}{{65534, true}, {1, true}, {65535, true}, {65534, false}, {1, false}, {1026, true}, {1025, true}, {2, false}, {3, true}} {
		if seen.add(step.seq) != step.fresh {
			t.Errorf("step %d: packet %d should have fresh=%v", i, step.seq, step.fresh)
		}
	}
}
