package datadir

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"log/slog"
	"path/filepath"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The identity file (the node and cluster IDs) and the incarnation file (the data directory's random ID) cannot be
// recovered from other nodes, so the directory keeps a second copy of both.

// identityCopy is the content of identityCopyFile. In the file, a checksum precedes this content.
type identityCopy struct {
	Cluster     string       `json:"cluster"`
	Node        shard.NodeID `json:"node"`
	Identity    []byte       `json:"identity"`
	Incarnation []byte       `json:"incarnation"`
}

// Open restores a corrupt identity file (the node and cluster IDs) or incarnation file (the data directory's random ID)
// from its copy, and then calls [store.OpenDir].
func Open(on store.Disk, path string, log *slog.Logger) (*store.Dir, error) {
	if err := repairIdentity(on, path, log); err != nil {
		return nil, err
	}
	return store.OpenDir(on, path)
}

// openToMove is like [Open], but works with corrupt promises, which a directory may have when its cluster is abandoned.
func openToMove(on store.Disk, path string, log *slog.Logger) (*store.Dir, error) {
	if err := repairIdentity(on, path, log); err != nil {
		return nil, err
	}
	return store.OpenDamagedDir(on, path)
}

func repairIdentity(on store.Disk, path string, log *slog.Logger) error {
	if c, ok := readIdentityCopy(on, path); ok {
		return c.restore(on, path, log)
	}
	return nil
}

func (c *identityCopy) restore(on store.Disk, path string, log *slog.Logger) error {
	replace := func(name string, content []byte) error {
		log.Warn("a corrupt file is being restored from its copy", "file", filepath.Join(path, name))
		return store.ReplaceFile(on, path, name, content)
	}
	dir, err := store.OpenDamagedDir(on, path)
	if errors.Is(err, store.ErrCorrupt) { // OpenDamagedDir reads only the identity file
		if err = replace(store.IdentityFile, c.Identity); err == nil {
			dir, err = store.OpenDamagedDir(on, path)
		}
	}
	if err != nil {
		return err
	}
	defer dir.Close() //nolint:errcheck // Close only releases a lock
	if id, _ := dir.Identity(); id.Cluster != c.Cluster || id.Node != c.Node {
		return nil // a stale copy from before the directory was emptied
	}
	// The incarnation ID (the data directory's random ID) never changes, so compare it with the copy. The incarnation file
	// has no checksum, so a corrupt file can look valid.
	if b, err := dir.ReadFile(incarnationFile); err != nil || !bytes.Equal(b, c.Incarnation) {
		return replace(incarnationFile, c.Incarnation)
	}
	return nil
}

// CopyIdentity updates the copy of the directory's identity and incarnation ID. The feature level in the copy can be
// outdated until the next start, which raises the level again to the one in the placement map.
func CopyIdentity(dir *store.Dir) error {
	if _, err := Incarnation(dir.Disk(), dir.Path()); err != nil {
		return err
	}
	id, _ := dir.Identity()
	identity, err1 := dir.ReadFile(store.IdentityFile)
	incarnation, err2 := dir.ReadFile(incarnationFile)
	b, err3 := json.Marshal(identityCopy{Cluster: id.Cluster, Node: id.Node, Identity: identity, Incarnation: incarnation})
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	kept, _ := readIdentityCopy(dir.Disk(), dir.Path())
	_, intact := store.IdentityAt(dir.Disk(), dir.Path())
	sameNode := kept.Cluster == id.Cluster && kept.Node == id.Node
	damaged := !intact || !bytes.Equal(kept.Incarnation, incarnation)
	if sameNode && damaged {
		return nil // a file has become corrupt since the directory was opened, and the next start needs the copy
	}
	b = appendSummed(nil, b)
	if old, err := dir.ReadFile(identityCopyFile); err == nil && bytes.Equal(old, b) {
		return nil
	}
	return dir.ReplaceFile(identityCopyFile, b)
}

// readIdentityCopy reads the copy of the identity, and returns false if the copy is missing or corrupt. [CopyIdentity]
// then rewrites the copy.
func readIdentityCopy(on store.Disk, path string) (c identityCopy, ok bool) {
	b, err := disk.ReadFile(on, filepath.Join(path, identityCopyFile))
	if err != nil {
		return c, false
	}
	b, ok = cutSum(b)
	return c, ok && json.Unmarshal(b, &c) == nil
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// appendSummed appends the checksum of `content`, followed by `content` itself.
func appendSummed(dst, content []byte) []byte {
	return append(binary.BigEndian.AppendUint32(dst, checksum(content)), content...)
}

// cutSum returns the content written by appendSummed, and whether its checksum matches.
func cutSum(b []byte) (content []byte, ok bool) {
	if len(b) < crc32.Size {
		return nil, false
	}
	return b[crc32.Size:], binary.BigEndian.Uint32(b) == checksum(b[crc32.Size:])
}
