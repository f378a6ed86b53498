package sealed

import (
	"encoding/hex"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// TextBytesMax is the maximum encoded size of a [Content]. It ensures that the ciphertext fits in
// [chat.TextBytesMax].
const TextBytesMax = 290 << 10

// Content is the encrypted part of a message, which only the conversation's members can read.
type Content struct {
	ContentType string            // media type of Text; empty means text/plain
	Text        string            // the message text, or the emoji of a reaction
	Mentions    []chat.UserID     // the mentioned users
	Everyone    chat.Everyone     // set if the message mentions @all or @here
	Files       []chat.Attachment // the attachments; each must have its Sealed field set
}

// Check validates c as the content of an entry of type typ. It returns [chat.OK], or an error code and a message
// that describes the problem.
func (c *Content) Check(typ chat.EntryType) (chat.Code, string) {
	onlyText := c.ContentType == "" && len(c.Mentions) == 0 && c.Everyone == "" && len(c.Files) == 0
	switch {
	case typ == chat.Redact && (!onlyText || c.Text != ""), typ == chat.React && (!onlyText || len(c.Text) > chat.ReactionBytesMax):
		return chat.Invalid, "a deletion must have no content, and a reaction must contain only an emoji"
	case !utf8.ValidString(c.Text) || !utf8.ValidString(c.ContentType):
		return chat.InvalidUTF8, "the message text or content type is not valid UTF-8"
	case utf8.RuneCountInString(c.Text) > chat.TextRunesMax, len(c.ContentType) > chat.ContentTypeMax:
		return chat.TooLarge, "the message is too long (limits: 99,999 characters of text, 64 bytes of content type)"
	case len(c.Mentions) > chat.MentionsMax, len(c.Files) > chat.AttachmentsMax:
		return chat.TooLarge, "the message has too many mentions or attachments (limits: 50 mentions, 10 attachments)"
	case !c.Everyone.Valid(), slices.ContainsFunc(c.Mentions, func(u chat.UserID) bool { return !chat.ValidUserID(string(u)) }):
		return chat.Invalid, "invalid mention: use a valid user ID, or all or here to mention everyone"
	}
	for i := range c.Files {
		a := &c.Files[i]
		if a.Sealed == nil || a.DurationMS > math.MaxUint32 {
			return chat.Invalid, "an attachment in an encrypted conversation must be an encrypted file that was uploaded to that conversation"
		}
		if code, msg := a.Check(); code != chat.OK {
			return code, msg
		}
	}
	return chat.OK, ""
}

// Bytes returns the encoded size of c, which must have passed [Content.Check].
func (c *Content) Bytes() int { return len(c.encode()) }

// encode serializes content that has passed Check.
func (c *Content) encode() []byte {
	b := append(str32(str8(nil, c.ContentType), c.Text), byte(len(c.Mentions)))
	for _, user := range c.Mentions {
		b = str8(b, user)
	}
	b = append(str8(b, c.Everyone), byte(len(c.Files)))
	for i := range c.Files {
		a := &c.Files[i]
		b = str8(str8(appendBlob(b, &a.Sealed.File), a.Name), a.Type)
		b = str32(u32(u32(b, uint32(a.Width)), uint32(a.Height)), a.Alt)
		b = u32(str8(str8(b, a.Blur), a.Wave), uint32(a.DurationMS))
		if a.Sealed.Preview.ID.IsZero() {
			b = append(b, 0)
		} else {
			b = appendBlob(append(b, 1), &a.Sealed.Preview)
		}
	}
	return b
}

func (c *Content) read(r *reader) {
	c.ContentType, c.Text = r.str8(), r.str32()
	for n := r.u8(); n > 0 && !r.bad; n-- {
		c.Mentions = append(c.Mentions, chat.UserID(r.str8()))
	}
	c.Everyone = chat.Everyone(r.str8())
	for n := r.u8(); n > 0 && !r.bad; n-- {
		file := chat.SealedFile{File: readBlob(r)}
		a := chat.Attachment{Name: r.str8(), Type: r.str8(), Width: uint64(r.u32()), Height: uint64(r.u32()), Alt: r.str32()}
		a.Blur, a.Wave, a.DurationMS = r.str8(), r.str8(), uint64(r.u32())
		if previews := r.u8(); previews != 0 {
			r.require(previews == 1)
			file.Preview = readBlob(r)
		}
		c.Files = append(c.Files, Attach(a, file))
	}
}

// Attach returns a copy of a that refers to the encrypted file f. It sets File, Size, SHA256, Preview and
// Sealed. SHA256 is the checksum of the ciphertext.
func Attach(a chat.Attachment, f chat.SealedFile) chat.Attachment {
	a.File, a.Size, a.SHA256 = f.File.ID.String(), f.File.Size, hex.EncodeToString(f.File.SHA256[:])
	a.Preview, a.Sealed = f.Preview.Size, &f
	return a
}

func appendBlob(b []byte, f *chat.Blob) []byte {
	return u64(append(append(str8(b, f.ID.String()), f.Key[:]...), f.SHA256[:]...), f.Size)
}

func readBlob(r *reader) (f chat.Blob) {
	place := r.str8()
	f.ID, _ = chat.ParseClientID(place)
	r.require(!f.ID.IsZero() && f.ID.String() == place)
	r.fill(f.Key[:])
	r.fill(f.SHA256[:])
	f.Size = r.u64()
	return f
}
