package importer

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/imports"
)

// batchBytesMax is the size at which a batch ends. Together with the largest entry, it stays below the limit of a Raft command.
const batchBytesMax = 512 << 10

// sender sends the entries of one conversation.
type sender struct {
	*run
	*history
	id       chat.ConvID
	kind     chat.Kind
	source   string
	total    chat.Seq // the number of entries
	progress int64    // the part of the conversation's work that has been reported
}

// batch collects entries up to the limits of the import API.
type batch struct {
	entries               []entry
	bytes, members, files int
}

// add adds an entry, unless the batch is full.
func (b *batch) add(e entry) bool {
	const fixedBytes, userBytes, fileBytes = 100, chat.UserIDBytesMax + 10, 1000
	bytes := b.bytes + fixedBytes + len(e.Text) + len(e.Title) + len(e.Topic) + userBytes*(1+len(e.Mentions)+len(e.Members)) + fileBytes*len(e.files)
	members, files := b.members+len(e.Members), b.files+len(e.files)
	if len(b.entries) > 0 && (len(b.entries) == imports.EntriesMax || bytes > batchBytesMax || members > imports.MembersMax || files > imports.FilesMax) {
		return false
	}
	*b = batch{append(b.entries, e), bytes, members, files}
	return true
}

// send sends the entries that the server does not have yet, and counts the content of the whole conversation.
func (s *sender) send(ctx context.Context, state imports.State) (Counts, error) {
	counts := s.counts()
	s.advance(state.Head, s.Progress.skip)
	var b batch
	flush := func(last bool) (err error) {
		var attached int
		state, attached, err = s.sendBatch(ctx, state, b.entries, last)
		counts.Attachments += attached
		s.advance(state.Head, s.Progress.add)
		b = batch{entries: b.entries[:0]}
		return err
	}
	for e := range s.entries(s.kind) {
		if e.seq > state.Head && !b.add(e) {
			if err := flush(false); err != nil {
				return counts, err
			}
			if e.seq > state.Head { // otherwise a second importer is ahead of this one
				b.add(e)
			}
		}
		if e.seq <= state.Head {
			counts.Attachments += s.countFiles(e.files)
		}
	}
	if state.Done {
		return counts, nil
	}
	err := flush(true)
	return counts, err
}

// sendBatch uploads the files of consecutive entries, and sends the entries until the server has them all.
func (s *sender) sendBatch(ctx context.Context, state imports.State, entries []entry, last bool) (_ imports.State, attached int, err error) {
	if attached, err = s.attachFiles(ctx, entries); err != nil {
		return state, 0, err
	}
	for end := state.Head + chat.Seq(len(entries)); state.Head < end || last && !state.Done; {
		b := imports.Batch{After: state.Head, Last: last}
		for _, e := range entries {
			if e.seq > state.Head {
				b.Entries = append(b.Entries, e.Entry)
			}
		}
		next, err := s.post(ctx, b)
		switch {
		case err != nil:
			return state, 0, err
		case next.Source != s.source, next.Head < state.Head, next.Head == state.Head && next.Done == state.Done:
			return state, 0, chat.E("import", chat.Conflict, "the conversation was replaced or restored during the import: run the command again", nil)
		}
		state = next
	}
	return state, attached, nil
}

// post sends one batch. In a dry run, it returns the state that the server would have afterwards.
func (s *sender) post(ctx context.Context, b imports.Batch) (imports.State, error) {
	if s.DryRun {
		return imports.State{Source: s.source, Head: b.After + chat.Seq(len(b.Entries)), Done: b.Last}, ctx.Err()
	}
	return s.request(ctx, b)
}

// request sends one batch to the server, even in a dry run.
func (s *sender) request(ctx context.Context, b imports.Batch) (state imports.State, err error) {
	b.Source = s.source
	err = retry(ctx, func() error { return s.Client.Post(ctx, imports.BatchPath(s.id), b, &state) })
	return state, err
}

// probe fails with `invalid` if the server does not support the fields of an entry. A batch from another source changes nothing.
func (s *sender) probe(ctx context.Context, e imports.Entry) error {
	b := imports.Batch{Source: "probe", After: 1, Entries: []imports.Entry{e}}
	return retry(ctx, func() error { return s.Client.Post(ctx, imports.BatchPath(s.id), b, new(imports.State)) })
}

// advance reports the progress up to the entry head.
func (s *sender) advance(head chat.Seq, report func(work int64)) {
	now := work(s.Conversation) * int64(head) / int64(s.total)
	report(now - s.progress)
	s.progress = now
}

// counts counts the content of a history, except its attachments.
func (h *history) counts() (c Counts) {
	for i := range h.messages {
		m := &h.messages[i]
		c.Messages++
		c.Reactions += len(m.Reactions)
		if m.Parent != 0 {
			c.Replies++
		}
		if m.Pinned {
			c.Pins++
		}
	}
	return c
}
