package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// JoinCall gives a user a seat in the conversation's call, and starts a call if there is none. It requires the right to post. Its result
// has no data, so that the result of a retry can be remembered: propose it with the request's idempotency key, and then read the call.
type JoinCall struct {
	Conv     chat.ConvID
	User     chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID // becomes the ID of the seat
	Call     chat.Seq      // if set, only this call is joined, and none is started
	Video    bool          // a call that this command starts is a video call
	TakeOver bool          // replace the seat that the user has on another device
	Direct   chat.UserID   // as in [Append]
}

// LeaveCall frees a user's seat, or declines the call if SeatID is zero. It succeeds without an effect if the call or the seat is gone,
// and if it declines a call in which the user has a seat.
type LeaveCall struct {
	Conv   chat.ConvID
	User   chat.UserID
	Call   chat.Seq
	SeatID chat.ClientID
}

// HostCall makes a server the host of a call's media and raises the epoch, if Epoch is the current one. It succeeds either way, and its
// result has the call with the host that has won; see [CallOf].
type HostCall struct {
	Conv  chat.ConvID
	Call  chat.Seq
	Epoch uint64
	Host  rows.CallHost
}

// RenewCall is the host's report of the seats that have a media connection. It is rejected with the reason call_seat_lost unless Epoch is
// the current one. Its result has the call; see [CallOf].
type RenewCall struct {
	Conv  chat.ConvID
	Call  chat.Seq
	Epoch uint64
	Seats []chat.ClientID
}

// ExpireCall applies the time limits of a call. The Raft group's leader proposes it.
type ExpireCall struct {
	Conv chat.ConvID
	Call chat.Seq
}

// CallOf returns the call in the result of an accepted [HostCall] or [RenewCall].
func CallOf(res fsm.Result) (call rows.ActiveCall, err error) {
	if !flat.Decode(res.Data, call.Walk) {
		return rows.ActiveCall{}, rows.Corrupt("call", "the result of a call's command is malformed")
	}
	return call, nil
}

// Tag implements [fsm.Command].
func (JoinCall) Tag() fsm.Tag { return fsm.TagJoinCall }

// Subjects implements [fsm.Overwriter].
func (c JoinCall) Subjects() []string { return fsm.SubjectOf("seat", c.User) }

// Tag implements [fsm.Command].
func (LeaveCall) Tag() fsm.Tag { return fsm.TagLeaveCall }

// Subjects implements [fsm.Overwriter]. A join that was delayed must not seat a user who has hung up since.
func (c LeaveCall) Subjects() []string { return fsm.SubjectOf("seat", c.User) }

// Tag implements [fsm.Command].
func (HostCall) Tag() fsm.Tag { return fsm.TagHostCall }

// Tag implements [fsm.Command].
func (RenewCall) Tag() fsm.Tag { return fsm.TagRenewCall }

// Tag implements [fsm.Command].
func (ExpireCall) Tag() fsm.Tag { return fsm.TagExpireCall }

// AppendBody implements [fsm.Command].
func (c JoinCall) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c LeaveCall) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c HostCall) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c RenewCall) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c ExpireCall) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *JoinCall) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.User, &c.Device, &c.ClientID)
	fsm.Uint(f, 5, &c.Call, math.MaxUint64)
	fsm.Bool(f, 6, &c.Video)
	fsm.Bool(f, 7, &c.TakeOver)
	fsm.Text(f, 8, &c.Direct)
}

// Walk implements [fsm.Walker].
func (c *LeaveCall) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Call, math.MaxUint64)
	fsm.ID(f, 4, &c.SeatID)
}

// Walk implements [fsm.Walker].
func (c *HostCall) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Uint(f, 2, &c.Call, math.MaxUint64)
	fsm.Uint(f, 3, &c.Epoch, math.MaxUint64)
	fsm.Text(f, 4, &c.Host.Node)
	fsm.Text(f, 5, &c.Host.URL)
}

// Walk implements [fsm.Walker].
func (c *RenewCall) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Uint(f, 2, &c.Call, math.MaxUint64)
	fsm.Uint(f, 3, &c.Epoch, math.MaxUint64)
	fsm.List(f, 4, &c.Seats, chat.CallSeatsMax, func(id *chat.ClientID, f *fsm.Codec) { fsm.ID(f, 1, id) })
}

// Walk implements [fsm.Walker].
func (c *ExpireCall) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Uint(f, 2, &c.Call, math.MaxUint64)
}
