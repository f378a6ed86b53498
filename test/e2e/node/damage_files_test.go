//go:build e2e

package nodetest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestDamagedWhileRunning: a leader finds an entry of its log damaged that a follower needs. It ends, and its next start
// repairs it, although that has no reason to read the entry.
func TestDamagedWhileRunning(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: []string{"--storage-log=bolt"}})
	r, sound, damaged, away := newRoom(t, c), c.Nodes[0], c.Nodes[1], c.Nodes[2]
	r.create("tea", "ann")
	away.Stop(t)
	texts := []string{"this one is damaged", "this one follows it"}
	for _, text := range texts {
		r.send(on(sound), "tea", "ann", text)
	}
	sound.Kill(t)               // now only the damaged node can be elected
	for found := true; found; { // Bolt may copy the page meanwhile
		found = overwrite(t, filepath.Join(damaged.Dir, "log-bolt", "group-1.bolt"), texts[0])
	}
	away.Launch(t)
	if code := damaged.Wait(t); code != 75 {
		t.Fatalf("ended with %d, want 75:\n%s", code, damaged.Tail(5))
	}
	sound.Start(t)
	damaged.Start(t)
	awaitRepair(t, r, damaged, texts)
}

// overwrite changes the first byte of a text wherever a file has it, and reports whether it did.
func overwrite(t *testing.T, file, text string) bool {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for at := range b {
		if bytes.HasPrefix(b[at:], []byte(text)) {
			if _, err := f.WriteAt([]byte{'#'}, int64(at)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return bytes.Contains(b, []byte(text))
}
