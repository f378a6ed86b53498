package cpubudget

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// idleTimers keeps a few timer descriptors for reuse.
var idleTimers = make(chan *os.File, 8)

// parkInPoller waits for a timer descriptor, and reports whether it could. A processor consults the network poller only when no goroutine is
// ready, which amounts to a low priority. After time.Sleep, the caller would instead run before the goroutines that are ready.
func parkInPoller(d time.Duration) bool {
	var timer *os.File
	select {
	case timer = <-idleTimers:
	default:
		fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
		if err != nil {
			return false
		}
		timer = os.NewFile(uintptr(fd), "timer")
	}
	armed := false
	raw, err := timer.SyscallConn()
	if err == nil {
		err = raw.Read(func(fd uintptr) (done bool) {
			if armed {
				return true
			}
			armed = unix.TimerfdSettime(int(fd), 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(max(d, 1)))}, nil) == nil // 0 would disarm it
			return !armed
		})
	}
	select {
	case idleTimers <- timer:
	default:
		_ = timer.Close() // it holds no data
	}
	return armed && err == nil
}
