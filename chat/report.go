package chat

import (
	"encoding/json"
	"strings"
)

// ReportContentType is the content type of a message whose text is a [Report] in JSON.
const ReportContentType = "application/vnd.chatnode.report+json"

// Limits of a [Report], in Unicode code points.
const (
	ReportReasonRunesMax = 1000
	ReportTextRunesMax   = 10_000
)

// Report is a user's complaint about a message, with a copy of that message. The server stores each report as a message in the reports
// conversation. The sender of that message is the reporter. See docs/guides/server-side-control.md.
type Report struct {
	Conv   ConvID `json:"conv"`   // the conversation of the reported message
	Seq    Seq    `json:"seq"`    // the sequence number of the reported message
	Sender UserID `json:"sender"` // the author of the reported message
	TimeMS int64  `json:"time"`   // when the reported message was sent, in Unix milliseconds

	Text        string       `json:"text"`                   // the message's text as the reporter saw it, including edits
	ContentType string       `json:"content_type,omitempty"` // the media type of Text
	Truncated   bool         `json:"truncated,omitempty"`    // Text has only the first [ReportTextRunesMax] characters
	Attachments []Attachment `json:"attachments,omitempty"`  // the files themselves are not copied, and are deleted with the reported message

	// These fields of the message's [Structure] are missing from reports that were made below feature level 5.
	Data     Data           `json:"data,omitempty"`     // the custom data
	Preview  *LinkPreview   `json:"preview,omitempty"`  // the link preview
	Mentions []UserID       `json:"mentions,omitempty"` // the mentioned users
	Everyone Everyone       `json:"everyone,omitempty"` // set if the message mentions @all or @here
	Forward  *Origin        `json:"forward,omitempty"`  // set if Sender forwarded the message instead of writing it
	Webhook  *WebhookAuthor `json:"webhook,omitempty"`  // the names under which an incoming webhook posted the message

	Buttons []Button `json:"buttons,omitempty"` // the current buttons, whose labels the sender wrote too

	Reason string `json:"reason,omitempty"` // the reporter's explanation
}

// Encode returns the text of the message that stores the report.
func (r *Report) Encode() string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(r) // cannot fail: a report has only strings, numbers and validated data
	return strings.TrimSuffix(b.String(), "\n")
}

// ParseReport decodes the text of a message that stores a report. It reports whether the text is valid.
func ParseReport(text string) (r Report, ok bool) {
	if json.Unmarshal([]byte(text), &r) != nil || r.Conv == "" || r.Seq == 0 {
		return Report{}, false
	}
	return r, true
}

// Report returns the report that the entry stores. ok is false for all other entries, for deleted reports, and for a user's message that
// imitates a report.
func (e *Entry) Report() (r Report, ok bool) {
	if e.Type != Message || e.Device != AppDevice || e.Body.ContentType != ReportContentType {
		return r, false
	}
	return ParseReport(e.Body.Text)
}
