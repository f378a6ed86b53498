package files

import (
	"bytes"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

const simulatedRoot = "/files"

func openOn(machine *simdisk.Disk) *Dir { return must(Open(simulatedRoot, Options{Disk: machine})) }

// A process is killed before each of its disk operations in turn. The next process finds what it has left, and then the power fails.
func TestWhatARestartFindsSurvivesAPowerCut(t *testing.T) {
	t.Parallel()
	const size = 3000
	s, other := newSample(1, size), newSample(2, size)
	other.Upload = s.Upload // the same upload, started over with other content
	upload := func(d *Dir) { s.write(t, d, 0, size) }
	for name, work := range map[string]func(*Dir){
		"fetched copy":    func(d *Dir) { must(0, d.Put(s.copy(), bytes.NewReader(s.data))) },
		"finished upload": upload,
		"resumed upload":  func(d *Dir) { s.write(t, d, 0, size/2); s.write(t, d, size/2, size) },
		"adopted upload":  func(d *Dir) { upload(d); must(d.Adopt(s.copy())) },
		"restarted upload": func(d *Dir) {
			s.write(t, d, 0, size/2)
			d = must(Open(d.root, d.opts)) // makes the checkpoint durable
			must(d.Begin(t.Context(), s.Upload, Checkpoint{})).Close()
		},
	} {
		machine := simdisk.New()
		var killed []*simdisk.Disk
		machine.Hook = func(simdisk.Op, string) error {
			killed = append(killed, machine.Clone())
			return nil
		}
		work(openOn(machine))
		for step, left := range append(killed, machine.Clone()) {
			d := openOn(left)
			_, errBefore := readCopy(t, d, s.copy())
			if state := must(d.Stat(t.Context(), s.Key, "ann", false)); state.Exists() && state.Checkpoint.Offset == 0 {
				w := must(d.Begin(t.Context(), other.Upload, Checkpoint{}))
				must(0, w.Write(other.data))
				must(0, w.(*part).file.Sync()) // as the kernel may do at any time
				w.Close()
			}
			left.LosePower(rand.New(rand.NewPCG(1, 1)), 0)
			d = openOn(left)
			if got, err := readCopy(t, d, s.copy()); errBefore == nil && !bytes.Equal(got, s.data) {
				t.Errorf("%s, killed at step %d: the restarted node had the file, and lost it in the power cut: %v", name, step, err)
			}
			at := must(d.Stat(t.Context(), s.Key, "ann", false)).Checkpoint
			if got, _ := readCopy(t, d, Copy{Key: s.Key, Size: at.Offset}); !bytes.Equal(got, s.data[:at.Offset]) {
				t.Errorf("%s, killed at step %d: the upload's bytes do not match its checkpoint", name, step)
			}
		}
	}
}

func readCopy(t *testing.T, d *Dir, c Copy) ([]byte, error) {
	t.Helper()
	r, err := d.Open(t.Context(), c, 0, c.Size)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(io.LimitReader(r, c.Size))
}

// A fetched copy has its final name while the sync of its directory is running, and then that sync fails.
func TestCopyIsNotReportedBeforeItsNameIsDurable(t *testing.T) {
	t.Parallel()
	machine, s := simdisk.New(), newSample(1, 100)
	d := openOn(machine)
	wantAbsent := func(when string) {
		_, err := readCopy(t, d, s.copy())
		if err == nil || must(d.Adopt(s.copy())) || slices.Contains(must(d.Stored(s.Slot())), s.copy().Name()) {
			t.Errorf("the copy is reported %s", when)
		}
	}
	machine.Hook = func(op simdisk.Op, path string) error {
		if op != simdisk.Sync || path != filepath.Dir(d.storedPath(s.copy().Name())) {
			return nil
		}
		wantAbsent("during the sync")
		return syscall.EIO
	}
	wantCode(t, "put", d.Put(s.copy(), bytes.NewReader(s.data)), chat.Internal)
	wantAbsent("after the failed sync")
}

// A node starts with one stored copy in a slot, and with many.
func TestSyncsAtStartDoNotGrowWithStoredCopies(t *testing.T) {
	t.Parallel()
	syncsWith := func(copies byte) (syncs int) {
		machine := simdisk.New()
		d := openOn(machine)
		for id := range copies {
			s := newSample(id, 10)
			must(0, d.Put(s.copy(), bytes.NewReader(s.data)))
		}
		machine.Hook = func(simdisk.Op, string) error {
			syncs++
			return nil
		}
		openOn(machine)
		return syncs
	}
	if one, many := syncsWith(1), syncsWith(100); one != many {
		t.Errorf("a start takes %d disk operations with one copy, and %d with 100", one, many)
	}
}
