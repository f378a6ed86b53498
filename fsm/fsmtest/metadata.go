package fsmtest

import (
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Invalid custom data.
var (
	dataArray     = chat.Data("[1]")
	dataOversized = chat.Data(`{"a":"` + strings.Repeat("x", chat.DataBytesMax) + `"}`)
)

func badData(data chat.Data) chat.Code {
	switch data {
	case dataArray:
		return chat.Invalid
	case dataOversized:
		return chat.TooLarge
	}
	return chat.OK
}

// latest returns the latest edit of a message, or the message itself if it has none.
func (c *Conversation) latest(msg *chat.Entry) *chat.Entry {
	if edits := c.about(msg.Seq, chat.Edit); len(edits) > 0 {
		return &edits[len(edits)-1]
	}
	return msg
}

// repeatsAct reports whether an edit, deletion or reaction is a retry of the entry e, which must not be erased.
func (m *Model) repeatsAct(c conv.Edit, e *chat.Entry) bool {
	was := e.Structure()
	switch {
	case c.SetsMentions && e.Body.Title != "" && !slices.Equal(c.Mentions, was.Mentions),
		c.Data != "" && c.Data != was.Data,
		c.ContentType != "" && c.ContentType != e.Body.ContentType,
		c.More != was.More:
		return false
	}
	return c.Rewritten || was.Rewritten || m.sameText(c.Act, e.Body.Text)
}

// withMetadata sometimes adds fields of feature level 4 to a message or an edit, or replaces a message with an update of a streamed one.
func (g *Generator) withMetadata(m *Model, cmd fsm.Command) fsm.Command {
	if g.r.IntN(3) > 0 {
		return cmd
	}
	// The first object imitates the server's own metadata, which must not confuse any reader.
	data := oneOf(g, "", "", "", `{"only":"thread","mentions":["ann"],"more":true}`, `{"n":1.50}`, chat.EmptyData, oneOf(g, dataArray, dataOversized))
	edit := conv.Edit{ContentType: oneOf(g, "", "", "text/markdown"), Data: data, More: g.r.IntN(2) == 0, Rewritten: g.r.IntN(4) == 0}
	switch c := cmd.(type) {
	case conv.Append:
		streamed := m.streamed()
		if len(streamed) == 0 || g.r.IntN(2) == 0 {
			c.Data, c.More, c.Rewritten = edit.Data, edit.More, edit.Rewritten
			return c
		}
		e := oneOf(g, streamed...)
		edit.Act = conv.Act{Conv: e.Conv, Sender: e.Sender, Device: "phone", ClientID: c.ClientID, Type: chat.Edit, Target: e.Seq, Text: e.Body.Text + " and"}
		return edit
	case conv.Revise:
		edit.Act, edit.SetsMentions, edit.Mentions = c.Act, true, c.Mentions
		return edit
	}
	return cmd
}

// streamed returns the recent messages that were sent as streamed messages.
func (m *Model) streamed() (list []chat.Entry) {
	for _, id := range slices.Sorted(maps.Keys(m.Convs)) {
		all := m.Convs[id].Entries
		for _, e := range all[max(len(all)-20, 0):] {
			if e.Type == chat.Message && e.Structure().More {
				list = append(list, e)
			}
		}
	}
	return list
}
