package search

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// A posting records that a message in a block contains a word at some position. Its layout is the word's [term] ‖ the message's
// index ‖ the low bits of the position. With positions, a phrase search can skip most messages that have the words in a different
// order. The sender, and whether the message has a file or a link, are indexed as words at position 0.
type posting uint64

const (
	entryBits  = 9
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
	partBits  = 6
	partCount = 1 << partBits
)

func (t term) part() byte { return byte(t >> (termBits - partBits)) }

// appendPostings appends the postings of one message. The argument `entry` is the message's index within its block.
func appendPostings(dst []posting, entry int, m *reads.Text, split *splitter) []posting {
	details := m.Details()
	text := searchtext.Of(m.Text, details.Attachments, details.Preview, details.Buttons...)
	words := split.Split(text)
	dst = append(dst, postingOf(senderOf(m.Sender), entry, 0))
	if len(details.Attachments) > 0 {
		dst = append(dst, postingOf(fileTerm, entry, 0))
	}
	if searchquery.HasLinkIn(text, words) {
		dst = append(dst, postingOf(linkTerm, entry, 0))
	}
	return appendWords(dst, entry, words)
}

func appendWords(dst []posting, entry int, words []word) []posting {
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
type places struct {
	of      [blockEntries]uint32
	entries []uint16 // the messages whose bitmaps are not empty
}

// read adds to p the word positions that an index row records for any term in the range `want`.
func (p *places) read(row []byte, in scope, want termRange) {
	if len(row) == 0 {
		for entry := range blockEntries {
			p.add(entry, math.MaxUint32)
		}
		return
	}
	u := unpack(row, in) // a loop variable would be copied in every iteration
	for u.seek(want.first) && u.term <= want.last {
		alike := u.likeFirst()
		u.postings(func(entry, place int) { p.add(entry, alike<<place) })
	}
}

func (p *places) add(entry int, at uint32) {
	if p.of[entry] == 0 {
		p.entries = append(p.entries, uint16(entry))
	}
	p.of[entry] |= at
}

func (p *places) clear() {
	for _, entry := range p.entries {
		p.of[entry] = 0
	}
	p.entries = p.entries[:0]
}
