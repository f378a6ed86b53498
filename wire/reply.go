package wire

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
)

// Reply is one node frame. Which fields count follows from Type. Strings of a
// decoded reply point into the text of its frame.
type Reply struct {
	Type Type
	Ref  uint64 // 0 for none
	Conv chat.ConvID

	Ack  chat.Ack      // ack
	Peer PresenceState // ack of a direct conversation: the other user, when it is known

	Code         chat.Code // error, unsubscribed, bye
	Message      string
	RetryAfterMS uint64
	Resume       []Cursor // bye

	Entries []chat.Entry // entries, page: Conv of each is set
	Thread  ThreadState
	Notes   []chat.Note // page of the view messages
	Head    chat.Seq    // entries, page, subscribed
	From    chat.Seq    // subscribed, skip; page of messages: what is before it was not looked at
	To      chat.Seq    // skip; page of messages: nor what is behind it
	More    bool        // page
	Cluster string      // subscribed, in an event stream

	Info   chat.Info   // info
	Proof  ProofReply  // proof
	Feed   Feed        // feed
	Found  Found       // search
	Hello  WelcomeBody // welcome
	TimeMS int64       // pong

	ReturnMS uint64 // welcome, pong: after which this client goes elsewhere if the node is gone

	Invited Invitation // invited
	Drafts  DraftPage  // drafts
	Logs    []KeyLog   // keys

	Reactors Reactors         // reacted
	Preview  chat.LinkPreview // previewed

	Presence PresenceBody // presence
	User     chat.UserID  // typing: who does, "" in the answer to a client
	Marks    []MemberMark // marks
}

// AppendReply appends any node frame.
func AppendReply(dst []byte, r *Reply) []byte {
	return append(r.appendFields(begin(dst, r.Type, r.Ref)), '}')
}

// AppendBody appends a reply as an HTTP body: its fields without type and ref.
func AppendBody(dst []byte, r *Reply) []byte { return braces(r.appendFields(dst), len(dst)) }

// AppendError appends an error that answers ref, 0 for none.
func AppendError(dst []byte, ref uint64, code chat.Code, msg string, retryAfterMS uint64) []byte {
	return AppendReply(dst, &Reply{Type: Error, Ref: ref, Code: code, Message: msg, RetryAfterMS: retryAfterMS})
}

// AppendAck appends an ack without the cost of a [Reply]. conv is given where the client did not name it.
func AppendAck(dst []byte, ref uint64, conv chat.ConvID, a *chat.Ack) []byte {
	dst = appendRef(append(dst, `{"type":"ack"`...), ref)
	if conv != "" {
		dst = AppendString(append(dst, `,"conv":`...), string(conv))
	}
	return append(appendAck(dst, a), '}')
}

// AddPeer adds the state of the other user of a direct conversation to an ack that was just appended,
// when it is known.
func AddPeer(ack []byte, state PresenceState) []byte {
	if state == StateUnknown {
		return ack
	}
	return append(AppendString(append(ack[:len(ack)-1], `,"peer":`...), state.String()), '}')
}

// Reply reads the next object as a node frame, and reuses rep.Entries. A type that this program does not know is
// an error with the code unknown_type, which a client should ignore.
func (d *Decoder) Reply(rep *Reply) error {
	start := d.p
	err := d.reply(Unknown, rep)
	if d.typ != rep.Type && !d.Broken() { // the type was not the first field
		d.p = start
		err = d.reply(d.typ, rep)
	}
	if err == nil && rep.Type < Welcome && !rep.Type.Answers() {
		return chat.E("decode", chat.UnknownType, "the server sent a frame of an unknown type", nil)
	}
	return err
}

// Body reads a whole HTTP body as a reply of type t.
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

// replyHeader reads a field that is not among the rows of the frame.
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
