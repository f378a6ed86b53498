package wire

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
)

// Reply is a frame sent by the server. Type determines which fields are used; each field's comment lists those frame types. The
// strings of a decoded Reply share memory with the frame.
type Reply struct {
	Type Type
	Ref  uint64 // the ref of the request, or 0 if there is none
	Conv chat.ConvID

	Ack  chat.Ack      // ack
	Peer PresenceState // ack in a direct conversation: the other user's online status, if it is known

	Code         chat.Code // error, unsubscribed, bye
	Message      string
	RetryAfterMS uint64
	Reason       chat.Reason // error
	Args         chat.Args   // error
	Resume       []Cursor    // bye

	Entries []chat.Entry // entries, page: the decoder sets Conv in each entry
	Thread  ThreadState
	Notes   []chat.Note // page with a view
	Head    chat.Seq    // entries, page, subscribed
	From    chat.Seq    // subscribed, skip; page with a view: the start of the scanned range
	To      chat.Seq    // skip; page with a view: the end of the scanned range
	More    bool        // page
	Cluster string      // subscribed, in a server-sent event stream

	Info   chat.Info   // info
	Proof  ProofReply  // proof
	Feed   Feed        // feed
	Found  Found       // search
	Hello  WelcomeBody // welcome
	TimeMS int64       // pong

	ReturnMS uint64 // welcome, pong: how long to wait before failing over if the node is unreachable

	Invited Invitation // invited
	Drafts  DraftPage  // drafts
	Logs    []KeyLog   // keys

	Reactors Reactors         // reacted
	Preview  chat.LinkPreview // previewed

	Presence PresenceBody // presence
	User     chat.UserID  // typing: the user who is typing, or "" in the response to a request
	Marks    []MemberMark // marks
}

// AppendReply appends a server frame of any type to dst.
func AppendReply(dst []byte, r *Reply) []byte {
	return append(r.appendFields(begin(dst, r.Type, r.Ref)), '}')
}

// AppendBody appends r to dst as an HTTP response body, which is the frame without its type and ref fields.
func AppendBody(dst []byte, r *Reply) []byte { return braces(r.appendFields(dst), len(dst)) }

// AppendError appends an error frame to dst. ref identifies the failed request, or is 0 if there is none.
func AppendError(dst []byte, ref uint64, code chat.Code, msg string, retryAfterMS uint64) []byte {
	return AppendReply(dst, &Reply{Type: Error, Ref: ref, Code: code, Message: msg, RetryAfterMS: retryAfterMS})
}

// AppendAck appends an ack frame to dst without the cost of building a [Reply]. Pass conv only if the request did not specify
// the conversation.
func AppendAck(dst []byte, ref uint64, conv chat.ConvID, a *chat.Ack) []byte {
	dst = appendRef(append(dst, `{"type":"ack"`...), ref)
	if conv != "" {
		dst = AppendString(append(dst, `,"conv":`...), string(conv))
	}
	return append(appendAck(dst, a), '}')
}

// AddPeer adds the other user's online status to an ack frame for a direct conversation. That frame must be at the end of the
// buffer `ack`. AddPeer does nothing if the status is unknown.
func AddPeer(ack []byte, state PresenceState) []byte {
	if state == StateUnknown {
		return ack
	}
	return append(AppendString(append(ack[:len(ack)-1], `,"peer":`...), state.String()), '}')
}

// Reply decodes the next object as a server frame into rep, reusing the memory of rep.Entries. For an unknown frame type, it
// returns an error with the code [chat.UnknownType], which a client should ignore.
func (d *Decoder) Reply(rep *Reply) error {
	start := d.p
	err := d.reply(Unknown, rep)
	if d.typ != rep.Type && !d.Broken() { // the type was not the first field
		d.p = start
		err = d.reply(d.typ, rep)
	}
	if err == nil && (rep.Type == Unknown || rep.Type.IsRequest()) && !rep.Type.Answers() {
		return chat.E("decode", chat.UnknownType, "the server sent a frame of an unknown type", nil)
	}
	return err
}

// Body decodes an HTTP response body into v as a reply of type t.
func (v *Reply) Body(t Type, body string) error {
	*v = Reply{}
	d := NewDecoder(body)
	d.Next()
	return d.reply(t, v)
}

func (d *Decoder) reply(t Type, rep *Reply) error {
	var o members
	d.begin(&o)
	entries := rep.Entries[:0]
	*rep = Reply{}
	rep.Type, rep.Entries = cmp.Or(t, d.typ), entries
	d.readReply(&o, rep)
	for i := range rep.Entries {
		rep.Entries[i].Conv = rep.Conv
	}
	switch rep.Type {
	case Ack:
		rep.Ack.RootSize = cmp.Or(rep.Ack.RootSize, rep.Ack.Seq)
	case Info:
		rep.Conv, rep.Head = rep.Info.Conv, rep.Info.Head
	case Proof:
		rep.Conv = rep.Proof.Conv
	}
	return d.result()
}

// replyHeader reads type and ref, and skips any other field that the frame type does not define.
func (d *Decoder) replyHeader(o *members, rep *Reply) {
	switch o.key {
	case "type":
		if o.once(d, fType) {
			d.typ = parseType(d.view(o.key))
		}
	case "ref":
		if o.once(d, fRef) {
			rep.Ref = d.uint(o.key)
		}
	default:
		d.p.skip()
	}
}
