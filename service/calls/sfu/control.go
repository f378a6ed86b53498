package sfu

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/pion/webrtc/v4"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	controlChannelID   = 0
	controlBytesMax    = 4 << 10
	controlBufferBytes = 64 << 10

	// controlInterval is how often a peer's link is judged, and so the longest delay of a changed status.
	controlInterval = 250 * time.Millisecond
	// statusInterval is how often an unchanged status is repeated, which tells the client that this process is alive.
	statusInterval = time.Second
	// connectTimeout ends a peer whose handshakes do not finish. pion limits only ICE.
	connectTimeout = 30 * time.Second
)

// clientState is the message that a client sends whenever one of its fields changes.
type clientState struct {
	Muted  bool `json:"muted"`
	Camera bool `json:"camera"`
	Screen bool `json:"screen"`
}

// status is the message that a client receives.
type status struct {
	Seats  []seatStatus `json:"seats"`  // the connected seats, including the receiver's
	Screen int          `json:"screen"` // the seat whose screen is shown, or -1
	Video  string       `json:"video"`  // how much video the receiver's link allows
}

type seatStatus struct {
	Seat   int  `json:"seat"`
	Muted  bool `json:"muted"`
	Camera bool `json:"camera"`
}

// openControl creates the data channel. A status is complete and is repeated, so a lost one is neither retransmitted nor delays the next.
// The client's messages are as reliable as its own end of the channel makes them.
func (p *peer) openControl() (*webrtc.DataChannel, error) {
	channel, err := p.conn.CreateDataChannel("control", &webrtc.DataChannelInit{
		Negotiated: new(true), ID: new(uint16(controlChannelID)), Ordered: new(false), MaxRetransmits: new(uint16(0)),
	})
	if err != nil {
		return nil, err
	}
	channel.OnMessage(func(message webrtc.DataChannelMessage) {
		var state clientState
		if len(message.Data) <= controlBytesMax && json.Unmarshal(message.Data, &state) == nil {
			p.call.setState(p, state)
		}
	})
	return channel, nil
}

// control adapts the peer's media to its link and sends its status, until the peer ends.
func (p *peer) control(channel *webrtc.DataChannel) {
	started := time.Now()
	ladder := newLadder(started)
	var sent []byte
	var sentAt time.Time
	for now := range mono.Ticks(p.ctx, controlInterval) {
		if channel.ReadyState() != webrtc.DataChannelStateOpen {
			if now.Sub(started) > connectTimeout {
				return
			}
			continue
		}
		sample := p.link.sample()
		message, _ := json.Marshal(p.call.setQuality(p, ladder.update(sample, now))) // these types cannot fail
		// A client reconnects after three silent seconds, which on a lossy link would happen by chance with one message per second.
		due := now.Sub(sentAt) > statusInterval-controlInterval/2 || sample.lost > 0
		if !due && bytes.Equal(message, sent) {
			continue
		}
		if channel.BufferedAmount() < controlBufferBytes && channel.SendText(string(message)) == nil {
			sent, sentAt = message, now
		}
	}
}

func (c *call) setState(p *peer, state clientState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if state.Screen && !p.state.Screen {
		c.shares++
		p.share = c.shares
	}
	p.state = state
}

// setQuality returns the peer's new status.
func (c *call) setQuality(to *peer, q quality) status {
	c.mu.Lock()
	defer c.mu.Unlock()
	to.quality = q
	s := status{Seats: []seatStatus{}, Screen: -1, Video: videoNames[q.video]}
	for p := range c.connected() {
		s.Seats = append(s.Seats, seatStatus{Seat: p.seat, Muted: p.state.Muted, Camera: p.state.Camera})
	}
	if presenter := c.view().presenter; presenter != nil {
		s.Screen = presenter.seat
		// A still screen sends no packet that would make the slot ask for the key frame.
		from := presenter.sources[screen]
		shouldShow := from != nil && presenter != to && q.video >= videoScreen
		if shouldShow && to.slots[screenSlot].source != from {
			from.requestKeyFrame(time.Now())
		}
	}
	return s
}
