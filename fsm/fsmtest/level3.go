package fsmtest

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// checkCapitalized checks the wrapped command, and records the capitalization in the entry that the command added.
func (m *Model) checkCapitalized(ms int64, salt chat.Salt, c conv.Capitalized, got fsm.Result) error {
	cmd, err := conv.Decode(c.Command)
	if err != nil {
		return err
	}
	if err := m.Check(ms, salt, cmd, got); err != nil {
		return err
	}
	if in := m.Convs[c.Conv]; in != nil && got.Ack.Seq != 0 && !got.Ack.Dup {
		last := len(in.Entries) - 1
		if _, ok := cmd.(conv.CreateWithPermissions); ok {
			last = 0 // the entry that records the permissions has no client ID
		}
		in.Entries[last].Capitals = c.Capitals
	}
	return nil
}

// mentioning returns the entry that holds a message's current mentions: the message itself or one of its edits.
func (c *Conversation) mentioning(message chat.Entry) chat.Entry {
	for _, e := range c.about(message.Seq, chat.Edit) {
		if e.Structure().Mentions != nil {
			message = e
		}
	}
	return message
}

// Vary sometimes converts a command to one of the variants of feature level 3 or 4, if the model has reached that level.
func (g *Generator) Vary(m *Model, cmd fsm.Command) fsm.Command {
	if m.level >= fsm.Level3 {
		cmd = g.varyThreads(m, cmd)
	}
	if m.level >= fsm.Level4 && g.r.IntN(16) == 0 {
		cmd = g.moderate(m)
	}
	if m.level >= fsm.Level4 && g.r.IntN(16) == 0 {
		return g.webhookCommand(m, cmd)
	}
	if m.level >= fsm.Level4 {
		cmd = g.syncing(cmd)
	}
	if m.level >= fsm.Level4 && g.r.IntN(12) == 0 {
		cmd = g.erasing(m)
	}
	from := origin(cmd)
	if m.level < fsm.Level3 || from.Conv == "" {
		return cmd
	}
	if c, ok := cmd.(conv.Act); ok && c.Type != chat.React && g.r.IntN(3) > 0 {
		c.Type, c.Text = chat.Edit, cmp.Or(c.Text, "or rather")
		cmd = oneOf[fsm.Command](g, c, conv.Revise{Act: c}, conv.Revise{Act: c, Mentions: []chat.UserID{g.User(), g.User()}})
	}
	if c, ok := cmd.(conv.Append); ok {
		cmd = g.copying(m, g.uploading(c))
	}
	if m.level >= fsm.Level4 {
		cmd = g.withPermissions(m, g.withMetadata(m, cmd))
	}
	id := origin(cmd).Conv
	if g.r.IntN(4) == 0 && id != "" {
		cmd = conv.Capitalized{Conv: id, Capitals: chat.Capitals(g.r.Uint32()), Command: fsm.Encode(nil, cmd)}
	}
	if m.level >= fsm.Level4 {
		cmd = g.withRights(id, cmd)
	}
	return cmd
}
