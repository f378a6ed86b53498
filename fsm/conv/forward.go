package conv

import (
	"math"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// A forwarded message is an [Append] whose text and origin the front-end has read from another conversation. That conversation
// may be in another Raft group, so the state machine cannot verify the copy. The state machine only prevents edits of the copy
// and recognizes retries.

var noSource = fsm.Refuse(chat.Invalid, "the message to forward has been deleted, or you do not have access to it").
	WithReason(chat.ReasonForwardSourceGone)

type origin chat.Origin

func (o *origin) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &o.Sender)
	fsm.Uint(f, 2, &o.TimeMS, math.MaxInt64)
	fsm.Text(f, 3, &o.Conv)
	fsm.Uint(f, 4, &o.Seq, math.MaxUint64)
	fsm.Text(f, 5, &o.Title)
}

// appendOrigin appends the "forward" field of a message's JSON metadata, unless o is nil. The output must never change,
// because it is stored and hashed.
func appendOrigin(b []byte, o *chat.Origin) []byte {
	if o == nil {
		return b
	}
	b = wire.AppendString(append(b, `,"forward":{"sender":`...), string(o.Sender))
	b = strconv.AppendInt(append(b, `,"time":`...), o.TimeMS, 10)
	if o.Conv != "" {
		b = wire.AppendString(append(b, `,"conv":`...), string(o.Conv))
		b = strconv.AppendUint(append(b, `,"seq":`...), uint64(o.Seq), 10)
	}
	if o.Title != "" {
		b = wire.AppendString(append(b, `,"title":`...), o.Title)
	}
	return append(b, '}')
}

// repeatsForward reports whether the command is a retry of a forwarded message whose stored origin is the parameter `was`. It
// does not compare texts, because the original message may have been edited or deleted between the attempts.
func (v *AppendView) repeatsForward(was *chat.Origin) bool {
	return was != nil && (v.SourceGone || v.Forward != nil && v.Forward.Sender == was.Sender && v.Forward.TimeMS == was.TimeMS)
}

// isSaved reports whether conv is the user's "saved messages" conversation, which is the direct conversation of a user with
// themselves.
func (m *Machine) isSaved(conv chat.ConvID, user chat.UserID) bool {
	return m.tx.Level >= fsm.Level3 && user != "" && chat.DirectPeer(conv, user) == user
}
