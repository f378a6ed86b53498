package reads

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// This file keeps content that an edit has replaced from readers (ADR 0142). The rows keep every version, for the change stream, for exports
// and for other queries with [Query.All].

// errPageTooLarge makes a query start over with fewer entries.
var errPageTooLarge = errors.New("the current content of the entries exceeds the page's size limit")

// editable lists the metadata that an edit replaces if it has the same field. It keeps the other fields, such as the attachments.
var editable = [...]string{"mentions", "preview", "data", "buttons"}

// version is the content of a message or an edit. Unlike a row, it stays valid after the next read.
type version struct {
	seq               chat.Seq
	text, contentType string
	metadata          map[string]json.RawMessage
}

func versionOf[T flat.Bytes](seq chat.Seq, e *rows.Entry[T]) version {
	v := version{seq: seq, text: string(e.Text), contentType: string(e.ContentType)}
	if len(e.Title) > 0 {
		_ = json.Unmarshal([]byte(e.Title), &v.metadata) // the state machine wrote it
	}
	return v
}

func (in *reading) readVersion(seq chat.Seq) (version, error) {
	e, err := rows.ReadEntry(in.r, &in.prefix, seq)
	return versionOf(seq, &e.View), err
}

func (v *version) has(field string) bool { return v.metadata[field] != nil }

// losesTo reports whether an edit replaces any of v's content. An edit that only adds something, such as a link preview, does not.
func (v *version) losesTo(edit *version) bool {
	if edit.has("call") { // the server wrote both texts, and the first has nothing that the outcome lacks
		return false
	}
	differs := func(was, now string) bool { return was != "" && now != "" && was != now }
	losesText := v.text != "" && v.text != edit.text
	return losesText || differs(v.contentType, edit.contentType) || slices.ContainsFunc(editable[:], func(field string) bool {
		return differs(string(v.metadata[field]), string(edit.metadata[field]))
	})
}

// after returns v with the content of an edit.
func (v *version) after(edit *version) version {
	now := version{seq: edit.seq, text: edit.text, contentType: cmp.Or(edit.contentType, v.contentType), metadata: map[string]json.RawMessage{}}
	maps.Copy(now.metadata, v.metadata)
	for _, field := range editable {
		if edit.has(field) {
			now.metadata[field] = edit.metadata[field]
		}
	}
	return now
}

// title encodes the metadata of a version that stands in for the body with the given hash; see [chat.Entry.Replaced].
func (v *version) title(sent chat.Hash) string {
	b := []byte{'{'}
	for _, field := range slices.Sorted(maps.Keys(v.metadata)) {
		b = append(append(append(wire.AppendString(b, field), ':'), v.metadata[field]...), ',')
	}
	return string(fmt.Appendf(b, `"replaced":{"edit":%d,"body_hash":"%x"}}`, v.seq, sent[:]))
}

// newestEdit returns the latest edit of the message seq that the reader may see. Its Seq is 0 if there is none.
//
// The message is withheld if an edit from a time when the reader was not a member has replaced the version that they may see. They can have
// neither version then, so the message counts as deleted for them.
func (in *reading) newestEdit(seq chat.Seq, n *rows.Note) (edit rows.Stored, withheld bool, err error) {
	if n.Erased != 0 || len(n.Edits) == 0 {
		return edit, false, nil
	}
	latest, visible := n.Edits[len(n.Edits)-1], chat.Seq(0)
	for _, at := range slices.Backward(n.Edits) {
		if in.see.Sees(at) {
			visible = at
			break
		}
	}
	if visible != latest {
		if withheld, err = in.isReplaced(seq, cmp.Or(visible, seq), latest); err != nil || withheld || visible == 0 {
			return edit, withheld, err
		}
	}
	edit, err = rows.ReadEntry(in.r, &in.prefix, visible)
	return edit, false, err
}

// isReplaced reports whether the edit `latest` replaces content that a message had as of the entry `at`.
func (in *reading) isReplaced(message, at, latest chat.Seq) (bool, error) {
	sent, sentErr := in.readVersion(message)
	then, thenErr := in.readVersion(at)
	now, nowErr := in.readVersion(latest)
	then = sent.after(&then)
	return then.losesTo(&now), cmp.Or(sentErr, thenErr, nowErr)
}

