package launch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// NewMemoryCgroup creates a Linux cgroup with a memory limit, and returns its directory. A process enters it by writing its ID to the
// file cgroup.procs. The caller removes the directory after the last process has exited.
func NewMemoryCgroup(mib int) (string, error) {
	mount, file := "/sys/fs/cgroup/memory", "memory.limit_in_bytes"
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil {
		mount, file = "/sys/fs/cgroup", "memory.max"
	}
	dir, err := os.MkdirTemp(mount, "chatnode-test-")
	if err != nil {
		return "", fmt.Errorf("create a cgroup: %w", err)
	}
	if err := os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, int64(mib)<<20), 0o600); err != nil {
		return "", errors.Join(fmt.Errorf("limit the memory of a cgroup: %w", err), os.Remove(dir))
	}
	return dir, nil
}
