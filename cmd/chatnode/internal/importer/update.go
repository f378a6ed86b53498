package importer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file writes the changes to messages that were imported before.

var (
	deletedHere  = source.Omitted("messages", "deleted or expired here since an earlier import")
	unmarkedEdit = source.Omitted("edits", "the text differs from the imported one, but the export does not mark it as edited")
	absentPin    = source.Omitted("pins", "their messages are not in the export")
)

func isErased(m *storedMessage) bool { return m != nil && m.erased }

// update writes the changes to a message. `old` has its stored entries, with nil for a missing part, and `first` is the first of them.
func (w *writer) update(m *source.Message, root chat.Seq, first *storedMessage, old []*storedMessage) {
	if !m.Deleted && slices.ContainsFunc(old, isErased) {
		w.count(deletedHere, 1)
		return
	}
	w.present.Messages++
	if root != 0 {
		w.present.Replies++
	}
	if m.Deleted {
		if deletedInExport(m) || first.sender == unknownCreator {
			w.erase(append(old, w.absent[identity{ref: m.Ref}]...)) // the export no longer shows how many parts it had
		}
		return
	}
	w.clearTail(m, old[len(old)-1])
	current := true           // the preceding part has the export's text
	var stranded []storedFile // they stay in their entry when an edit makes the text continue in another
	for i, p := range partsOf(m) {
		if old[i] == nil {
			p.attached = attachedIndexes(p.files, stranded)
			w.present.Attachments += len(p.attached)
			if current || p.text == "" {
				w.writePart(m, root, p, true)
			}
			if p.files != nil {
				stranded = nil
			}
			continue
		}
		stranded = append(stranded, old[i].files...)
		if p.files != nil {
			old[i].files, stranded = stranded, nil
		}
		edit := imports.Entry{Type: imports.Edit, Sender: old[i].sender, Target: old[i].seq, Text: p.text, ContentType: m.ContentType}
		if i == 0 {
			edit.Mentions = m.Mentions
		}
		w.edit(m, old[i], edit)
		current = i == len(old)-1 || old[i].text.now == textHash(p.text)
		w.findLateFiles(old[i], p.files, edit)
	}
	w.updateReactions(m, first)
	if m.Pinned {
		w.pin(first.seq, m.PinnedBy, w.stored.pins[first.seq])
	}
}

// clearTail empties the stored parts that follow `last`, if an edit has shortened the message. They keep their attachments.
func (w *writer) clearTail(m *source.Message, last *storedMessage) {
	if last == nil || !last.long || m.Quoted {
		return
	}
	for _, tail := range w.absent[last.identity()] {
		if tail.sender != last.sender || tail.seq < last.seq || tail.erased {
			continue
		}
		last.files = append(last.files, tail.files...)
		if !last.text.local {
			w.edit(m, tail, imports.Entry{Type: imports.Edit, Sender: tail.sender, Target: tail.seq})
		}
	}
}

func (w *writer) edit(m *source.Message, old *storedMessage, e imports.Entry) {
	switch text := textHash(e.Text); {
	case text == old.text.imported, m.Quoted && !m.Edited:
	case !m.Edited && !slices.Contains(old.text.earlier, text) && (old.ref == 0 || strings.ContainsAny(e.Text, "@#")):
		// Bots update their messages without the mark. A text also differs, however, if an older version converted it, or if it names a user
		// or a channel that has been renamed.
		w.count(unmarkedEdit, 1)
	case old.text.accepts(w, "edits", text):
		e.Text = cmp.Or(withNotes(e.Text, old.notes), emptyText)
		old.text.record(text, false)
		w.write(e)
	}
}

// erase deletes the entries of a message that was deleted in the other system.
func (w *writer) erase(parts []*storedMessage) {
	for _, m := range parts {
		switch {
		case m.erased:
		case m.text.local:
			w.count(changedHere("deletions"), 1)
		default:
			m.erased = true
			if w.stored.pins[m.seq].now {
				w.pins--
			}
			w.write(imports.Entry{Type: imports.Erase, Sender: m.sender, Target: m.seq})
			w.erase(m.fileReply)
		}
	}
}

// removeWithdrawn writes deletions and removes pins, which makes room for new pins. `found` is the result of [stored.match].
func (w *writer) removeWithdrawn(found [][]*storedMessage) {
	for _, f := range w.stored.pins {
		if f.now {
			w.pins++
		}
	}
	for _, timeUS := range w.deletions {
		w.erase(w.absent.at(timeUS))
	}
	for i, parts := range found {
		m, old := &w.messages[i], parts[0]
		if old != nil && !old.erased && !m.Pinned && !m.Quoted && !m.Deleted && acceptsFlag(w, "pins", w.stored.pins[old.seq], false) {
			w.pins--
			w.write(imports.Entry{Type: imports.Unpin, Target: old.seq})
		}
	}
}

func (w *writer) pin(seq chat.Seq, by *source.User, pinned fact[bool]) {
	switch {
	case pinned.now:
		w.present.Pins++
	case !acceptsFlag(w, "pins", pinned, true):
	case w.pins >= rows.PinsMax:
		w.count(tooManyPins, 1)
	default:
		w.pins++
		e := imports.Entry{Type: imports.Pin, Target: seq}
		if by != nil {
			e.Sender = by.Account
		}
		w.write(e)
	}
}

// pinAbsent pins the stored messages that are older than the period of the export.
func (w *writer) pinAbsent() {
	for _, timeUS := range slices.Compact(slices.Sorted(slices.Values(w.OtherPins))) {
		if parts := w.absent.at(timeUS); len(parts) > 0 && !parts[0].erased {
			w.pin(parts[0].seq, nil, w.stored.pins[parts[0].seq])
		} else {
			w.count(absentPin, 1)
		}
	}
}
