package storetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/shard/store"
)

// RunPurge tests that Purge removes deleted entries from the files of the log in dir, for every way of deleting them.
// It also checks that the remaining entries are intact, both immediately and after reopening the log.
func RunPurge(t *testing.T, dir string, open Opener) {
	t.Helper()
	const gone, kept = "gone-for-good", "kept"
	l := open(t)
	text := func(g store.GroupLog, from uint64, n int, text string) {
		t.Helper()
		for i := range uint64(n) {
			e := store.LogEntry{Index: from + i, Term: 1, Data: []byte(strings.Repeat(fmt.Sprint(text, from+i, " "), 50))}
			if err := g.Append([]store.LogEntry{e}); err != nil {
				t.Fatal(err)
			}
		}
		if err := g.WaitDurable(from + uint64(n) - 1); err != nil {
			t.Fatal(err)
		}
	}
	check := func(l store.Log) {
		t.Helper()
		for id, last := range map[int]uint64{1: 110, 2: 4} {
			g := mustGroup(t, l, 1)
			if id == 2 {
				g = mustGroup(t, l, 2)
			}
			var e store.LogEntry
			if err := g.Entry(last, &e); err != nil || !strings.HasPrefix(string(e.Data), kept) || g.LastIndex() != last {
				t.Errorf("entry %d of group %d: %.20q, %v; the last one is %d", last, id, e.Data, err, g.LastIndex())
			}
		}
		files, err := filescan.FilesWith(dir, []byte(gone))
		if err != nil || len(files) > 0 {
			t.Errorf("deleted entries are in %q, %v", files, err)
		}
	}
	busy, idle, dropped := mustGroup(t, l, 1), mustGroup(t, l, 2), mustGroup(t, l, 3)
	text(idle, 1, 4, kept)
	text(idle, 5, 4, gone)
	text(dropped, 1, 8, gone)
	for round := range uint64(5) { // enough rounds for files to be recycled
		text(busy, 20*round+1, 20, gone)
		if err := busy.DeleteRange(20*round+1, 20*round+20); err != nil {
			t.Fatal(err)
		}
	}
	text(busy, 101, 10, kept)
	if err := idle.DeleteRange(5, 8); err != nil { // as Raft does after a log conflict
		t.Fatal(err)
	}
	if err := l.Drop(3); err != nil {
		t.Fatal(err)
	}
	if files, err := filescan.FilesWith(dir, []byte(gone)); err != nil || len(files) == 0 {
		t.Fatalf("deleted entries are in %q before the purge, %v", files, err)
	}
	if err := l.Purge(); err != nil {
		t.Fatal(err)
	}
	check(l)
	if err := l.Purge(); err != nil { // a second purge has nothing to do
		t.Fatal(err)
	}
	mustClose(t, l)
	l = open(t)
	check(l)
	mustClose(t, l)
	if err := l.Purge(); err == nil {
		t.Error("Purge succeeded on a closed log")
	}
}
