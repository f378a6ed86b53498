package importer

import (
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file adds attachments to messages that were imported without them. An edit cannot attach a file, so they are sent in a reply.

var repliedFile = source.Changed("attachments", "missing from messages that were imported earlier; added in replies to them")

// The beginnings of the lines that stand for attachments. Each continues with the file's name and "]".
const (
	missingNote = "[Attachment not imported: "
	replyNote   = "[Attachment in a reply: "
)

func withNotes(text, notes string) string {
	if text == "" || notes == "" {
		return text + notes
	}
	return text + "\n" + notes
}

// cutNotes is the inverse of [withNotes].
func cutNotes(whole string) (text, notes string) {
	for text = whole; strings.HasSuffix(text, "]"); {
		start := strings.LastIndexByte(text, '\n') + 1
		if line := text[start:]; !strings.HasPrefix(line, missingNote) && !strings.HasPrefix(line, replyNote) {
			break
		}
		text, notes = text[:max(start-1, 0)], whole[start:]
	}
	return text, notes
}

// storedFile is an imported attachment.
type storedFile struct {
	name  string
	index int // among the files of the exported message; see [sender.fileID]
}

func storedFiles(source string, r *imports.Record) (files []storedFile) {
	for _, a := range r.Attachments {
		id, _ := chat.ParseClientID(a.File) // the server has validated it
		f := storedFile{a.Name, int(id[len(id)-1])}
		for i := 0; r.Ref == 0 && i < chat.AttachmentsMax; i++ {
			if id == uuidOf(source, r.Seq, i) {
				f.index = i
			}
		}
		files = append(files, f)
	}
	return files
}

// attachedIndexes returns the indexes of the exported files that are stored. A file can have been renamed or have moved up.
func attachedIndexes(files []source.File, stored []storedFile) (indexes []int) {
	stored = slices.Clone(stored)
	for _, by := range []struct{ name, index bool }{{true, true}, {true, false}, {false, true}} {
		for i := range files {
			name := fileName(files[i].Name)
			at := slices.IndexFunc(stored, func(f storedFile) bool { return (!by.name || f.name == name) && (!by.index || f.index == i) })
			if at >= 0 && !slices.Contains(indexes, i) {
				indexes, stored = append(indexes, i), slices.Delete(stored, at, at+1)
			}
		}
	}
	return indexes
}

// lateFiles are the files that a stored message lacks.
type lateFiles struct {
	reply entry
	edit  imports.Entry // has the message's text without its notes
	notes string        // empty if the text must not be changed
}

func (w *writer) findLateFiles(old *storedMessage, files []source.File, edit imports.Entry) {
	attached := attachedIndexes(files, old.files)
	w.present.Attachments += len(attached)
	if len(attached) == len(files) {
		return
	}
	if slices.ContainsFunc(old.fileReply, isErased) {
		w.count(changedHere("attachments"), len(files)-len(attached))
		return
	}
	edit.TimeMS = w.timeMS
	late := lateFiles{edit: edit, reply: entry{
		Entry: imports.Entry{Type: imports.Message, TimeMS: w.timeMS, Sender: old.sender, Target: old.seq, ThreadOnly: true, Ref: fileReplyRef},
		seq:   old.seq, files: files, attached: attached, continues: true,
	}}
	if !old.text.local && old.text.imported == textHash(edit.Text) {
		late.notes = old.notes
	}
	w.lateFiles = append(w.lateFiles, late)
}

// sendLateFiles sends a reply with the files that are available now, and corrects the notes about them in the same batch.
func (s *sender) sendLateFiles(ctx context.Context, all []lateFiles) error {
	for len(all) > 0 {
		var b batch
		for _, late := range all {
			late.reply.Text = late.edit.Text // reserves room for the edit
			if !b.add(late.reply) {
				break
			}
		}
		if err := s.attachFiles(ctx, b.entries); err != nil {
			return err
		}
		var entries []entry
		for i, reply := range b.entries {
			entries = append(entries, all[i].entries(reply.Attachments)...)
			s.attempt.Add(repliedFile, len(reply.Attachments), s.Name)
		}
		all = all[len(b.entries):]
		if len(entries) == 0 {
			continue
		}
		if err := s.post(ctx, entries, false); err != nil {
			return err
		}
	}
	return nil
}

func (l *lateFiles) entries(uploaded []chat.Attachment) (entries []entry) {
	notes := l.notes
	for _, a := range uploaded {
		notes = strings.Replace(notes, missingNote+a.Name+"]", replyNote+a.Name+"]", 1)
	}
	l.reply.Attachments, l.edit.Text = uploaded, withNotes(l.edit.Text, notes)
	if len(uploaded) > 0 {
		entries = append(entries, l.reply)
	}
	if notes != l.notes {
		entries = append(entries, entry{Entry: l.edit})
	}
	return entries
}
