package chat

import "time"

// EntryType identifies the kind of event that an [Entry] records. The numeric values are stored on disk and are
// never reused.
type EntryType uint8

// Entry types. An Edit, Redact or React entry applies to the message whose sequence number is in Entry.Target. An
// Edit whose Target is 1 (the entry that created the conversation) changes the conversation's settings or pinned
// messages instead.
const (
	Created       EntryType = 1 // the conversation was created; always sequence number 1
	Message       EntryType = 2 // a chat message
	MemberAdded   EntryType = 3 // members were added
	MemberRemoved EntryType = 4 // members left or were removed
	RoleChanged   EntryType = 5 // the roles of members changed
	Edit          EntryType = 6 // a message was edited; Body.Text is the new text
	Redact        EntryType = 7 // a message was deleted, along with the text of its edits
	React         EntryType = 8 // a reaction; it removes the sender's emoji Body.Title and then adds Body.Text, either of which may be empty
	Key           EntryType = 9 // a change of encryption keys; Body.Text is a signed statement (see package sealed)
)

// Kind is the kind of a conversation: direct, group or channel.
type Kind uint8

// Conversation kinds.
const (
	Direct  Kind = 1 // a conversation between two fixed users; its ID is their [DirectID]
	Group   Kind = 2 // a group conversation, which only its members can read
	Channel Kind = 3 // a channel, which can have many more members than a group and can be public
)

// Role determines what a member may do in a conversation.
type Role uint8

// Roles, in ascending order. Each role includes the permissions of the roles before it.
const (
	NoRole Role = 0 // not a member
	Reader Role = 1 // can read
	Writer Role = 2 // can also send messages
	Admin  Role = 3 // can also add and remove readers and writers
	Owner  Role = 4 // has all permissions, including changing roles
)

// HistoryPolicy determines whether new members can read the entries from before they joined.
type HistoryPolicy uint8

// History policies.
const (
	FromJoin   HistoryPolicy = 1 // members can read the history starting at the entry that added them (the default)
	AllHistory HistoryPolicy = 2 // members can read the whole history
)

// Change is a membership change: it adds a user, removes a user or changes the user's role.
type Change struct {
	User UserID // the affected user
	Role Role   // the user's new role; NoRole removes the user
}

// Body is the content of an entry. The entry's type determines which fields are set. A message has Text and
// ContentType, a membership entry has Changes, and the [Created] entry has Kind, Title, Policy, MembersMax and
// Changes.
type Body struct {
	ContentType string        // media type of Text; empty means text/plain
	Text        string        // message text; see [EntryType] for the other types
	Title       string        // in a Created entry, the conversation's title; in a message, its [Structure] as JSON
	Kind        Kind          // kind of the new conversation
	Policy      HistoryPolicy // history policy of the new conversation
	MembersMax  uint32        // member limit of the new conversation
	Changes     []Change      // membership changes, or the initial members
}

// Erased reports whether the entry's body was deleted, so that only its hash remains.
func (e *Entry) Erased() bool { return e.BodyHash != Hash{} }

// WithoutBody returns a copy of the entry in the form of a deleted entry: the hash of the body replaces the body and the
// salt. The copy has the same Merkle leaf hash as the entry.
func (e *Entry) WithoutBody() Entry {
	bare := *e
	bare.BodyHash, bare.Salt, bare.Body, bare.Opened = e.sentHash(nil), Salt{}, Body{}, nil
	return bare
}

// EditedMessage returns the sequence number of the message that the entry edits. It returns 0 for all other entries,
// including changes to the conversation's settings.
func (e *Entry) EditedMessage() Seq {
	if e.Type != Edit || e.Target == 1 {
		return 0
	}
	return e.Target
}

// Hash is a SHA-256 hash.
type Hash = [32]byte

// Salt is a random value that the Raft leader adds to each entry. The salt is hashed together with the body. The hash
// remains after a message is deleted, and the salt keeps that hash from revealing the text.
type Salt [16]byte

