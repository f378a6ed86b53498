package search

import (
	"encoding/binary"
	"math/bits"
)

// An index row holds sorted postings (occurrences of words in messages) in a bit-packed encoding:
//
//	row   = size of terms in bytes, uvarint ‖ terms ‖ highs
//	terms = for each term: digits shared with the previous term, unary ‖ number of further digits minus one, unary ‖
//	        those digits ‖ number of postings, gamma ‖ the low bits of each gap
//	highs = for each posting of each term: the remaining bits of its gap, unary
//
// A term's digits are the bit fields that digitEnds defines, without trailing zero digits. In this file, a slot is a message and
// a word position in it, and a gap is the number of slots between two postings. The gaps use Rice coding, split into two streams
// so that the postings of other words can be skipped without decoding them. An empty row matches every word.

// scope describes the leading bits that all terms (numeric word codes) in an index row have in common. The row does not store those bits.
type scope struct {
	first term // the smallest term with that prefix
	bits  int

	// In a compact row, a word that occurs once has no position. Searches for phrases then read more messages, which matters only in a long
	// history. The first block of each conversation is compact, because most conversations never get a second one.
	compact bool
}

// tailScope is the common term prefix (scope) of the index row for a conversation's most recent entries. The prefix is empty, because that
// row can contain any term.
var tailScope scope

func partScope(part byte, block uint64) scope {
	return scope{term(part) << (termBits - partBits), partBits, block == 0}
}

// digitAt has the number of the bit field (digit) of an index term that contains each bit. Bits are counted from the most significant one.
var digitAt = func() (digits [termBits]int) {
	for bit := range digits {
		for digitEnds[digits[bit]+1] <= bit {
			digits[bit]++
		}
	}
	return digits
}()

// slotBits returns two bit widths for encoding a term that occurs `count` times in an index row: the width of a word's position in its
// message, and the number of low bits of the gap between two occurrences.
func (in scope) slotBits(t term, count int) (place, low int) {
	if !in.compact || count > 1 || t&aloneBit != 0 {
		place = t.placeBits()
	}
	return place, max(entryBits+place-bits.Len(uint(count)), 0)
}

// packer encodes rows. It reuses its buffers.
type packer struct{ terms, highs bitWriter }

// appendRow appends the encoded row for postings, which must be sorted and unique.
func (p *packer) appendRow(dst []byte, in scope, postings []posting) []byte {
	if len(postings) == 0 {
		return dst
	}
	for before := ^postings[0].term() & (1<<termBits - 1); len(postings) > 0; { // the first term shares no digits
		t, count := postings[0].term(), 1
		for count < len(postings) && postings[count].term() == t {
			count++
		}
		shared := digitAt[termBits-bits.Len64(uint64(t^before))]
		last := digitAt[max(termBits-1-bits.TrailingZeros64(uint64(t)), 0)]
		p.terms.unary(shared)
		p.terms.unary(last - shared)
		p.terms.write(uint64(t)>>(termBits-digitEnds[last+1]), digitEnds[last+1]-max(digitEnds[shared], in.bits))
		p.terms.gamma(count)
		next := 0
		placeBits, low := in.slotBits(t, count)
		for _, at := range postings[:count] {
			slot := at.entry()<<placeBits | at.place()&(1<<placeBits-1)
			p.terms.write(uint64(slot-next), low)
			p.highs.unary((slot - next) >> low)
			next = slot + 1
		}
		before, postings = t, postings[count:]
	}
	terms := p.terms.finish()
	dst = binary.AppendUvarint(dst, uint64(len(terms)))
	return append(append(dst, terms...), p.highs.finish()...)
}

// unpacker iterates over the terms of a row. Rows are protected by checksums. On invalid input it returns garbage, but always terminates.
type unpacker struct {
	terms, highs   bitReader
	in             scope
	term           term
	count          int // number of the current term's postings
	placeBits, low int // see [scope.slotBits]
	passed         int // number of postings whose high bits are unread, up to and including the current term's
}

func unpack(row []byte, in scope) unpacker {
	size, n := binary.Uvarint(row)
	if n <= 0 || size > uint64(len(row)-n) {
		return unpacker{}
	}
	end := n + int(size)
	return unpacker{terms: bitReader{in: row[n:end]}, highs: bitReader{in: row[end:]}, in: in, term: in.first}
}

// next advances to the next term, and reports whether there is one.
func (u *unpacker) next() bool { return u.seek(0) }

// seek advances to the next term that is at least `least`, and reports whether there is one. A search for a rare word spends much of its
// time in this loop.
func (u *unpacker) seek(least term) bool {
	for {
		v := u.terms.peek()
		shared, last := bits.TrailingZeros64(v), bits.TrailingZeros64(v&(v-1))-1
		if last >= len(digitEnds)-1 { // only zero padding remains
			return false
		}
		from, to := max(digitEnds[shared], u.in.bits), digitEnds[last+1]
		digits := term(v>>((last+2)&63)) & (1<<((to-from)&63) - 1)
		u.term = u.term&^(1<<((termBits-from)&63)-1) | digits<<((termBits-to)&63)
		used := last + 2 + to - from
		u.terms.pos += used
		count, size := gamma(v >> (used & 63))
		if used+size > peekBits {
			count, size = gamma(u.terms.peek())
		}
		placeBits, low := u.in.slotBits(u.term, count)
		u.terms.pos += size + count*low
		u.passed += count
		if u.term >= least {
			u.count, u.placeBits, u.low = count, placeBits, low
			return true
		}
	}
}

// postings calls fn for each posting of the current term. Call it at most once per term.
func (u *unpacker) postings(fn func(entry, place int)) {
	u.highs.passOnes(u.passed - u.count)
	u.passed = 0
	lows := bitReader{u.terms.in, u.terms.pos - u.count*u.low}
	for i, slot := 0, -1; i < u.count && !u.highs.ended(); i++ {
		slot += 1 + (u.highs.unary()<<u.low | int(lows.read(u.low)))
		fn(slot>>u.placeBits&(blockEntries-1), slot&(1<<u.placeBits-1))
	}
}

// likeFirst returns a bitmap of the word positions that are stored in the same way as position 0 for the current term. Different positions
// can look the same because the index stores only their low bits.
func (u *unpacker) likeFirst() uint32 {
	return [placeBits + 1]uint32{0xffffffff, 0x55555555, 0x11111111, 0x01010101, 0x00010001, 1}[u.placeBits]
}

// appendTail decodes the index row for a conversation's most recent entries (the tail row), and appends the row's postings to dst.
func appendTail(dst []posting, tail []byte) []posting {
	for u := unpack(tail, tailScope); u.next(); {
		u.postings(func(entry, place int) { dst = append(dst, postingOf(u.term, entry, place)) })
	}
	return dst
}
