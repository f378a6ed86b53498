package search

import (
	"math/bits"
	"slices"
)

// A posting records that a message in a block contains a word at some position. Its layout is the word's [term] ‖ the message's
// index ‖ the low bits of the position. With positions, a phrase search can skip most messages that have the words in a different
// order. The sender is indexed as a word at position 0.
type posting uint64

const (
	entryBits  = 8
	placeBits  = 5 // position bits for single-character words; in Chinese, a real word is a phrase of these
	placeCount = 1 << placeBits

	wordPlaceBits = 2 // position bits for other words, which are rarely searched as phrases
)

func postingOf(t term, entry, place int) posting {
	return posting(t)<<(entryBits+placeBits) | posting(entry<<placeBits|place&(1<<t.placeBits()-1))
}

func (p posting) term() term { return term(p >> (entryBits + placeBits)) }
func (p posting) entry() int { return int(p >> placeBits % blockEntries) }
func (p posting) place() int { return int(p % placeCount) }

// The postings of a block are partitioned into rows by the first bits of the term, so that a search reads only the rows for its words.
const (
	partBits  = 5
	partCount = 1 << partBits
)

func (t term) part() byte { return byte(t >> (termBits - partBits)) }

// appendPostings appends the postings of one message. The argument `entry` is the message's index within its block.
func appendPostings(dst []posting, entry int, sender term, words []word) []posting {
	dst = append(dst, postingOf(sender, entry, 0))
	for i := range words {
		for piece := range pieces(words[i].Letters) {
			dst = append(dst, postingOf(termOf(piece), entry, i))
		}
	}
	return dst
}

// sorted sorts postings in place and removes duplicates.
func sorted(postings []posting) []posting {
	// A term begins with a hash, so distributing the postings by their first bits leaves only short runs to compare.
	const bucketBits = 10
	const shift = termBits + entryBits + placeBits - bucketBits
	if len(postings) < 1<<bucketBits/8 {
		slices.Sort(postings)
		return slices.Compact(postings)
	}
	var next [1<<bucketBits + 1]int32
	for _, p := range postings {
		next[p>>shift+1]++
	}
	for i := range 1 << bucketBits {
		next[i+1] += next[i]
	}
	var few [4096]posting
	for _, p := range append(few[:0], postings...) {
		postings[next[p>>shift]] = p
		next[p>>shift]++
	}
	start := int32(0)
	for _, end := range next {
		if end-start > 1 {
			slices.Sort(postings[start:end])
		}
		start = end
	}
	return slices.Compact(postings)
}

// eachPart sorts postings, groups them by the first bits of their terms, and calls fn for each group (partition).
func eachPart(postings []posting, fn func(part byte, postings []posting) error) error {
	for postings = sorted(postings); len(postings) > 0; {
		part := postings[0].term().part()
		end := 1
		for end < len(postings) && postings[end].term().part() == part {
			end++
		}
		if err := fn(part, postings[:end]); err != nil {
			return err
		}
		postings = postings[end:]
	}
	return nil
}

// places holds, for each message of a block, a bitmap of the word positions (modulo 32) at which a term may occur.
type places [blockEntries]uint32

// read adds to p the word positions that an index row records for any term in the range `want`. It reports whether the row has such a term.
func (p *places) read(row []byte, in scope, want termRange) (found bool) {
	if len(row) == 0 {
		for i := range p {
			p[i] = ^uint32(0)
		}
		return true
	}
	u := unpack(row, in) // a loop variable would be copied in every iteration
	for u.seek(want.first) && u.term <= want.last {
		alike := u.likeFirst()
		u.postings(func(entry, place int) { p[entry] |= alike << place })
		found = true
	}
	return found
}

// add sets p to the union of p and `other`.
func (p *places) add(other *places) {
	for i := range p {
		p[i] |= other[i]
	}
}

// follow is a step of phrase matching. It keeps a word position in p only if `next` has a position exactly `by` words later in the same
// message.
func (p *places) follow(next *places, by int) {
	for i := range p {
		p[i] &= bits.RotateLeft32(next[i], -by)
	}
}
