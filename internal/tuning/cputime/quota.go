package cputime

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"sync"

	"github.com/chatnode/chatnode/internal/tuning/cgroup"
)

// Quota returns how many cores the process's cgroups let it use, or infinity. GOMAXPROCS does not show a fraction, or a limit below two.
func Quota() float64 { return quota() }

var quota = sync.OnceValue(func() float64 { return quotaIn(os.DirFS("/")) })

func quotaIn(root fs.FS) float64 {
	least := math.Inf(1)
	for _, dir := range cgroup.Dirs(root, "cpu") {
		var limit []byte
		for _, file := range []string{"cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"} { // version 1 has the two numbers in two files
			b, _ := fs.ReadFile(root, path.Join(dir, file)) // a missing file sets no limit
			limit = append(append(limit, b...), ' ')
		}
		var allowed, period float64
		if _, err := fmt.Sscan(string(limit), &allowed, &period); err == nil && allowed > 0 && period > 0 { // "max" and -1 mean no limit
			least = min(least, allowed/period)
		}
	}
	return least
}
