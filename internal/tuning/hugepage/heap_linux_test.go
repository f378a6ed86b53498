package hugepage

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// TestHeap looks at what the kernel says of the addresses that are given out after
// the call, but for the few MiB that the heap had before it.
func TestHeap(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage"); err != nil {
		t.Skip("SKIPPED: this kernel has no transparent huge pages")
	}
	// Leave the free pages at the end of the heap dirty. The runtime clears all of an allocation that begins in them.
	runtime.KeepAlive(bytes.Repeat([]byte{1}, 1<<20))
	runtime.GC()
	before := peakKiB(t)
	if err := Heap(); errors.Is(err, errCounted) {
		t.Skip("SKIPPED:", err)
	} else if err != nil {
		t.Fatal(err)
	}
	if grown := peakKiB(t) - before; grown > 128<<10 {
		t.Errorf("the peak resident size has grown by %d KiB", grown)
	}
	if m := mappingOf(t, &make([]byte, 8<<20)[4<<20]); m.residentKiB > 64<<10 {
		t.Errorf("%d KiB of the heap are in memory before anything is in it", m.residentKiB)
	}
	t.Cleanup(debug.FreeOSMemory) // for the next run in this process
	var kept [][]byte
	for i := range 16 {
		kept = append(kept, make([]byte, 8<<20))
		m := mappingOf(t, &kept[i][4<<20]) // the first begins in what the heap had before
		if !strings.Contains(m.flags+" ", " hg ") {
			t.Fatalf("an allocation of 8 MiB has memory with the flags%s, want hg among them", m.flags)
		}
	}
	runtime.KeepAlive(kept)
}

func peakKiB(t *testing.T) int64 {
	t.Helper()
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return int64(usage.Maxrss) //nolint:unconvert // it has 32 bits on some processors
}

func TestReservable(t *testing.T) {
	if err := reservable(1 << 62); err == nil {
		t.Error("more addresses than there are can be reserved")
	}
}

// mapping is what proc(5) tells of a range of addresses.
type mapping struct {
	residentKiB int
	flags       string
}

func mappingOf(t *testing.T, b *byte) (m mapping) {
	t.Helper()
	f, err := os.Open("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	at := uintptr(unsafe.Pointer(b))
	within := false
	for s := bufio.NewScanner(f); s.Scan(); {
		var lo, hi uintptr
		if n, _ := fmt.Sscanf(s.Text(), "%x-%x ", &lo, &hi); n == 2 {
			within = lo <= at && at < hi
		}
		if !within {
			continue
		}
		if rss, ok := strings.CutPrefix(s.Text(), "Rss:"); ok {
			if _, err := fmt.Sscan(rss, &m.residentKiB); err != nil {
				t.Fatal(err)
			}
		}
		if flags, ok := strings.CutPrefix(s.Text(), "VmFlags:"); ok {
			m.flags = flags
			return m
		}
	}
	t.Fatalf("no mapping has the address %x", at)
	return m
}
