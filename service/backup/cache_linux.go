package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// uncache takes the synced pages of a file out of the page cache. Nobody reads them soon, and they would push out those of a node
// on the same machine.
func uncache(f *os.File) {
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // it is only advice
}