// hideReplaced removes replaced content from the entries of a page. The argument `notes` has the note rows that the caller has read. Without
// them, it reads those that it needs.
func (in *reading) hideReplaced(q *Query, notes map[chat.Seq]rows.Note, below, above *run) (err error) {
	if q.All {
		return nil
	}
	if notes == nil {
		if notes, err = in.editsOf(below, above); err != nil {
			return err
		}
	}
	if len(notes) == 0 {
		return nil
	}
	_, room := in.budget(q)
	room = max(room-below.size-above.size, 0)
	current := make(map[chat.Seq]*currentVersion)
	for _, n := range [...]*run{below, above} {
		for i := range n.items {
			it := &n.items[i]
			message := n.messageOf(it)
			note := notes[message]
			if len(note.Edits) == 0 || it.seq == note.Edits[len(note.Edits)-1] || !in.see.Sees(message) { // [DecodePage] handles the last case
				continue
			}
			if current[message] == nil {
				edit, withheld, err := in.newestEdit(message, &note)
				if err != nil {
					return err
				}
				current[message] = &currentVersion{versionOf(edit.Seq, &edit.View), withheld}
			}
			if room -= in.rewrite(n, it, current[message]); room < 0 && len(below.items)+len(above.items) > 1 {
				return errPageTooLarge
			}
		}
	}
	return nil
}

// currentVersion is a result of [reading.newestEdit].
type currentVersion struct {
	version
	withheld bool
}

// rewrite removes the replaced content from a message or an edit, and returns the number of bytes by which the entry has grown.
func (in *reading) rewrite(n *run, it *item, now *currentVersion) (grown int) {
	stored := rows.ParseEntry(&flat.Cursor[[]byte]{Rest: n.raw[it.start:it.end]})
	was := versionOf(it.seq, &stored)
	replaced := now.withheld || now.seq > it.seq && was.losesTo(&now.version)
	private := chat.IsPrivate(in.row.ID)
	// The ciphertext of a message also has the keys of its attachments and its content type, which its edits do not repeat.
	indispensable := private && stored.Type == chat.Message && !now.withheld
	if !replaced || indispensable || stored.Erased() {
		return 0
	}
	var e chat.Entry
	rows.Fill(&e, &stored)
	e = e.WithoutBody()
	// Bots wait for the edit that finishes a streamed message, so it must keep its flags.
	announces := stored.Type == chat.Message || was.has("streamed") && !was.has("more")
	if announces && !private && !now.withheld {
		e.Body, e.BodyHash = was.bodyAfter(&now.version, e.BodyHash), chat.Hash{}
	}
	size := it.end - it.start
	it.start = len(n.raw)
	n.raw = rows.AppendBare(n.raw, &e)
	it.end = len(n.raw)
	return it.end - it.start - size
}

// bodyAfter returns the body that stands in for v, whose own body has the hash `sent`.
func (v *version) bodyAfter(edit *version, sent chat.Hash) chat.Body {
	now := v.after(edit)
	title := now.title(sent)
	if len(title) > chat.StructureBytesMax { // readers then find the new values only in the note or in the edit
		for _, field := range editable {
			if edit.has(field) {
				delete(now.metadata, field)
			}
		}
		title = now.title(sent)
	}
	return chat.Body{Text: now.text, ContentType: now.contentType, Title: title}
}

// messageOf returns the message that an entry is or edits, or 0.
func (n *run) messageOf(it *item) chat.Seq {
	switch chat.EntryType(n.raw[it.start]) {
	case chat.Message:
		return it.seq
	case chat.Edit:
		if e := rows.ParseEntry(&flat.Cursor[[]byte]{Rest: n.raw[it.start:it.end]}); !e.Alters() {
			return e.Target
		}
	default:
	}
	return 0
}

// editsOf returns at least the note rows of the edited messages that a page of the log contains or edits.
func (in *reading) editsOf(below, above *run) (map[chat.Seq]rows.Note, error) {
	first, last := in.looked.From, in.looked.To
	count := len(below.items) + len(above.items)
	if count == 0 {
		return nil, nil
	}
	notes := make(map[chat.Seq]rows.Note)
	// Most pages have every entry up to the latest one, and so all edits of their messages. They need no scan.
	hasAllEdits := last == in.head.Seq && last-first+1 == chat.Seq(count)
	for _, see := range in.see.Intervals {
		from, to := max(first, see.From), min(last, cmp.Or(see.To, last))
		if hasAllEdits || from > to {
			continue
		}
		if err := rows.ReadNotes(in.r, &in.prefix, from, to, notes); err != nil {
			return nil, err
		}
	}
	for _, n := range [...]*run{below, above} {
		for i := range n.items {
			message := n.messageOf(&n.items[i])
			if message == 0 || message == n.items[i].seq {
				continue
			}
			if _, known := notes[message]; !known {
				if err := rows.ReadNotes(in.r, &in.prefix, message, message, notes); err != nil {
					return nil, err
				}
			}
		}
	}
	return notes, nil
}
