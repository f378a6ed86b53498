package backup

import (
	"errors"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// LaterState is a temporary store for the latest state of one backed-up Raft group. It keeps the group for the next call of
// [Deletions.Repeat], which needs it too if the group is being split. It is not safe for concurrent use.
type LaterState struct {
	Disk store.Disk
	Dir  string

	store    *store.State
	group    *store.GroupState
	reusable shard.GroupID // of the group, if it is complete and its earlier states do not matter; otherwise 0
}

// open replaces the content with an empty group.
func (l *LaterState) open(g shard.GroupID) (err error) {
	if err := errors.Join(l.Close(), l.Disk.MkdirAll(l.Dir, 0o700)); err != nil {
		return err
	}
	if l.store, err = store.OpenState(l.Dir, store.StateOptions{Number: rows.EntryNumber, FS: l.Disk.Pebble}); err == nil {
		l.group, err = l.store.Group(g)
	}
	return err
}

// Close deletes the store.
func (l *LaterState) Close() (err error) {
	if l.store != nil {
		err = l.store.Close()
	}
	l.store, l.group, l.reusable = nil, nil, 0
	return errors.Join(err, l.Disk.RemoveAll(l.Dir))
}
