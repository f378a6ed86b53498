package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard/store"
)

// BenchmarkPurge erases one message in each of some of 10,000 conversations with 400,000
// messages, and purges them together: what that costs for each, merging included.
func BenchmarkPurge(b *testing.B) {
	for _, erasures := range []int{1, 10, 1000} {
		b.Run(fmt.Sprint("erasures=", erasures), func(b *testing.B) {
			s := openState(b, b.TempDir(), store.StateOptions{Number: rowNumber})
			g := group(b, s, 1)
			fill(b, g, 10_000, 400_000)
			if err := g.Barrier(); err != nil {
				b.Fatal(err)
			}
			if err := store.Merge(s); err != nil {
				b.Fatal(err)
			}
			cpu, bytes := cpuNow(), written()
			for b.Loop() {
				index, _ := g.Applied()
				t := g.Begin()
				for i := range erasures {
					key := entryKey(nil, 1, uint64(i*(10_000/erasures)), uint64(i))
					if err := t.Set(key, make([]byte, 100)); err != nil {
						b.Fatal(err)
					}
					t.Erase(key, key, time.Now().UnixMilli())
				}
				if err := t.Commit(index+1, 1); err != nil {
					b.Fatal(err)
				}
				if err := g.Purge(b.Context(), index+1); err != nil {
					b.Fatal(err)
				}
			}
			each := float64(b.N * erasures)
			b.ReportMetric(float64((cpuNow()-cpu).Microseconds())/1000/each, "cpu-ms/erasure")
			b.ReportMetric(float64(written()-bytes)/1e6/each, "MB/erasure")
			b.ReportMetric(0, "ns/op")
		})
	}
}
