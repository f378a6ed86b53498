package search

import (
	"math/bits"
	"slices"
)

// A posting says which message of a block has a word, and at which place of its text: the word's [term] ‖ message ‖ the lowest
// bits of the place. So most messages that have the words of a phrase in another order need not be read. A sender is a word at
// place 0.
type posting uint64

const (
	entryBits  = 8
	placeBits  = 5 // for a character that is a word of its own: what people take for a word is a phrase of these
	placeCount = 1 << placeBits

	wordPlaceBits = 2 // for other words, which are seldom asked for as phrases
)

func postingOf(t term, entry, place int) posting {
	return posting(t)<<(entryBits+placeBits) | posting(entry<<placeBits|place&(1<<t.placeBits()-1))
}

func (p posting) term() term { return term(p >> (entryBits + placeBits)) }
func (p posting) entry() int { return int(p >> placeBits % blockEntries) }
func (p posting) place() int { return int(p % placeCount) }

// The postings of a block are in several rows, by the first bits of the term: a search reads those of its words.
const (
	partBits  = 5
	partCount = 1 << partBits
)

func (t term) part() byte { return byte(t >> (termBits - partBits)) }

// appendPostings appends those of the message at a place of its block.
func appendPostings(dst []posting, entry int, sender term, words []word) []posting {
	dst = append(dst, postingOf(sender, entry, 0))
	for i := range words {
		for piece := range pieces(words[i].letters) {
			dst = append(dst, postingOf(termOf(piece), entry, i))
		}
	}
	return dst
}

// sorted sorts postings in place, and drops those that are there twice.
func sorted(postings []posting) []posting {
	slices.Sort(postings)
	return slices.Compact(postings)
}

// eachPart calls fn with the parts of postings, which it sorts.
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

// places are where the messages of a block may have something: a bit for each place of the text, modulo 32.
type places [blockEntries]uint32

// read adds where a row has one of the terms, and reports whether it has.
func (p *places) read(row []byte, in scope, want termRange) (found bool) {
	if len(row) == 0 {
		for i := range p {
			p[i] = ^uint32(0)
		}
		return true
	}
	for u := unpack(row, in); u.next() && u.term <= want.last; {
		if u.term >= want.first {
			alike := u.likeFirst()
			u.postings(func(entry, place int) { p[entry] |= alike << place })
			found = true
		}
	}
	return found
}

// add joins the places with others.
func (p *places) add(other *places) {
	for i := range p {
		p[i] |= other[i]
	}
}

// follow keeps the places that are so far before one of next.
func (p *places) follow(next *places, by int) {
	for i := range p {
		p[i] &= bits.RotateLeft32(next[i], -by)
	}
}
