package importer

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// entry is an entry whose files have not been uploaded yet. A file that cannot be uploaded changes the entry's text, but never the
// number of entries.
type entry struct {
	imports.Entry
	seq   chat.Seq
	files []source.File
}

// writer numbers the entries of a history and passes them on.
type writer struct {
	*history
	yield   func(entry) bool
	stopped bool
	seq     chat.Seq
	timeMS  int64
	threads map[int64]chat.Seq
}

// entries returns the entries with which the history is imported as a conversation of the given kind:
//
//   - Former members are added and removed before anything else. User erasure then finds their messages, but they can read nothing.
//   - The first 100 members are added next. The server updates every member's read position in each batch, so the other members are added
//     only before the last message.
//   - Members beyond 10,000 are added at the end, because the server accepts no message after them.
func (h *history) entries(kind chat.Kind) iter.Seq[entry] {
	return func(yield func(entry) bool) {
		w := &writer{history: h, yield: yield, timeMS: h.CreatedMS, threads: map[int64]chat.Seq{}}
		late := w.begin(kind)
		last := -1
		for i := range h.messages {
			if m := &h.messages[i]; m.Parent == 0 || m.Broadcast {
				last = i
			}
		}
		for i := 0; i < len(h.messages) && !w.stopped; i++ {
			w.timeMS = h.messages[i].TimeUS / 1000
			if i == last {
				w.addMembers(late)
			}
			w.message(&h.messages[i])
		}
		if last < 0 {
			w.addMembers(late)
		}
		if len(h.overflow) > 0 {
			w.write(raiseLimit)
			w.addMembers(h.overflow)
		}
	}
}

func (w *writer) write(e imports.Entry, files ...source.File) {
	e.TimeMS, e.Sender = w.timeMS, cmp.Or(e.Sender, w.creator)
	w.seq++
	w.stopped = w.stopped || !w.yield(entry{e, w.seq, files})
}

// begin writes the entries before the first message, and returns the members that remain to be added.
func (w *writer) begin(kind chat.Kind) (late []imports.Member) {
	if kind == chat.Direct {
		w.write(imports.Entry{Type: imports.Create, Kind: kind.String(), Members: w.members})
		return nil
	}
	w.write(imports.Entry{Type: imports.Create, Kind: kind.String(), Title: w.Title})
	for users := range slices.Chunk(w.former, chat.MembersPerCommand) {
		for _, role := range []chat.Role{chat.Writer, chat.NoRole} {
			e := imports.Entry{Type: imports.Members}
			for _, u := range users {
				e.Members = append(e.Members, imports.Member{User: u, Role: role.String()})
			}
			w.write(e)
		}
	}
	early := min(len(w.members), chat.MembersPerCommand)
	w.addMembers(w.members[:early])
	if kind == chat.Channel && (w.Topic != "" || w.Public || w.Archived) {
		w.write(imports.Entry{Type: imports.Settings, Topic: w.Topic, Public: w.Public, AdminsOnly: w.Archived && !w.archives, Archived: w.archives})
	}
	return w.members[early:]
}

func (w *writer) addMembers(members []imports.Member) {
	for some := range slices.Chunk(members, chat.MembersPerCommand) {
		w.write(imports.Entry{Type: imports.Members, Members: some})
	}
}

func (w *writer) message(m *source.Message) {
	seq, sender := w.seq+1, m.Author.Account
	if m.ID != 0 {
		w.threads[m.ID] = seq
	}
	e := imports.Entry{
		Type: imports.Message, Sender: sender, ContentType: m.ContentType, Mentions: m.Mentions,
		Target: w.threads[m.Parent], ThreadOnly: m.Parent != 0 && !m.Broadcast,
	}
	texts, files := splitText(m.Text), m.Files
	if m.Deleted || m.Text == "" && len(files) == 0 { // the message is kept only for its replies
		texts = []string{"[empty message]"}
	}
	for len(texts) > 0 || len(files) > 0 {
		var some []source.File
		e.Text = ""
		if len(texts) > 0 {
			e.Text, texts = texts[0], texts[1:]
		}
		if len(texts) == 0 {
			n := min(len(files), chat.AttachmentsMax)
			some, files = files[:n], files[n:]
		}
		w.write(e, some...)
		e.Mentions = nil
	}
	if m.Deleted {
		w.write(imports.Entry{Type: imports.Erase, Sender: sender, Target: seq})
	}
	for _, r := range m.Reactions {
		w.write(imports.Entry{Type: imports.React, Sender: r.User.Account, Target: seq, Text: r.Name})
	}
	if m.Pinned {
		pin := imports.Entry{Type: imports.Pin, Target: seq}
		if m.PinnedBy != nil {
			pin.Sender = m.PinnedBy.Account
		}
		w.write(pin)
	}
}

// partRunesMax is the length at which a text is split. It leaves room for the notes about attachments that were not imported.
const partRunesMax = chat.TextRunesMax - chat.AttachmentsMax*(fileNameBytesMax+50)

// splitText splits a text into parts that fit into a message, preferably at line breaks.
func splitText(text string) (parts []string) {
	for len(text) > partRunesMax && utf8.RuneCountInString(text) > partRunesMax {
		end := len(prefix(text, partRunesMax))
		if line := strings.LastIndexByte(text[:end], '\n'); line > end/2 {
			end = line + 1
		}
		parts, text = append(parts, text[:end]), text[end:]
	}
	if text == "" {
		return parts
	}
	return append(parts, text)
}

// prefix returns the first n characters of text.
func prefix(text string, n int) string {
	for i := range text {
		if n == 0 {
			return text[:i]
		}
		n--
	}
	return text
}

// digest returns a hash of the entries, and their number. If two runs have the same hash, one can continue where the other stopped. The
// hash does not cover any text, because the server keeps it, and it must not reveal a message that is deleted later.
//
// It ignores the overflow, so that it recognizes the imports of version 0.4.0, which omitted those members.
func (h *history) digest(kind chat.Kind) (sum string, entries chat.Seq) {
	hash := sha256.New()
	var b []byte
	for e := range h.entries(kind) {
		if e.MembersMax != 0 {
			break
		}
		b = fmt.Appendf(b[:0], "%s %d %s %d", e.Type, e.TimeMS, e.Sender, e.Target)
		if e.Type != imports.Message && e.Type != imports.React {
			b = fmt.Append(b, e.Kind, e.Members, e.Public)
		}
		hash.Write(append(b, '\n'))
		entries = e.seq
	}
	return hex.EncodeToString(hash.Sum(nil)[:16]), entries
}
