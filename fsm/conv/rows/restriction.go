package rows

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// The kinds of rows for moderation. They require feature level 4.
const (
	KindRestriction byte = 0x27 // ‖ user id
	KindAdmission   byte = 0x28 // ‖ user id
)

// Restriction is the row of a ban or a timed restriction. It is separate from the [Member] row, because it outlasts the membership,
// and because the reason must not be stored in an entry. The user ID is stored in the key.
type Restriction struct{ chat.Restriction }

// Walk encodes or decodes the row.
func (r *Restriction) Walk(c *flat.Codec) {
	c.Flags(&r.Banned)
	flat.Uint(c, &r.UntilMS)
	flat.Str8(c, &r.By)
	flat.Uint(c, &r.TimeMS)
	flat.Str(c, &r.Reason, utf8.UTFMax*chat.RestrictionReasonRunesMax)
}

func (r *Restriction) walk(c *flat.Codec) { r.Walk(c) }

// ReadRestriction reads a user's ban or restriction, which may have expired. It returns the zero value if there is none, and reads
// nothing in a conversation without restrictions.
func ReadRestriction[T flat.Bytes](r fsm.Reader, p *Prefix, conv *Conv, user T) (chat.Restriction, error) {
	if !conv.Moderated {
		return chat.Restriction{}, nil
	}
	var row Restriction
	ok, err := Get(r, Named(p, KindRestriction, user), &row)
	if ok {
		row.User = chat.UserID(user)
	}
	return row.Restriction, err
}

// Banned reports whether a user is banned from a conversation.
func Banned[T flat.Bytes](r fsm.Reader, p *Prefix, conv *Conv, user T) (bool, error) {
	restriction, err := ReadRestriction(r, p, conv, user)
	return restriction.Banned, err
}

// Admission is the row that identifies the invitation with which a user last joined. It is kept when the user leaves or is banned, so
// that an admin can still revoke the invitation.
type Admission struct {
	Invitation chat.Hash // the SHA-256 of the code
}

func (a *Admission) walk(c *flat.Codec) { c.Fixed(a.Invitation[:]) }
