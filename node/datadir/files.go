package datadir

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// RandomHex returns n random bytes as 2n hexadecimal digits.
func RandomHex(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never returns an error
	return hex.EncodeToString(b)
}

// Incarnation returns the random ID of this data directory, and creates the ID if necessary. The ID lets the cluster
// distinguish a retried join from a new join that reuses the node ID after the disk was wiped.
func Incarnation(fsys disk.FS, dir string) (id [16]byte, err error) {
	file := filepath.Join(dir, incarnationFile)
	b, err := disk.ReadFile(fsys, file)
	if errors.Is(err, fs.ErrNotExist) {
		b = []byte(RandomHex(len(id)))
		err = store.ReplaceFile(fsys, dir, incarnationFile, append(b, '\n'))
	}
	if err != nil {
		return id, fmt.Errorf("read the data directory's random ID (incarnation ID): %w", err)
	}
	if n, err := hex.Decode(id[:], []byte(strings.TrimSpace(string(b)))); err != nil || n != len(id) {
		return id, chat.E("read "+file, chat.Corrupt, "the file is corrupt: join the cluster again with an empty data directory and a new node ID", err)
	}
	return id, nil
}

// mapSumField is the prefix of the placement map file. It consists of the tag and length of field 2047, which holds the
// checksum of the rest of the file. Older releases do not write this field, and skip it as unknown when they read the
// file.
const mapSumField = "\xfa\x7f\x04"

// WriteMap saves the placement map, so that a node can find the others after a restart even without a replica of the
// meta group.
func WriteMap(fsys disk.FS, dir string, m *shard.Map) error {
	return store.ReplaceFile(fsys, dir, mapFile, appendSummed([]byte(mapSumField), m.Append(nil)))
}

// ReadMap returns the saved placement map, or nil if it is missing or corrupt.
func ReadMap(fsys disk.FS, dir string) (*shard.Map, error) {
	b, err := disk.ReadFile(fsys, filepath.Join(dir, mapFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if summed, ok := bytes.CutPrefix(b, []byte(mapSumField)); ok {
		if b, ok = cutSum(summed); !ok {
			return nil, nil
		}
	}
	m, err := shard.Decode(b)
	if err != nil {
		// The file is only a cache of the map in the meta group.
		return nil, nil //nolint:nilerr // a corrupt copy is treated as missing
	}
	return m, nil
}

// Plan describes a cluster that this node is about to create. The plan stays on disk until the cluster exists, so that
// a restart after a crash continues with the same cluster ID and join token.
type Plan struct {
	Cluster string `json:"cluster"`
	Groups  int    `json:"groups"`
	Token   string `json:"token"`
	Given   bool   `json:"given,omitempty"` // the operator already has the token

	// These fields are set for a cluster restored from a backup.
	Restored string      `json:"restored,omitempty"` // name of the backup
	Level    fsm.Level   `json:"level,omitempty"`    // feature level of the restored Raft groups
	Admin    chat.UserID `json:"admin,omitempty"`    // an administrator from the backup, recorded as the first one
}

// JoinTokenMin is the minimum length of a join token in bytes. The token must be random.
const JoinTokenMin = 16

// NewPlan returns a plan with a random cluster ID and join token.
func NewPlan(groups int) Plan {
	return Plan{Cluster: "c-" + RandomHex(8), Groups: groups, Token: RandomHex(JoinTokenMin)}
}

// ReadPlan returns the stored plan of an unfinished bootstrap. If there is none, ok is false.
func ReadPlan(fsys disk.FS, dir string) (p Plan, ok bool, err error) {
	b, err := disk.ReadFile(fsys, filepath.Join(dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		return p, false, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &p)
	}
	if err != nil {
		return p, false, fmt.Errorf("read the plan for creating the cluster from the file %s: %w", planFile, err)
	}
	return p, true, nil
}

// Write atomically saves the bootstrap plan, which holds a new cluster's ID and join token, in the data directory.
func (p Plan) Write(fsys disk.FS, dir string) error {
	b, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return store.ReplaceFile(fsys, dir, planFile, b)
}

// RemovePlan deletes the bootstrap plan, which holds a new cluster's ID and join token, and syncs the directory, so
// that the plan cannot reappear after a power failure.
func RemovePlan(fsys disk.FS, dir string) error {
	if err := fsys.Remove(filepath.Join(dir, planFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return disk.SyncDir(fsys, dir)
}

// restoredSuffix is the suffix of the ID of a restored cluster. This information is part of the cluster ID because
// every joining node receives that ID.
const restoredSuffix = "-r"

// IsRestored reports whether a cluster was created by a restore or recovery.
func IsRestored(cluster string) bool { return strings.HasSuffix(cluster, restoredSuffix) }

// PlanRestored prepares a data directory so that the next start creates a cluster from the restored data. The cluster
// gets a new ID, so that nodes of the old cluster cannot be mistaken for nodes of the new one.
func PlanRestored(dir *store.Dir, node shard.NodeID, backup string, groups int, level fsm.Level, admin chat.UserID) (cluster string, err error) {
	p := NewPlan(groups)
	p.Cluster += restoredSuffix
	p.Restored, p.Level, p.Admin = backup, level, admin
	if err := dir.Claim(p.Cluster, node); err != nil {
		return "", err
	}
	if err := dir.Raise(level); err != nil { // prevents older versions from opening the directory
		return "", err
	}
	return p.Cluster, p.Write(dir.Disk(), dir.Path())
}
