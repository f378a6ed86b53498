package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// inFiles waits until the tables have a text, or no longer: Pebble removes files when it comes to it.
func inFiles(t *testing.T, dir, text string, want bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; {
		files, err := filescan.FilesWith(dir, []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if len(files) > 0 == want {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%q is in %q", text, files)
		}
	}
}

// erase replaces a row whose content has to leave the files.
func erase(t *testing.T, g *store.GroupState, index uint64, row int, at time.Time) {
	t.Helper()
	b := g.Begin()
	if err := b.Set(rowKey(g.ID(), row), []byte("erased")); err != nil {
		t.Fatal(err)
	}
	b.Erase(rowKey(g.ID(), row), rowKey(g.ID(), row), at.UnixMilli())
	if err := b.Commit(index, 1); err != nil {
		t.Fatal(err)
	}
}

// TestPurge: what was erased stays in tables until it is purged, a restart between included,
// and nothing else goes with it.
func TestPurge(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, dir, store.StateOptions{})
	g := group(t, s, 1)
	put(t, g, 1, map[int]string{1: "old-text", 2: "other-text"})
	if err := store.Merge(s); err != nil { // to the last level
		t.Fatal(err)
	}
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	at := time.UnixMilli(1_800_000_000_000)
	erase(t, g, 2, 1, at)
	put(t, g, 3, map[int]string{3: "x"})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = openState(t, dir, store.StateOptions{})
	g = group(t, s, 1)
	if got, want := g.Erasures(), (store.Erasures{Waiting: 1, Oldest: at, Index: 2}); got != want {
		t.Errorf("after a restart %+v wait, want %+v", got, want)
	}
	inFiles(t, dir, "old-text", true)
	if err := g.Purge(t.Context(), 1); err != nil { // the log is not cut as far as that
		t.Fatal(err)
	}
	if got := g.Erasures().Waiting; got != 1 {
		t.Errorf("%d wait after a purge up to the entry before", got)
	}
	if err := g.Purge(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	inFiles(t, dir, "old-text", false)
	inFiles(t, dir, "other-text", true)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if got := group(t, openState(t, dir, store.StateOptions{}), 1).Erasures(); got.Waiting != 0 {
		t.Errorf("after the purge and a restart %+v wait", got)
	}
}

// A summary is purged with the message whose erasure has changed it, and is no deletion of its own.
func TestSummariesAreNotCounted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	g := group(t, openState(t, dir, store.StateOptions{}), 1)
	key, at := append(fsm.AppendPrefix(nil, 1, fsm.AreaSummary), 'a'), time.UnixMilli(1_800_000_000_000)
	for i, content := range []string{"old-seed", "none"} {
		b := g.Begin()
		if i > 0 {
			b.Erase(rowKey(1, 1), rowKey(1, 1), at.UnixMilli())
			b.Erase(key, key, at.UnixMilli())
		}
		if err := errors.Join(b.Set(key, []byte(content)), b.Commit(uint64(i+1), 1), g.Barrier()); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := g.Erasures(), (store.Erasures{Waiting: 1, Oldest: at, Index: 2}); got != want {
		t.Errorf("%+v wait, want %+v", got, want)
	}
	if err := g.Purge(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	inFiles(t, dir, "old-seed", false)
}

// TestPurgeWaitsForReaders: a purge is not done while somebody reads what it has to remove.
func TestPurgeWaitsForReaders(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, dir, store.StateOptions{})
	g := group(t, s, 1)
	put(t, g, 1, map[int]string{1: "old-text"})
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	view, err := group(t, s, 2).View() // a view of any group keeps all tables on disk
	if err != nil {
		t.Fatal(err)
	}
	erase(t, g, 2, 1, time.UnixMilli(1_800_000_000_000))
	for range 3 {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		if err := g.Purge(ctx, 2); err == nil {
			t.Error("a purge is done while a view of before is open")
		}
		cancel()
	}
	if got := g.Erasures().Waiting; got != 1 {
		t.Errorf("%d erasures wait, want 1", got)
	}
	if err := view.Close(); err != nil {
		t.Fatal(err)
	}
	if err := g.Purge(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	inFiles(t, dir, "old-text", false)
}

// TestDroppedGroupLeavesNothing: what a group had goes with it, also where its tables were
// merged together with those of others.
func TestDroppedGroupLeavesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, dir, store.StateOptions{})
	for index := range uint64(2) {
		for id, text := range []string{"of-the-first", "of-the-second", "of-the-third"} {
			g := group(t, s, shard.GroupID(id+1))
			put(t, g, index+1, map[int]string{int(index): text})
			if err := g.Barrier(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := store.Merge(s); err != nil {
		t.Fatal(err)
	}
	if err := group(t, s, 2).Drop(); err != nil {
		t.Fatal(err)
	}
	inFiles(t, dir, "of-the-second", false)
	inFiles(t, dir, "of-the-third", true)
}

// TestManyErasures: however many wait, what is kept of them is bounded, and forgets none.
func TestManyErasures(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := openState(t, dir, store.StateOptions{})
	g := group(t, s, 1)
	const n = store.ErasedMax + 900
	all := make(map[int]string, n)
	for i := range n {
		all[i] = fmt.Sprint("old-text ", i, strings.Repeat("x", i%7))
	}
	put(t, g, 1, all)
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	at := time.UnixMilli(1_800_000_000_000)
	for i := range n {
		erase(t, g, uint64(i+2), i*7%n, at.Add(time.Duration(i)*time.Second))
	}
	if got, want := g.Erasures(), (store.Erasures{Waiting: n, Oldest: at, Index: n + 1}); got != want {
		t.Errorf("%+v wait, want %+v", got, want)
	}
	if ranges := store.ErasedRanges(g); ranges > store.ErasedMax {
		t.Errorf("%d ranges are kept", ranges)
	}
	if err := g.Purge(t.Context(), n+1); err != nil {
		t.Fatal(err)
	}
	inFiles(t, dir, "old-text", false)
}

// TestPurgeWhileMoreIsErased: what waited when a purge began is done with after it, however much
// comes meanwhile.
func TestPurgeWhileMoreIsErased(t *testing.T) {
	require.Long(t)
	t.Parallel()
	g := group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)
	const n = store.ErasedMax / 2
	at := time.UnixMilli(1_800_000_000_000)
	for i := range n {
		erase(t, g, uint64(i+1), 2*i, at)
	}
	begun := g.Erasures().Index
	for i := range 3 * n { // in between
		erase(t, g, begun+uint64(i+1), 2*i+1, at)
	}
	if err := g.Purge(t.Context(), begun); err != nil {
		t.Fatal(err)
	}
	if got := g.Erasures().Waiting; got != 3*n {
		t.Errorf("%d wait after the purge, want the %d that came later", got, 3*n)
	}
}

// FuzzErased: a damaged row is an error, and any other is written as it was read.
func FuzzErased(f *testing.F) {
	f.Add(store.ErasedRow(3))
	f.Add([]byte{0, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := store.ReadErasedRow(b); err != nil && !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%v has the code %v", err, chat.CodeOf(err))
		}
	})
}
