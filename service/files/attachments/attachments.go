// Package attachments holds the settings of the attachment feature and constructs its components from them: the gateway that every process
// runs, and the directory and reconciler of a store node.
package attachments

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/service/files/reconcile"
	"github.com/chatnode/chatnode/shard"
)

// Config configures the storage of attachments.
type Config struct {
	Dir       string        `json:"dir" help:"directory for attachments (default: the subdirectory files of the data directory)"`
	MaxBytes  int64         `json:"max_bytes" help:"maximum size of an attachment in bytes"`
	UserBytes int64         `json:"user_bytes" help:"storage quota in bytes for the attachments of each user (0 = unlimited)"`
	Keep      time.Duration `json:"keep" deletes:"true" help:"age at which attachments are deleted; their messages are kept (0 = never delete)"`
	S3        string        `json:"s3" help:"S3 bucket for large attachments: s3://BUCKET/PREFIX?endpoint=URL&from=8MiB (from= is the minimum attachment size)"`

	CacheBytes int64 `json:"cache_bytes" help:"memory in bytes in which a front-end caches attachments and previews of up to 1 MiB (0 = no cache)"`
}

// DefaultConfig returns the default settings.
func DefaultConfig() Config { return Config{MaxBytes: 4 << 30, CacheBytes: 128 << 20} }

// Validate returns an error that lists all invalid settings.
func (c Config) Validate() error {
	var errs []error
	if c.MaxBytes < 1 || c.MaxBytes > 1<<40 {
		errs = append(errs, fmt.Errorf("files.max_bytes: %d is out of range: must be between 1 byte and 1 TiB", c.MaxBytes))
	}
	if c.UserBytes < 0 {
		errs = append(errs, fmt.Errorf("files.user_bytes: %d is too small: must be at least 0", c.UserBytes))
	}
	if c.CacheBytes < 0 {
		errs = append(errs, fmt.Errorf("files.cache_bytes: %d is too small: must be at least 0", c.CacheBytes))
	}
	return errors.Join(append(errs, offload.Config{S3: c.S3, Keep: c.Keep}.Validate())...)
}

// unsentBytes returns the limit on the total size of one user's unsent uploads. It exceeds what the largest possible message needs.
func (c Config) unsentBytes() int64 { return max(16*c.MaxBytes, 1<<30) }

// NewGateway returns the service that handles users' uploads and downloads. The bucket is nil if files.s3 is not set.
func NewGateway(cfg Config, clock *clustertime.Clock, backend gateway.Backend, nodes Locator, bucket gateway.Bucket, trip *rtt.Estimate) *gateway.Service {
	return gateway.New(gateway.Config{MaxBytes: cfg.MaxBytes, UserBytes: cfg.UserBytes, Keep: cfg.Keep, CacheBytes: int(cfg.CacheBytes)},
		gateway.Deps{Backend: backend, Replicas: nodes.Replicas, Others: nodes.Others, Bucket: bucket, RoundTrip: trip, Clock: clock})
}

// StorageDeps holds the dependencies of [OpenStorage].
type StorageDeps struct {
	Cluster      string // the cluster's ID
	Disk         disk.FS
	DataDir      string
	ReserveBytes int64 // the setting storage.reserve_bytes
	FreeBytes    func(dir string) (uint64, error)
	Nodes        Locator        // OpenStorage sets the field Local
	Reconcile    reconcile.Deps // OpenStorage sets the fields Replicas and Others
}

// OpenStorage opens a node's attachment directory. The caller must run the returned reconciler.
func OpenStorage(cfg Config, deps StorageDeps) (*files.Dir, *reconcile.Reconciler, error) {
	root, volume := filepath.Join(deps.DataDir, files.DefaultDir), deps.DataDir
	if cfg.Dir != "" {
		root, volume = cfg.Dir, cfg.Dir
		if err := claimDir(deps.Disk, root, deps.Cluster+" "+string(deps.Nodes.Self)+"\n"); err != nil {
			return nil, nil, permanent.Error(fmt.Errorf("files.dir: %w", err))
		}
	}
	freeBytes := func() (int64, error) {
		free, err := deps.FreeBytes(volume)
		return int64(free) - deps.ReserveBytes*5/4, err // leave a margin, so that attachments never cause messages to be rejected
	}
	dir, err := files.Open(root, files.Options{
		Disk: deps.Disk, Clock: deps.Reconcile.Clock, UserBytes: cfg.UserBytes, UnsentBytes: cfg.unsentBytes(), FreeBytes: freeBytes,
	})
	if err != nil {
		return nil, nil, err
	}
	nodes := deps.Nodes
	nodes.Local = dir
	deps.Reconcile.Replicas = nodes.Replicas
	deps.Reconcile.Others = func(g shard.GroupID) []quorum.Replica {
		return slices.DeleteFunc(append(nodes.Replicas(g), nodes.Others(g)...), func(r quorum.Replica) bool { return r == dir })
	}
	return dir, reconcile.New(dir, deps.Reconcile), nil
}

const ownerFile = "OWNER"

// ClusterOf returns the cluster whose node uses the directory files.dir, or "" if there is none.
func ClusterOf(fsys disk.FS, root string) string {
	owner, _ := disk.ReadFile(fsys, filepath.Join(root, ownerFile)) // the start reports an unreadable file
	cluster, _, _ := strings.Cut(string(owner), " ")
	return cluster
}

// Release lets a node of another cluster take over the directory files.dir, with the attachments in it.
func Release(fsys disk.FS, root string) error { return fsys.Remove(filepath.Join(root, ownerFile)) }

// claimDir prevents two nodes from sharing an attachment directory, because each node would delete the other's
// files.
func claimDir(fsys disk.FS, root, owner string) error {
	path := filepath.Join(root, ownerFile)
	switch was, err := disk.ReadFile(fsys, path); {
	case errors.Is(err, fs.ErrNotExist) || err == nil && len(was) == 0:
		if err := fsys.MkdirAll(root, 0o700); err != nil {
			return err
		}
		if err := disk.SyncParents(fsys, root); err != nil {
			return err
		}
		return atomicfile.WriteFile(fsys, path, []byte(owner), 0o600)
	case err == nil && string(was) != owner:
		return fmt.Errorf("%s belongs to another node or cluster: give this node its own directory, or delete %s to take this one over", root, path)
	default:
		return err
	}
}
