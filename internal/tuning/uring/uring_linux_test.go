package uring

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

func open(t *testing.T, path string, flag int) (*Ring, *os.File) {
	t.Helper()
	r, err := New()
	if err != nil {
		t.Skip("SKIPPED: the kernel does not provide io_uring:", err)
	}
	f, err := os.OpenFile(path, flag, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(r.Close(), f.Close()); err != nil {
			t.Error(err)
		}
	})
	return r, f
}

func TestStructuresHaveTheKernelsSizes(t *testing.T) {
	if got := [...]uintptr{unsafe.Sizeof(params{}), unsafe.Sizeof(request{}), unsafe.Sizeof(completion{})}; got != [...]uintptr{120, 64, 16} {
		t.Errorf("got the sizes %v", got)
	}
}

func TestWritesReachTheFile(t *testing.T) {
	r, f := open(t, filepath.Join(t.TempDir(), "log"), os.O_RDWR|os.O_CREATE)
	source := rand.NewChaCha8([32]byte{1})
	random, want := rand.New(source), make([]byte, 1<<20)
	for i := range 200 {
		from, to := 0, len(want)
		if i > 0 {
			from = random.IntN(to - 1)
			to = min(to, from+1+random.IntN(10_000))
		}
		_, _ = source.Read(want[from:to])
		if done, err := r.WriteAt(f, want[from:to], int64(from), random.IntN(2) == 0); !done || err != nil {
			t.Fatalf("write %d: done is %v, with the error %v", i, done, err)
		}
	}
	if got, err := os.ReadFile(f.Name()); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the file differs from what was written: %v", err)
	}
}

func TestFailuresOfRealFiles(t *testing.T) {
	for _, c := range []struct {
		name, path string
		flag       int
		want       error
	}{
		{"a full disk is left to the caller", "/dev/full", os.O_WRONLY, nil},
		{"a write fails", "/dev/null", os.O_RDONLY, unix.EBADF},
		{"a sync fails", "/dev/null", os.O_WRONLY, unix.EINVAL},
	} {
		r, f := open(t, c.path, c.flag)
		for range 3 { // the ring stays usable
			if done, err := r.WriteAt(f, []byte("entry"), 0, true); done || !errors.Is(err, c.want) {
				t.Errorf("%s: done is %v, with the error %v; want %v", c.name, done, err, c.want)
			}
		}
	}
}

func TestNothingIsDoneWithoutASync(t *testing.T) {
	result := func(e unix.Errno) int32 { return -int32(e) }
	for _, c := range []struct {
		name            string
		written, synced int32
		want            error
	}{
		{"a short write", 4, result(unix.ECANCELED), nil},
		{"a short write that was synced", 4, 0, nil},
		{"a canceled sync", 5, result(unix.ECANCELED), nil},
		{"a write without memory", result(unix.ENOMEM), result(unix.ECANCELED), nil},
		{"a sync that could not be prepared", result(unix.ECANCELED), result(unix.ENOMEM), nil},
		{"a sync that asks for a retry", 5, result(unix.EAGAIN), unix.EAGAIN},
		{"a full disk during the sync", 5, result(unix.ENOSPC), unix.ENOSPC},
		{"a failed sync after a short write", 4, result(unix.EIO), unix.EIO},
	} {
		if done, err := outcome("log", 5, c.written, c.synced); done || !errors.Is(err, c.want) {
			t.Errorf("%s: done is %v, with the error %v; want %v", c.name, done, err, c.want)
		}
	}
}

func TestRejectedRequestsAreNeverExecuted(t *testing.T) {
	r, f := open(t, filepath.Join(t.TempDir(), "log"), os.O_RDWR|os.O_CREATE)
	r.step = func(uintptr) bool { return r.advance(f.Fd()) } // the kernel rejects a descriptor that is not a ring
	if done, err := r.WriteAt(f, []byte("rejected"), 0, true); done || err != nil {
		t.Errorf("a rejected write: done is %v, with the error %v", done, err)
	}
	r.step = r.advance
	done, err := r.WriteAt(f, []byte("next"), 0, true)
	if got, _ := os.ReadFile(f.Name()); !done || err != nil || string(got) != "next" {
		t.Errorf("the next write: done is %v, with the error %v, and the file holds %q", done, err, got)
	}
}
