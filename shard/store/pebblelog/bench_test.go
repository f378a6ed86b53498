package pebblelog_test

import (
	"testing"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func BenchmarkLog(b *testing.B) {
	storetest.BenchLog(b, func(tb testing.TB) storetest.Opener {
		tb.Helper()
		dir := tb.TempDir()
		return func(tb testing.TB) store.Log {
			tb.Helper()
			l, err := pebblelog.Open(dir, pebblelog.Options{})
			if err != nil {
				tb.Fatalf("Open = %v", err)
			}
			return l
		}
	})
}
