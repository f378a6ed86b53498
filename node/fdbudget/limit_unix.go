//go:build unix

package fdbudget

import (
	"math"
	"syscall"
)

// Limit reads the limit. Go has raised it as far as the system lets it.
func Limit() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 1024 // what is usual
	}
	return int(min(limit.Cur, math.MaxInt32))
}
