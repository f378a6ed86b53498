package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/boltlog"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
	"github.com/chatnode/chatnode/shard/store/seglog"
)

// Options say how the stores of a directory are opened.
type Options struct {
	store.LogOptions
	Kind       string // of the log, of [LogKinds]
	CacheBytes int64  // of the state's blocks in memory; 0 for the store's own default
	Files      fdbudget.Shares
	OnDamage   func() // see [store.StateOptions]
}

// Stores are what a node keeps of its groups.
type Stores struct {
	Logs  store.Log
	State *store.State
}

// OpenStores opens the stores of a data directory, and makes what is missing. The logs come
// first: a directory that has them and no identity is not taken for an empty one.
//
// Their directories are made for this user alone: Pebble's own would be open to all, and so
// would what people wrote, where the operator's data directory is. What is there stays as it
// is.
func OpenStores(dir *store.Dir, o Options) (Stores, error) {
	if err := removeDiscarded(dir); err != nil { // of a repair that was interrupted
		return Stores{}, err
	}
	for _, name := range []string{logDir(o.Kind), stateDir} {
		if err := os.Mkdir(dir.Join(name), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return Stores{}, err
		}
		if err := removeOptions(dir.Join(name)); err != nil {
			return Stores{}, err
		}
	}
	if err := store.SyncDir(dir.Path()); err != nil {
		return Stores{}, err
	}
	return openAt(dir.Join, o)
}

// removeOptions removes the record of its options that Pebble writes at each start. It has no checksum
// and nothing depends on it, but Pebble refuses to open when it cannot parse it.
func removeOptions(dir string) error {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if strings.HasPrefix(f.Name(), "OPTIONS-") {
			err = errors.Join(err, os.Remove(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// openAt opens stores that are there; path gives where a directory is.
func openAt(path func(name string) string, o Options) (s Stores, err error) {
	at := path(logDir(o.Kind))
	switch o.Kind {
	case "pebble":
		s.Logs, err = pebblelog.Open(at, pebblelog.Options{LogOptions: o.LogOptions, TablesMax: o.Files.Segments})
	case "bolt":
		s.Logs, err = boltlog.Open(at, o.LogOptions)
	default:
		s.Logs, err = seglog.Open(at, seglog.Options{LogOptions: o.LogOptions, FilesMax: o.Files.Segments})
	}
	if err != nil {
		return s, fmt.Errorf("open the Raft log: %w", err)
	}
	s.State, err = store.OpenState(path(stateDir), store.StateOptions{
		Logger: o.Logger, OnFatal: o.OnFatal, OnDamage: o.OnDamage, Reserve: o.Reserve,
		CacheBytes: o.CacheBytes, TablesMax: o.Files.Tables, Number: rows.EntryNumber,
	})
	if err != nil {
		return s, errors.Join(fmt.Errorf("open the state store: %w", err), s.Logs.Close())
	}
	return s, nil
}

// Close makes the stores durable.
func (s *Stores) Close() error { return errors.Join(s.State.Close(), s.Logs.Close()) }
