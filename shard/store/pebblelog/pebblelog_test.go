package pebblelog_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestLog(t *testing.T) {
	t.Parallel()
	storetest.RunLog(t, func(tb testing.TB) storetest.Opener {
		tb.Helper()
		dir := tb.TempDir()
		return func(tb testing.TB) store.Log {
			tb.Helper()
			l, err := pebblelog.Open(dir, pebblelog.Options{MemtableBytes: 4 << 20})
			if err != nil {
				tb.Fatalf("Open = %v", err)
			}
			return l
		}
	})
}

func TestPurge(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	storetest.RunPurge(t, dir, func(tb testing.TB) store.Log {
		tb.Helper()
		l, err := pebblelog.Open(dir, pebblelog.Options{MemtableBytes: 1 << 20})
		if err != nil {
			tb.Fatal(err)
		}
		return l
	})
}
