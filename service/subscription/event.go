package subscription

import (
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/wire"
)

// ErrRemoved ends a subscription whose user has been removed, or whose conversation has been deleted.
var ErrRemoved = chat.E("subscribe", chat.NotFound, "the conversation does not exist, or you are not a member of it", nil)

// Event is what a subscription delivers. Its type is that of the frame that reports it to a WebSocket client:
//
//	wire.Subscribed    Access is confirmed. Entries follow from From on, and Head is the latest one.
//	wire.Entries       The entries From to To; see [Event.Entry].
//	wire.Skip          A live subscription omits the entries From to To.
//	wire.MarksType     Marks has changed read receipts of other members.
//	wire.Typing        User is typing.
//	wire.Error         The subscription could not be opened.
//	wire.Unsubscribed  Access has ended with [ErrRemoved]. If Err is nil, the client has canceled a subscription that was not open yet.
//	wire.Bye           A [Stream] has ended, for example because its credential was revoked. Resume has its position.
type Event struct {
	Type           wire.Type
	Ref            uint64 // of the subscribe request, if the event responds to it
	Conv           chat.ConvID
	Head, From, To chat.Seq
	Marks          []wire.MemberMark
	User           chat.UserID
	Resume         []wire.Cursor
	Err            error // why the subscription has ended; nil if it continues

	page []chat.Entry // the entries, if they were read from the log
	run  fanout.Run   // otherwise
}

// Len returns the number of entries in the event.
func (e *Event) Len() int { return len(e.page) + e.run.Len() }

// SharedBytes returns the size of the JSON that the event shares with other subscribers.
func (e *Event) SharedBytes() int { return e.run.Bytes() }

// Entry returns the entry at an index, which the caller must not modify. Only the events of [Service.Attend] support it. Other clients
// need only the JSON, which all subscribers share.
func (e *Event) Entry(i int) *chat.Entry {
	if e.page != nil {
		return &e.page[i]
	}
	return e.run.Entry(i)
}

// AppendFrame appends the event to dst as an object of the WebSocket API.
func (e *Event) AppendFrame(dst []byte) []byte {
	if e.run.Len() > 0 {
		return wire.CloseEntries(e.run.AppendJSON(wire.OpenEntries(dst, e.Conv, e.Head)))
	}
	r := e.reply()
	return wire.AppendReply(dst, &r)
}

// AppendBody is like [Event.AppendFrame], but omits the type and ref fields. If `cluster` is set, a Subscribed event names it.
func (e *Event) AppendBody(dst []byte, cluster string) []byte {
	if e.run.Len() > 0 {
		dst = wire.AppendString(append(dst, `{"conv":`...), string(e.Conv))
		dst = strconv.AppendUint(append(dst, `,"head":`...), uint64(e.Head), 10)
		return wire.CloseEntries(e.run.AppendJSON(append(dst, `,"entries":[`...)))
	}
	r := e.reply()
	r.Cluster = cluster
	return wire.AppendBody(dst, &r)
}

func (e *Event) reply() wire.Reply {
	r := wire.Reply{Type: e.Type, Ref: e.Ref, Conv: e.Conv, Head: e.Head, From: e.From, To: e.To, Entries: e.page, Marks: e.Marks, User: e.User, Resume: e.Resume}
	if e.Err != nil {
		var wait time.Duration
		r.Code, r.Message, wait = wire.Explain(e.Err)
		r.Reason, r.Args = chat.ReasonOf(e.Err)
		r.RetryAfterMS = uint64(wait.Milliseconds())
	}
	return r
}
