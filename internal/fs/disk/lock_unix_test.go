//go:build unix

package disk

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// A child process has copies of its parent's file descriptors between fork and exec. This child keeps its copy for the whole test.
func TestCloseUnlocksDespiteChildProcess(t *testing.T) {
	path := filepath.Join(t.TempDir(), "LOCK")
	lock, err := OS.Lock(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := OS.Lock(path); !errors.Is(err, ErrLocked) {
		t.Errorf("a second Lock returned %v, want ErrLocked", err)
	}
	child := exec.CommandContext(t.Context(), "cat")
	child.ExtraFiles = []*os.File{lock.(lockedFile).file}
	input, err := child.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(child.Start(), lock.Close()); err != nil {
		t.Fatal(err)
	}
	if lock, err = OS.Lock(path); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(lock.Close(), input.Close(), child.Wait()); err != nil {
		t.Fatal(err)
	}
}
