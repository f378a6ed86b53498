package store_test

import (
	"errors"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
	"github.com/chatnode/chatnode/shard/store"
)

// TestFreeBytesOfLargeTransfers: a file system of the network wants transfers of a megabyte, and
// counts its space in smaller blocks.
func TestFreeBytesOfLargeTransfers(t *testing.T) {
	if missing := fault.Need(fault.Files); missing != "" {
		t.Skip("SKIPPED: needs ", missing)
	}
	below, dir := t.TempDir(), t.TempDir()
	fs, err := faultfs.Mount(below, dir)
	if err != nil {
		t.Fatal(err)
	}
	fs.SetTransferBytes(1 << 20)
	want, err1 := store.LocalDisk().FreeBytes(below)
	got, err2 := store.LocalDisk().FreeBytes(dir)
	if err := errors.Join(err1, err2, fs.Close()); err != nil {
		t.Fatal(err)
	}
	if got > 2*want || got < want/2 { // others write meanwhile
		t.Errorf("%d bytes are free, and through the other mount %d", want, got)
	}
}
