package importer

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// Report describes the outcome of an import. It covers the whole export, including what earlier runs imported.
type Report struct {
	DryRun bool `json:"dry_run"`
	Counts
	Emoji         int                  `json:"emoji,omitempty"`
	Pictures      int                  `json:"profile_pictures,omitempty"`
	Added         Added                `json:"added"`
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

func (c *Counts) count(e *entry) {
	c.Attachments += len(e.Attachments)
	switch {
	case e.Type == imports.React:
		c.Reactions++
	case e.Type == imports.Pin:
		c.Pins++
	case e.Type == imports.Message && !e.continues:
		c.Messages++
		if e.Target != 0 {
			c.Replies++
		}
	}
}

// Added counts what one run has written. Reactions, pins and memberships include removals.
type Added struct {
	Messages    int `json:"messages"`
	Attachments int `json:"attachments"`
	Edits       int `json:"edits"`
	Deletions   int `json:"deletions"`
	Reactions   int `json:"reactions"`
	Pins        int `json:"pins"`
	Memberships int `json:"memberships"`
	Settings    int `json:"settings"`
}

func (a *Added) add(more Added) {
	a.Messages += more.Messages
	a.Attachments += more.Attachments
	a.Edits += more.Edits
	a.Deletions += more.Deletions
	a.Reactions += more.Reactions
	a.Pins += more.Pins
	a.Memberships += more.Memberships
	a.Settings += more.Settings
}

func (a *Added) count(e *imports.Entry) {
	switch e.Type {
	case imports.Message:
		a.Attachments += len(e.Attachments)
		if e.Ref != fileReplyRef {
			a.Messages++
		}
	case imports.Edit:
		a.Edits++
	case imports.Erase:
		a.Deletions++
	case imports.React, imports.Unreact:
		a.Reactions++
	case imports.Pin, imports.Unpin:
		a.Pins++
	case imports.Create, imports.Members:
		a.Memberships += len(e.Members)
	case imports.Settings:
		a.Settings++
	}
}

// ConversationReport describes one conversation of the export.
type ConversationReport struct {
	Conv    chat.ConvID `json:"conv"`
	Name    string      `json:"name"` // in the export
	Kind    string      `json:"kind"`
	Public  bool        `json:"public"`
	Members int         `json:"members"`
	Counts
	Added     Added  `json:"added"`
	Continued bool   `json:"continued,omitempty"` // an earlier run created it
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
