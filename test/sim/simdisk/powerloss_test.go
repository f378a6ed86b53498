package simdisk_test

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

const sector, page = 512, 4096

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// describe lists the files under a directory with their sizes and checksums.
func describe(t *testing.T, fsys disk.FS, dir string) string {
	t.Helper()
	entries, err := disk.ReadDir(fsys, dir)
	check(t, err)
	var all []string
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if e.IsDir() {
			all = append(all, e.Name()+"/"+describe(t, fsys, path))
		} else {
			content, err := disk.ReadFile(fsys, path)
			check(t, err)
			all = append(all, fmt.Sprintf("%s:%d:%x", e.Name(), len(content), crc32.ChecksumIEEE(content)))
		}
	}
	return fmt.Sprint(all)
}

// create returns a file whose name and content are durable.
func create(t *testing.T, d *simdisk.Disk, name, content string) disk.File {
	t.Helper()
	f, err := d.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	check(t, err)
	write(t, f, 0, content)
	check(t, errors.Join(f.Sync(), syncDir(d, filepath.Dir(name))))
	return f
}

// syncDir differs from [disk.SyncDir] in that it also syncs on Windows.
func syncDir(d *simdisk.Disk, name string) error {
	dir, err := disk.Open(d, name)
	if err != nil {
		return err
	}
	return dir.Sync()
}

func write(t *testing.T, f disk.File, at int64, content string) {
	t.Helper()
	_, err := f.WriteAt([]byte(content), at)
	check(t, err)
}

// read returns the content of a file, or "-" if it does not exist.
func read(t *testing.T, d *simdisk.Disk, name string) string {
	t.Helper()
	content, err := disk.ReadFile(d, name)
	if errors.Is(err, os.ErrNotExist) {
		return "-"
	}
	check(t, err)
	return string(content)
}

// wantOutcomes checks the set of results that observe returns after many different power losses.
func wantOutcomes(t *testing.T, d *simdisk.Disk, observe func(*simdisk.Disk) string, want ...string) {
	t.Helper()
	seen := map[string]bool{}
	for seed := range uint64(200) {
		after := d.Clone()
		after.LosePower(rand.New(rand.NewPCG(seed, 0)), 0.5)
		seen[observe(after)] = true
	}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("the outcomes are %.40q, want %.40q", got, want)
	}
}

// contents returns an observer of some files.
func contents(t *testing.T, names ...string) func(*simdisk.Disk) string {
	t.Helper()
	return func(d *simdisk.Disk) string {
		var all []string
		for _, name := range names {
			all = append(all, read(t, d, name))
		}
		return strings.Join(all, " ")
	}
}

// TestSyncedDataSurvives compares random writes, truncations and syncs with a model. Each sector must keep its synced or latest content.
func TestSyncedDataSurvives(t *testing.T) {
	for seed := range uint64(200) {
		rnd, d := rand.New(rand.NewPCG(seed, 0)), simdisk.New()
		f := create(t, d, "/f", "")
		var synced, current []byte
		resize := func(size int) { current = append(current, make([]byte, max(0, size-len(current)))...)[:size] }
		for step := range 40 {
			at, size := rnd.IntN(3*page), 1+rnd.IntN(page)
			switch rnd.IntN(6) {
			case 0:
				check(t, f.Sync())
				synced = slices.Clone(current)
			case 1:
				check(t, f.Truncate(int64(at)))
				resize(at)
				synced = synced[:min(at, len(synced))]
			case 2:
				d.LosePower(rnd, rnd.Float64())
				got := []byte(read(t, d, "/f"))
				if len(got) < len(synced) || len(got) > len(current) {
					t.Fatalf("seed %d: the size is %d, want %d to %d", seed, len(got), len(synced), len(current))
				}
				synced = append(synced, make([]byte, len(got)-len(synced))...)
				for i := 0; i < len(got); i += sector {
					if end := min(i+sector, len(got)); !bytes.Equal(got[i:end], synced[i:end]) && !bytes.Equal(got[i:end], current[i:end]) {
						t.Fatalf("seed %d, step %d: the sector at %d has neither its synced nor its latest content", seed, step, i)
					}
				}
				synced, current = got, slices.Clone(got)
			default:
				content := strings.Repeat(string(rune('A'+step)), size)
				write(t, f, int64(at), content)
				resize(max(len(current), at+size))
				copy(current[at:], content)
			}
		}
	}
}

