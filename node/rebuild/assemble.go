package rebuild

import (
	"context"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// moveBytes is the amount of row data to move between two commits.
const moveBytes = 4 << 20

// Assembly describes a Raft group that is built row by row. That is necessary if the number of groups changes, if a slot was moving, and if
// the group is lost, in which case it has no pieces.
type Assembly struct {
	Pieces []SlotCopy
	Level  fsm.Level // the highest of all old groups
}

// assemble fills an empty Raft group. The rows for each conversation's latest sequence number and for read positions store Raft log
// indexes, which readers compare to detect changes. The group therefore starts at the highest index and term of its pieces.
func (b *builder) assemble(ctx context.Context, src Source, state *store.GroupState, a *Assembly) error {
	if len(a.Pieces) == 0 {
		return newReplayer(state).add(fsm.RaiseLevel{To: a.Level})
	}
	b.scratch.mu.Lock()
	defer b.scratch.mu.Unlock()
	m := mover{to: state, hasFeeds: true}
	for i := range a.Pieces {
		piece := &a.Pieces[i]
		if b.scratch.group == nil || b.scratch.holds != piece.Holder {
			if _, err := b.loadScratch(ctx, src, piece.Holder, nil); err != nil {
				return err
			}
		}
		// An upgrade may have been in progress, and one group must not mix rows of two feature levels. The command takes a log index, so
		// repeating it would make the result depend on which requests have used the temporary store before.
		if b.scratch.level != a.Level {
			if err := newReplayer(b.scratch.group).add(fsm.RaiseLevel{To: a.Level}); err != nil {
				return err
			}
			b.scratch.level = a.Level
		}
		index, term := b.scratch.group.Applied()
		m.index, m.term = max(m.index, index), max(m.term, term)
		err := withView(b.scratch.group, func(v *store.View) error { return m.move(ctx, v, uint32(piece.Group), &piece.Slots) })
		if err != nil {
			return err
		}
	}
	batch := state.Begin()
	defer batch.Close()
	if err := describe(batch, uint32(state.ID()), a.Level, m.hasFeeds); err != nil {
		return err
	}
	if err := batch.Commit(m.index, m.term); err != nil {
		return err
	}
	return forgetOldCluster(state)
}

// mover copies the rows of slots to a new Raft group.
type mover struct {
	to          *store.GroupState
	index, term uint64
	hasFeeds    bool // all old groups so far had finished their feed backfill
}

// move copies the values unchanged, because their checksums do not cover the group prefix.
func (m *mover) move(ctx context.Context, from *store.View, g uint32, slots *shard.SlotSet) error {
	hasFeeds, err := rows.HasFeeds(from, g)
	if err != nil {
		return err
	}
	m.hasFeeds = m.hasFeeds && hasFeeds
	batch, pending, moved := m.to.Begin(), 0, []byte(nil)
	defer func() { batch.Close() }()
	put := func(key, val []byte) (bool, error) {
		key = key[fsm.GroupBytes:]
		slot, moves, err := fsm.SlotOfRow(key)
		if err != nil {
			return false, chat.Plain(op, chat.UnsupportedVer, fmt.Sprintf(
				"this version cannot move records with key prefix %x to another Raft group: omit --groups", key[:min(len(key), 2)]), nil)
		}
		// [describe] recreates group-wide rows. The push cursor is dropped: push then rescans the last day but sends no duplicates.
		if !moves || !slots.Has(slot) {
			return true, nil
		}
		moved = append(fsm.AppendPrefix(moved[:0], uint32(m.to.ID()), key[0]), key[1:]...)
		if err := batch.Set(moved, val); err != nil {
			return false, err
		}
		if pending += len(key) + len(val); pending < moveBytes {
			return true, nil
		}
		if err := batch.Commit(m.index, m.term); err != nil {
			return false, err
		}
		batch, pending = m.to.Begin(), 0
		return true, ctx.Err()
	}
	for _, in := range fsm.RangesOf(g, slots) {
		if err := from.Scan(in.Lower, in.Upper, false, put); err != nil {
			return err
		}
	}
	return batch.Commit(m.index, m.term)
}

// describe writes the group-wide metadata rows of a new Raft group, which belong to no single conversation or user. It
// derives these rows from the rows that were moved into the group.
func describe(w fsm.Writer, group uint32, level fsm.Level, hasFeeds bool) error {
	if level < fsm.Level2 {
		return nil
	}
	var next []byte // the first conversation that may be missing its feed rows
	if !hasFeeds {
		var err error
		if next, err = rows.NextConv(w, fsm.AppendPrefix(nil, group, fsm.AreaConv)); err != nil {
			return err
		}
	}
	key := rows.BackfillKey(group)
	if err := w.Set(key, fsm.AppendChecksum(key, next)); err != nil {
		return err
	}
	if err := fsm.WriteLevel(w, group, level); err != nil {
		return err
	}
	if err := user.RecountTargets(w, group); err != nil {
		return err
	}
	return recountFiles(w, group)
}

// recountFiles recalculates the attachment usage in a Raft group, per user and in total.
func recountFiles(w fsm.Writer, group uint32) error {
	sums := make(map[string]rows.Usage)
	err := rows.ScanFiles(w, group, rows.FileKey{}, func(f rows.File) bool {
		for _, of := range [...]string{"", string(f.By)} {
			u := sums[of]
			u.Add(f.Usage(), +1)
			sums[of] = u
		}
		return true
	})
	for of, u := range sums {
		key := rows.UsageKey(group, rows.UsageOfUser, of)
		if err == nil && u.Files > 0 {
			err = w.Set(key, fsm.AppendChecksum(key, rows.Append(nil, &u)))
		}
	}
	return err
}
