package chat

import (
	"cmp"
	"encoding/json"
)

// Structure is the metadata of a message, such as its mentions and attachments. It is stored as a JSON object in the
// entry's Body.Title, so it is included in the entry's Merkle leaf hash.
type Structure struct {
	Mentions    []UserID     `json:"mentions"`    // the mentioned users
	Attachments []Attachment `json:"attachments"` // the attached files
	Thread      Seq          `json:"thread"`      // the thread's first message, if the entry's Target is a later reply
	Everyone    Everyone     `json:"everyone"`    // set if the message mentions @all or @here

	Forward *Origin      `json:"forward"` // the source of a forwarded message; nil otherwise
	Preview *LinkPreview `json:"preview"` // the link preview; later entries may replace it, see [Entry.Preview]
	AsSent  bool         `json:"as_sent"` // this edit changes only the link preview of a message that was never edited, or closes a poll

	Data      Data `json:"data"`      // the application's custom data
	More      bool `json:"more"`      // the message is being streamed, so further edits will follow
	Streamed  bool `json:"streamed"`  // this edit continues or finishes a streamed message, so clients do not label the message as edited
	Rewritten bool `json:"rewritten"` // the before-send webhook replaced the author's text or the label of a button

	Buttons    []Button   `json:"buttons,omitzero"`      // in an edit, they replace the message's buttons unless they are nil
	Click      string     `json:"click,omitempty"`       // the value of the button that this reply has clicked
	Poll       *PollRules `json:"poll,omitempty"`        // set if the message is a poll; see [Entry.Poll]
	PollClosed bool       `json:"poll_closed,omitempty"` // the poll is closed as of this edit

	Webhook *WebhookAuthor `json:"webhook"` // the incoming webhook that posted the message; nil for other messages

	Call *CallSummary `json:"call,omitempty"` // set if the message records a call; see [Entry.CallSummary]

	// OriginalTimeMS is the time at which an imported message was written, if it was appended after newer entries. Otherwise it is 0.
	OriginalTimeMS int64 `json:"original_time,omitempty"`
}

// Structure returns the metadata of a message or an edit, and the zero value for other entries. In an edit,
// Mentions, Preview and Data replace the message's values unless they are nil or empty.
func (e *Entry) Structure() (s Structure) {
	if e.Opened != nil {
		return e.Opened.Structure
	}
	if (e.Type == Message || e.Type == Edit) && e.Body.Title != "" {
		_ = json.Unmarshal([]byte(e.Body.Title), &s) // ignore metadata that this version cannot parse
	}
	return s
}

// WrittenMS returns the time to display for a message, in Unix milliseconds. It is TimeMS, unless an import appended the message after
// newer entries.
func (e *Entry) WrittenMS() int64 {
	if e.Device != ImportDevice {
		return e.TimeMS
	}
	return cmp.Or(e.Structure().OriginalTimeMS, e.TimeMS)
}

// Thread returns the sequence number of the first message in the thread to which the reply e belongs. It returns 0 if
// e is not a reply.
func (e *Entry) Thread() Seq {
	if e.Type != Message || e.Target == 0 {
		return 0
	}
	if root := e.Structure().Thread; root != 0 {
		return root
	}
	return e.Target
}
