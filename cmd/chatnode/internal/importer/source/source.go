// Package source describes an export independently of the chat system that wrote it. The packages slack and mattermost produce this
// description, and package importer imports it.
package source

import (
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
)

// Export is an export whose files have all been validated. It keeps no messages in memory.
type Export struct {
	System        string // "Slack" or "Mattermost"
	Users         []*User
	Conversations []*Conversation
	Emoji         []Emoji
	Close         func() // releases temporary files

	// AbsentFiles counts the attachments that the system has, but that the export only links to or names.
	AbsentFiles int

	// AsOfMS is the latest past time that occurs in the export, or 0 if it has no messages. It tells an older export from a newer one.
	AsOfMS int64

	// NamedSinceMS is the time of the oldest message if the export identifies channels only by their names, and otherwise 0.
	NamedSinceMS int64
}

// Emoji is a custom emoji.
type Emoji struct {
	Name  string
	Image *archive.File // nil if the export does not contain it
}

// User is a person or a bot.
type User struct {
	Origin   string // identifies the user among all users of all installations of the system
	ID       string // the system's user ID, if exports contain one
	Username string
	Email    string
	Name     string // the display name
	Picture  *File  // nil unless the user has uploaded a profile picture

	Admin    bool // administers the workspace
	Bot      bool
	Guest    bool
	Inactive bool // deactivated, or not in the export's list of users
	Unlisted bool // the export mentions the user, but has no record of their state
	Outsider bool // active, but not a member of the team whose channels become public
	Member   bool // the export states that the user is not a guest; with neither this nor Guest, the status is unknown
	Foreign  bool // seems to belong to another organization

	Account chat.UserID // set by the importer before it reads any messages
	Deleted bool        // likewise: the account from an earlier import has been deleted

	SharesEmail   bool // likewise: another person in the export has the same address
	MappedExactly bool // likewise: the user map names the user by their most specific identifier
	GuestHere     bool // likewise: the account is a guest, regardless of the export
}

// DeletedName replaces the name in a mention of a user who is [User.Deleted]. The brackets keep it from matching an account.
const DeletedName = "(deleted user)"

// Disabled reports whether a new account for the user starts out disabled.
func (u *User) Disabled() bool { return u.Bot || u.Outsider || u.Inactive }

// HasFullAccess reports whether the user is an enabled person who is no guest.
func (u *User) HasFullAccess() bool { return !u.Disabled() && !u.Guest }

// Conversation is a channel, a group conversation or a direct conversation.
type Conversation struct {
	Origin    string // identifies the conversation in its system
	Name      string // for a channel, the basis of its ID
	Title     string
	Topic     string
	Kind      chat.Kind
	Public    bool
	Archived  bool
	CreatedMS int64
	Creator   *User // may be nil
	Members   []*User
	Admins    []*User
	Unlisted  bool // the export does not describe the conversation, so its members and settings are guesses

	Permissions chat.Permissions // of a channel; those that are unknown are not set
	Assumed     bool             // the export lacks some of the Permissions, so they lift no restriction of an earlier import
	Default     bool             // the system adds new users to the channel

	// Anchor identifies the conversation after a renaming, if that changes its Origin. It contains no text of a message, and may be empty.
	Anchor string

	// RedactTopic removes the names of deleted users from Topic. It may be nil.
	RedactTopic func()

	// OtherPins has the times of the pinned messages that are not in the export, in Unix microseconds, or 0 for a file. Read sets it.
	OtherPins []int64

	Records int   // the number of messages and notices in the export
	Bytes   int64 // their size in the export

	// Read returns the messages in the order of the export, and counts what it cannot convert.
	Read func(*Tally) ([]Message, error)
}

// Message is a message in chatnode's markup.
type Message struct {
	ID     int64 // unique within the conversation; 0 if the message cannot have replies
	Parent int64 // the ID of the thread's first message; 0 if the message is not a reply
	TimeUS int64 // Unix microseconds; 0 if unknown
	Author *User

	Text        string
	ContentType string
	Mentions    []chat.UserID
	Reactions   []Reaction
	Files       []File
	PinnedBy    *User // nil if unknown

	Broadcast bool // a reply that also appears in the conversation
	Pinned    bool
	Deleted   bool // only its replies remain
	Notice    bool // written by the system, such as "ann joined the channel"
	Edited    bool // the export says that the text was changed after it was sent

	Quoted        bool // known only from the copy in another message, which may be outdated or incomplete
	MoreReactions bool // the message may have reactions that the export does not list

	Orphaned bool   // set by the importer: a reply whose thread is not in the export, and which has taken over the thread's ID
	Ref      uint64 // likewise: identifies the message in later imports
}

// Reaction is one user's reaction to a message.
type Reaction struct {
	User *User
	Name string // a shortcode in Slack's spelling, without its outer colons
}

// File is an attachment or a profile picture. Its content is in Content or at URL. If it has neither, Missing is the reason.
type File struct {
	Name    string
	Type    string
	Size    int64 // according to the export; 0 if unknown
	Content *archive.File
	URL     string // may contain an access token, so it is never stored or printed
	Missing Reason
}

// Join joins the parts that are not blank with the separator, and skips repetitions.
func Join(separator string, parts ...string) string {
	var kept []string
	for _, part := range parts {
		if part = strings.TrimSpace(part); part != "" && (len(kept) == 0 || kept[len(kept)-1] != part) {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, separator)
}
