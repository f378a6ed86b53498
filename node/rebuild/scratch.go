package rebuild

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// This file has a builder's temporary stores. They are only caches, which no journal refers to.

// scratch is a temporary store for one old Raft group. It keeps the group, which the next request often needs too.
type scratch struct {
	mu    wake.Mutex // held while the group is in use
	store *store.State
	group *store.GroupState // nil unless it is completely loaded
	holds Holder
	level fsm.Level // to which the group has been raised since it was loaded
}

func (b *builder) scratchDir() string { return filepath.Join(b.work, "old-group") }

func (b *builder) dropScratch() (err error) {
	if b.scratch.store != nil {
		err = b.scratch.store.Close()
	}
	b.scratch.store, b.scratch.group, b.scratch.level = nil, nil, 0
	return errors.Join(err, b.o.Disk.RemoveAll(b.scratchDir()))
}

// loadScratch replaces the content of the temporary store. The caller holds its lock. For inHoles, see [builder.throughDetour].
func (b *builder) loadScratch(ctx context.Context, src Source, h Holder, inHoles *nameSet) (s Survey, err error) {
	if err := b.dropScratch(); err != nil {
		return s, err
	}
	if err := b.o.Disk.MkdirAll(b.scratchDir(), 0o700); err != nil {
		return s, err
	}
	b.scratch.store, err = store.OpenState(b.scratchDir(), store.StateOptions{
		Reserve: b.reserve, TablesMax: fdbudget.Share(fdbudget.Limit()).Tables, Number: rows.EntryNumber, FS: b.o.Disk.Pebble,
	})
	if err != nil {
		return s, err
	}
	state, err := b.scratch.store.Group(h.Group)
	if err != nil {
		return s, err
	}
	if h.Detour.Snapshot != "" {
		if src, err = b.throughDetour(ctx, &h, state, inHoles); err != nil {
			return s, err
		}
	}
	if s, err = loadAndSurvey(ctx, until{src, h.Until}, state); err == nil {
		b.scratch.group, b.scratch.holds = state, h
	}
	return s, err
}

func (b *builder) survey(ctx context.Context, g shard.GroupID) (Survey, error) {
	b.scratch.mu.Lock()
	defer b.scratch.mu.Unlock()
	survey, err := b.loadScratch(ctx, b.src, Holder{Group: g}, nil)
	if b.canSalvage(err) {
		return b.salvage(ctx, g)
	}
	return survey, err
}

// repeatDeletions reuses the store of later groups that the last request has left, unless another request has it.
func (b *builder) repeatDeletions(ctx context.Context, state *store.GroupState, how *backup.Repetition) (backup.Amendment, error) {
	later := b.spare.Swap(nil)
	if later == nil {
		later = &backup.LaterState{Disk: b.o.Disk, Dir: filepath.Join(b.work, laterDir, datadir.RandomHex(8))}
	}
	change, err := b.later.Repeat(ctx, state, how, later)
	if other := b.spare.Swap(later); other != nil {
		err = errors.Join(err, other.Close())
	}
	return change, err
}

const laterDir = "later-groups"

// dropTemporary deletes the temporary stores, including those of an interrupted run.
func (b *builder) dropTemporary() (err error) {
	b.scratch.mu.Lock()
	defer b.scratch.mu.Unlock()
	if later := b.spare.Swap(nil); later != nil {
		err = later.Close()
	}
	return errors.Join(err, b.dropScratch(), b.o.Disk.RemoveAll(filepath.Join(b.work, laterDir)))
}
