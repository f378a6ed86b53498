package cputime

import (
	"bufio"
	"fmt"
	"os"
	"time"
)

// Idle returns the total time for which the machine's CPU cores have been idle. It returns 0 on systems other than Linux.
func Idle() time.Duration {
	stat, err := os.Open("/proc/stat")
	if err != nil {
		return 0
	}
	defer stat.Close()
	const tick = 10 * time.Millisecond // the unit of /proc/stat
	var user, nice, system, idle, waitingForDisk int64
	if _, err := fmt.Fscanf(bufio.NewReader(stat), "cpu %d %d %d %d %d", &user, &nice, &system, &idle, &waitingForDisk); err != nil {
		return 0
	}
	return time.Duration(idle+waitingForDisk) * tick
}
