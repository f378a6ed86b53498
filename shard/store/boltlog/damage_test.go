//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/shard/store"
)

// TestDamagedPages overwrites each page in turn, in whole and in its second half. The log gives what was
// written or says that it is damaged, and never panics.
func TestDamagedPages(t *testing.T) {
	t.Parallel()
	entries := make([]store.LogEntry, 40)
	for i := range entries {
		entries[i] = store.LogEntry{Index: uint64(i + 1), Term: 1, Data: bytes.Repeat([]byte{byte(i)}, 300)}
	}
	use := func(dir string, fn func(store.GroupLog) error) error {
		l, err := Open(dir, store.LogOptions{})
		if err != nil {
			return err
		}
		g, err := l.Group(1)
		if err == nil {
			err = fn(g)
		}
		return errors.Join(err, l.Close())
	}
	dir := t.TempDir()
	if err := use(dir, func(g store.GroupLog) error { return g.Append(entries) }); err != nil {
		t.Fatal(err)
	}
	sound, err := os.ReadFile(filepath.Join(dir, "group-1.bolt"))
	if err != nil {
		t.Fatal(err)
	}
	page, found := os.Getpagesize(), 0
	for at := 2 * page; at < len(bytes.TrimRight(sound, "\x00")); at += page / 2 { // the first two say which transaction was the last
		b, dir := slices.Clone(sound), t.TempDir()
		copy(b[at:], bytes.Repeat([]byte{0xa5}, page-at%page))
		if err := os.WriteFile(filepath.Join(dir, "group-1.bolt"), b, 0o600); err != nil {
			t.Fatal(err)
		}
		err := use(dir, func(g store.GroupLog) error {
			for _, want := range entries {
				var got store.LogEntry
				if err := g.Entry(want.Index, &got); err != nil {
					return err
				}
				if !bytes.Equal(got.Data, want.Data) {
					t.Errorf("damage at %d: entry %d has other data", at, want.Index)
				}
			}
			return nil
		})
		if errors.Is(err, store.ErrCorrupt) {
			found++
		} else if err != nil {
			t.Errorf("damage at %d: %v, want it to be reported as such", at, err)
		}
	}
	if found == 0 {
		t.Error("no damage was found")
	}
}
