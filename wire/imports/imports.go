// Package imports defines the JSON requests and responses of the history import API, with which an application copies conversations
// from another chat system. See docs/reference/import-api.md.
package imports

import "github.com/chatnode/chatnode/chat"

// BatchPath returns the route that accepts a [Batch] for a conversation. The ID must be valid, so that it needs no escaping.
func BatchPath(conv chat.ConvID) string { return "/v1/admin/import/" + string(conv) }

// FilePath returns the route that accepts the content of an attachment. The query parameter `user` must name the sender of its message.
func FilePath(conv chat.ConvID, file chat.ClientID) string {
	return BatchPath(conv) + "/files/" + file.String()
}

// Limits of the import API.
const (
	EntriesMax     = 512  // entries per batch
	MembersMax     = 1000 // member changes per batch
	FilesMax       = 32   // uploaded files per batch
	AccountsMax    = 100  // accounts per request
	SourceBytesMax = 128  // length of Batch.Source and of Account.Origin
)

// Batch is a consecutive part of a conversation's history. The server applies it only if Source and After match the conversation's
// [State], so a batch can be retried at any time.
type Batch struct {
	Source  string   `json:"source"`         // identifies the complete history; the same in all its batches
	After   chat.Seq `json:"after"`          // the last imported entry; 0 creates the conversation
	Entries []Entry  `json:"entries"`        // each becomes exactly one entry, starting at the sequence number After+1
	Last    bool     `json:"last,omitempty"` // completes the import, so that members can write

	// Extend applies the batch even if the import is complete, or if other entries follow After. The entries are
	// then appended at the end, and a target above After refers to an entry of this batch, numbered from After+1.
	Extend bool `json:"extend,omitempty"`
	// AsOfMS is the time of the data that has been imported. The server keeps the highest value.
	AsOfMS int64 `json:"as_of,omitempty"`
}

// Type is the type of an [Entry].
type Type string

// The types of entries.
const (
	Create   Type = "create"   // the first entry; uses Kind, Title and Members
	Members  Type = "members"  // adds members, removes members or changes roles
	Settings Type = "settings" // uses Topic, Public, AdminsOnly, MembersMax, Archived, Permissions and Set, and Title if Set names it
	Message  Type = "message"  // uses Text, ContentType, Target, ThreadOnly, Mentions and Attachments
	React    Type = "react"    // adds the reaction Text to the message Target
	Erase    Type = "erase"    // deletes the message Target
	Pin      Type = "pin"      // pins the message Target
)

// The types of entries that extend an import.
const (
	Edit    Type = "edit"    // replaces Text, ContentType and Mentions of the message Target
	Unreact Type = "unreact" // removes the reaction Text from the message Target
	Unpin   Type = "unpin"   // unpins the message Target
)

// Setting names a field of an entry of the type [Settings].
type Setting string

// The values of [Entry.Set].
const (
	SetTitle      Setting = "title"
	SetTopic      Setting = "topic"
	SetPublic     Setting = "public"
	SetAdminsOnly Setting = "admins_only"
	SetArchived   Setting = "archived"
)

// RefMax is the highest value of [Entry.Ref]. JavaScript can represent it exactly.
const RefMax = 1<<53 - 1

// Entry is one event in an imported history.
type Entry struct {
	Type   Type        `json:"type"`
	TimeMS int64       `json:"time"` // Unix milliseconds; must not be in the future, or decrease unless Batch.Extend is set
	Sender chat.UserID `json:"sender"`
	Target chat.Seq    `json:"target,omitempty"` // for a message, the message that it replies to

	Text        string            `json:"text,omitempty"`
	ContentType string            `json:"content_type,omitempty"`
	ThreadOnly  bool              `json:"thread_only,omitempty"`
	Mentions    []chat.UserID     `json:"mentions,omitempty"`
	Attachments []chat.Attachment `json:"attachments,omitempty"`

	Kind       string   `json:"kind,omitempty"` // direct, group or channel
	Title      string   `json:"title,omitempty"`
	Members    []Member `json:"members,omitempty"`
	Topic      string   `json:"topic,omitempty"`
	Public     bool     `json:"public,omitempty"`      // everyone can read the channel and find it in the directory
	AdminsOnly bool     `json:"admins_only,omitempty"` // only admins can post
	MembersMax uint32   `json:"members_max,omitempty"` // the member limit
	Archived   bool     `json:"archived,omitempty"`    // archives the channel, but later entries are still imported

	Set []Setting `json:"set,omitempty"` // the settings to change even if their values are empty or false
	Ref uint64    `json:"ref,omitempty"` // identifies a message in the other system, even after its deletion

	Permissions chat.Permissions `json:"permissions,omitzero"` // except Post, which AdminsOnly sets
}

// Member assigns a role to a user.
type Member struct {
	User chat.UserID `json:"user"`
	Role string      `json:"role"` // reader, writer, admin or owner; none removes the member
}

// State is the progress of a conversation's import.
type State struct {
	Applied bool     `json:"applied"` // this request's batch was appended
	Source  string   `json:"source"`  // the source with which the import began
	Head    chat.Seq `json:"head"`    // the last imported entry
	Done    bool     `json:"done"`    // the last batch has been applied
}
