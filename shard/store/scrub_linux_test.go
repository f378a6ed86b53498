package store_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/shard/store"
)

// TestScrubUsesDirectIO fails if the scrub's buffer is not aligned, or if Pebble's files hide their descriptor.
func TestScrubUsesDirectIO(t *testing.T) {
	t.Parallel()
	probe, err := os.OpenFile(filepath.Join(t.TempDir(), "probe"), os.O_CREATE|os.O_RDWR|unix.O_DIRECT, 0o600)
	if err != nil {
		t.Skip("the file system has no direct I/O:", err)
	}
	probe.Close()
	s := openState(t, t.TempDir(), store.StateOptions{})
	g := group(t, s, 1)
	fill(t, g, 4, 1000)
	if err := g.Barrier(); err != nil {
		t.Fatal(err)
	}
	if got := s.Scrub(t.Context(), store.ScrubOptions{Within: time.Millisecond}); !got.Direct || got.Bytes == 0 || len(s.Damaged()) > 0 {
		t.Errorf("got %+v and the damage %v, want direct reads of sound tables", got, s.Damaged())
	}
}
