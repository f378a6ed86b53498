package chat

// Notify is a user's notification preference for a conversation. The numeric values are stored on disk.
type Notify uint8

// Notification preferences. Muting a conversation overrides all of them until the mute expires.
const (
	NotifyDefault  Notify = 0 // use the default for the kind of conversation; see [Notify.In]
	NotifyAll      Notify = 1 // notify for every message
	NotifyMentions Notify = 2 // notify for mentions and for replies in followed threads
	NotifyNone     Notify = 3 // never notify
)

// NotifySetting is the name of the user setting that holds the default notification preference for group
// conversations and channels.
const NotifySetting = "notify"

var notifyWords = [...]string{NotifyDefault: "default", NotifyAll: "all", NotifyMentions: "mentions", NotifyNone: "none"}

// String returns the preference's name in the client protocol, such as "mentions".
func (n Notify) String() string { return word(notifyWords[:], uint8(n)) }

// ParseNotify is the inverse of [Notify.String]. It returns false for an unknown name.
func ParseNotify(s string) (Notify, bool) {
	for n, w := range notifyWords {
		if w == s {
			return Notify(n), true
		}
	}
	return NotifyDefault, false
}

// In returns the effective preference in a conversation of the given kind. n is the user's preference for that
// conversation, and `groups` is the value of the user's [NotifySetting].
//
// If n is [NotifyDefault], the kind decides. In a direct conversation, the user is notified of every message. In a
// group conversation, the preference `groups` applies. In a channel, the user is notified of mentions at most.
func (n Notify) In(kind Kind, groups Notify) Notify {
	switch {
	case n != NotifyDefault:
		return n
	case kind == Direct:
		return NotifyAll
	case kind == Channel:
		return max(groups, NotifyMentions)
	}
	return max(groups, NotifyAll)
}

// Everyone indicates that a message mentions the whole conversation (@all or @here). It is empty for other
// messages.
type Everyone string

// Values of [Everyone].
const (
	EveryoneAll  Everyone = "all"  // @all: counts as a mention of every member
	EveryoneHere Everyone = "here" // @here: notifies only the connected members, and leaves no unread mention
)

// Valid reports whether e is empty, [EveryoneAll] or [EveryoneHere].
func (e Everyone) Valid() bool { return e == "" || e == EveryoneAll || e == EveryoneHere }

// EveryoneMembersMax limits the use of @all and @here: a [Writer] may use them only in a group conversation with at
// most this many members. All replicas must enforce the same value.
const EveryoneMembersMax = 50

// MayAddressEveryone reports whether a member with the given role may use @all or @here in a conversation of the
// given kind and number of members.
func MayAddressEveryone(kind Kind, role Role, members int) bool {
	return kind != Direct && role >= Admin || kind == Group && role == Writer && members <= EveryoneMembersMax
}
