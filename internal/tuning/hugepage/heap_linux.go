package hugepage

import (
	"errors"
	"math"
	"os"
	"runtime/debug"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// heapBytes is how much of the heap is asked for by [Heap]: more than a node's
// process takes under load. What is beyond it has pages of the usual size.
const heapBytes = 1 << 30

const overcommitPath = "/proc/sys/vm/overcommit_memory"

// Heap asks for huge pages for what the heap grows into, the first time that it is
// called. That is best done before there is much in the heap.
//
// The runtime cannot be asked for it, but it never gives addresses back. So the heap
// is made to grow to its future size by allocations that nobody touches, which are
// advised and then collected: the advice stays with the addresses.
func Heap() error { return advised() }

var advised = sync.OnceValue(func() error {
	if err := reservable(min(2*heapBytes, math.MaxInt)); err != nil { // under a resource limit, the runtime still needs room for everything else
		return err
	}
	err := advise()
	debug.FreeOSMemory() // or the runtime would return by and by what it thinks is in use
	return err
})

// pieceBytes limits the memory that [advise] commits. The runtime clears all of an allocation if any of its pages was used before.
const pieceBytes = 4 << 20

func advise() error {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a collection would allocate between the pieces, which leaves gaps
	pieces := make([][]byte, heapBytes/pieceBytes)
	for i := range pieces {
		pieces[i] = make([]byte, pieceBytes)
	}
	for _, piece := range pieces {
		if err := unix.Madvise(piece, unix.MADV_HUGEPAGE); err != nil {
			return err
		}
	}
	return nil
}

var errCounted = errors.New("strict overcommit is enabled (vm.overcommit_memory), so address space reserved for huge pages would count as used memory")

// reservable reports why so many addresses are not to be had, for the runtime ends
// the process when it gets none.
func reservable(bytes int) error {
	mode, err := os.ReadFile(overcommitPath)
	if err != nil {
		return err
	}
	if strings.TrimSpace(string(mode)) == "2" {
		return errCounted
	}
	b, err := unix.Mmap(-1, 0, bytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return err
	}
	return unix.Munmap(b)
}
