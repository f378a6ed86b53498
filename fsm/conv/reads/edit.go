package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// fitEdit subtracts the size of a message's latest edit from `room`, the number of bytes left in the response, and returns the
// difference. If the edit does not fit, its content is omitted, and the client fetches the edit by its sequence number.
func fitEdit(n *chat.Note, room int) int {
	if size := len(n.Text) + len(n.ContentType) + len(n.Data) + chat.ButtonsSize(n.Buttons); size <= room {
		return room - size
	}
	n.Text, n.ContentType, n.Data, n.Buttons = "", "", "", nil
	return room
}

func usesLevel4(n chat.Note) bool {
	return n.ContentType != "" || n.Data != "" || n.More || n.Streamed || usesLevel5(n) // a trailer needs those before it
}

// walkEditDetails encodes or decodes the fields of notes that require feature level 4. They are an optional trailer after the link
// previews, so nodes that cannot decode the trailer never receive it.
func walkEditDetails(c *flat.Codec, notes []chat.Note) {
	if !c.More(slices.ContainsFunc(notes, usesLevel4)) {
		return
	}
	for i := range notes {
		n := &notes[i]
		c.Flags(&n.More, &n.Streamed)
		flat.Str8(c, &n.ContentType)
		flat.Str(c, (*string)(&n.Data), chat.DataBytesMax)
	}
}

func usesLevel8(n chat.Note) bool { return n.Buttons != nil || n.PollClosed || usesLevel9(n) }

// walkControls encodes or decodes the optional trailer of a page that requires feature level 8.
func walkControls(c *flat.Codec, notes []chat.Note) {
	if !c.More(slices.ContainsFunc(notes, usesLevel8)) {
		return
	}
	for i := range notes {
		n, hasButtons := &notes[i], notes[i].Buttons != nil
		c.Flags(&hasButtons, &n.PollClosed)
		if !hasButtons {
			continue
		}
		for j := range flat.List(c, &n.Buttons, chat.ButtonsMax) {
			for _, field := range [...]*string{&n.Buttons[j].Label, &n.Buttons[j].Value, &n.Buttons[j].Style} {
				flat.Str(c, field, chat.ButtonsBytesMax)
			}
		}
		if n.Buttons == nil {
			n.Buttons = []chat.Button{}
		}
	}
}
