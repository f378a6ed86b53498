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
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/fs/disk"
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

	// Placement is the encoded placement map, unless all Raft groups are on this node and have the slots of [shard.Spread].
	Placement []byte `json:"placement,omitempty"`
}

// storedPlan is the content of planFile. With a placement, Groups is a string. A release that would ignore the placement, and look for
// conversations in the wrong Raft groups, then cannot read the file.
type storedPlan struct {
	Plan
	Groups json.RawMessage `json:"groups"`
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
	var stored storedPlan
	if err == nil {
		err = json.Unmarshal(b, &stored)
	}
	p = stored.Plan
	if err == nil {
		p.Groups, err = strconv.Atoi(strings.Trim(string(stored.Groups), `"`))
	}
	if err != nil {
		return p, false, fmt.Errorf("read the plan for creating the cluster from the file %s: %w", planFile, err)
	}
	return p, true, nil
}

// Write atomically saves the bootstrap plan, which holds a new cluster's ID and join token, in the data directory.
func (p Plan) Write(fsys disk.FS, dir string) error {
	groups := strconv.Itoa(p.Groups)
	if p.Placement != nil {
		groups = strconv.Quote(groups)
	}
	b, err := json.Marshal(storedPlan{p, json.RawMessage(groups)})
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
