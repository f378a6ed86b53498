package imports

import "github.com/chatnode/chatnode/chat"

// This file defines the reads with which an importer finds out what a later export adds.

// ListPath is the route that returns a [List]. The query parameter `after` takes [List.Next].
const ListPath = "/v1/admin/import"

// List is a page of the conversations that imports have created.
type List struct {
	Conversations []Conversation `json:"conversations"`
	Next          string         `json:"next,omitempty"` // omitted on the last page; other pages can be empty
}

// Conversation is an element of a [List].
type Conversation struct {
	Conv    chat.ConvID `json:"conv"`
	Source  string      `json:"source"` // empty if the conversation was deleted below feature level 5
	Deleted bool        `json:"deleted,omitempty"`
}

// Log is a page of an imported conversation's entries. A GET request to [BatchPath] returns it, and its query parameter `after` takes [Log.Next].
type Log struct {
	Source     string        `json:"source"`
	Head       chat.Seq      `json:"head"`              // the last imported entry
	Done       bool          `json:"done"`              // the first import is complete
	AsOfMS     int64         `json:"as_of,omitempty"`   // the highest [Batch.AsOfMS]
	ExpiredMS  int64         `json:"expired,omitempty"` // messages up to this time are older than the conversation's retention period
	MembersMax uint32        `json:"members_max"`
	Banned     []chat.UserID `json:"banned,omitempty"` // only on the first page
	Records    []Record      `json:"records"`
	Next       chat.Seq      `json:"next,omitempty"` // omitted on the last page
}

// Record is a stored entry in the form in which it would be imported. An entry that replaces a reaction has two records, and one that an
// import cannot express has none. Messages and edits have no content type or mentions, and a local one has no text or attachments.
type Record struct {
	Entry
	Seq    chat.Seq `json:"seq"`
	Local  bool     `json:"local,omitempty"`  // not written by an import
	Erased bool     `json:"erased,omitempty"` // its content has been deleted or has expired
}
