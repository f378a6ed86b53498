package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard/store"
)

func TestRepack(t *testing.T) {
	t.Parallel()
	dir, o := t.TempDir(), store.StateOptions{CacheBytes: 1 << 10}
	areas := []byte{fsm.AreaConv, fsm.AreaFeed, fsm.AreaMark, fsm.AreaSummary}
	key := func(area byte, i int) []byte { return fmt.Appendf(fsm.AppendPrefix(nil, 1, area), "%06d", i) }
	s := openState(t, dir, o)
	store.UseOldLayout(s)
	g := group(t, s, 1)
	const rows = 2000
	for index := range uint64(2) { // twice, because a single table would be moved instead of compacted
		b := g.Begin()
		for _, area := range areas {
			for i := range rows {
				must(t, b.Set(key(area, i), bytes.Repeat(key(area, i), 5)))
			}
		}
		must(t, errors.Join(b.Commit(index+1, 1), g.Barrier()))
	}
	must(t, errors.Join(store.Merge(s), s.Close()))

	s = openState(t, dir, o)
	g = group(t, s, 1)
	if got := store.Compression(s, fsm.AreaFeed); !strings.Contains(got, "ZSTD") {
		t.Fatalf("the old layout has the compression %s", got)
	}
	must(t, g.Repack(t.Context()))
	b := g.Begin()
	defer b.Close()
	for _, area := range areas {
		if got := store.Compression(s, area); strings.Contains(got, "ZSTD") != (area == fsm.AreaConv) {
			t.Errorf("area %#x has the compression %s", area, got)
		}
		n := 0
		must(t, b.Scan(key(area, 0), key(area+1, 0), false, func(k, v []byte) (bool, error) {
			n++
			return bytes.Equal(v, bytes.Repeat(k, 5)), nil
		}))
		if n != rows {
			t.Errorf("area %#x has %d intact rows, want %d", area, n, rows)
		}
	}
	before, _ := store.TableBytes(s)
	must(t, g.Repack(t.Context()))
	if after, _ := store.TableBytes(s); after != before {
		t.Errorf("repacking again wrote %d bytes", after-before)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
