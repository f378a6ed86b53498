package fsmtest

import (
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// tellAuthor updates [Mark.Reacted] for a new reaction entry. The generator stays below the limit.
func (c *Conversation) tellAuthor(e chat.Entry) {
	author := c.Entries[e.Target-1].Sender
	if c.level < fsm.Level9 || !c.Standings()[author].member() {
		return
	}
	mark := c.Marks[author]
	switch adds := e.Body.Text != "" && e.Body.Text != e.Body.Title; {
	case adds && e.Sender != author && e.Device != chat.ImportDevice:
		if mark.Reacted == nil {
			mark.Reacted = map[chat.Seq]chat.Seq{}
		}
		mark.Reacted[e.Target] = e.Seq
	case len(countReactions(c.about(e.Target, chat.React))) == 0:
		delete(mark.Reacted, e.Target)
	}
}

// latestReaction returns the latest unread reaction, or 0 if there is none.
func (m *Mark) latestReaction() chat.Seq {
	return slices.Max(append(slices.Collect(maps.Values(m.Reacted)), 0))
}

// markReactions applies a member's [conv.MarkReactions].
func (m *Mark) markReactions(c conv.MarkReactions) {
	maps.DeleteFunc(m.Reacted, func(message, reaction chat.Seq) bool {
		return reaction <= c.Read && (c.Target == 0 || c.Target == message)
	})
}