// Entry is one record in a conversation's log, as it is returned to clients.
type Entry struct {
	Conv     ConvID    // the conversation that contains the entry
	Seq      Seq       // position in the conversation, starting at 1
	MsgNo    MsgNo     // number of messages up to and including this entry
	TimeMS   int64     // server time in Unix milliseconds; never decreases within a conversation
	Sender   UserID    // the user who created the entry
	Device   DeviceID  // the sender's device
	ClientID ClientID  // the sender's idempotency key
	Capitals Capitals  `json:"-"` // records which hexadecimal digits of ClientID the sender wrote in uppercase
	Type     EntryType // the kind of event
	Target   Seq       // the entry that this one replies to or changes; 0 if none
	Salt     Salt      // random value that is hashed with Body
	Body     Body      // the entry's content; for an edited message, see [Entry.Replaced]
	BodyHash Hash      // salted hash of a deleted body; zero if the body is present

	// ThreadOnly is true for a reply that appears only in its thread, not in the main timeline. The metadata in
	// Body.Title has the same flag, but that metadata is lost when the message is deleted.
	ThreadOnly bool `json:",omitempty"`

	// Opened is set by the client when it decrypts an entry of a private conversation. Body then holds the
	// plaintext.
	Opened *Opened `json:"-"`
}

// Ack is the server's acknowledgment that an entry was stored.
type Ack struct {
	Seq    Seq   // sequence number of the entry
	MsgNo  MsgNo // number of messages up to and including the entry
	TimeMS int64 // server time of the entry, in Unix milliseconds
	// Root is the Merkle root of the first RootSize entries, which include this one. Entries that are stored in
	// one batch share a root. The acknowledgment of a duplicate may carry the conversation's latest root.
	Root     Hash
	RootSize Seq  // number of entries that Root covers
	Dup      bool // the request was a duplicate; the other fields describe the original entry
}

// Member is a current member of a conversation.
type Member struct {
	User UserID // the member's user ID
	Role Role   // the member's current role
	Seq  Seq    // the entry that added the user or last changed the user's role
}

// Limits of a large channel, which is a channel whose member limit has been set above [ChannelMembersMax]. Large channels require the server
// feature "large_channels".
const (
	LargeChannelMembersMax = 100_000 // highest member limit
	ThreadFollowersMax     = 10_000  // followers of one thread
)

// Limits on messages and conversations. All replicas must enforce the same limits or their states would diverge,
// so a limit can change only with a new feature level. See docs/reference/limits.md.
const (
	TextRunesMax      = 99_999    // Unicode code points per message
	TextBytesMax      = 400 << 10 // bytes per message
	ContentTypeMax    = 64        // bytes in a content type
	DirectMembers     = 2         // members of a direct conversation
	GroupMembersMax   = 500       // highest member limit of a group conversation
	GroupMembersSoft  = 100       // default member limit of a new group conversation
	ChannelMembersMax = 10_000    // default member limit of a channel, and the highest one that its first entry records
	MembersPerCommand = 100       // membership changes per request
	MentionsMax       = 50        // mentioned users per message
	FeedOthersMax     = 8         // members listed in the conversation list for a group conversation without a title
	InfoMembersMax    = 500       // members listed in [Info]
	RejoinsMax        = 64        // how often a user can be added to one conversation; applies only below feature level 3
	// MembershipsKept is the number of membership periods kept for each user in a conversation; beyond this limit, the user loses access
	// to the entries of the shortest period.
	MembershipsKept   = 4096
	EditsKept         = 256                // edits kept per message; beyond this, the text of an old edit is deleted
	PageEntriesMax    = 200                // entries per history page
	PageBytesMax      = 1 << 20            // bytes per history page
	ClientIDMemory    = 7 * 24 * time.Hour // deduplication window for client IDs, measured by entry timestamps
	ClientIDFutureMax = 24 * time.Hour     // how far the timestamp in a client ID may be in the future
	UnackedPerConvMax = 32                 // unacknowledged messages that one device may have in one conversation
)
