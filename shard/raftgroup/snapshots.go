package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard/store"
)

// The IDs of snapshots. The first always exists: it is the state itself.
const (
	stateID    = "state"
	receivedID = "received"
)

// snapshotStore is Raft's snapshot store without stored snapshots: what it lists
// is derived from the state, so that there is nothing that could disagree with
// it, and what it opens is a stream of the state as it is now.
type snapshotStore struct {
	machine *machine
	log     *slog.Logger
	// installing is told that Raft's configuration will come from a snapshot.
	installing func(raft.Configuration) error

	received atomic.Pointer[store.Install] // complete, and not taken by Raft yet
}

var _ raft.SnapshotStore = (*snapshotStore)(nil)

// List implements raft.SnapshotStore.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	index, term := s.machine.state.Applied()
	data, at := s.machine.state.Configuration()
	if index == 0 || at == 0 {
		return nil, nil
	}
	c, err := decodeConfiguration(data)
	if err != nil {
		return nil, err
	}
	return []*raft.SnapshotMeta{{
		Version: raft.SnapshotVersionMax, ID: stateID, Index: index, Term: term,
		Configuration: c, ConfigurationIndex: at,
	}}, nil
}

// Open implements raft.SnapshotStore.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if id == receivedID {
		in := s.received.Swap(nil)
		if in == nil {
			return nil, nil, fmt.Errorf("snapshot %q not found", id)
		}
		h, _ := in.Header()
		return &raft.SnapshotMeta{Version: raft.SnapshotVersionMax, ID: id, Index: h.Index, Term: h.Term}, &received{install: in}, nil
	}
	h, snap, err := s.take()
	if err != nil {
		return nil, nil, err
	}
	c, err := decodeConfiguration(h.Configuration)
	if err != nil || h.Index == 0 {
		return nil, nil, errors.Join(fmt.Errorf("open the Raft snapshot at index %d: %w", h.Index, store.ErrNotFound), err, snap.Close())
	}
	return &raft.SnapshotMeta{
		Version: raft.SnapshotVersionMax, ID: stateID, Index: h.Index, Term: h.Term,
		Configuration: c, ConfigurationIndex: h.ConfigurationIndex, Size: int64(h.Size),
	}, snap, nil
}

// take returns a snapshot of the table files if possible, and otherwise of the rows.
func (s *snapshotStore) take() (store.Header, io.ReadCloser, error) {
	tables, err := s.machine.tables()
	if err == nil {
		return tables.Header(), tableSender{tables}, nil
	}
	if !errors.Is(err, store.ErrRowsOnly) {
		return store.Header{}, nil, err
	}
	s.log.Info("sending a snapshot as rows, which is slower than sending table files and cannot resume", "reason", err.Error())
	rows, err := s.machine.state.Snapshot()
	if err != nil {
		return store.Header{}, nil, err
	}
	return rows.Header(), rows, nil
}

// tableSender implements [transport.TableSender]. Raft only passes it on.
type tableSender struct{ *store.TableSnapshot }

func (tableSender) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// SendTables implements [transport.TableSender].
func (t tableSender) SendTables(ctx context.Context, inventory []byte, to io.Writer) error {
	have, err := store.DecodeInventory(inventory)
	if err != nil {
		return err
	}
	return t.Send(ctx, to, store.SendOptions{Have: have})
}

// Create implements raft.SnapshotStore, for a local snapshot as for a received
// one: which it is shows when bytes come.
func (s *snapshotStore) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &snapshotSink{store: s, meta: raft.SnapshotMeta{
		Version: v, ID: stateID, Index: index, Term: term, Configuration: c, ConfigurationIndex: at,
	}}, nil
}

// drop gives up a received snapshot that Raft has not taken.
func (s *snapshotStore) drop() {
	if in := s.received.Swap(nil); in != nil {
		in.Abort()
	}
}

// snapshotSink stores nothing: a local snapshot is the state itself, and a received one is already beside it.
type snapshotSink struct {
	store *snapshotStore
	meta  raft.SnapshotMeta
}

// ID implements raft.SnapshotSink.
func (k *snapshotSink) ID() string { return k.meta.ID }

// Write implements io.Writer.
func (k *snapshotSink) Write(p []byte) (int, error) {
	k.meta.ID = receivedID
	return len(p), nil
}

// Close implements io.Closer. Raft closes a local snapshot twice.
func (k *snapshotSink) Close() error {
	if k.meta.ID != receivedID {
		return nil
	}
	return k.store.installing(k.meta.Configuration)
}

// Cancel implements raft.SnapshotSink.
func (*snapshotSink) Cancel() error { return nil }

// received is a complete snapshot on its way into the state: Restore commits
// what was written already, there are no bytes to read.
type received struct{ install *store.Install }

func (*received) Read([]byte) (int, error) { return 0, io.EOF }

// Close drops what was not committed.
func (r *received) Close() error {
	r.install.Abort()
	return nil
}

// decodeConfiguration reads a stored configuration; Raft's decoder panics on
// what it cannot read.
func decodeConfiguration(b []byte) (c raft.Configuration, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("decode Raft configuration: %w", store.ErrCorrupt)
		}
	}()
	return raft.DecodeConfiguration(b), nil
}
