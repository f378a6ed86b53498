package search

import (
	"encoding/binary"
	"math/bits"
)

// A row has sorted postings, packed into bits:
//
//	row    = bytes of terms uvarint ‖ terms ‖ highs
//	terms  = for each: digits shared with the term before, unary ‖ further digits but one, unary ‖ these digits ‖
//	         number of postings, gamma ‖ the low bits of each gap
//	highs  = for each posting of each term: the rest of its gap, unary
//
// The digits of a term are those of digitEnds, without zeros at its end. A slot is a message and a place in it, and a gap the slots
// between two postings. That is the code of Rice in two parts, so that the postings of other words are passed without decoding
// them. A row without bytes may have every word.

// scope is what all terms of a row begin with, and which the row therefore leaves out.
type scope struct {
	first term // the least of them
	bits  int
}

// tailScope is that of a tail, which has terms of all parts.
var tailScope scope

func partScope(part byte) scope { return scope{term(part) << (termBits - partBits), partBits} }

// digitAt gives the digit of a term that has a bit, counted from the highest.
func digitAt(bit int) (digit int) {
	for digitEnds[digit+1] <= bit {
		digit++
	}
	return digit
}

// slotBits gives the bits of a place in the slots of a term with so many postings, and the low bits of their gaps.
// A word that a block has once leaves one message to read without its place. A tail keeps it, since it grows.
func (in scope) slotBits(t term, count int) (place, low int) {
	if count > 1 || t&aloneBit != 0 || in == tailScope {
		place = t.placeBits()
	}
	return place, max(entryBits+place-bits.Len(uint(count)), 0)
}

// packer packs rows, and keeps its memory for the next one.
type packer struct{ terms, highs bitWriter }

// appendRow appends the row of postings that are sorted and differ.
func (p *packer) appendRow(dst []byte, in scope, postings []posting) []byte {
	if len(postings) == 0 {
		return dst
	}
	p.terms, p.highs = bitWriter{out: p.terms.out[:0]}, bitWriter{out: p.highs.out[:0]}
	for before := ^postings[0].term() & (1<<termBits - 1); len(postings) > 0; { // the first one shares nothing
		t, count := postings[0].term(), 1
		for count < len(postings) && postings[count].term() == t {
			count++
		}
		shared := digitAt(termBits - bits.Len64(uint64(t^before)))
		last := digitAt(max(termBits-1-bits.TrailingZeros64(uint64(t)), 0))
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
	dst = binary.AppendUvarint(dst, uint64(len(p.terms.out)))
	return append(append(dst, p.terms.out...), p.highs.out...)
}

// unpacker goes through the terms of a row. Rows have checksums: of other bytes it reads nonsense, but it ends.
type unpacker struct {
	terms, highs   bitReader
	in             scope
	term           term
	count          int // of its postings
	placeBits, low int // see [scope.slotBits]
	passed         int // postings up to those of the term whose highs were not read
}

func unpack(row []byte, in scope) unpacker {
	size, n := binary.Uvarint(row)
	if n <= 0 || size > uint64(len(row)-n) {
		return unpacker{}
	}
	end := n + int(size)
	return unpacker{terms: bitReader{in: row[n:end]}, highs: bitReader{in: row[end:]}, in: in, term: in.first}
}

// next goes to the next term, and reports whether there is one.
func (u *unpacker) next() bool {
	v := u.terms.peek()
	shared := bits.TrailingZeros64(v)
	v >>= (shared + 1) & 63
	last := shared + bits.TrailingZeros64(v)
	if last >= len(digitEnds)-1 { // only zeros are left
		return false
	}
	from, to := max(digitEnds[shared], u.in.bits), digitEnds[last+1]
	digits := term(v>>((last-shared+1)&63)) & (1<<((to-from)&63) - 1)
	u.term = u.term&^(1<<((termBits-from)&63)-1) | digits<<((termBits-to)&63)
	u.terms.pos += last + 2 + to - from
	u.count = u.terms.gamma()
	u.placeBits, u.low = u.in.slotBits(u.term, u.count)
	u.terms.pos += u.count * u.low
	u.passed += u.count
	return true
}

// postings calls fn with those of the term, once at most.
func (u *unpacker) postings(fn func(entry, place int)) {
	u.highs.passOnes(u.passed - u.count)
	u.passed = 0
	lows := bitReader{u.terms.in, u.terms.pos - u.count*u.low}
	for i, slot := 0, -1; i < u.count && !u.highs.ended(); i++ {
		slot += 1 + (u.highs.unary()<<u.low | int(lows.read(u.low)))
		fn(slot>>u.placeBits&(blockEntries-1), slot&(1<<u.placeBits-1))
	}
}

// likeFirst gives the places that the postings of the term do not tell from place 0, a bit for each.
func (u *unpacker) likeFirst() uint32 {
	return [placeBits + 1]uint32{0xffffffff, 0x55555555, 0x11111111, 0x01010101, 0x00010001, 1}[u.placeBits]
}

// appendTail appends the postings of a tail.
func appendTail(dst []posting, tail []byte) []posting {
	for u := unpack(tail, tailScope); u.next(); {
		u.postings(func(entry, place int) { dst = append(dst, postingOf(u.term, entry, place)) })
	}
	return dst
}
