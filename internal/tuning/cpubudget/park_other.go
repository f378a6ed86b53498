//go:build !linux

package cpubudget

import "time"

func parkInPoller(time.Duration) bool { return false }