func TestUnsyncedDataCanBeLost(t *testing.T) {
	d := simdisk.New()
	write(t, create(t, d, "/appended", "old"), 3, "new")
	wantOutcomes(t, d, contents(t, "/appended"), "old", "old\x00\x00\x00", "oldnew")

	write(t, create(t, d, "/torn", strings.Repeat("o", 2*sector)), sector-1, "nn")
	wantOutcomes(t, d, func(d *simdisk.Disk) string { return read(t, d, "/torn")[sector-1 : sector+1] }, "oo", "on", "no", "nn")
}

func TestUnsyncedNamesCanBeLost(t *testing.T) {
	d := simdisk.New()
	create(t, d, "/removed", "old")
	check(t, errors.Join(d.MkdirAll("/dir", 0o700), d.Remove("/removed")))
	create(t, d, "/dir/f", "new") // syncs /dir, but not its parent
	wantOutcomes(t, d, contents(t, "/dir/f", "/removed"), "- old", "new old", "new -")
	check(t, syncDir(d, "/"))
	wantOutcomes(t, d, contents(t, "/dir/f", "/removed"), "new -")
}

func TestRenameIsAtomic(t *testing.T) {
	d := simdisk.New()
	check(t, d.MkdirAll("/dir", 0o700))
	create(t, d, "/f", "old")
	create(t, d, "/temp", "new")
	check(t, d.Rename("/temp", "/f"))
	wantOutcomes(t, d, contents(t, "/f", "/temp"), "old new", "new -")
	check(t, d.Rename("/f", "/dir/f"))
	wantOutcomes(t, d, contents(t, "/f", "/dir/f"), "- new")
}

func TestPagesOfAFailedSyncAreLost(t *testing.T) {
	d := simdisk.New()
	f := create(t, d, "/f", strings.Repeat("o", 3*page))
	write(t, f, 0, strings.Repeat("n", 2*page))
	d.Hook = func(simdisk.Op, string) error { return syscall.EIO }
	if err := f.Sync(); !errors.Is(err, syscall.EIO) {
		t.Fatalf("the sync returned %v", err)
	}
	d.Hook = nil
	write(t, f, page+1, "x") // the whole page is dirty again
	check(t, f.Sync())
	firstBytes := func(d *simdisk.Disk) string {
		s := read(t, d, "/f")
		return string([]byte{s[0], s[page], s[2*page]})
	}
	if got := firstBytes(d); got != "nno" {
		t.Errorf("before the power loss, the pages begin with %q", got)
	}
	wantOutcomes(t, d, firstBytes, "ono")
}

func TestClonesAreIndependent(t *testing.T) {
	d := simdisk.New()
	f := create(t, d, "/f", "old")
	check(t, d.Link("/f", "/link"))
	write(t, f, 0, "new")
	clone, before := d.Clone(), describe(t, d, "/")

	write(t, f, 1, "ever")
	check(t, errors.Join(f.Sync(), d.FlipBit("/f", 0), d.Remove("/link"), d.MkdirAll("/dir", 0o700), syncDir(d, "/")))
	if got := describe(t, clone, "/"); got != before {
		t.Errorf("the clone has %s, want %s", got, before)
	}
	wantOutcomes(t, clone, contents(t, "/f", "/link"), "old -", "new -", "old old", "new new")

	create(t, clone, "/link", "own")
	wantOutcomes(t, clone, contents(t, "/f"), "own")
	wantOutcomes(t, d, contents(t, "/f", "/link"), "oever -")
}

func TestFailedWrites(t *testing.T) {
	d := simdisk.New()
	f := create(t, d, "/f", "1234")
	d.SetFree(2)
	if _, err := f.WriteAt([]byte("abc"), 4); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write beyond the free space returned %v", err)
	}
	d.Hook = func(simdisk.Op, string) error { return syscall.EIO }
	if n, err := f.WriteAt([]byte("abcd"), 0); n != 2 || !errors.Is(err, syscall.EIO) || read(t, d, "/f") != "ab34" {
		t.Errorf("a failed write returned %d and %v, and left %q", n, err, read(t, d, "/f"))
	}
}

func TestLockEndsWithItsProcess(t *testing.T) {
	d := simdisk.New()
	lock, err := d.Lock("/LOCK")
	check(t, err)
	if _, err := d.Lock("/LOCK"); !errors.Is(err, disk.ErrLocked) {
		t.Errorf("the second lock returned %v", err)
	}
	_, inClone := d.Clone().Lock("/LOCK")
	check(t, errors.Join(inClone, lock.Close()))
	_, err = d.Lock("/LOCK")
	check(t, err)
}
