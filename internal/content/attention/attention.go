// Package attention decides which of a user's unread messages are meant for them, and which of those notify. client/ts/src/notify.ts
// implements the same rule, and client/testdata/attention.json tests both.
package attention

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Row is what the rule needs of a row of a user's conversation list.
type Row struct {
	Kind         chat.Kind
	Notify       chat.Notify
	MutedUntilMS int64
	Dismissed    bool // the user has left or hidden the conversation, or it was deleted

	Head, Read chat.Seq
	Unread     uint64     // messages in the main timeline
	Mentions   uint64     // those of them that mention the user
	Threads    uint64     // followed threads with unread thread-only replies
	Replies    uint64     // other followed threads with unread replies that are not mentions
	Answer     chat.Seq   // the latest unread reply in a followed thread
	Here       chat.Seq   // the latest unread message with @here
	Seen       []chat.Seq // messages after Read that the user has seen
}

// Rule applies a user's preferences at one moment.
type Rule struct {
	Groups chat.Notify // the value of the user's [chat.NotifySetting]
	NowMS  int64
}

// Preference returns the effective notification preference of a conversation, ignoring any mute.
func (p Rule) Preference(r Row) chat.Notify { return r.Notify.In(r.Kind, p.Groups) }

// Silenced reports whether nothing in a conversation notifies the user.
func (p Rule) Silenced(r Row) bool {
	return r.Dismissed || r.MutedUntilMS > p.NowMS || p.Preference(r) == chat.NotifyNone
}

// Addressed returns the number of unread mentions and of followed threads with unread replies, whatever the user's preferences. Below feature
// level 9, Replies is 0, so the replies that also appear in the main timeline count as one if there is nothing else.
func (r Row) Addressed() uint64 {
	if r.Dismissed {
		return 0
	}
	return max(r.Mentions+r.Threads+r.Replies, min(uint64(r.Answer), 1))
}

// Badge returns how many unread items of a conversation may notify the user. A thread counts once.
func (p Rule) Badge(r Row) uint64 {
	switch {
	case p.Silenced(r):
		return 0
	case p.Preference(r) == chat.NotifyAll:
		return r.Unread + r.Threads
	}
	return r.Addressed()
}

// Outstanding reports whether the message of a notification is still unread and meant for the user.
func (p Rule) Outstanding(r Row, seq chat.Seq, threadOnly bool) bool {
	switch {
	case r.Dismissed:
		return false
	case r.Head < seq: // a notification can be ahead of the list
		return true
	case threadOnly:
		return r.Threads > 0 && r.Answer >= seq
	case slices.Contains(r.Seen, seq):
		return false
	}
	meant := p.Preference(r) == chat.NotifyAll || r.Addressed() > 0 || r.Here >= seq
	return meant && r.Read < seq && r.Unread > 0
}
