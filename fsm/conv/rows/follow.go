package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Each follower of a thread has one of two rows. A follower who has read all replies has a row keyed by the thread, so that the
// next reply can find the follower. That reply replaces the row with a row keyed by the user, so that the user's conversation
// list can find the thread. Further replies write nothing for that follower until the follower reads the thread.
const (
	followerCaughtUp byte = 0 // ‖ thread u64 ‖ user; a row without a user records that the first followers were written
	followerBehind   byte = 1 // ‖ user str8 ‖ thread u64
)

// Limits on what a conversation list reads for one conversation.
const (
	ThreadsCounted   = 50 // the most recent threads with unread replies
	answersLookedMax = 32 // replies per thread
)

// CaughtUpKey returns the row key for a follower who has read all replies in a thread.
func CaughtUpKey(p *Prefix, thread chat.Seq, user chat.UserID) []byte {
	return append(binary.BigEndian.AppendUint64(append(p.Key(nil, KindFollower), followerCaughtUp), uint64(thread)), user...)
}

// BehindKey returns the key of a [Behind] row, which records that a user has unread replies in a thread.
func BehindKey(p *Prefix, thread chat.Seq, user chat.UserID) []byte {
	return binary.BigEndian.AppendUint64(flat.AppendStr8(append(p.Key(nil, KindFollower), followerBehind), user), uint64(thread))
}

// KindFollowed is the kind of the rows that index threads by follower (feature level 5). They also cover the [FirstFollowers] of a thread
// that has replies but no rows for them. Those users may never become followers, so a reader must confirm each thread. The index is complete
// once the list of authors ([KindAuthor]) is.
const KindFollowed byte = 0x39

// FollowedKey returns the key of a [KindFollowed] row.
func FollowedKey(p *Prefix, thread chat.Seq, user chat.UserID) []byte {
	return binary.BigEndian.AppendUint64(flat.AppendStr8(p.Key(nil, KindFollowed), user), uint64(thread))
}

// FollowerOf parses the key of a row that records that a user follows a thread.
func FollowerOf(key []byte) (thread chat.Seq, user chat.UserID, behind bool) {
	rest := key[PrefixBytes+2:]
	if key[PrefixBytes+1] == followerBehind {
		return LastSeq(key), chat.UserID(rest[1 : len(rest)-8]), true
	}
	return LastSeq(rest[:8]), chat.UserID(rest[8:]), false
}

// Behind is the row of a follower who has unread replies in a thread.
type Behind struct {
	Thread     chat.Seq // from the key
	First      chat.Seq // the first unread reply
	ThreadOnly bool     // whether that reply is thread-only; if not, reading the conversation also marks the reply as read
}

func (b *Behind) walk(c *flat.Codec) {
	flat.Uint(c, &b.First)
	c.Flags(&b.ThreadOnly)
}

// ReadBehind returns the threads in which a user has unread replies, most recent thread first.
func ReadBehind(r fsm.Reader, p *Prefix, user chat.UserID, most int) (list []Behind, err error) {
	err = r.Scan(BehindKey(p, 0, user), BehindKey(p, End, user), true, func(k, val []byte) (bool, error) {
		b := Behind{Thread: LastSeq(k)}
		err := Decode(k, val, &b)
		list = append(list, b)
		return len(list) < most, err
	})
	return list, err
}

// Answers returns the sequence numbers of a thread's replies, ignoring replies before the sequence number `from`. It returns
// the lowest numbers in ascending order or, if reverse is set, the highest numbers in descending order.
func Answers(r fsm.Reader, p *Prefix, thread, from chat.Seq, reverse bool, most int) (seqs []chat.Seq, err error) {
	err = r.Scan(p.Numbered(KindReply, thread, from), p.Numbered(KindReply, thread+1), reverse, func(k, _ []byte) (bool, error) {
		seqs = append(seqs, LastSeq(k))
		return len(seqs) < most, nil
	})
	return seqs, err
}

// UnreadReply reports whether a reply after a follower's position in its thread is unread. It is not if it was imported, if the follower
// sent it, or if they have read it in the conversation's main timeline.
func UnreadReply(e *View, user chat.UserID, unreadInTimeline bool) bool {
	isNews := !e.Imported() && string(e.Sender) != string(user)
	return isNews && (e.ThreadOnly || unreadInTimeline)
}

// UnreadReplies describes a follower's unread replies in a thread, without the deleted ones. Seq is 0 where there is no such reply.
type UnreadReplies struct {
	Newest     HeadInfo
	ThreadOnly HeadInfo   // the latest one that is thread-only
	InTimeline []chat.Seq // the ones after it, which also appear in the main timeline
}

// Unread examines the latest replies and the first unread one.
func (b *Behind) Unread(r fsm.Reader, p *Prefix, user chat.UserID, progress Progress) (u UnreadReplies, err error) {
	seqs, err := Answers(r, p, b.Thread, b.First, true, answersLookedMax)
	if len(seqs) == answersLookedMax {
		seqs = append(seqs, b.First)
	}
	for i := 0; i < len(seqs) && err == nil && u.ThreadOnly.Seq == 0; i++ {
		var e Stored
		if e, err = ReadEntry(r, p, seqs[i]); e.Erased() || !UnreadReply(&e.View, user, progress.Unseen(e.Seq)) {
			continue
		}
		if u.Newest.Seq == 0 {
			u.Newest = e.Head()
		}
		if e.ThreadOnly {
			u.ThreadOnly = e.Head()
		} else {
			u.InTimeline = append(u.InTimeline, e.Seq)
		}
	}
	return u, err
}

// FirstFollowers returns the users who follow a thread from its start, provided that they are members. These users are the
// author of the thread's first message and the users that the message mentions. In a direct conversation, they are the two
// members.
func FirstFollowers(conv chat.ConvID, root *View) []chat.UserID {
	if IsDirect(conv) {
		return []chat.UserID{chat.UserID(root.Sender), PeerOf(conv, root.Sender)}
	}
	return append(slices.Clone(StructureOf(root).Mentions), chat.UserID(root.Sender))
}

// ImplicitFollowers returns the [FirstFollowers] of a thread and its [GroupMentioned] members, or nil if their rows have been written.
func ImplicitFollowers(r fsm.Reader, p *Prefix, conv chat.ConvID, thread chat.Seq) ([]chat.UserID, error) {
	if _, listed, err := r.Get(CaughtUpKey(p, thread, "")); err != nil || listed {
		return nil, err
	}
	root, err := ReadEntry(r, p, thread)
	if err != nil {
		return nil, err
	}
	users := FirstFollowers(conv, &root.View)
	if len(users) == 1 { // the message has no mentions
		return users, nil
	}
	throughGroups, err := ReadGroupMentioned(r, p, thread)
	return append(users, throughGroups...), err
}
