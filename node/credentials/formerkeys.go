package credentials

import (
	"encoding/hex"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
)

const formerKeysMax = 16

// formerKeys remembers the storage keys of the auth secrets with which this process has signed. After a leak, an operator replaces the
// secret without listing the old one, and the cluster must still open what that has sealed. Backups do not contain these keys.
type formerKeys struct {
	keys []auth.StorageKey // the latest first
	dir  *store.Dir        // nil on a front-end, which seals nothing again
	log  *slog.Logger
}

// KeepKeysIn makes the storage keys survive a restart. Call it before [Secrets.Load]. A node starts even if it cannot use the file, which
// matters only when the secret is replaced.
func (s *Secrets) KeepKeysIn(dir *store.Dir, log *slog.Logger) {
	s.former = formerKeys{dir: dir, log: log}
	b, err := disk.ReadFile(dir.Disk(), dir.Join(datadir.StorageKeysFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("cannot read the storage keys of former auth secrets", "err", err)
	}
	for line := range strings.FieldsSeq(string(b)) {
		if key, err := hex.DecodeString(line); err == nil && len(key) == len(auth.StorageKey{}) {
			s.former.keys = append(s.former.keys, auth.StorageKey(key))
		}
	}
}

// add remembers the key of a new signing secret.
func (f *formerKeys) add(key auth.StorageKey) {
	if slices.Index(f.keys, key) == 0 {
		return
	}
	others := slices.DeleteFunc(f.keys, func(k auth.StorageKey) bool { return k == key })
	f.keys = append([]auth.StorageKey{key}, others[:min(len(others), formerKeysMax-1)]...)
	if f.dir == nil {
		return
	}
	var text []byte
	for _, k := range f.keys {
		text = append(hex.AppendEncode(text, k[:]), '\n')
	}
	if err := store.ReplaceFile(f.dir.Disk(), f.dir.Path(), datadir.StorageKeysFile, text); err != nil {
		f.log.Warn("cannot save the storage key of the auth secret; restart the node before you replace the secret", "err", err)
	}
}
