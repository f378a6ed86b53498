package target

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// The cache of a node with a data set is a tenth of the data, within these bounds. The upper one is the server's default.
const (
	datasetCacheMin = 1 << 20
	datasetCacheMax = 64 << 20
)

// copyDataset gives the first node a copy of the data set, and returns the flags for all nodes.
func (t *Target) copyDataset() (flags []string, _ error) {
	set, err := dataset.Read(t.spawned.Dataset)
	if err != nil {
		return nil, err
	}
	t.Dataset = &set
	dir := filepath.Join(t.Dir, dataset.Node)
	if err := dataset.Copy(t.spawned.Dataset, dir); err != nil {
		return nil, err
	}
	cache := min(max(launch.Allocated(filepath.Join(dir, "state"))/10, datasetCacheMin), datasetCacheMax)
	return []string{"--search-index=false", "--push-resume", set.Cluster, "--storage-cache-bytes", strconv.FormatInt(cache, 10)}, nil
}

// Command runs a client command of a spawned cluster's binary as an administrator, and returns the command's CPU time.
func (t *Target) Command(ctx context.Context, args ...string) (time.Duration, error) {
	cmd := exec.CommandContext(ctx, t.binary, append(args, "--addr", t.Nodes[0].URL)...)
	cmd.Env = append(environ(), "CHATNODE_TOKEN="+t.Token)
	if out, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("chatnode %s: %w: %.2000s", args[0], err, out)
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}
