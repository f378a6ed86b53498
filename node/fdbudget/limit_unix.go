//go:build unix

package fdbudget

import (
	"math"
	"syscall"
)

// Limit returns the process's open file limit, which the Go runtime has already raised to the hard limit.
func Limit() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 1024 // a common default
	}
	return int(min(limit.Cur, math.MaxInt32))
}
