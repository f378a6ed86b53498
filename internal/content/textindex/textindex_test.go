package textindex_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/internal/content/textindex"
)

// TestCandidatesIncludeEveryMatch compares the index with a scan, for random texts and queries.
func TestCandidatesIncludeEveryMatch(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	letters := []rune("abÁc  茶室")
	random := func(n int) string {
		text := make([]rune, r.IntN(n))
		for i := range text {
			text[i] = letters[r.IntN(len(letters))]
		}
		return string(text)
	}
	var index textindex.Index
	texts := make([]string, 300)
	for i := range texts {
		texts[i] = textindex.Words(random(16))
		index.Add(texts[i])
	}
	for range 500 {
		needles, from := textindex.Needles(random(7)), r.IntN(len(texts)+1)
		var want []int
		for i := from; i < len(texts); i++ {
			if textindex.ContainsAll(texts[i], needles) {
				want = append(want, i)
			}
		}
		candidates, most := index.Candidates(needles, from)
		got := slices.DeleteFunc(slices.Collect(candidates), func(i int) bool { return !textindex.ContainsAll(texts[i], needles) })
		if !slices.Equal(got, want) || most < len(want) {
			t.Fatalf("needles %q from %d: got %v and the bound %d, want %v", needles, from, got, most, want)
		}
	}
}
