package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Limits of an [ActiveCall].
const (
	CallDeclinedMax     = 2 * chat.CallSeatsMax // more than can be rung, because members may change while the call rings
	CallHostURLBytesMax = 2048
)

// ActiveCall is the row of a conversation's voice or video call, which is deleted when its outcome is recorded. It requires feature level 9.
// These rows have a key area of their own, so that a leader finds them without a scan of its conversations.
type ActiveCall struct {
	Conv        chat.ConvID
	ID          chat.Seq // the call's message; 0 in the zero value, which stands for no call
	Caller      chat.UserID
	Video       bool
	StartedMS   int64
	RingUntilMS int64         // 0 if the call does not ring
	AnsweredMS  int64         // when a second user first joined
	AloneMS     int64         // since when one seat is taken; 0 while more are
	EndedMS     int64         // set between the end of the call and the entry that records its outcome
	Declined    []chat.UserID // the users who have declined or left, if the call rings
	Host        CallHost      // zero until the first offer
	Epoch       uint64        // the number of times that Host was set
	Seats       [chat.CallSeatsMax]Seat
}

// CallHost is the server that forwards the media of a call.
type CallHost struct {
	Node string // the ID of a node or front-end; at most 255 bytes
	URL  string // its advertised client URL
}

// Seat is a place in a call. The zero value is a free seat.
type Seat struct {
	User    chat.UserID
	Device  chat.DeviceID
	ID      chat.ClientID // of the request that took the seat, so that a late request for an earlier seat changes nothing
	AliveMS int64         // when the seat was taken, or the host last reported it as connected
}

// Taken reports whether a user has the seat.
func (s Seat) Taken() bool { return s.User != "" }

func (v *ActiveCall) walk(c *flat.Codec) {
	flat.Str8(c, &v.Conv)
	flat.Uint(c, &v.ID)
	flat.Str8(c, &v.Caller)
	c.Flags(&v.Video)
	flat.Uint(c, &v.StartedMS)
	flat.Uint(c, &v.RingUntilMS)
	flat.Uint(c, &v.AnsweredMS)
	flat.Uint(c, &v.AloneMS)
	flat.Uint(c, &v.EndedMS)
	flat.Str8s(c, &v.Declined, CallDeclinedMax)
	flat.Str8(c, &v.Host.Node)
	flat.Str(c, &v.Host.URL, CallHostURLBytesMax)
	flat.Uint(c, &v.Epoch)
	for i := range v.Seats {
		s := &v.Seats[i]
		flat.Str8(c, &s.User)
		if s.Taken() {
			flat.Str8(c, &s.Device)
			c.Fixed(s.ID[:])
			flat.Uint(c, &s.AliveMS)
		}
	}
}

// Walk encodes or decodes the call as part of a response.
func (v *ActiveCall) Walk(c *flat.Codec) { v.walk(c) }

// SeatOf returns the number of a user's seat, or -1.
func (v *ActiveCall) SeatOf(user chat.UserID) int {
	return slices.IndexFunc(v.Seats[:], func(s Seat) bool { return s.Taken() && s.User == user })
}

// SeatWithID returns the number of a user's seat if that seat has the given ID, and otherwise -1.
func (v *ActiveCall) SeatWithID(user chat.UserID, id chat.ClientID) int {
	if i := v.SeatOf(user); i >= 0 && v.Seats[i].ID == id {
		return i
	}
	return -1
}

// Shown returns what members may know of the call. It omits the host, the devices and the seats' IDs.
func (v *ActiveCall) Shown() *chat.Call {
	shown := &chat.Call{
		ID: v.ID, Caller: v.Caller, Video: v.Video, StartedMS: v.StartedMS, RingUntilMS: v.RingUntilMS, AnsweredMS: v.AnsweredMS,
		Epoch: v.Epoch, Declined: slices.Clone(v.Declined),
	}
	for i, s := range v.Seats {
		if s.Taken() {
			shown.Seats = append(shown.Seats, chat.CallSeat{Seat: i, User: s.User})
		}
	}
	return shown
}

// ActiveCallKey returns the key of the conversation's [ActiveCall].
func (p *Prefix) ActiveCallKey() []byte {
	key := slices.Clone(p[:])
	key[fsm.GroupBytes] = fsm.AreaCall
	return key
}

// ReadActiveCall reads a conversation's call. It returns the zero value if there is none.
func ReadActiveCall(r fsm.Reader, p *Prefix) (call ActiveCall, err error) {
	_, err = Get(r, p.ActiveCallKey(), &call)
	return call, err
}

// ScanActiveCalls calls fn for each call in a Raft group. The rules of [Scan] apply.
func ScanActiveCalls(r fsm.Reader, group uint32, fn func(key []byte, call ActiveCall) bool) error {
	return Scan(r, fsm.AppendPrefix(nil, group, fsm.AreaCall), fsm.AppendPrefix(nil, group, fsm.AreaCall+1), fn)
}
