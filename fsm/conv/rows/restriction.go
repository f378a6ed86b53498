package rows

import (
	"bytes"
	"math"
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

// restrictionIndex is the letter of the rows that index each [Restriction] by its user. A user who was never a member can be banned, so the
// user's read state rows do not lead to all of them.
const restrictionIndex = 'N'

// RestrictionID identifies a [Restriction].
type RestrictionID struct {
	User chat.UserID
	Conv chat.ConvID
}

// IndexKey returns the key of the restriction's index row, which has no value.
func (id RestrictionID) IndexKey(group uint32) []byte {
	return append(append(append(GroupKey(group, restrictionIndex, ""), id.User...), 0), id.Conv...)
}

// RestrictionsOf returns up to `most` bans and restrictions of the user after.User in a Raft group, in the conversations that sort after
// after.Conv.
func RestrictionsOf(r fsm.Reader, group uint32, after RestrictionID, most int) ([]RestrictionID, error) {
	return indexedRestrictions(r, append(after.IndexKey(group), 0), RestrictionID{after.User, "\xff"}.IndexKey(group), most)
}

// AllRestrictions returns the whole index of a Raft group's bans and restrictions.
func AllRestrictions(r fsm.Reader, group uint32) ([]RestrictionID, error) {
	return indexedRestrictions(r, GroupKey(group, restrictionIndex, ""), GroupKey(group, restrictionIndex+1, ""), math.MaxInt)
}

func indexedRestrictions(r fsm.Reader, lower, upper []byte, most int) (list []RestrictionID, err error) {
	keys, err := Keys(r, lower, upper, most)
	start := len(GroupKey(0, restrictionIndex, ""))
	for _, key := range keys {
		user, conv, _ := bytes.Cut(key[start:], []byte{0})
		list = append(list, RestrictionID{chat.UserID(user), chat.ConvID(conv)})
	}
	return list, err
}

// Admission is the row that identifies the invitation with which a user last joined. It is kept when the user leaves or is banned, so
// that an admin can still revoke the invitation.
type Admission struct {
	Invitation chat.Hash // the SHA-256 of the code
}

func (a *Admission) walk(c *flat.Codec) { c.Fixed(a.Invitation[:]) }
