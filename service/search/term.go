package search

import (
	"iter"
	"slices"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// term is the index's representation of a word. It is built from the start of the word, so that all words with the same prefix
// form one range of terms and prefixes need no postings of their own:
//
//	hash of letters 1 and 2 ‖ whether letter 1 is a word by itself ‖ letters 3, 4, 5, 6 ‖ hash of a longer word
//
// Each part of the layout above, except the second, starts a bit field, which this package calls a digit. A short word has zeros in the
// fields for its missing letters, and those fields take no space in an index row. A single character that is a word by itself, as in
// Chinese, has a hash instead of letters 3 and 4, because there are thousands of such characters.
type term uint64

const (
	termBits = 37
	headBits = 15 // bits for the first two letters

	aloneBit term = 1 << (termBits - headBits)
	hashBits      = 4
)

// digitEnds holds the offset of each bit field (digit) in an index term, followed by the term's total size in bits. A field of five bits
// distinguishes all letters of most alphabets, and a field of four bits distinguishes the numerals 0 to 9.
var digitEnds = [...]int{0, headBits, 20, 25, 29, termBits - hashBits, termBits}

// spelled is the number of leading letters of a word that its index term (numeric word code) encodes.
const spelled = 6

// placeBits returns how many bits the index uses to store a word's position within a message, for this term.
func (t term) placeBits() int {
	if t&aloneBit != 0 {
		return placeBits
	}
	return wordPlaceBits
}

// termRange is the inclusive range of terms from `first` to `last`. All terms in the range share their first headBits bits.
type termRange struct{ first, last term }

func only(t term) termRange { return termRange{t, t} }

// termOf returns the index term (the numeric word code) for the normalized letters of a word.
func termOf(letters []byte) term {
	t, _, rest := spell(letters)
	switch {
	case len(rest) > 0:
		return t | digitOf(xxhash.Sum64(letters), hashBits)
	case t&aloneBit != 0 && utf8.RuneCount(letters) == 1:
		return t | hashed(letters)&(aloneBit-1)
	}
	return t
}

// hashed returns an index term whose first three bit fields hold a hash of b.
func hashed(b []byte) term {
	return term(xxhash.Sum64(b)) >> (64 - digitEnds[3]) << (termBits - digitEnds[3])
}

// digitOf maps v to a nonzero value that fits in a bit field of the given width.
func digitOf(v uint64, bits int) term { return term(v%(1<<bits-1) + 1) }

// termsBeginning returns the range of index terms (numeric word codes) for all words that begin with the given prefix. The prefix must have
// two or more letters.
func termsBeginning(letters []byte) termRange {
	t, free, _ := spell(letters)
	return termRange{t, t | (1<<free - 1)}
}

// spell encodes the first letters of a word into the high bits of an index term. It also returns the number of low bits that remain unset,
// and the letters that did not fit.
func spell(letters []byte) (t term, free int, rest []byte) {
	take := func() uint64 {
		r, size := utf8.DecodeRune(letters)
		letters = letters[size:]
		return uint64(r)
	}
	const golden = 0x9e3779b97f4a7c15
	first := take()
	head := (first*golden>>32 ^ take()) * golden
	free = termBits - headBits
	t = term(head>>(64-headBits)) << free &^ aloneBit
	if searchtext.Alone(rune(first)) {
		t |= aloneBit
	}
	for digit := 1; digit < spelled-1 && len(letters) > 0; digit++ {
		free = termBits - digitEnds[digit+1]
		t |= digitOf(take(), digitEnds[digit+1]-digitEnds[digit]) << free
	}
	return t, free, letters
}

// piecesMax is the maximum number of pieces into which a long word is split for indexing.
const piecesMax = 3

// pieces yields the parts of a word that are indexed. IDs and numbers often differ only near their end. For a word that contains
// a digit, the letters beyond one term are therefore indexed as a further word at the same position.
func pieces(letters []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		if !yield(letters) || len(letters) <= spelled || !slices.ContainsFunc(letters, func(c byte) bool { return '0' <= c && c <= '9' }) {
			return
		}
		for range piecesMax - 1 {
			for range spelled {
				_, size := utf8.DecodeRune(letters)
				letters = letters[size:]
			}
			if len(letters) == 0 || !yield(letters) {
				return
			}
		}
	}
}

// senderOf returns the term for a sender. It ignores the case of the user ID.
func senderOf[T ~string | ~[]byte](user T) term {
	name := make([]byte, 0, chat.UserIDBytesMax)
	for _, c := range []byte(user) {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		name = append(name, c)
	}
	return hashed(name) &^ aloneBit
}

// The terms of the messages that has:file and has:link find. No user ID has a space.
var fileTerm, linkTerm = senderOf("has file"), senderOf("has link")
