package rowbuf

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Snapshots of every age share the order of a long chain while it grows.
func TestScanLongChain(t *testing.T) {
	const batch = 200
	r := rand.New(rand.NewPCG(1, 2))
	key := func(n int) string { return fmt.Sprintf("%s%05d", strings.Repeat("c", ChainBytes), n) }
	numbers := r.Perm(20 * batch)
	var b Buffer
	var marks []Mark
	var c Cursor
	for some := range slices.Chunk(numbers, batch) {
		b.Lock()
		for _, n := range some {
			b.Put(b.Seek([]byte(key(n))), []byte(key(n)), nil, false)
		}
		marks = append(marks, b.Unlock())
		for age, mark := range marks {
			snap, from, reverse := b.At(mark), r.IntN(len(numbers)), r.IntN(2) == 0
			to := from + r.IntN(1000)
			var got, want []string
			for _, n := range numbers[:(age+1)*batch] {
				if from <= n && n < to {
					want = append(want, key(n))
				}
			}
			slices.Sort(want)
			if reverse {
				slices.Reverse(want)
			}
			for c.Reset(&snap, []byte(key(from)), []byte(key(to)), reverse); c.Valid(); c.Next() {
				got = append(got, string(c.Key()))
			}
			if !slices.Equal(got, want) {
				t.Fatalf("snapshot %d of %d, from %d to %d: got %v, want %v", age, len(marks), from, to, got, want)
			}
		}
	}
	if kept := len(b.long[b.chains[0].first]); kept != len(numbers) {
		t.Errorf("the order of %d positions is kept, want %d", kept, len(numbers))
	}
}
