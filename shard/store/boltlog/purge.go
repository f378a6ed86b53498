//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/bbolt"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	purgeSuffix   = ".purged" // suffix of the temporary file that replaces a group's file
	purgePairsMax = 256       // key-value pairs per transaction, which are held in memory
)

// Purge implements [store.Log]. It rewrites each file, because Bolt leaves deleted data in its free pages.
func (l *Log) Purge() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return store.ErrClosed
	}
	groups := slices.Collect(maps.Values(l.groups))
	l.mu.Unlock()
	var errs []error
	for _, g := range groups {
		errs = append(errs, g.purge())
	}
	return errors.Join(errs...)
}

// purge replaces the group's file with a copy that has no free pages.
func (g *group) purge() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	db := g.db.Load()
	if g.err != nil || db == nil {
		return g.err
	}
	g.swap.Lock() // blocks readers
	defer g.swap.Unlock()
	err := db.Close()
	if err == nil {
		err = guard(g.path, func() error { return rewrite(g.path) })
	}
	if oerr := g.open(); oerr != nil {
		g.err = oerr // the log can no longer be written
	}
	return errors.Join(err, g.err)
}

func rewrite(path string) error {
	fresh := path + purgeSuffix
	if err := os.Remove(fresh); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	from, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: lockWait})
	if err != nil {
		return err
	}
	to, err := bbolt.Open(fresh, 0o600, &bbolt.Options{Timeout: lockWait, OpenFile: disk.OpenFile})
	if err != nil {
		return errors.Join(err, from.Close())
	}
	if err := errors.Join(copyBuckets(to, from), to.Close(), from.Close()); err != nil {
		return errors.Join(fmt.Errorf("rewrite the Raft log file %s to purge deleted data: %w", path, err), os.Remove(fresh))
	}
	if err := os.Rename(fresh, path); err != nil {
		return err
	}
	return disk.SyncDir(disk.OS, filepath.Dir(path))
}

// copyBuckets copies all buckets, none of which is nested. It syncs the new file once, at the end.
func copyBuckets(to, from *bbolt.DB) error {
	to.NoSync = true
	err := from.View(func(old *bbolt.Tx) error {
		return old.ForEach(func(name []byte, b *bbolt.Bucket) error {
			rows := b.Cursor()
			for k, v := rows.First(); ; {
				err := to.Update(func(tx *bbolt.Tx) error {
					into, err := tx.CreateBucketIfNotExists(name)
					if err != nil {
						return err
					}
					into.FillPercent = 0.9 // keys are inserted in order
					for n := 0; n < purgePairsMax && k != nil; n++ {
						if err := into.Put(k, v); err != nil {
							return err
						}
						k, v = rows.Next()
					}
					return nil
				})
				if err != nil || k == nil {
					return err
				}
			}
		})
	})
	return errors.Join(err, to.Sync())
}
