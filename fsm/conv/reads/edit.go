package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// fitEdit subtracts the size of a message's latest edit from `room`, the number of bytes left in the response, and returns the
// difference. If the edit does not fit, its content is omitted, and the client fetches the edit by its sequence number.
func fitEdit(n *chat.Note, room int) int {
	if size := len(n.Text) + len(n.ContentType) + len(n.Data); size <= room {
		return room - size
	}
	n.Text, n.ContentType, n.Data = "", "", ""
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
