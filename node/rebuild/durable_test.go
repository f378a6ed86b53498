package rebuild

import (
	"errors"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// TestLeftoversOfAKilledProcessBecomeDurable has files whose directories were not synced, followed by a resumed run and a power cut.
func TestLeftoversOfAKilledProcessBecomeDurable(t *testing.T) {
	t.Parallel()
	machine := simdisk.New()
	on := machine.Store()
	dir, err := store.OpenDir(on, "/data")
	check(t, err)
	left := []string{filepath.Join("/data/files", photoCopy.Name().Path()), "/data/restore/group-1.json"}
	for _, name := range left {
		check(t, errors.Join(on.MkdirAll(filepath.Dir(name), 0o700), disk.WriteFile(on, name, photo, 0o600)))
	}
	b := &builder{o: Options{Disk: on, DataDir: "/data", Log: "segment"}, dir: dir, work: "/data/restore"}
	b.o.fill()
	check(t, b.open(t.Context()))
	check(t, errors.Join(b.close(), dir.Close()))
	machine.LosePower(rand.New(rand.NewPCG(1, 1)), 0)
	for _, name := range left {
		if _, err := machine.Stat(name); err != nil {
			t.Error(err)
		}
	}
}
