package datadir

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Stopped is the data directory of a stopped node, opened to salvage its data. As with [Check], the content is not
// changed but the files must be writable.
type Stopped struct {
	Stores
	Dir    *store.Dir
	Damage error // corruption of the watermarks or the whole log, which are then treated as empty

	scratch string // temporary substitute for missing or corrupt stores
}

// OpenStopped opens the data directory of a stopped node. The argument `among` is the number of directories that share
// the open file limit. OpenStopped returns [store.ErrLocked] if the node is running.
func OpenStopped(on store.Disk, path string, among int) (_ *Stopped, err error) {
	if _, err := on.Stat(filepath.Join(path, store.IdentityFile)); errors.Is(err, fs.ErrPermission) {
		return nil, chat.E("open", chat.Invalid, "cannot open the data directory", err)
	} else if err != nil {
		return nil, chat.Plain("open", chat.Invalid, path+" is not the data directory of a node that has joined a cluster: "+err.Error(), err)
	}
	s := new(Stopped)
	if s.Dir, err = store.OpenDir(on, path); errors.Is(err, store.ErrCorrupt) {
		s.Damage = err
		s.Dir, err = store.OpenDamagedDir(on, path)
	}
	if err != nil {
		return nil, err
	}
	if s.scratch, err = disk.MkdirTemp(on, "chatnode-stopped-"); err == nil {
		err = s.openStores(fdbudget.Share(fdbudget.Limit() / (among + 1)))
	}
	if err != nil {
		return nil, errors.Join(err, on.RemoveAll(s.scratch), s.Dir.Close())
	}
	return s, nil
}

func (s *Stopped) openStores(shares fdbudget.Shares) error {
	kind, err := kindOf(s.Dir, "")
	if err != nil {
		return err
	}
	c := checker{dir: s.Dir, scratch: s.scratch}
	o := Options{Kind: kind, Files: shares, OnDamage: func() {}} // a corrupt table is found when read, and fails only its group
	if s.Stores, err = openAt(s.Dir.Disk(), c.place, o); !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	s.Damage = cmp.Or(s.Damage, err)
	s.Stores, err = openAt(s.Dir.Disk(), func(name string) string { // retry without the log; the state may be intact
		if name == stateDir {
			return c.place(name)
		}
		return filepath.Join(s.scratch, name)
	}, o)
	return err
}

// Map returns the latest placement map in the directory, or nil if there is none.
func (s *Stopped) Map() (*shard.Map, error) {
	if m, err := ReadMap(s.Dir.Disk(), s.Dir.Path()); m != nil || err != nil {
		return m, err
	}
	state, err := s.State.Group(shard.Meta)
	if err != nil {
		return nil, err
	}
	v, err := state.View()
	if err != nil {
		return nil, err
	}
	m, _, err := meta.Read(v)
	return m, errors.Join(err, v.Close())
}

// Close closes the stores and unlocks the directory.
func (s *Stopped) Close() error {
	return errors.Join(s.Stores.Close(), s.Dir.Disk().RemoveAll(s.scratch), s.Dir.Close())
}
