package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindAuthor is the kind of the rows that list the senders and former members who may have no read state row ([Mark]). The rest of the key
// is the user. The row without a user states that the list is complete. Every other row also has an [AuthorKey]. See ADR 0116.
const KindAuthor byte = 0x3c

// Names of further lists of conversations in [fsm.AreaAuthor]. No user can have these IDs.
const (
	HasReports     chat.UserID = "\x01" // they store reports, which copy messages of any author; this name has [KindAuthor] rows too
	PendingSegment chat.UserID = "\x02" // they have a complete segment that the sender index lacks
)

// NeedsNoMembership reports whether the server chose an entry's device, as it does for the application role, an import or the release of a
// user name. Only then can its sender lack a member row.
func NeedsNoMembership(e *View) bool { return len(e.Device) == 0 || e.Device[0] == '!' }

// AuthorKey returns the key of the row that lists a conversation in [AuthoredBy].
func AuthorKey(group uint32, user chat.UserID, conv chat.ConvID) []byte {
	return append(append(append(fsm.AppendPrefix(nil, group, fsm.AreaAuthor), user...), 0), conv...)
}

// AuthoredBy returns up to `most` conversations that are listed under a user's name, starting after the conversation ID `after`.
func AuthoredBy(r fsm.Reader, group uint32, user chat.UserID, after chat.ConvID, most int) ([]chat.ConvID, error) {
	return listed(r, AuthorKey(group, user, after+"\x00"), AuthorKey(group, user, "\xff"), most)
}

// MarkedBy is like [AuthoredBy] for the conversations in which a user has a read state row.
func MarkedBy(r fsm.Reader, group uint32, user chat.UserID, after chat.ConvID, most int) ([]chat.ConvID, error) {
	return listed(r, MarkKey(nil, group, user, after+"\x00"), MarkKey(nil, group, user, "\xff"), most)
}

// ListByUser is [AuthoredBy] or [MarkedBy].
type ListByUser func(r fsm.Reader, group uint32, user chat.UserID, after chat.ConvID, most int) ([]chat.ConvID, error)

// EachShared calls fn, until it returns false, for each conversation in which `user` has a read state row and that `list` has for `other`.
// Each list skips ahead to the other's position, so the work depends on the shorter one.
func EachShared(r fsm.Reader, group uint32, user, other chat.UserID, list ListByUser, fn func(chat.ConvID) (more bool, err error)) error {
	for after := chat.ConvID(""); ; {
		theirs, err := list(r, group, other, after, 1)
		if err != nil || len(theirs) == 0 {
			return err
		}
		own, err := listed(r, MarkKey(nil, group, user, theirs[0]), MarkKey(nil, group, user, "\xff"), 1)
		if err != nil || len(own) == 0 {
			return err
		}
		if after = own[0]; after != theirs[0] {
			after = justBefore(after)
		} else if more, err := fn(after); err != nil || !more {
			return err
		}
	}
}

// justBefore returns a position that precedes id, and follows every smaller conversation ID. IDs are valid UTF-8, which has no byte 0xff.
func justBefore(id chat.ConvID) chat.ConvID {
	return id[:len(id)-1] + chat.ConvID([]byte{id[len(id)-1] - 1, 0xff})
}

// AuthorBackfill is the progress of completing the [KindAuthor] rows in a Raft group. Without this row, the work starts at the beginning.
type AuthorBackfill struct {
	Done  bool
	Place string   // the next conversation
	After chat.Seq // its last scanned entry

	Follows string // the rest of the next key to examine for the conversation's [KindFollowed] rows
}

func (b *AuthorBackfill) walk(c *flat.Codec) {
	c.Flags(&b.Done)
	flat.Str8(c, &b.Place)
	flat.Uint(c, &b.After)
	if c.More(b.Follows != "") {
		flat.Str8(c, &b.Follows)
	}
}

// AuthorBackfillKey returns the key of a Raft group's [AuthorBackfill] row.
func AuthorBackfillKey(group uint32) []byte { return GroupKey(group, 'W', "") }

// ReadAuthorBackfill reads a Raft group's [AuthorBackfill] row.
func ReadAuthorBackfill(r fsm.Reader, group uint32) (b AuthorBackfill, err error) {
	_, err = Get(r, AuthorBackfillKey(group), &b)
	return b, err
}
