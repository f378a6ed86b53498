package store

import "testing"

func TestCacheGrowsWithTheStore(t *testing.T) {
	t.Parallel()
	const least, most = 64 << 20, 1 << 30
	growing, fixed := newBlockCache(least, most), newBlockCache(least, 0)
	defer growing.Unref()
	defer fixed.Unref()
	for _, step := range [][2]int64{{1 << 30, least}, {8 << 30, 256 << 20}, {1 << 40, most}, {0, least}} {
		growing.fit(step[0])
		fixed.fit(step[0])
		if growing.size.Load() != step[1] || fixed.size.Load() != least {
			t.Errorf("with tables of %d bytes, the caches have %d and %d bytes", step[0], growing.size.Load(), fixed.size.Load())
		}
	}
}
