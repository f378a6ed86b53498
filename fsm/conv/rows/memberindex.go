package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// The kinds of rows that only large channels have. They require feature level 5.
const (
	KindMemberIndex byte = 0x33 // ‖ [MemberIndex] u8 ‖ user id
	KindThreadIndex byte = 0x34 // ‖ seq u64 of a thread ‖ user id; see [ThreadIndexKey]
)

// MemberIndex identifies one of the lists in which a large channel keeps its current members, sorted by user ID.
type MemberIndex byte

// Each member is in one of the first three indexes, whose rows are [Member] rows without intervals. Together they are the roster: the member
// list in the order in which clients show it.
const (
	OwnerIndex     MemberIndex = 0
	AdminIndex     MemberIndex = 1
	AudienceIndex  MemberIndex = 2 // writers and readers
	NotifyAllIndex MemberIndex = 3 // members with the setting [chat.NotifyAll]; the rows are empty
)

// IndexOf returns the part of the roster that has the members with a role.
func IndexOf(role chat.Role) MemberIndex {
	return MemberIndex(chat.Owner - min(max(role, chat.Writer), chat.Owner))
}

// Key returns the key of a member's row in the index.
func (x MemberIndex) Key(p *Prefix, user chat.UserID) []byte {
	return append(append(p.Key(make([]byte, 0, PrefixBytes+2+len(user)), KindMemberIndex), byte(x)), user...)
}

// Scan calls fn for each user in the index whose ID is above `after`, until fn returns false or an error. fn must not use r.
func (x MemberIndex) Scan(r fsm.Reader, p *Prefix, after chat.UserID, fn func(chat.UserID) (bool, error)) error {
	return r.Scan(x.Key(p, after+"\x00"), (x+1).Key(p, ""), false, func(key, _ []byte) (bool, error) { return fn(chat.UserID(key[PrefixBytes+2:])) })
}

// ScanRoster calls fn for each member in a key range of the roster, until fn returns false.
func ScanRoster(r fsm.Reader, lower, upper []byte, fn func(chat.Member) bool) error {
	return Scan(r, lower, upper, func(key []byte, row Member) bool {
		return fn(chat.Member{User: chat.UserID(key[PrefixBytes+2:]), Role: row.Role, Seq: row.Seq})
	})
}

// EachMember calls fn for each current member who has at least the role `lowest`, until fn returns false. Members with the same role
// are sorted by user ID.
func EachMember(r fsm.Reader, p *Prefix, conv *Conv, lowest chat.Role, fn func(chat.Member) bool) error {
	left := conv.Members
	visit := func(m chat.Member) bool {
		left--
		return (m.Role < lowest || fn(m)) && left > 0
	}
	if conv.Indexed() {
		return ScanRoster(r, OwnerIndex.Key(p, ""), (IndexOf(lowest)+1).Key(p, ""), visit)
	}
	return Each(r, p, KindMember, func(user []byte, row Member) bool {
		return row.Role == chat.NoRole || visit(chat.Member{User: chat.UserID(user), Role: row.Role, Seq: row.Seq})
	})
}

// ThreadIndexKey returns the key of the empty row that lists a follower of a thread. The row without a user is the [Number] of those rows.
// A thread that began before [Indexing.Since] may have further followers.
func ThreadIndexKey(p *Prefix, thread chat.Seq, user chat.UserID) []byte {
	return append(p.Numbered(KindThreadIndex, thread), user...)
}

// Indexing is the state of a channel's member indexes.
type Indexing struct {
	Since    chat.Seq // the entry that made the channel large; 0 if it is not
	Complete bool
	Through  chat.UserID // until the indexes are complete, they have only the members up to this ID
}

func (i *Indexing) walk(c *flat.Codec) {
	flat.Uint(c, &i.Since)
	c.Flags(&i.Complete)
	flat.Str8(c, &i.Through)
}

// Covers reports whether the indexes must reflect a user's membership.
func (i *Indexing) Covers(user chat.UserID) bool {
	return i.Complete || i.Since != 0 && user <= i.Through
}

// Large reports whether the conversation is a large channel: one whose member limit has ever been above [chat.ChannelMembersMax].
func (v *Conv) Large() bool { return v.Indexing.Since != 0 }

// Indexed reports whether the member indexes are complete. Otherwise, readers must scan the [Member] rows.
func (v *Conv) Indexed() bool { return v.Indexing.Complete }
