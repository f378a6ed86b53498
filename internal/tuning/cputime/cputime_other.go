//go:build !unix

package cputime

import "time"

// Used returns 0, because the CPU time of the process is not available on this platform.
func Used() time.Duration { return 0 }
