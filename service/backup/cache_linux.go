package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// uncache evicts the synced pages of a file from the page cache. These pages will not be read soon, and would otherwise displace the cached
// data of a node on the same machine.
func uncache(f *os.File) {
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // the call is only a hint to the kernel
}
