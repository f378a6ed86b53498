package rowbuf

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestKeysSince(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	var b Buffer
	var keys []string
	marks := []Mark{0}
	for range 300 {
		key := fmt.Appendf(nil, "%030d", rng.IntN(50))
		fit := max(0, chunkBytes-b.mem.used-headBytes-len(key))
		sizes := []int{0, 100, 9000, fit, max(0, fit-rng.IntN(2*headBytes)), 2 * chunkBytes}
		size := sizes[rng.IntN(len(sizes))]
		b.Lock()
		b.Put(b.Seek(key), key, make([]byte, size), size == 0)
		keys, marks = append(keys, string(key)), append(marks, b.Unlock())
	}
	for from := range marks {
		to := from + rng.IntN(len(marks)-from)
		var got []string
		snap := b.At(marks[to])
		snap.KeysSince(marks[from], func(key []byte) { got = append(got, string(key)) })
		if !slices.Equal(got, keys[from:to]) {
			t.Fatalf("rows %d to %d: got %q, want %q", from, to, got, keys[from:to])
		}
	}
}
