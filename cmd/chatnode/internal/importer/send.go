package importer

import (
	"context"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// batchBytesMax is the size at which a batch ends. Together with the largest entry, it stays below the limit of a Raft command.
const batchBytesMax = 512 << 10

// errMoved means that a batch was not applied, because its response was lost before, or because another importer is running.
var errMoved = chat.E("import", chat.Conflict, "the conversation was replaced or restored during the import: run the command again", nil)

// sender sends the entries of one conversation.
type sender struct {
	*run
	*history
	id        chat.ConvID
	kind      chat.Kind
	source    string
	stored    stored        // as of the start of the current attempt
	state     imports.State // as of the last response
	continued bool          // an earlier run created the conversation
	wasDone   bool          // and completed it
	added     Added
	progress  int64 // the part of the conversation's work that has been reported

	// The remaining fields start over with each attempt.
	attempt *source.Tally
	counts  Counts
	shifts  []shift
}

// shift records that people wrote in the conversation during its import, so that entries have higher numbers than planned.
type shift struct{ from, by chat.Seq }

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

// sendUntilDone sends what the server lacks. A rejection can result from a concurrent change, such as the deletion of a message that was
// about to be edited, so it starts over as long as that makes progress.
func (s *sender) sendUntilDone(ctx context.Context, j job) error {
	const stallsMax = 3
	if s.continued {
		if err := s.reload(ctx, math.MaxUint64); err != nil {
			return err
		}
		if j.lostPartner && s.stored.Done {
			return errDeleted
		}
		if err := s.checkAccess(j); err != nil {
			return err
		}
	}
	s.wasDone = s.state.Done
	start := s.stored.Head
	for stalls := 0; ; {
		before := s.state.Head
		rejection := s.send(ctx)
		if !rejected(rejection) {
			return rejection
		}
		if err := s.reload(ctx, start); err != nil {
			return err
		}
		if s.state.Head <= before {
			stalls++
		}
		if stalls == stallsMax {
			return rejection
		}
	}
}

// reload finds out what the server has. See [sender.load] for `since`.
func (s *sender) reload(ctx context.Context, since chat.Seq) (err error) {
	if err = s.load(ctx, since); chat.CodeOf(err) == chat.NotFound {
		return errDeleted
	}
	s.state = imports.State{Source: s.stored.Source, Head: s.stored.Head, Done: s.stored.Done}
	return err
}

// send makes one attempt to send what the server lacks, and counts the content of the whole conversation.
func (s *sender) send(ctx context.Context) (err error) {
	s.attempt, s.counts, s.shifts = new(source.Tally), Counts{}, nil
	w, head := s.newWriter(s.attempt), s.state.Head
	var b batch
	for e := range w.entries {
		if e.seq <= head { // the entry that created the conversation
			s.counts.count(&e)
			s.advance(w.position, s.Progress.skip)
			continue
		}
		// An interrupted import can continue with an export that has older messages. Search finds those by their dates only in an extension.
		if !s.state.Done && e.Type == imports.Message && e.TimeMS < s.stored.lastMS {
			if err = s.sendBatch(ctx, b.entries, true); err != nil {
				break
			}
			b = batch{}
		}
		if !b.add(e) {
			if err = s.sendBatch(ctx, b.entries, false); err != nil {
				break
			}
			s.advance(w.position, s.Progress.add)
			b = batch{entries: b.entries[:0]}
			b.add(e)
		}
	}
	s.counts.add(w.present)
	hasNews := len(b.entries) > 0 || !s.state.Done || s.export.AsOfMS > s.stored.AsOfMS
	if err == nil && hasNews {
		err = s.sendBatch(ctx, b.entries, true)
	}
	if err != nil {
		return err
	}
	s.advance(len(s.messages), s.Progress.add)
	return s.sendLateFiles(ctx, w.lateFiles)
}

// sendBatch uploads the files of consecutive entries, and appends the entries.
func (s *sender) sendBatch(ctx context.Context, entries []entry, last bool) error {
	if err := s.attachFiles(ctx, entries); err != nil {
		return err
	}
	for i := range entries {
		entries[i].Target = s.actual(entries[i].Target)
	}
	if err := s.post(ctx, entries, last); err != nil || len(entries) == 0 {
		return err
	}
	if end := entries[len(entries)-1].seq; s.actual(end) != s.state.Head {
		s.shifts = append(s.shifts, shift{from: entries[0].seq, by: s.state.Head - end})
	}
	return nil
}

// actual converts a planned sequence number to the one by which the next batch refers to the entry.
func (s *sender) actual(planned chat.Seq) chat.Seq {
	for _, shift := range slices.Backward(s.shifts) {
		if planned >= shift.from {
			return planned + shift.by
		}
	}
	return planned
}

// post appends and counts entries. A dry run only counts them.
func (s *sender) post(ctx context.Context, entries []entry, last bool) (err error) {
	b := imports.Batch{After: s.state.Head, Last: last, Extend: true, Entries: make([]imports.Entry, len(entries))}
	if last {
		b.AsOfMS = s.export.AsOfMS
	}
	for i := range entries {
		b.Entries[i] = entries[i].Entry
	}
	next := imports.State{Applied: true, Head: b.After + chat.Seq(len(entries)), Done: last || s.state.Done}
	if !s.DryRun {
		next, err = s.request(ctx, b)
	}
	switch {
	case err != nil:
		return err
	case !next.Applied:
		return errMoved
	}
	s.state = next
	for i := range entries {
		s.counts.count(&entries[i])
		s.added.count(&entries[i].Entry)
	}
	return ctx.Err()
}

// request sends one batch to the server, even in a dry run.
func (s *sender) request(ctx context.Context, b imports.Batch) (state imports.State, err error) {
	b.Source = s.source
	err = retry(ctx, func() error { return s.Client.Post(ctx, imports.BatchPath(s.id), b, &state) })
	return state, err
}

// advance reports the progress up to the message with the given index.
func (s *sender) advance(position int, report func(work int64)) {
	now := work(s.Conversation) * int64(position+1) / int64(len(s.messages)+1)
	report(now - s.progress)
	s.progress = now
}
