package fsmtest

import (
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
)

// badUploads returns an error code if the message lists a file twice, or uses a file that is or was attached to another
// message. c is nil if the conversation does not exist yet.
func (c *Conversation) badUploads(cmd conv.Append) chat.Code {
	for i, a := range cmd.Attachments {
		same := func(b chat.Attachment) bool { return b.File == a.File }
		switch {
		case a.File == "":
		case slices.ContainsFunc(cmd.Attachments[:i], same):
			return chat.Invalid
		case c != nil && slices.ContainsFunc(c.attached, same):
			return chat.Exists
		}
	}
	return chat.OK
}

// uploading sometimes adds uploaded files to a message. It uses few file IDs, so that they collide.
func (g *Generator) uploading(c conv.Append) conv.Append {
	if g.r.IntN(5) > 0 {
		return c
	}
	c.Attachments = nil
	for range 1 + g.r.IntN(2) {
		c.Attachments = append(c.Attachments, chat.Attachment{
			Name: "a", Size: g.r.Uint64N(1000), SHA256: strings.Repeat("0f", 32), Preview: g.r.Uint64N(2), Blur: "AA",
			File: chat.ClientID{byte(1 + g.r.IntN(32))}.String(),
		})
	}
	return c
}
