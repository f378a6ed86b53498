package seglog_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestLog(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name string
		opts seglog.Options
	}{
		{"small segments and no cache", seglog.Options{SegmentBytes: 12 << 10, CacheBytes: 1}},
		{"few open files", seglog.Options{SegmentBytes: 12 << 10, CacheBytes: 1, FilesMax: 1}},
		{"one segment", seglog.Options{SegmentBytes: 8 << 20}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			storetest.RunLog(t, func(tb testing.TB) storetest.Opener {
				tb.Helper()
				dir := tb.TempDir()
				return func(tb testing.TB) store.Log {
					tb.Helper()
					l, err := seglog.Open(dir, tt.opts)
					if err != nil {
						tb.Fatalf("Open = %v", err)
					}
					return l
				}
			})
		})
	}
}

func TestPurge(t *testing.T) {
	t.Parallel()
	for _, size := range []int64{12 << 10, 256 << 10} {
		dir := t.TempDir()
		storetest.RunPurge(t, dir, func(tb testing.TB) store.Log {
			tb.Helper()
			l, err := seglog.Open(dir, seglog.Options{SegmentBytes: size, CacheBytes: 1})
			if err != nil {
				tb.Fatal(err)
			}
			return l
		})
	}
}
