package wire

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
)

// Forwards reports whether the request forwards another message.
func (v *SendRequest) Forwards() bool { return v.Forward != Source{} || v.given.has(fForward) }

// CheckCopy validates the fields of a request that forwards a message. It returns nil for other messages.
func (v *SendRequest) CheckCopy() error {
	if !v.Forwards() {
		return nil
	}
	own := v.Text != "" || v.ContentType != "" || len(v.Mentions) > 0 || len(v.Attachments) > 0 || v.Preview != "" || v.Everyone != ""
	return cmp.Or(
		require(chat.ValidConvID(v.Forward.Conv) && v.Forward.Seq != 0, "the forward field requires the conv and seq of the message to forward"),
		require(!own, "forward cannot be combined with text, content_type, mentions, everyone, attachments or preview; send those in a separate message"),
		require(v.Data == "" && !v.More, "forward cannot be combined with data or more; the copy has the data of the original message"),
	)
}

// Check implements [Request].
func (v *PreviewRequest) Check() error {
	return require(chat.ValidPreviewURL(v.URL), "url must be an http or https URL of at most 2048 bytes, with a host and without a user name or password")
}

// Check implements [Request].
func (v *DropPreviewRequest) Check() error { return v.checkAct(v.Target) }

// Check implements [Request].
func (v *ReactionsRequest) Check() error {
	return cmp.Or(
		v.Header.Check(),
		require(v.Target != 0, "target must be the sequence number of a message"),
		require(len(v.Text) <= chat.ReactionBytesMax, "text must be a reaction of at most 64 bytes"),
		require(v.Place == "" || chat.ValidUserID(v.Place), "the before field must be the pagination cursor returned with the previous page"),
		atMost("limit", v.Limit, chat.ReactorsMax),
		v.checkPlace(v.Place),
	)
}

// AppendPreview appends a comma to dst, followed by the "preview" JSON field of a message or an edit. It appends nothing if p
// is nil. The output is stored and hashed in the log, so it must never change.
func AppendPreview(dst []byte, p *chat.LinkPreview) []byte {
	if p == nil {
		return dst
	}
	dst = append(dst, `,"preview":`...)
	return braces(appendLinkPreview(dst, p), len(dst))
}
