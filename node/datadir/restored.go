package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// restoredSuffix is the suffix of the ID of a restored cluster. This information is part of the cluster ID because
// every joining node receives that ID.
const restoredSuffix = "-r"

// IsRestored reports whether a cluster was created by a restore or recovery.
func IsRestored(cluster string) bool { return strings.HasSuffix(cluster, restoredSuffix) }

// NewRestoredID returns a random ID for a restored cluster, so that nodes of the old cluster cannot be mistaken for nodes of the new one. It
// begins with the given hexadecimal digits.
func NewRestoredID(digits string) string {
	return "c-" + digits + RandomHex(8)[len(digits):] + restoredSuffix
}

// RestoredWith reports whether [NewRestoredID] can have made a cluster's ID from the digits.
func RestoredWith(cluster, digits string) bool {
	return IsRestored(cluster) && strings.HasPrefix(cluster, "c-"+digits)
}

// PlanRestored prepares a data directory so that the next start creates a cluster from the restored data.
func PlanRestored(dir *store.Dir, node shard.NodeID, p *Plan) error {
	if err := dir.Claim(p.Cluster, node); err != nil {
		return err
	}
	if err := dir.Raise(p.Level); err != nil { // prevents older versions from opening the directory
		return err
	}
	return p.Write(dir.Disk(), dir.Path())
}

// Restoring records that a directory without an identity holds replicas of a cluster that is being restored. Its node joins no other cluster.
type Restoring struct {
	Cluster string          `json:"cluster"`
	Node    shard.NodeID    `json:"node"`
	Plan    json.RawMessage `json:"plan"` // of package rebuild

	// Release 0.8.0 does not write these fields, so their zero values promise nothing.
	Building      bool   `json:"building,omitempty"`        // the node has yet to report one of its replicas as complete
	EmptyFilesDir string `json:"empty_files_dir,omitempty"` // the directory of the attachments, if it had none before the restore
	HadOldData    bool   `json:"had_old_data,omitempty"`    // [AbandonedDir] existed when the restore began
	RolledBack    bool   `json:"rolled_back,omitempty"`     // the operator has declared that data to be an older copy
}

// Obstacle returns why the node should not return to its old data unless the operator insists, or "".
func (r *Restoring) Obstacle(dir *store.Dir) string {
	switch {
	case r.lostOldData(dir):
		return "its old data has been deleted in part or in full, so what was restored or recovered may be the only copy"
	case r.RolledBack:
		return "its old data was declared --rolled-back, so it may lack acknowledged writes and must not run again"
	}
	return ""
}

func (r *Restoring) lostOldData(dir *store.Dir) bool {
	return (r.HadOldData || HasAbandoned(dir)) && !canReturn(dir)
}

// Uncommitted reports whether the directory of this record proves that the new cluster has not been created, and cannot be without this node.
// That takes complete replicas on all nodes, and then the bootstrap plan on the first node of the restore.
func (r *Restoring) Uncommitted(dir *store.Dir) bool {
	var plan struct{ Nodes []struct{ ID shard.NodeID } } // release 0.8.0 records this nowhere else; a test in package rebuild pins it
	_ = json.Unmarshal(r.Plan, &plan)                    // an unreadable plan proves nothing
	isFirst := len(plan.Nodes) > 0 && plan.Nodes[0].ID == r.Node
	return (isFirst || r.Building) && !HasPlan(dir)
}

// HasPlan reports whether the directory may have a bootstrap plan; see [ReadPlan].
func HasPlan(dir *store.Dir) bool { return exists(dir.Disk(), dir.Join(planFile)) }

const restoringFile = "restore.pending"

// ReadRestoring returns nil if the directory takes part in no restore.
func ReadRestoring(dir *store.Dir) (*Restoring, error) {
	b, err := dir.ReadFile(restoringFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	r := new(Restoring)
	if err == nil {
		err = json.Unmarshal(b, r)
	}
	if err != nil {
		return nil, fmt.Errorf("read the plan of the restore from %s: %w", dir.Join(restoringFile), err)
	}
	return r, nil
}

// WriteRestoring durably replaces the record. It must precede the first restored row.
func WriteRestoring(dir *store.Dir, r Restoring) error {
	b, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return dir.ReplaceFile(restoringFile, b)
}

// DiscardRestored deletes the stores and journals of an unfinished restore. The journals go first, because they vouch for the stores.
func DiscardRestored(dir *store.Dir) error {
	on := dir.Disk()
	if err := on.RemoveAll(dir.Join(RestoreDir)); err != nil {
		return err
	}
	if err := disk.SyncDir(on, dir.Path()); err != nil {
		return err
	}
	if err := DiscardStores(dir); err != nil {
		return err
	}
	if err := on.MkdirAll(dir.Join(RestoreDir), 0o700); err != nil {
		return err
	}
	return disk.SyncDir(on, dir.Path())
}

// StateBytes returns the size of the state store, which [DiscardRestored] deletes.
func StateBytes(dir *store.Dir) (uint64, error) {
	return disk.TreeBytes(dir.Disk(), dir.Join(stateDir))
}

// EndRestoring deletes the record and the journals of a restore. The directory must have its identity by now.
func EndRestoring(dir *store.Dir) error {
	if _, err := dir.Disk().Stat(dir.Join(restoringFile)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := dir.Disk().RemoveAll(dir.Join(RestoreDir)); err != nil { // the record stays, so that the next call tries again
		return err
	}
	return dir.Disk().RemoveAll(dir.Join(restoringFile))
}

func exists(on disk.FS, elem ...string) bool {
	_, err := on.Stat(filepath.Join(elem...))
	return !errors.Is(err, fs.ErrNotExist)
}
