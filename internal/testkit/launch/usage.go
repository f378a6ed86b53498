package launch

import (
	"bufio"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Usage is what processes have used up to a moment.
type Usage struct {
	CPU       time.Duration // of the processes
	OwnCPU    time.Duration // of this process: the load
	RSS       int64         // of the processes, at the moment
	DiskBytes int64         // written to the device below the data, by anyone
	Stolen    time.Duration // of the processors, by the host of a virtual machine
	AllCPU    time.Duration // of every process on the machine
}

// userHZ is the unit of /proc/PID/stat on every Linux port that Go runs on.
const userHZ = 100

// Used reads the counters of processes, and of the device that holds dir. What cannot
// be read (a process that has ended, a machine that is not Linux, no dir) counts as
// nothing.
func Used(pids []int, dir string) Usage {
	var u Usage
	for _, pid := range pids {
		cpu, rss := process(pid)
		u.CPU += cpu
		u.RSS += rss
	}
	var self syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &self) == nil {
		u.OwnCPU = time.Duration(self.Utime.Nano() + self.Stime.Nano())
	}
	if b, err := os.ReadFile("/proc/stat"); err == nil {
		u.Stolen, u.AllCPU = parseStolen(b), parseCPUTimes(b, 1, 2, 3) // user, nice and system
	}
	if dir != "" {
		u.DiskBytes = deviceWritten(dir)
	}
	return u
}

// Sub is what was used since an earlier moment; RSS stays that of u.
func (u Usage) Sub(earlier Usage) Usage {
	u.CPU -= earlier.CPU
	u.OwnCPU -= earlier.OwnCPU
	u.DiskBytes -= earlier.DiskBytes
	u.Stolen -= earlier.Stolen
	u.AllCPU -= earlier.AllCPU
	return u
}

// Allocated is how much the files below a directory take on the device. Files
// come and go meanwhile.
func Allocated(dir string) (sum int64) {
	_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil //nolint:nilerr // what is gone takes nothing
		}
		if info, err := d.Info(); err == nil {
			if st, ok := info.Sys().(*syscall.Stat_t); ok {
				sum += st.Blocks * 512
			}
		}
		return nil
	})
	return sum
}

func process(pid int) (cpu time.Duration, rss int64) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, 0
	}
	return parseStat(b)
}

// WithDescendants returns the processes, and all that they have started.
func WithDescendants(pids []int) []int {
	all := slices.Clone(pids)
	for i := 0; i < len(all); i++ {
		lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", all[i])) // the pattern is well-formed
		for _, list := range lists {
			b, _ := os.ReadFile(list) // the thread may have ended
			for field := range strings.FieldsSeq(string(b)) {
				if pid, err := strconv.Atoi(field); err == nil {
					all = append(all, pid)
				}
			}
		}
	}
	return all
}

// parseStat reads the CPU time of a process and of its ended children (fields 14 to 17), and its resident pages (field 24), from
// /proc/PID/stat. It counts the fields from the end of the name, which may contain spaces and parentheses.
func parseStat(b []byte) (cpu time.Duration, rss int64) {
	_, afterName, _ := bytes.CutLast(b, []byte(")"))
	f := bytes.Fields(afterName)
	if len(f) < 22 {
		return 0, 0
	}
	for _, k := range []int{11, 12, 13, 14} {
		n, err := strconv.ParseInt(string(f[k]), 10, 64)
		if err != nil {
			return 0, 0
		}
		cpu += time.Duration(n) * time.Second / userHZ
	}
	pages, err := strconv.ParseInt(string(f[21]), 10, 64)
	if err != nil {
		return cpu, 0
	}
	return cpu, pages * int64(os.Getpagesize())
}

// parseStolen reads the eighth number of the first line of /proc/stat: ticks in
// which a processor had work and the host ran something else on it.
func parseStolen(b []byte) time.Duration { return parseCPUTimes(b, 8) }

// parseCPUTimes adds up columns of the first line of /proc/stat.
func parseCPUTimes(b []byte, columns ...int) (sum time.Duration) {
	line, _, _ := bytes.Cut(b, []byte("\n"))
	f := bytes.Fields(line)
	if len(f) < 9 || string(f[0]) != "cpu" {
		return 0
	}
	for _, column := range columns {
		n, err := strconv.ParseInt(string(f[column]), 10, 64)
		if err != nil {
			return 0
		}
		sum += time.Duration(n) * (time.Second / userHZ)
	}
	return sum
}

const sectorBytes = 512 // of /proc/diskstats, whatever the device has

// deviceWritten is the number of bytes written to the device that holds dir.
// It counts what reaches the disk; the counter of a process counts a whole large
// folio for a small write, several times what is written.
func deviceWritten(dir string) int64 {
	info, err := os.Stat(dir)
	if err != nil {
		return 0
	}
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0
	}
	dev := uint64(st.Dev) //nolint:unconvert // its type differs between systems
	major, minor := dev>>8&0xfff, dev&0xff|dev>>12&0xfff00
	f, err := os.Open("/proc/diskstats")
	if err != nil {
		return 0
	}
	defer f.Close()
	s := bufio.NewScanner(f)
	for s.Scan() {
		if n, ok := parseDisk(s.Text(), major, minor); ok {
			return n
		}
	}
	return 0
}

// parseDisk reads a line of /proc/diskstats of the device asked for.
func parseDisk(line string, major, minor uint64) (written int64, ok bool) {
	f := strings.Fields(line)
	if len(f) < 10 || f[0] != strconv.FormatUint(major, 10) || f[1] != strconv.FormatUint(minor, 10) {
		return 0, false
	}
	sectors, err := strconv.ParseInt(f[9], 10, 64)
	return sectors * sectorBytes, err == nil
}

// CountWrites returns a function that reports how many bytes the processes have written since the call. It takes the larger of two
// counters, because one omits writes through io_uring, and the other omits file systems in memory.
func CountWrites(pids []int) (written func() int64) {
	passed, stored := countIO(pids, "wchar:"), countIO(pids, "write_bytes:")
	return func() int64 { return max(passed(), stored()) }
}

// CountReads returns a function that reports how many bytes the processes have read since the call, from the page cache or a device.
func CountReads(pids []int) (read func() int64) { return countIO(pids, "rchar:") }

func countIO(pids []int, label string) (since func() int64) {
	total := func() (sum int64) {
		for _, pid := range pids {
			sum += counter(fmt.Sprintf("/proc/%d/io", pid), label)
		}
		return sum
	}
	before := total()
	return func() int64 { return total() - before }
}

// LoopbackBytes returns how many bytes all processes have sent over the loopback interface.
func LoopbackBytes() int64 { return counter("/proc/self/net/dev", " lo:") }

// counter returns the number after a label in a file of /proc, or 0 if it cannot be read.
func counter(path, label string) (n int64) {
	b, _ := os.ReadFile(path)
	_, after, _ := strings.Cut(string(b), label)
	_, _ = fmt.Sscan(after, &n)
	return n
}
