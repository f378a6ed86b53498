package seglog_test

import (
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/require"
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
			if tt.opts.FilesMax == 0 {
				require.Long(t)
			}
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

// A purge does not copy a long log that has no deleted entries, even after a restart. It does replace a reused file that ends with some.
func TestPurgeKeepsLiveSegments(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	with := func(text string) []string {
		files, err := filescan.FilesWith(dir, []byte(text))
		check(err)
		return files
	}
	for start := range 3 {
		l, err := seglog.Open(dir, seglog.Options{SegmentBytes: 256 << 10})
		check(err)
		g, err := l.Group(1)
		check(err)
		add := func(n int, text string) {
			for range n {
				check(g.Append([]store.LogEntry{{Index: g.LastIndex() + 1, Term: 1, Data: []byte(text)}}))
			}
			check(g.WaitDurable(g.LastIndex()))
		}
		if start == 0 {
			add(1000, strings.Repeat("deleted ", 100))
			add(1, "first")
			check(g.DeleteRange(1, 1000))
			for range 120 {
				add(1, strings.Repeat("retained", 7000))
			}
		}
		before := with("retained")
		check(l.Purge())
		after := with("retained")
		if kept := slices.DeleteFunc(after, func(f string) bool { return !slices.Contains(before, f) }); len(kept) < 20 {
			t.Errorf("start %d: the purge kept %d of %d segments", start, len(kept), len(before))
		}
		if files := with("deleted"); len(files) > 0 {
			t.Errorf("start %d: deleted entries are in %q", start, files)
		}
		for index := uint64(1001); index <= 1121; index++ {
			check(g.Entry(index, new(store.LogEntry)))
		}
		check(l.Close())
	}
}
