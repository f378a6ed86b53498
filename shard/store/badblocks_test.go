package store_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard/store"
)

// TestDamagedBlockIsReadOnce puts the byte right again to see that the second read does not go to the disk.
func TestDamagedBlockIsReadOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	g := group(t, openState(t, dir, store.StateOptions{OnFatal: mustNotEnd(t), OnDamage: func() {}}), 1)
	fill(t, g, 4, 1000)
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	for _, read := range []string{"first", "second"} {
		b[len(b)/3] ^= 1
		if err := os.WriteFile(files[0], b, 0o600); err != nil {
			t.Fatal(err)
		}
		v, err := g.View()
		if err != nil {
			t.Fatal(err)
		}
		err = v.Scan(fsm.AppendPrefix(nil, 1, 0), fsm.AppendPrefix(nil, 2, 0), false, func(_, _ []byte) (bool, error) { return true, nil })
		if !errors.Is(errors.Join(err, v.Close()), store.ErrCorrupt) || store.DamagedPlace(err) != files[0] {
			t.Errorf("the %s read: %v, want damage in %s", read, err, files[0])
		}
	}
}
