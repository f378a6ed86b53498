package bench

import (
	"context"
	"fmt"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
)

// CallAnswer is the server's answer to the offer of a seat.
type CallAnswer struct {
	Seat int
	SDP  string
}

// CallReception describes the audio or video that one participant of a call receives from another.
type CallReception struct {
	Stream string  // its name, for an error message
	Share  float64 // of the packets that were due
}

// syntheticCall makes the HTTP requests of a call's participants. Their media is in another process, which package participants serves.
type syntheticCall struct {
	run   *Run
	room  chat.ConvID
	media *clientProcess
	seats []callSeat
}

// callSeat is a participant, with the response to their join.
type callSeat struct {
	user   chat.UserID
	server *backend.Client

	Call   struct{ ID chat.Seq }
	Seat   int
	SeatID string `json:"seat_id"`
}

func participantName(i int) chat.UserID { return chat.UserID(fmt.Sprintf("caller%d", i)) }

// createCallRoom creates a conversation in which n participants may call.
func (r *Run) createCallRoom(ctx context.Context, n int) (chat.ConvID, error) {
	owner, err := r.dialOne(ctx, 0, loadUser, nil)
	if err != nil {
		return "", err
	}
	defer closeAll([]*client.Client{owner})
	members := make([]chat.Change, n)
	for i := range members {
		members[i] = chat.Change{User: participantName(i), Role: chat.Writer}
	}
	rooms, err := r.conversationsOf(ctx, owner, "call", [][]chat.Change{members})
	return rooms[0], err
}

// start lets n participants join, and waits until each receives the audio and video of all others.
func (c *syntheticCall) start(ctx context.Context, n int) error {
	for i := range n {
		if err := c.join(ctx, i); err != nil {
			return fmt.Errorf("%s cannot join the call: %w", participantName(i), err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, drainMax)
	defer cancel()
	var worst CallReception
	err := poll(ctx, func() (flowing bool, err error) {
		worst, err = c.worst()
		return worst.Share > 0, err
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%s has not started within %v; if the machine is busy, stop its other work: %w", worst.Stream, drainMax, err)
	}
	return err
}

// join takes a seat and connects its media. The participants are spread over the servers, like the other clients.
func (c *syntheticCall) join(ctx context.Context, i int) error {
	cfg := c.run.Target.Backend()
	cfg.Addresses = []string{cfg.Addresses[i%len(cfg.Addresses)]}
	server, err := backend.New(cfg)
	if err != nil {
		return err
	}
	seat := callSeat{user: participantName(i), server: server}
	if err := c.post(ctx, seat, "", map[string]any{"video": true}, &seat); err != nil {
		return err
	}
	c.seats = append(c.seats, seat)
	var offer string
	if err := c.media.Call("Participants.Offer", seat.Seat, &offer); err != nil {
		return err
	}
	answer := CallAnswer{Seat: seat.Seat}
	if err := c.post(ctx, seat, "/offer", map[string]any{"call": seat.Call.ID, "seat_id": seat.SeatID, "sdp": offer}, &answer); err != nil {
		return err
	}
	return c.media.Call("Participants.Accept", answer, nil)
}

// leave ends the call. Otherwise its seats would expire during the next measurement.
func (c *syntheticCall) leave(ctx context.Context) error {
	for _, seat := range c.seats {
		if err := c.post(ctx, seat, "/leave", map[string]any{"call": seat.Call.ID, "seat_id": seat.SeatID}, nil); err != nil {
			return fmt.Errorf("%s cannot leave the call: %w", seat.user, err)
		}
	}
	return nil
}

func (c *syntheticCall) post(ctx context.Context, seat callSeat, route string, body, result any) error {
	path := backend.Path("/v1/conversations", c.room, "call") + route
	return seat.server.Do(ctx, backend.Request{Method: http.MethodPost, Path: path, Body: body, Idempotent: true, User: seat.user}, result)
}

// mark starts the period that worst covers. Without it, that period starts with the process.
func (c *syntheticCall) mark() error { return c.media.Call("Participants.Mark", struct{}{}, nil) }

func (c *syntheticCall) worst() (CallReception, error) {
	var worst CallReception
	err := c.media.Call("Participants.Worst", struct{}{}, &worst)
	return worst, err
}
