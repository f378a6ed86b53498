package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// takeMetadata copies the link preview and the other metadata from the latest edit of a message into the message's note (the summary
// of its edits, replies and reactions). An edit that changed only the preview is not shown to readers as an edit.
func takeMetadata(n *chat.Note, edit *rows.Stored) {
	s := rows.StructureOf(&edit.View)
	n.Preview, n.PollClosed = s.Preview, s.PollClosed
	if s.AsSent {
		n.Text, n.Edit, n.EditedMS = "", 0, 0
		return
	}
	n.ContentType, n.Data, n.More, n.Streamed = string(edit.ContentType), s.Data, s.More, s.Streamed
	n.Buttons, n.Call = s.Buttons, s.Call
}

// fitPreview subtracts the size of a message's link preview from `room`, the number of bytes left in the response, and returns
// the difference. A preview that does not fit is hidden.
func fitPreview(n *chat.Note, room int) int {
	p := n.Preview
	if p == nil {
		return room
	}
	if size := len(p.URL) + len(p.Title) + len(p.Text) + len(p.Site); size <= room {
		return room - size
	}
	n.Preview = &chat.LinkPreview{}
	return room
}

// walkPreviews encodes or decodes the link previews of notes, which are an optional trailer of the response. Previews
// require feature level 3, so nodes that cannot decode the trailer never receive it.
func walkPreviews(c *flat.Codec, notes []chat.Note) {
	if !c.More(slices.ContainsFunc(notes, func(n chat.Note) bool { return n.Preview != nil || usesLevel4(n) })) {
		return
	}
	for i := range notes {
		n := &notes[i]
		has := n.Preview != nil
		c.Flags(&has)
		if !has {
			continue
		}
		if n.Preview == nil {
			n.Preview = new(chat.LinkPreview)
		}
		for _, field := range [...]*string{&n.Preview.URL, &n.Preview.Title, &n.Preview.Text, &n.Preview.Site} {
			flat.Str(c, field, chat.PreviewURLBytesMax)
		}
	}
}
