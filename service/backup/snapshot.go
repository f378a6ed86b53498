package backup

import (
	"cmp"
	"context"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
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
}

// snapshot copies the state of a Raft group. It also returns the slot ownership and the attachments that are recorded in that state.
func (s *snapshotter) snapshot(ctx context.Context, g shard.GroupID) (out Group, h *fsm.SlotOwnership, referenced []rows.File, err error) {
	err = s.retry(ctx, fmt.Sprintf("Raft group %d", g), func() error {
		for {
			referenced, h = nil, nil
			out, err = s.copyGroup(ctx, g, surveyRows(g, func(f rows.File) { referenced = append(referenced, f) }, &h))
			// All replicas may be serving other snapshots of this process, which can take hours.
			if chat.CodeOf(err) != chat.Busy || s.streaming.Load() == 0 || !mono.Sleep(ctx, s.o.backoff.Max) {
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
	return out, h, referenced, err
}

// copyGroup makes one attempt to copy the snapshot stream of a Raft group.
func (s *snapshotter) copyGroup(ctx context.Context, g shard.GroupID, survey *store.Survey) (Group, error) {
	select {
	case s.stream <- struct{}{}:
		defer func() { <-s.stream }()
	case <-ctx.Done():
		return Group{}, context.Cause(ctx)
	}
	out := Group{Group: g, TimeMS: s.now().UnixMilli()}
	w := &partWriter{ctx: ctx, repo: s.Repository, dir: s.dir, series: groupName(g), secret: true}
	var release func() // set once the header has arrived
	paced := s.pace.writer(ctx, s.src, w)
	err := s.src.Copy(ctx, g, writerFunc(func(p []byte) (int, error) {
		if _, err := survey.Write(p); err != nil {
			return 0, err
		}
		if h := survey.Header(); release == nil && h.Size > 0 {
			if s.accept != nil {
				if err := s.accept(h); err != nil {
					return 0, err
				}
			}
			s.streaming.Add(1)
			w.streamBytes, release = h.Size, s.pace.require(h.Size, s.within)
		}
		return paced.Write(p)
	}))
	if release != nil {
		release()
		s.streaming.Add(-1)
	}
	what, incomplete := survey.Result()
	if err = cmp.Or(err, incomplete); err == nil && what.Group != g {
		err = chat.E(opTake, chat.Corrupt, fmt.Sprintf("requested a snapshot of Raft group %d but received one of group %d", g, what.Group), nil)
	}
	if err != nil { // a retry overwrites these parts, and no manifest references any that are left over
		return Group{}, cmp.Or(w.wait(), err)
	}
	out.Index, out.Term, out.Rows, out.Bytes = what.Index, what.Term, what.Rows, what.Bytes
	out.Parts, err = w.finish()
	return out, err
}
