package sfu

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/pion/sdp/v3"

	"github.com/chatnode/chatnode/service/calls/media"
)

// The media sections of an offer, in their order. The section of the data channel follows them.
const (
	microphoneSection = iota
	cameraSection
	screenSection
	firstSlotSection

	// The slots are the audio and the video of each seat, and then the screen.
	screenSlot = 2 * media.Seats
	slotCount  = screenSlot + 1

	mediaSections = firstSlotSection + slotCount
)

func audioSlot(seat int) int  { return 2 * seat }
func cameraSlot(seat int) int { return 2*seat + 1 }

const (
	smallLayerID = "s" // the RTP stream ID of the small camera

	// pion creates a stream for each of these lines. A browser needs two ridLines, and eight ssrcLines for a camera with retransmission.
	ridLinesMax  = 2
	ssrcLinesMax = 16
)

// expectedSection returns the kind and the direction of a section. The data channel has no direction.
func expectedSection(i int) (kind, direction string) {
	slot := i - firstSlotSection
	switch {
	case i == microphoneSection:
		return "audio", "sendonly"
	case i < firstSlotSection:
		return "video", "sendonly"
	case i == mediaSections:
		return "application", ""
	case slot < screenSlot && slot%2 == 0:
		return "audio", "recvonly"
	}
	return "video", "recvonly"
}

// checkOffer verifies the layout of an offer, and returns its SDP without the candidates. The browser's address is learned from its ICE checks.
func checkOffer(offer *media.Offer) (string, error) {
	if offer.Seat < 0 || offer.Seat >= media.Seats {
		return "", fmt.Errorf("seat %d is not between 0 and %d", offer.Seat, media.Seats-1)
	}
	var session sdp.SessionDescription
	if err := session.UnmarshalString(offer.SDP); err != nil {
		return "", fmt.Errorf("it is not the SDP of an RTCPeerConnection: %.200s", err.Error())
	}
	if n := len(session.MediaDescriptions); n != mediaSections+1 {
		return "", fmt.Errorf("it has %d sections, but needs %d: a microphone, a camera, a screen, audio and video for each of %d seats, "+
			"a shared screen and a data channel", n, mediaSections+1, media.Seats)
	}
	for i, section := range session.MediaDescriptions {
		if err := checkSection(i, section); err != nil {
			return "", err
		}
		section.Attributes = slices.DeleteFunc(section.Attributes, isCandidate)
	}
	session.Attributes = slices.DeleteFunc(session.Attributes, isCandidate)
	text, err := session.Marshal()
	return string(text), err
}

func checkSection(i int, section *sdp.MediaDescription) error {
	kind, direction := expectedSection(i)
	codec := "vp8"
	if kind == "audio" {
		codec = "opus"
	}
	mapsCodec := func(a sdp.Attribute) bool {
		return a.Key == "rtpmap" && strings.Contains(strings.ToLower(a.Value), " "+codec+"/")
	}
	lines := make(map[string]int)
	for _, attribute := range section.Attributes {
		lines[attribute.Key]++
	}
	switch {
	case section.MediaName.Media != kind:
		return fmt.Errorf("section %d must be of the kind %s", i, kind)
	case direction != "" && lines[direction] == 0:
		return fmt.Errorf("section %d must be %s", i, direction)
	case direction != "" && !slices.ContainsFunc(section.Attributes, mapsCodec):
		return fmt.Errorf("section %d must offer the codec %s", i, codec)
	case lines["rid"] > ridLinesMax || lines["ssrc"] > ssrcLinesMax:
		return fmt.Errorf("section %d may have at most %d rid lines and %d ssrc lines", i, ridLinesMax, ssrcLinesMax)
	}
	return nil
}

func isCandidate(a sdp.Attribute) bool {
	return a.Key == sdp.AttrKeyCandidate || a.Key == sdp.AttrKeyEndOfCandidates
}

// The priorities of host candidates (RFC 8445, section 5.1.2.1). A browser uses TCP only while UDP does not work.
const (
	udpPriority = 126<<24 | 0xffff<<8 | 255
	tcpPriority = 90<<24 | 0x9fff<<8 | 255
)

// advertise replaces the candidates of an answer. pion can rewrite a candidate's IP address, but not its port.
func advertise(answer string, addresses []netip.AddrPort) string {
	var out strings.Builder
	inserted := false
	for line := range strings.Lines(answer) {
		if strings.HasPrefix(line, "a=candidate:") || strings.HasPrefix(line, "a=end-of-candidates") {
			continue
		}
		out.WriteString(line)
		if inserted || !strings.HasPrefix(line, "a=mid:") {
			continue
		}
		inserted = true // the first section has the transport of the whole bundle
		for i, address := range addresses {
			fmt.Fprintf(&out, "a=candidate:%d 1 udp %d %s %d typ host\r\n", 2*i+1, udpPriority-i<<8, address.Addr(), address.Port())
			fmt.Fprintf(&out, "a=candidate:%d 1 tcp %d %s %d typ host tcptype passive\r\n", 2*i+2, tcpPriority-i<<8, address.Addr(), address.Port())
		}
		out.WriteString("a=end-of-candidates\r\n")
	}
	return out.String()
}
