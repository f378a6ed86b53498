package store_test

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard/store"
)

// TestInstallWithoutRoom: a snapshot that does not fit onto the disk is refused, and all
// that is there goes on. One that does, or hardly takes anything, is installed.
func TestInstallWithoutRoom(t *testing.T) {
	t.Parallel()
	const reserve = 128 << 20
	tests := []struct {
		name string
		rows int // of 64 KB
		free uint64
		full bool // what is written then fails
		want chat.Code
	}{
		{name: "no room", rows: 256, free: reserve + 1<<20, full: true, want: chat.DiskFull},
		{name: "room", rows: 256, free: reserve + 64<<20},
		{name: "a small one", rows: 8, free: reserve / 2},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stream := bigStream(t, tt.rows)
			mem := vfs.NewMem()
			fs := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
				if tt.full && op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, "install-") {
					return syscall.ENOSPC
				}
				return nil
			}))
			fatal := make(chan error, 1)
			mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: tt.free, TotalBytes: 1 << 40})
			s := openState(t, "state", store.StateOptions{
				FS: fs, Reserve: reserveOf(t, mem, reserve), OnFatal: func(err error) { fatal <- err },
			})
			g, other := group(t, s, 1), group(t, s, 2)
			put(t, g, 1, map[int]string{1: "old"})
			err := install(g, stream, 1<<20)
			if code := chat.CodeOf(err); tt.want != "" && code != tt.want {
				t.Errorf("install = %v, want %s", err, tt.want)
			}
			if tt.want == "" && err != nil {
				t.Errorf("install = %v", err)
			}
			put(t, other, 1, map[int]string{1: "goes on"})
			if err := other.Barrier(); err != nil {
				t.Errorf("another group: %v", err)
			}
			select {
			case err := <-fatal:
				t.Errorf("the process ends: %v", err)
			default:
			}
			names, err := mem.List("state")
			for _, name := range names {
				if strings.HasPrefix(name, "install-") {
					t.Errorf("%s stays", name)
				}
			}
			if err = errors.Join(err, s.Close()); err != nil {
				t.Error(err)
			}
		})
	}
}

// reserveOf watches a simulated disk, which has room for ever until it is told how much.
func reserveOf(t *testing.T, mem *vfs.MemFS, bytes uint64) *store.Reserve {
	t.Helper()
	r, err := store.NewReserve(store.ReserveConfig{BytesMin: bytes, Free: func(string) (uint64, error) {
		usage, err := mem.GetDiskUsage("")
		if errors.Is(err, vfs.ErrUnsupported) {
			return 1 << 40, nil
		}
		return usage.AvailBytes, err
	}})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// bigStream is a snapshot of rows that cannot be compressed.
func bigStream(t *testing.T, rows int) []byte {
	t.Helper()
	s := openState(t, "source", store.StateOptions{FS: vfs.NewMem()})
	g := group(t, s, 1)
	random := rand.NewChaCha8([32]byte{1})
	val := make([]byte, 64<<10)
	b := g.Begin()
	for i := range rows {
		_, _ = random.Read(val) // never fails
		if err := b.Set(rowKey(1, i), val); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.Commit(10, 1); err != nil {
		t.Fatal(err)
	}
	snap, err := g.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	_, err = io.Copy(&out, snap)
	if err := errors.Join(err, snap.Close(), s.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
