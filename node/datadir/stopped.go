package datadir

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Stopped is the data directory of a node that does not run, opened to take what it still has. As with [Check], its
// content is not changed and its files have to be writable.
type Stopped struct {
	Stores
	Dir    *store.Dir
	Damage error // of its promises or its whole log, which then count as empty

	scratch string // stands in for what is missing or damaged
}

// OpenStopped opens one of so many directories that are open at once. It fails with [store.ErrLocked] while its node runs.
func OpenStopped(path string, among int) (_ *Stopped, err error) {
	if _, err := os.Stat(filepath.Join(path, identityFile)); err != nil {
		return nil, chat.Plain("open", chat.Invalid, path+" is not the data directory of a node that has joined a cluster: "+err.Error(), err)
	}
	s := new(Stopped)
	if s.Dir, err = store.OpenDir(path); errors.Is(err, store.ErrCorrupt) {
		s.Damage = err
		s.Dir, err = store.OpenDamagedDir(path)
	}
	if err != nil {
		return nil, err
	}
	if s.scratch, err = os.MkdirTemp("", "chatnode-stopped-"); err == nil {
		err = s.openStores(fdbudget.Share(fdbudget.Limit() / (among + 1)))
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.scratch), s.Dir.Close())
	}
	return s, nil
}

func (s *Stopped) openStores(shares fdbudget.Shares) error {
	kind, err := kindOf(s.Dir, "")
	if err != nil {
		return err
	}
	c := checker{dir: s.Dir, scratch: s.scratch}
	o := Options{Kind: kind, Files: shares, OnDamage: func() {}} // a damaged table is found by reading, and fails only its group
	if s.Stores, err = openAt(c.place, o); !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	s.Damage = cmp.Or(s.Damage, err)
	s.Stores, err = openAt(func(name string) string { // the state may be sound
		if name == stateDir {
			return c.place(name)
		}
		return filepath.Join(s.scratch, name)
	}, o)
	return err
}

// Map is the newest map that the directory has, nil for none.
func (s *Stopped) Map() (*shard.Map, error) {
	if m, err := ReadMap(s.Dir.Path()); m != nil || err != nil {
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

// Close gives the directory back.
func (s *Stopped) Close() error {
	return errors.Join(s.Stores.Close(), os.RemoveAll(s.scratch), s.Dir.Close())
}
