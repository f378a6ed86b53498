package memlimit

import (
	"io/fs"
	"math"
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"

	"github.com/chatnode/chatnode/internal/tuning/cgroup"
)

func detect() int64 {
	var info syscall.Sysinfo_t
	least := cgroupLimit(os.DirFS("/"))
	if syscall.Sysinfo(&info) == nil {
		least = min(least, int64(info.Totalram)*int64(info.Unit))
	}
	if least == math.MaxInt64 {
		return 0
	}
	return least
}

// cgroupLimit returns the lowest memory limit of the process's cgroup and its ancestors.
func cgroupLimit(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	for _, dir := range cgroup.Dirs(root, "memory") {
		for _, file := range []string{"memory.limit_in_bytes", "memory.max", "memory.high"} { // above the last, the kernel throttles the process
			b, _ := fs.ReadFile(root, path.Join(dir, file))
			if n, err := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64); err == nil && n > 0 { // "max" means no limit
				least = min(least, n)
			}
		}
	}
	return least
}
