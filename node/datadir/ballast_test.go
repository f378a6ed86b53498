package datadir

import (
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard/store"
)

func TestBallast(t *testing.T) {
	t.Parallel()
	dir, err := store.OpenDir(store.LocalDisk(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	for _, step := range []struct{ size, spare, want int64 }{{100, 199, 0}, {100, 200, 100}, {100, -5, 100}, {60, 20, 60}, {0, 1000, 0}} {
		if err := KeepBallast(dir, step.size, step.spare); err != nil {
			t.Fatal(err)
		}
		got, _ := os.ReadFile(dir.Join(ballastFile))
		full := CheckRoom(dir, func(string) (uint64, error) { return 0, nil })
		if int64(len(got)) != step.want || strings.Contains(full.Error(), ": delete ") != (step.want > 0) {
			t.Errorf("%+v: the ballast has %d bytes, and a start on a full disk says: %v", step, len(got), full)
		}
	}
}
