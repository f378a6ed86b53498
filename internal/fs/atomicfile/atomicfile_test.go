package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
)

func TestFailedWriteKeepsTheOldFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "session")
	for _, content := range []string{"first", "second"} {
		if err := WriteFile(disk.OS, path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	failure := errors.New("the source is unreadable")
	err := Write(disk.OS, path, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, "partial")
		return errors.Join(err, failure)
	})
	if !errors.Is(err, failure) {
		t.Errorf("Write returned %v, want the error of fill", err)
	}
	if got, err := os.ReadFile(path); string(got) != "second" {
		t.Errorf("the file contains %q (%v), want the last complete content", got, err)
	}
	if entries, err := os.ReadDir(dir); len(entries) != 1 {
		t.Errorf("the directory contains %v (%v), want no temporary file", entries, err)
	}
}

func TestRemoveTemporaryDeletesOnlyUnfinishedFiles(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	if err := WriteFile(disk.OS, path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	_ = Write(disk.OS, path, 0o600, func(io.Writer) error { // the directory is now as a crash would leave it
		RemoveTemporary(disk.OS, dir)
		if left, err := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != "file" {
			t.Errorf("the directory contains %v, %v, want only the finished file", left, err)
		}
		return io.ErrUnexpectedEOF
	})
}
