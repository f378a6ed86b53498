package media

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/netip"
	"time"
)

const (
	// Command is the hidden command of chatnode that runs the child.
	Command = "media-process"
	// Seats is the number of seats in a call, for each of which an offer has an audio and a video section.
	Seats = 12
	// PeersMax is the highest [PeerLimit].
	PeersMax = 240
	// OfferBytesMax limits the size of an offer.
	OfferBytesMax = 256 << 10
	// ReportInterval is how often the child sends its usage, which also shows that it is alive.
	ReportInterval = time.Second

	lineBytesMax = 8 * OfferBytesMax // JSON needs up to six bytes for one
)

// Request is a line from the server to the child. The two are always the same binary, so the format needs no version.
type Request struct {
	Peer uint64 `json:"peer"`
	// Offer creates the peer. A request without it closes the peer.
	Offer *Offer `json:"offer,omitempty"`
}

// Offer asks for a connection that replaces the seat's earlier one.
type Offer struct {
	Call string `json:"call"`
	Seat int    `json:"seat"`
	SDP  string `json:"sdp"`
	// Addresses are where the browser can reach the media port.
	Addresses []netip.AddrPort `json:"addresses"`
}

// EventKind identifies what an [Event] reports.
type EventKind string

// The first event is Listening or ListenFailed. An offer gets Answered, BadOffer, Full or Closed, and an answered one eventually gets Closed.
const (
	Listening    EventKind = "listening"     // Text is the local address.
	ListenFailed EventKind = "listen_failed" // Text is the error.
	Answered     EventKind = "answered"      // Text is the SDP.
	BadOffer     EventKind = "bad_offer"     // Text is the error.
	Full         EventKind = "full"
	Connected    EventKind = "connected"
	Disconnected EventKind = "disconnected"
	Closed       EventKind = "closed"
	Report       EventKind = "report"
)

// Event is a line from the child to the server.
type Event struct {
	Kind  EventKind `json:"kind"`
	Peer  uint64    `json:"peer,omitzero"`
	Text  string    `json:"text,omitzero"`
	Usage Usage     `json:"usage,omitzero"`
}

// Usage is the load of a child. In an [Event], the counters cover the time since the previous report.
type Usage struct {
	Calls int `json:"calls"`
	Peers int `json:"peers"`
	// SentPackets and SentBytes count the forwarded packets and their payloads.
	SentPackets uint64 `json:"sent_packets"`
	SentBytes   uint64 `json:"sent_bytes"`
	// DroppedPackets counts the packets that exceeded their sender's bitrate or their receiver's queue.
	DroppedPackets uint64 `json:"dropped_packets"`
}

// ReadLines passes each JSON line of r to handle. It returns nil at the end of r, and an error for a line that is malformed or too long.
func ReadLines[T Request | Event](r io.Reader, handle func(T)) error {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, lineBytesMax)
	for lines.Scan() {
		var message T
		if err := json.Unmarshal(lines.Bytes(), &message); err != nil {
			return fmt.Errorf("malformed line between the server and its media process: %w", err)
		}
		handle(message)
	}
	return lines.Err()
}
