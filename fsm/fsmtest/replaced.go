package fsmtest

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

type fields map[string]json.RawMessage

func fieldsOf(e *chat.Entry) fields {
	f := fields{}
	_ = json.Unmarshal([]byte(e.Body.Title), &f) // most entries have no metadata
	return f
}

// revised returns an entry with the content of an edit, and whether that has cost it any of its own.
func revised(e, edit chat.Entry) (_ chat.Entry, lost bool) {
	f := fieldsOf(&e)
	for name, value := range fieldsOf(&edit) {
		if slices.Contains([]string{"mentions", "preview", "data", "buttons"}, name) {
			lost, f[name] = lost || f[name] != nil && !bytes.Equal(f[name], value), value
		}
	}
	was := e.Body
	e.Body = chat.Body{Text: edit.Body.Text, ContentType: cmp.Or(edit.Body.ContentType, was.ContentType), Title: f.encode()}
	lost = lost || cmp.Or(was.Text, e.Body.Text) != e.Body.Text || cmp.Or(was.ContentType, e.Body.ContentType) != e.Body.ContentType
	return e, lost && edit.Structure().Call == nil
}

// encode leaves the values as they are, unlike [json.Marshal].
func (f fields) encode() string {
	var parts [][]byte
	for name, value := range f {
		parts = append(parts, fmt.Appendf(nil, "%q:%s", name, value))
	}
	slices.SortFunc(parts, bytes.Compare)
	return "{" + string(bytes.Join(parts, []byte(","))) + "}"
}

// lastEdit returns the latest edit of a message among the entries, or nil.
func lastEdit(entries []chat.Entry, message chat.Seq) *chat.Entry {
	for i := range slices.Backward(entries) {
		if entries[i].EditedMessage() == message && !entries[i].Erased() {
			return &entries[i]
		}
	}
	return nil
}

// withholds reports whether an edit that is not among the permitted entries has replaced what those say about a message.
func (c *Conversation) withholds(message chat.Seq, permitted []chat.Entry) bool {
	latest, known := lastEdit(c.Entries, message), c.Entries[message-1]
	if latest == nil {
		return false
	}
	if edit := lastEdit(permitted, message); edit != nil {
		known, _ = revised(known, *edit)
	}
	_, lost := revised(known, *latest)
	return lost
}

// withoutReplaced returns the permitted entries without the content that edits have replaced.
func (c *Conversation) withoutReplaced(permitted []chat.Entry) []chat.Entry {
	out, private := slices.Clone(permitted), chat.IsPrivate(c.Entries[0].Conv)
	edited := map[chat.Seq]bool{}
	for i := range c.Entries {
		edited[c.Entries[i].EditedMessage()] = true
	}
	for i, e := range permitted {
		message := cmp.Or(e.EditedMessage(), e.Seq)
		if e.Erased() || !edited[message] {
			continue
		}
		if c.withholds(message, permitted) {
			out[i] = e.WithoutBody()
			continue
		}
		edit := lastEdit(permitted, message)
		if edit == nil {
			continue
		}
		now, lost := revised(e, *edit)
		finishes := e.Structure().Streamed && !e.Structure().More
		switch {
		case !lost, private && e.Type == chat.Message:
		case private, e.Type == chat.Edit && !finishes:
			out[i] = e.WithoutBody()
		default:
			hash, title := chat.BodyHash(e.Salt, &e.Body, nil), now.Body.Title[:len(now.Body.Title)-1]
			if title != "{" {
				title += ","
			}
			now.Salt, now.Body.Title = chat.Salt{}, fmt.Sprintf(`%s"replaced":{"edit":%d,"body_hash":%q}}`, title, edit.Seq, hex.EncodeToString(hash[:]))
			out[i] = now
		}
	}
	return out
}
