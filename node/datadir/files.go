package datadir

import (
	"bytes"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// RandomHex gives 2n random hexadecimal digits.
func RandomHex(n int) string {
	b := make([]byte, n)
	_, _ = rand.Read(b) // ends the process when the system gives nothing
	return hex.EncodeToString(b)
}

// Incarnation tells this directory from any other one that a node of the same id ever had,
// and so a retried join from a wiped disk.
func Incarnation(dir string) (id [16]byte, err error) {
	file := filepath.Join(dir, incarnationFile)
	b, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		b = []byte(RandomHex(len(id)))
		err = store.ReplaceFile(dir, incarnationFile, append(b, '\n'))
	}
	if err != nil {
		return id, fmt.Errorf("read the node's incarnation ID: %w", err)
	}
	if n, err := hex.Decode(id[:], []byte(strings.TrimSpace(string(b)))); err != nil || n != len(id) {
		return id, chat.E("read "+file, chat.Corrupt, "the file is corrupt: join the cluster again with an empty data directory and a new node ID", err)
	}
	return id, nil
}

// mapSumField begins the file of the map: the tag and the length of a field 2047 with the checksum of the rest.
// Released versions do not write it, and skip it as they do all fields that they do not know.
const mapSumField = "\xfa\x7f\x04"

// WriteMap keeps the newest map, so that a node finds the others again after a restart
// even when it holds no replica of the meta group.
func WriteMap(dir string, m *shard.Map) error {
	return store.ReplaceFile(dir, mapFile, appendSummed([]byte(mapSumField), m.Append(nil)))
}

// ReadMap gives the map that was kept, nil when there is none or it is damaged.
func ReadMap(dir string) (*shard.Map, error) {
	b, err := os.ReadFile(filepath.Join(dir, mapFile))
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
		// It is a copy: the cluster has the truth.
		return nil, nil //nolint:nilerr // a damaged copy is as good as none
	}
	return m, nil
}

// Plan is a cluster that this node is to make. It is kept until that is done: a crash in
// between goes on with the same cluster and the same token.
type Plan struct {
	Cluster string `json:"cluster"`
	Groups  int    `json:"groups"`
	Token   string `json:"token"`
	Given   bool   `json:"given,omitempty"` // by the operator, who has it

	// Of a cluster that begins with the state of a backup.
	Restored string      `json:"restored,omitempty"` // name of the backup
	Level    fsm.Level   `json:"level,omitempty"`    // that its groups are at
	Admin    chat.UserID `json:"admin,omitempty"`    // one of its administrators, who counts as the first
}

// JoinTokenMin is the least length of a join token; it must be random.
const JoinTokenMin = 16

// NewPlan draws the id and the join token of a cluster.
func NewPlan(groups int) Plan {
	return Plan{Cluster: "c-" + RandomHex(8), Groups: groups, Token: RandomHex(JoinTokenMin)}
}

// ReadPlan gives the plan of a cluster that is not made yet; ok is false when there is none.
func ReadPlan(dir string) (p Plan, ok bool, err error) {
	b, err := os.ReadFile(filepath.Join(dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		return p, false, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &p)
	}
	if err != nil {
		return p, false, fmt.Errorf("%s: %w", planFile, err)
	}
	return p, true, nil
}

// Write keeps the plan.
func (p Plan) Write(dir string) error {
	b, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return store.ReplaceFile(dir, planFile, b)
}

// RemovePlan ends a plan so that it does not come back with a power cut.
func RemovePlan(dir string) error {
	if err := os.Remove(filepath.Join(dir, planFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return store.SyncDir(dir)
}

// restoredSuffix marks the id of a restored cluster, because the id is what all nodes get that join it.
const restoredSuffix = "-r"

// IsRestored reports whether a cluster began with a backup.
func IsRestored(cluster string) bool { return strings.HasSuffix(cluster, restoredSuffix) }

// PlanRestored makes the next start of a data directory begin a cluster with what was put
// into it. The cluster has a new id, so that nothing of the old one mixes with it.
func PlanRestored(dir *store.Dir, node shard.NodeID, backup string, groups int, level fsm.Level, admin chat.UserID) (cluster string, err error) {
	p := NewPlan(groups)
	p.Cluster += restoredSuffix
	p.Restored, p.Level, p.Admin = backup, level, admin
	if err := dir.Claim(p.Cluster, node); err != nil {
		return "", err
	}
	if err := dir.Raise(level); err != nil { // older versions do not open it
		return "", err
	}
	return p.Cluster, p.Write(dir.Path())
}
