package importer

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// Report describes the outcome of an import. It covers the whole export, including what earlier runs imported.
type Report struct {
	DryRun bool `json:"dry_run"`
	Counts
	Omitted       []source.Count       `json:"omitted"`
	Changed       []source.Count       `json:"changed"`
	Conversations []ConversationReport `json:"conversations"`
	Users         []UserReport         `json:"users"`
}

// Counts counts imported content.
type Counts struct {
	Messages    int `json:"messages"`
	Replies     int `json:"replies"` // included in Messages
	Reactions   int `json:"reactions"`
	Pins        int `json:"pins"`
	Attachments int `json:"attachments"`
}

func (c *Counts) add(more Counts) {
	c.Messages += more.Messages
	c.Replies += more.Replies
	c.Reactions += more.Reactions
	c.Pins += more.Pins
	c.Attachments += more.Attachments
}

// ConversationReport describes one conversation of the export.
type ConversationReport struct {
	Conv    chat.ConvID `json:"conv"`
	Name    string      `json:"name"` // in the export
	Kind    string      `json:"kind"`
	Public  bool        `json:"public"`
	Members int         `json:"members"`
	Counts
	Unchanged bool   `json:"unchanged,omitempty"` // an earlier run imported it completely
	Error     string `json:"error,omitempty"`     // why it was not imported completely
}

// UserReport describes one user of the export.
type UserReport struct {
	Account   chat.UserID `json:"account"`
	ID        string      `json:"id,omitempty"`
	Username  string      `json:"username,omitempty"`
	Email     string      `json:"email,omitempty"`
	Name      string      `json:"name,omitempty"`
	Existing  bool        `json:"existing,omitempty"` // the account was not created by an import of this user
	Disabled  bool        `json:"disabled,omitempty"`
	Claimable bool        `json:"claimable,omitempty"` // the account is waiting for its first password
}
