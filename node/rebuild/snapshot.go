package rebuild

import (
	"context"
	"errors"
	"io"

	"github.com/chatnode/chatnode/shard/store"
)

// sendSnapshot streams a Raft group that has been built, without the tables that the receiver has.
func (b *builder) sendSnapshot(ctx context.Context, r *SnapshotRequest, to io.Writer) error {
	have, err := store.DecodeInventory(r.Have)
	if err != nil {
		return err
	}
	state, err := b.stores.State.Group(r.Group)
	if err != nil {
		return err
	}
	tables, err := state.Tables()
	if errors.Is(err, store.ErrRowsOnly) {
		return sendRows(state, to)
	}
	if err != nil {
		return err
	}
	err = tables.Send(ctx, to, store.SendOptions{Have: have})
	return errors.Join(err, tables.Close())
}

func sendRows(state *store.GroupState, to io.Writer) error {
	snap, err := state.Snapshot()
	if err != nil {
		return err
	}
	_, err = io.Copy(to, snap)
	return errors.Join(err, snap.Close())
}

// receiveSnapshot copies a Raft group from another node. It keeps the tables of an interrupted attempt.
func receiveSnapshot(ctx context.Context, from caller, state *store.GroupState, tick *ticker) error {
	in, err := state.NewInstall()
	if err != nil {
		return err
	}
	defer in.Abort()
	have, err := in.Inventory(ctx)
	if err != nil {
		return err
	}
	if _, err := from.call(ctx, &Request{Snapshot: &SnapshotRequest{state.ID(), have.Append(nil)}}, io.MultiWriter(in, tick)); err != nil {
		return err
	}
	return in.Commit()
}
