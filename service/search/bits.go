package search

import (
	"encoding/binary"
	"math/bits"
)

// bitWriter appends bits to a byte slice, least significant bit first.
type bitWriter struct {
	out     []byte
	pending uint64 // the bits that follow out
	n       int    // their number, below 64
}

// write appends the n lowest bits of v, where n is below 64.
func (w *bitWriter) write(v uint64, n int) {
	v &= 1<<(n&63) - 1
	w.pending |= v << (w.n & 63)
	if w.n += n; w.n >= 64 {
		w.out = binary.LittleEndian.AppendUint64(w.out, w.pending)
		w.n -= 64
		w.pending = v >> ((n - w.n) & 63)
	}
}

// finish pads the bits with zeros to whole bytes and returns them. They are valid until the next write, which starts anew.
func (w *bitWriter) finish() []byte {
	out := binary.LittleEndian.AppendUint64(w.out, w.pending)[:len(w.out)+(w.n+7)/8]
	*w = bitWriter{out: out[:0]}
	return out
}

// unary appends n zeros and a one.
func (w *bitWriter) unary(n int) {
	for ; n >= 32; n -= 32 {
		w.write(0, 32)
	}
	w.write(1<<n, n+1)
}

// gamma appends a positive number in Elias gamma code.
func (w *bitWriter) gamma(v int) {
	n := bits.Len(uint(v)) - 1
	w.unary(n)
	w.write(uint64(v), n)
}

// bitReader reads the output of a bitWriter. Reading past the end returns zeros.
type bitReader struct {
	in  []byte
	pos int // in bits
}

// peekBits is the minimum number of valid bits that peek returns.
const peekBits = 64 - 7

func (r *bitReader) peek() uint64 {
	at := r.pos >> 3
	if at+8 <= len(r.in) {
		return binary.LittleEndian.Uint64(r.in[at:]) >> (r.pos & 7)
	}
	var v uint64
	for i := len(r.in) - 1; i >= at; i-- {
		v = v<<8 | uint64(r.in[i])
	}
	return v >> (r.pos & 7)
}

func (r *bitReader) ended() bool { return r.pos >= 8*len(r.in) }

// read reads n bits. The value of n must not exceed peekBits.
func (r *bitReader) read(n int) uint64 {
	v := r.peek() & (1<<(n&63) - 1)
	r.pos += n
	return v
}

func (r *bitReader) unary() (n int) {
	for !r.ended() {
		if zeros := bits.TrailingZeros64(r.peek()); zeros < peekBits {
			r.pos += zeros + 1
			return n + zeros
		}
		r.pos, n = r.pos+peekBits, n+peekBits
	}
	return n
}

// gammaBits limits the bit length of a number that is read in Elias gamma code. This length is enough for every word position in an index
// block.
const gammaBits = entryBits + placeBits

// gamma decodes the number in Elias gamma code at the start of v, and returns the number of bits that it occupies.
func gamma(v uint64) (number, size int) {
	n := bits.TrailingZeros64(v|1<<gammaBits) & 31
	return int(1<<n | v>>(n+1)&(1<<n-1)), 2*n + 1
}

// passOnes advances past the next n bits that are set to 1.
func (r *bitReader) passOnes(n int) {
	for n > 0 && !r.ended() {
		v := r.peek() & (1<<peekBits - 1)
		if ones := bits.OnesCount64(v); ones < n {
			r.pos, n = r.pos+peekBits, n-ones
			continue
		}
		for ; n > 1; n-- {
			v &= v - 1
		}
		r.pos += bits.TrailingZeros64(v) + 1
		return
	}
}
