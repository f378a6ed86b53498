package wire

import "github.com/chatnode/chatnode/chat"

// AppendFeedRow appends a row to dst as a JSON object.
func AppendFeedRow(dst []byte, r *FeedRow) []byte { return braces(appendFeedRow(dst, r), len(dst)) }

// Entry returns the conversation's latest entry if the row has all of it, so that a client need not read it. That is the case for a message
// of at most 200 characters that has only text, if the request has asked for last messages.
func (r *FeedRow) Entry() (e chat.Entry, ok bool) {
	m := r.Last
	if m == nil || m.Salt == (chat.Salt{}) {
		return e, false
	}
	e = chat.Entry{
		Conv: r.Conv, Seq: m.Seq, MsgNo: r.MsgNo, TimeMS: m.TimeMS, Sender: m.Sender, Device: m.Device, Type: chat.Message, Salt: m.Salt,
		Body: chat.Body{ContentType: m.ContentType, Text: m.Text},
	}
	if m.ID != "" {
		var err error
		if e.ClientID, err = chat.ParseClientID(m.ID); err != nil {
			return chat.Entry{}, false
		}
		e.Capitals = chat.CapitalsOf(m.ID)
	}
	return e, true
}
