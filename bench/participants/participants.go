// Package participants runs the media of the synthetic participants of [bench.Calls], which controls it from another process through net/rpc.
package participants

import (
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/internal/testkit/caller"
)

// Call holds the participants of one call. Their connections end with the process.
type Call struct {
	mu      sync.Mutex
	callers map[int]*caller.Caller // by seat
	marked  time.Time
	atMark  map[stream]caller.Received
}

// stream is the audio or the video that one seat receives from another.
type stream struct {
	from, to int
	video    bool
}

func (s stream) String() string {
	medium := "audio"
	if s.video {
		medium = "video"
	}
	return fmt.Sprintf("the %s from seat %d to seat %d", medium, s.from, s.to)
}

// New returns a call without participants.
func New() *Call { return &Call{callers: make(map[int]*caller.Caller), marked: time.Now()} }

// name is the label in the packets of a seat. It is never 0, which an empty slot has.
func name(seat int) byte { return byte(seat + 1) }

// Offer creates the participant of a seat, with a microphone and a camera, and returns its offer.
func (c *Call) Offer(seat int, sdp *string) error {
	participant, err := caller.New(caller.Options{Name: name(seat)})
	if err != nil {
		return err
	}
	participant.Set(caller.State{Camera: true})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.callers[seat], *sdp = participant, participant.Offer
	return nil
}

// Accept connects a participant that has made an offer.
func (c *Call) Accept(answer bench.CallAnswer, _ *struct{}) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.callers[answer.Seat].Accept(answer.SDP)
}

// Mark starts the period that [Call.Worst] covers.
func (c *Call) Mark(_ struct{}, _ *struct{}) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.marked, c.atMark = time.Now(), c.received()
	return nil
}

// Worst finds the stream that has delivered the smallest share of its packets. It fails if a stream has the wrong content.
func (c *Call) Worst(_ struct{}, worst *bench.CallReception) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	elapsed := time.Since(c.marked)
	worst.Share = math.MaxFloat64
	for s, now := range c.received() {
		share, err := s.share(c.atMark[s], now, elapsed)
		if err != nil {
			return err
		}
		if share < worst.Share {
			*worst = bench.CallReception{Stream: s.String(), Share: share}
		}
	}
	return nil
}

func (c *Call) received() map[stream]caller.Received {
	all := make(map[stream]caller.Received)
	for to, receiver := range c.callers {
		for from := range c.callers {
			if from != to {
				all[stream{from: from, to: to}] = receiver.Received(caller.AudioSlot(from))
				all[stream{from: from, to: to, video: true}] = receiver.Received(caller.CameraSlot(from))
			}
		}
	}
	return all
}

// share compares the packets of a period with the sender's nominal rate. What it really sent would hide a sender that lacks CPU time, and
// that therefore puts less load on the server.
func (s stream) share(before, after caller.Received, elapsed time.Duration) (float64, error) {
	packets := after.Packets - before.Packets
	switch {
	case packets == 0:
		return 0, nil
	case after.Name != name(s.from):
		return 0, fmt.Errorf("%v has the packets of another participant", s)
	case after.Undecodable > before.Undecodable:
		return 0, fmt.Errorf("%v has pictures that a browser could not decode", s)
	case !s.video && !after.RED:
		return 0, fmt.Errorf("%v has no redundancy (RED)", s)
	}
	kind := caller.Microphone
	if s.video {
		kind = caller.SmallCamera // the least that a receiver gets; only small calls have room for the large one
	}
	return float64(packets) / (kind.PacketsPerSecond() * elapsed.Seconds()), nil
}
