package store_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/shard/store"
)

// TestDamagedTable: a scrub finds what no read has met, a merge that meets it ends nothing, and
// dropping the group ends the damage.
func TestDamagedTable(t *testing.T) {
	t.Parallel()
	dir, told := t.TempDir(), make(chan struct{}, 16)
	s := openState(t, dir, store.StateOptions{OnFatal: mustNotEnd(t), OnDamage: func() { told <- struct{}{} }})
	g := group(t, s, 1)
	fill(t, g, 4, 1000)
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	s.Scrub(t.Context(), store.ScrubOptions{})
	if got := s.Damaged(); len(got) != 0 {
		t.Fatalf("damage in a sound state: %v", got)
	}

	files, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	b, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)/3] ^= 1
	if err := os.WriteFile(files[0], b, 0o600); err != nil {
		t.Fatal(err)
	}
	s.Scrub(t.Context(), store.ScrubOptions{})
	within(t, told, "the finding of the scrub")
	if got, want := s.Damaged()[1], (store.Damage{File: files[0]}); got != want {
		t.Fatalf("after a scrub: %+v, want %+v", got, want)
	}

	for range 10 { // tables enough for a merge to begin at once
		index, _ := g.Applied()
		put(t, g, index+1, map[int]string{1: "newer"})
		if err := g.Barrier(); err != nil {
			t.Fatal(err)
		}
	}
	within(t, told, "the merge")
	if got := s.Damaged()[1]; !got.Blocking {
		t.Errorf("after a merge: %+v, want blocking", got)
	}

	if err := g.Drop(); err != nil {
		t.Fatal(err)
	}
	if got := s.Damaged(); len(got) != 0 {
		t.Errorf("damage after the drop: %v", got)
	}
}

// TestTableIsNotAsTheManifestSays: that is damage, which a start repairs, and no reason to try again and again.
func TestTableIsNotAsTheManifestSays(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(file string) error{
		"missing":   os.Remove,
		"truncated": func(file string) error { return os.Truncate(file, 100) },
	} {
		dir := t.TempDir()
		s, err := store.OpenState(dir, store.StateOptions{})
		if err != nil {
			t.Fatal(err)
		}
		fill(t, group(t, s, 1), 4, 1000)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		files, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
		if err := damage(files[0]); err != nil {
			t.Fatal(err)
		}
		if _, err := store.OpenState(dir, store.StateOptions{}); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("with a %s table: %v, want damage", name, err)
		}
	}
}
