package wire

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Type is the type of a frame. The zero value is [Unknown].
type Type uint8

// String returns the name of t as it appears in the type field of a frame.
func (t Type) String() string { return nameOf(typeNames, t) }

// Answers reports whether the response to a request of type t is also a frame of type t.
func (t Type) Answers() bool {
	switch t {
	case Info, Proof, FeedType, PresenceType, Typing, Search, Thread, Drafts, Keys:
		return true
	}
	return false
}

// Level is the consistency level of a read.
type Level uint8

// The read consistency levels. The zero value is the default.
const (
	Linearizable Level = iota // reads from the leader after a quorum has confirmed its leadership
	Leader                    // reads from the leader without confirming its leadership
	Stale                     // reads from any replica, and may miss recent writes
)

// String returns the name of l as it appears in a frame.
func (l Level) String() string { return nameOf(levelNames, l) }

// ParseLevel parses the name of a consistency level. The empty string means [Linearizable].
func ParseLevel(s string) (Level, bool) {
	l, ok := numberOf[Level](levelNames, s)
	return l, ok || s == ""
}

// Direction selects a page of history relative to a position.
type Direction uint8

// The directions of a page. Newest selects the latest entries.
const (
	Newest Direction = iota
	Before           // the entries before a sequence number
	After            // the entries after a sequence number
	Around           // the entry at a sequence number, and the entries on both sides of it
	Since            // the entries at or after a given time
)

// The values of [ReactRequest.Action].
const (
	ReactAdd    = "add"
	ReactRemove = "remove"
)

// The values of [HistoryRequest.View]. A view summarizes edits, deletions and reactions in notes (see [chat.Note]) instead
// of returning them as separate entries.
const (
	ViewMessages = "messages"
	ViewTimeline = "timeline" // all messages except thread-only replies
	ViewAnswers  = "answers"  // the latest unread reply in each thread that the user follows
	ViewThread   = "thread"   // the thread that contains the message Target
	ViewPinned   = "pinned"   // the pinned messages
	ViewFiles    = "files"    // the messages that have uploaded files
	ViewReacted  = "reacted"  // the user's messages with unread reactions
)

// PresenceState is the online status of a user, or the status that a client sets for its device.
type PresenceState uint8

// The presence states. Other users see only the first four. If a user has several devices, the user's state is the
// highest state among those devices.
const (
	StateUnknown PresenceState = iota
	StateOffline
	StateIdle
	StateOnline
	StateInvisible // set by a client that wants to appear offline while it is connected
)

// String returns the name of s as it appears in a frame.
func (s PresenceState) String() string { return nameOf(stateNames, s) }

// ParseState parses the name of a presence state.
func ParseState(s string) (PresenceState, bool) { return numberOf[PresenceState](stateNames, s) }

// The protocol names of enum values, indexed by value. An empty name marks an unused value.
var (
	levelNames     = []string{"linearizable", "leader", "stale"}
	stateNames     = []string{"unknown", "offline", "idle", "online", "invisible"}
	entryTypeNames = namesOf(chat.Created, chat.Key)
	kindNames      = namesOf(chat.Direct, chat.Channel)
	notifyNames    = namesOf(chat.NotifyDefault, chat.NotifyNone)
	policyNames    = namesOf(chat.FromJoin, chat.AllHistory)
	roleNames      = namesOf(chat.NoRole, chat.Owner)
)

// namesOf returns the names of the values in the inclusive range, indexed by value.
func namesOf[T interface {
	~uint8
	String() string
}](from, to T) []string {
	names := make([]string, int(to)+1)
	for n := from; n <= to; n++ {
		names[n] = n.String()
	}
	return names
}

func nameOf[T ~uint8](names []string, n T) string {
	if int(n) < len(names) {
		return names[n]
	}
	return ""
}

func numberOf[T ~uint8](names []string, s string) (T, bool) {
	i := slices.Index(names, s)
	return T(max(i, 0)), i >= 0 && s != ""
}

// EntryTypeName returns the protocol name of t, or "" if t is unknown.
func EntryTypeName(t chat.EntryType) string { return nameOf(entryTypeNames, t) }

// KindName returns the protocol name of k, or "" if k is unknown.
func KindName(k chat.Kind) string { return nameOf(kindNames, k) }

// RoleName returns the protocol name of r, or "" if r is unknown.
func RoleName(r chat.Role) string { return nameOf(roleNames, r) }
