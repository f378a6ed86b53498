package importer

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

var (
	lateMessage    = source.Changed("messages", "older than entries that were already here; added after them, with their original times")
	expiredMessage = source.Omitted("messages", "older than the retention period of their conversations")
)

// entry is an entry whose files have not been uploaded yet. A file that cannot be uploaded changes the entry's text, but never the
// number of entries.
type entry struct {
	imports.Entry
	seq       chat.Seq // planned; see [sender.actual]
	files     []source.File
	attached  []int // the indexes of the files to skip, because an earlier import attached them
	continues bool  // it belongs to a message that began in an earlier entry
}

// writer produces the entries that a history adds to a stored conversation. It can be used once.
type writer struct {
	*history
	stored   *stored
	kind     chat.Kind
	age      age
	accounts map[chat.UserID]bool
	tally    *source.Tally

	yield    func(entry) bool
	stopped  bool
	seq      chat.Seq
	timeMS   int64
	position int                // the index of the current message
	threads  map[int64]chat.Seq // the first message of each thread
	absent   absent
	pins     int // the number of pinned messages
	room     int // the number of members who can still be added

	present   Counts // what was stored before
	lateFiles []lateFiles
}

func (s *sender) newWriter(t *source.Tally) *writer {
	return &writer{
		history: s.history, stored: &s.stored, kind: s.kind, age: s.ageOf(&s.stored), accounts: s.accounts, tally: t,
		seq: s.stored.Head, timeMS: s.CreatedMS, threads: map[int64]chat.Seq{},
	}
}

func (w *writer) count(r source.Reason, n int) { w.tally.Add(r, n, w.Name) }

// entries yields the entries. If the stored conversation is the start of the same history, they are exactly the rest of it.
//
//   - Members are removed, and a channel is made private, before any new message.
//   - During the first import, the server updates every member's read position in each batch. Members beyond the first 100 are therefore
//     added only before the last message.
//   - Members beyond 10,000 are added at the end, because the server accepts no message after them during the first import.
func (w *writer) entries(yield func(entry) bool) {
	w.yield = yield
	if w.stored.Head == 0 {
		w.write(w.firstEntry(w.kind))
	}
	late := w.changeMembers()
	w.changeSettings()
	found := w.stored.match(w.messages)
	w.absent = w.stored.absent()
	w.removeWithdrawn(found)
	last := -1
	for i := range w.messages {
		if m := &w.messages[i]; m.Parent == 0 || m.Broadcast {
			last = i
		}
	}
	for i := range w.messages { // to the end even if the consumer has stopped, so that the counts are complete
		w.position, w.timeMS = i, w.messages[i].TimeUS/1000
		if i == last {
			w.addMembers(late)
		}
		var old []*storedMessage
		if found != nil {
			old = found[i]
		}
		w.message(&w.messages[i], old)
	}
	if last < 0 {
		w.addMembers(late)
	}
	w.pinAbsent()
	w.addMembers(w.overflow)
}

func (h *history) firstEntry(kind chat.Kind) imports.Entry {
	e := imports.Entry{Type: imports.Create, Kind: kind.String(), TimeMS: h.CreatedMS, Sender: h.creator, Title: h.Title}
	if kind == chat.Direct {
		e.Title, e.Members = "", wireMembers(h.members)
	}
	return e
}

func (w *writer) write(e imports.Entry) { w.writeEntry(entry{Entry: e}) }

func (w *writer) writeEntry(e entry) {
	w.seq++
	e.seq, e.TimeMS, e.Sender = w.seq, w.timeMS, cmp.Or(e.Sender, w.creator)
	w.stopped = w.stopped || !w.yield(e)
}

// message writes a new message, or the changes to the stored one whose entries are in `old`.
func (w *writer) message(m *source.Message, old []*storedMessage) {
	thread := m.Parent
	if m.Orphaned {
		thread = m.ID
		if root := w.absent.at(thread); len(root) > 0 {
			w.startThread(thread, root[0])
		}
	}
	root := w.threads[thread]
	if i := slices.IndexFunc(old, func(m *storedMessage) bool { return m != nil }); i >= 0 {
		w.startThread(cmp.Or(m.ID, thread), old[i])
		w.update(m, root, old[i], old)
		return
	}
	if w.timeMS <= w.stored.ExpiredMS {
		w.count(expiredMessage, 1)
		return
	}
	seq := w.seq + 1
	if id := cmp.Or(m.ID, thread); id != 0 && root == 0 {
		w.threads[id] = seq
	}
	if thread != 0 && root == 0 {
		w.count(orphanedReply, 1)
	}
	if w.timeMS < w.stored.lastMS {
		w.count(lateMessage, 1)
	}
	for i, p := range partsOf(m) {
		w.writePart(m, root, p, i > 0)
	}
	if m.Deleted {
		w.write(imports.Entry{Type: imports.Erase, Sender: m.Author.Account, Target: seq})
	}
	for _, r := range m.Reactions {
		w.write(imports.Entry{Type: imports.React, Sender: r.User.Account, Target: seq, Text: r.Name})
	}
	if m.Pinned {
		w.pin(seq, m.PinnedBy, fact[bool]{})
	}
}

// startThread lets replies refer to a stored message, unless it has expired or the thread has another first message.
func (w *writer) startThread(id int64, root *storedMessage) {
	if id != 0 && w.threads[id] == 0 && root.timeMS > w.stored.ExpiredMS {
		w.threads[id] = root.seq
	}
}

func (w *writer) writePart(m *source.Message, root chat.Seq, p part, continues bool) {
	e := imports.Entry{
		Type: imports.Message, Sender: m.Author.Account, Text: p.text, ContentType: m.ContentType, Target: root, ThreadOnly: root != 0 && !m.Broadcast,
		Ref: m.Ref,
	}
	if !continues {
		e.Mentions = m.Mentions
	}
	w.writeEntry(entry{Entry: e, files: p.files, attached: p.attached, continues: continues})
}
