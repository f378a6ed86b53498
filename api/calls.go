package api

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/calls"
	"github.com/chatnode/chatnode/wire"
)

// This file has the routes of voice and video calls. The type [call] is unrelated: it is one HTTP request.

const (
	callIDRule = "the call field must be the ID of the call, as the conversation list shows it"
	seatIDRule = "the seat_id field must be the UUID that joining the call returned"
)

type joinCallBody struct {
	Call     chat.Seq    `json:"call"`
	Video    bool        `json:"video"`
	TakeOver bool        `json:"take_over"`
	To       chat.UserID `json:"to"`
}

type joinedCall struct {
	Call   json.RawMessage `json:"call"`
	Seat   int             `json:"seat"`
	SeatID string          `json:"seat_id"`
}

func (c *call) caller() *calls.Caller { return &calls.Caller{Who: c.who, Device: c.device} }

func (s *Server) joinCall(c *call, body joinCallBody) error {
	id, err := keyOf(c.Request().Header.Get(headerIdempotency))
	if err != nil || id.IsZero() {
		return chat.E("http", chat.Invalid, keyRule, err)
	}
	if body.To != "" && !chat.ValidUserID(string(body.To)) {
		return invalid("the to field must be " + chat.UserIDRule)
	}
	if err := c.complete(&wire.SendRequest{To: body.To}); err != nil { // the path must agree with it, as for a message
		return err
	}
	req := calls.Join{Conv: c.conv, ID: id, Call: body.Call, Video: body.Video, TakeOver: body.TakeOver, To: body.To}
	joined, seat, err := s.deps.Calls.Join(c.ctx(), c.caller(), req)
	if err != nil {
		return err
	}
	return c.json(http.StatusOK, joinedCall{wire.AppendCall(nil, joined), seat, id.String()})
}

type leaveCallBody struct {
	Call   chat.Seq `json:"call"`
	SeatID *string  `json:"seat_id"` // nil declines the call
}

func (s *Server) leaveCall(c *call, body leaveCallBody) (err error) {
	var seatID chat.ClientID
	if body.SeatID != nil {
		seatID, err = parseSeatID(*body.SeatID)
	}
	if err := cmp.Or(require(body.Call != 0, callIDRule), err); err != nil {
		return err
	}
	if err := s.deps.Calls.Leave(c.ctx(), c.who.User, c.conv, body.Call, seatID); err != nil {
		return err
	}
	return c.NoContent(http.StatusNoContent)
}

type offerBody struct {
	Call   chat.Seq `json:"call"`
	SeatID string   `json:"seat_id"`
	SDP    string   `json:"sdp"`
}

func (s *Server) offerCall(c *call, body offerBody) error {
	seatID, err := parseSeatID(body.SeatID)
	if err := cmp.Or(require(body.Call != 0, callIDRule), err, require(body.SDP != "", "the sdp field must be a WebRTC offer")); err != nil {
		return err
	}
	offer := calls.Offer{Conv: c.conv, Call: body.Call, SeatID: seatID, SDP: []byte(body.SDP)}
	return c.ok(s.deps.Calls.Offer(c.ctx(), c.caller(), bearer(c), offer))
}

func parseSeatID(text string) (chat.ClientID, error) {
	id, err := chat.ParseClientID(text)
	if err != nil || id.IsZero() {
		return id, chat.E("http", chat.Invalid, seatIDRule, err)
	}
	return id, nil
}
