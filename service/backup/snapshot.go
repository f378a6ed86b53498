package backup

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// snapshotter copies the snapshots of one full or incremental backup. It is safe for concurrent use.
type snapshotter struct {
	*fileCopier
	dir    string
	level  uint32                   // the cluster's feature level
	accept func(store.Header) error // can abort a copy as soon as its header has arrived; may be nil

	layout Layout // the zero value means rows
	key    *Key
	added  sync.Map // names of the table objects that have been stored
}

// snapshot copies the state of a Raft group. It also returns the slot ownership that is recorded in that state, and queues the
// attachments that the backup needs.
func (s *snapshotter) snapshot(ctx context.Context, g shard.GroupID, attachments *fileQueue) (out Group, h *fsm.SlotOwnership, err error) {
	var tables *tableCopier
	if s.layout == LayoutTables {
		if tables, err = s.newTableCopier(ctx, g); err != nil {
			return out, nil, err
		}
	}
	queue := attachments.add
	if s.o.WithoutFiles {
		queue = func(rows.File) {}
	}
	what := fmt.Sprintf("Raft group %d", g)
	err = s.retry(ctx, what, func() error {
		for {
			h = nil
			attachments.clear()
			out, err = s.copyGroup(ctx, g, surveyRows(g, queue, &h), tables)
			pause := s.o.backoff.Max
			switch {
			case chat.CodeOf(err) == chat.Busy && s.streaming.Load() > 0: // the replicas may be serving other snapshots of this process for hours
			case err != nil && ctx.Err() == nil && tables != nil && tables.resumesAfter(err):
				s.o.Note(fmt.Sprintf("retrying the request for %s: %s", what, humanize.Reason(err)))
				pause = s.o.backoff.Delay(max(tables.failures, 1))
			default:
				return err
			}
			if !mono.Sleep(ctx, pause) {
				return err
			}
		}
	})
	if err == nil && fsm.Level(s.level) >= fsm.Level7 {
		// The snapshot is valid even if this fails, and the next incremental backup asks again.
		if segment, failed := fetchLog(ctx, s.src, tail.Ask{Group: g, After: out.Index, Term: out.Term, TermNS: new(int64)}); failed == nil {
			out.TermNS = segment.TermNS
		}
	}
	return out, h, err
}

// copyGroup makes one attempt to copy the snapshot stream of a Raft group. It asks for rows if the argument `tables` is nil.
func (s *snapshotter) copyGroup(ctx context.Context, g shard.GroupID, survey *store.Survey, tables *tableCopier) (Group, error) {
	select {
	case s.stream <- struct{}{}:
		defer func() { <-s.stream }()
	case <-ctx.Done():
		return Group{}, context.Cause(ctx)
	}
	out := Group{Group: g, TimeMS: s.now().UnixMilli()}
	w := &partWriter{ctx: ctx, repo: s.Repository, dir: s.dir, series: groupName(g), secret: true}
	in := &arrivingStream{snapshotter: s, ctx: ctx, group: g, survey: survey, parts: w}
	s.meter.restart(g)
	var err error
	if tables != nil {
		err = tables.fetch(ctx, survey, in)
	} else {
		err = s.src.Copy(ctx, g, in)
	}
	in.end()
	what, incomplete := survey.Result()
	switch err = cmp.Or(err, incomplete); {
	case err != nil:
	case what.Group != g:
		err = chat.E(opTake, chat.Corrupt, fmt.Sprintf("requested a snapshot of Raft group %d but received one of group %d", g, what.Group), nil)
	case what.Listing != nil && tables == nil:
		err = chat.E(opTake, chat.Corrupt, fmt.Sprintf("requested the rows of Raft group %d but received tables", g), nil)
	case what.Listing != nil:
		out.Tables, err = tables.result(what.Listing), what.Listing.Write(w, nil)
	}
	if err != nil { // a retry overwrites these parts, and no manifest references any that are left over
		return Group{}, cmp.Or(w.wait(), err)
	}
	out.Index, out.Term, out.Rows, out.Bytes = what.Index, what.Term, what.Rows, what.Bytes
	out.Parts, err = w.finish()
	return out, err
}

// arrivingStream validates and paces a snapshot stream. If the stream consists of rows, it also writes it to parts.
type arrivingStream struct {
	*snapshotter
	ctx    context.Context //nolint:containedctx // Write has no parameter for it
	group  shard.GroupID
	survey *store.Survey
	parts  *partWriter

	began   bool
	head    []byte    // what has arrived of the header, without the zero bytes that may precede it
	to      io.Writer // set once the header has arrived, like the field `release`
	release func()
}

// Write implements [io.Writer].
func (a *arrivingStream) Write(p []byte) (int, error) {
	if !a.began {
		a.began = true
		a.streaming.Add(1)
	}
	if _, err := a.survey.Write(p); err != nil {
		return 0, err
	}
	next := p
	if a.to == nil {
		a.head = bytes.TrimLeft(append(a.head, p...), "\x00")
		h := a.survey.Header()
		if h.Group == 0 {
			return len(p), nil
		}
		if err := a.begin(h); err != nil {
			return 0, err
		}
		next, a.head = a.head, nil
	}
	a.meter.advance(a.group, uint64(len(next)))
	if _, err := a.to.Write(next); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (a *arrivingStream) begin(h store.Header) error {
	if a.accept != nil {
		if err := a.accept(h); err != nil {
			return err
		}
	}
	to := io.Discard // the survey has passed the tables on
	if !h.Tables {
		to, a.parts.partBytes = a.parts, partBytes(h.Size)
	}
	a.to, a.release = a.pace.writer(a.ctx, a.src, to), a.pace.require(h.Size, a.within)
	a.meter.expect(a.group, h.Size)
	return nil
}

func (a *arrivingStream) end() {
	if a.release != nil {
		a.release()
	}
	if a.began {
		a.streaming.Add(-1)
	}
}
