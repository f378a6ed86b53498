package clustertime

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// SystemUptime returns the uptime of this machine. It excludes time spent suspended, which the kernel takes from the hardware clock: a
// wrong one would move both the uptime and the system clock.
func SystemUptime() Uptime {
	var t unix.Timespec
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || unix.ClockGettime(unix.CLOCK_MONOTONIC, &t) != nil {
		return Uptime{}
	}
	// A time namespace shifts the clock, so readings are comparable only under the same offsets. Kernels without them lack the file.
	offsets, _ := os.ReadFile("/proc/self/timens_offsets")
	return Uptime{Boot: strings.Join(strings.Fields(string(boot)+string(offsets)), " "), MS: t.Nano() / 1e6}
}
