package textindex

import (
	"cmp"
	"iter"
	"slices"
)

// GramBytes is the length of a trigram, and the size of one Chinese character in UTF-8.
const GramBytes = 3

// listsMax is the number of posting lists that one search intersects.
const listsMax = 3

// gram is a trigram of bytes, or a space followed by the first byte of a word.
type gram uint32

func eachGram(text string, fn func(gram)) {
	for i := 0; i+1 < len(text); i++ {
		two := gram(text[i])<<16 | gram(text[i+1])<<8
		if text[i] == ' ' {
			fn(two)
		}
		if i+2 < len(text) {
			fn(two | gram(text[i+2]))
		}
	}
}

// Index is a trigram index of a list of texts, which it identifies by their positions. Add the texts in result order, so that a
// search can stop as soon as it has enough matches. The zero value is an empty index. Concurrent searches are safe.
type Index struct {
	postings map[gram][]uint32 // ascending positions
	size     int
}

// Add appends a text to the index.
func (x *Index) Add(text string) {
	if x.postings == nil {
		x.postings = make(map[gram][]uint32)
	}
	position := uint32(x.size)
	x.size++
	eachGram(text, func(g gram) {
		if list := x.postings[g]; len(list) == 0 || list[len(list)-1] != position {
			x.postings[g] = append(list, position)
		}
	})
}

// Candidates yields, in ascending order and starting at the position `from`, the positions of the texts that may contain all
// needles. The caller must still check each text. The result `most` is an upper bound on the number of candidates.
func (x *Index) Candidates(needles []string, from int) (positions iter.Seq[int], most int) {
	var lists [][]uint32
	for _, needle := range needles {
		eachGram(needle, func(g gram) { lists = append(lists, x.postings[g]) })
	}
	if len(lists) == 0 {
		return func(yield func(int) bool) {
			for i := from; i < x.size; i++ {
				if !yield(i) {
					return
				}
			}
		}, x.size
	}
	slices.SortFunc(lists, func(a, b []uint32) int { return cmp.Compare(len(a), len(b)) })
	return func(yield func(int) bool) {
		start, _ := slices.BinarySearch(lists[0], uint32(from))
		others := slices.Clone(lists[1:min(len(lists), listsMax)])
		for _, position := range lists[0][start:] {
			if advanceAll(others, position) && !yield(int(position)) {
				return
			}
		}
	}, len(lists[0])
}

// advanceAll reports whether every list contains position. It drops the smaller positions from the lists that it examines.
func advanceAll(lists [][]uint32, position uint32) bool {
	for i, list := range lists {
		for len(list) > 0 && list[0] < position {
			list = list[1:]
		}
		lists[i] = list
		if len(list) == 0 || list[0] != position {
			return false
		}
	}
	return true
}
