package dataset

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCopyRejectsADestinationInsideTheSet(t *testing.T) {
	set := t.TempDir()
	if err := Copy(set, filepath.Join(set, "run")); err == nil {
		t.Error("the set was copied into itself")
	}
	if left, err := os.ReadDir(set); err != nil || len(left) > 0 {
		t.Errorf("the set contains %v (%v)", left, err)
	}
	if err := Copy(set, filepath.Join(t.TempDir(), "run")); err != nil {
		t.Error(err)
	}
}
