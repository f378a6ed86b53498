package search

import (
	"iter"
	"slices"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
)

// term is what the index knows of a word. It is built from the word's start on, so that all words with the same
// beginning are one range of terms, and a beginning needs no postings of its own:
//
//	hash of letters 1 and 2 ‖ whether letter 1 is a word of its own ‖ letters 3, 4, 5, 6 ‖ hash of a longer word
//
// Each of these parts but the second begins a digit. A shorter word has zeros in the digits that it lacks, which take no room in
// a row. A single character that is a word of its own has a hash in place of letters 3 and 4: there are thousands of these.
type term uint64

const (
	termBits = 37
	headBits = 15 // for the first two letters

	aloneBit term = 1 << (termBits - headBits)
	hashBits      = 4
)

// digitEnds are the bits of a term before each digit, and all. Five bits tell all letters of most alphabets apart, and four all
// decimal digits.
var digitEnds = [...]int{0, headBits, 20, 25, 29, termBits - hashBits, termBits}

// spelled is how many letters a term spells.
const spelled = 6

// placeBits is how many bits of a place the postings of a term have.
func (t term) placeBits() int {
	if t&aloneBit != 0 {
		return placeBits
	}
	return wordPlaceBits
}

// termRange is the terms from first to last. They all have the same head.
type termRange struct{ first, last term }

func only(t term) termRange { return termRange{t, t} }

// termOf gives the term of the folded letters of a word.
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

// hashed gives a term of three digits that are a hash.
func hashed(b []byte) term {
	return term(xxhash.Sum64(b)) >> (64 - digitEnds[3]) << (termBits - digitEnds[3])
}

// digitOf gives a digit that is not 0.
func digitOf(v uint64, bits int) term { return term(v%(1<<bits-1) + 1) }

// termsBeginning gives the terms of all words that begin with two or more letters.
func termsBeginning(letters []byte) termRange {
	t, free, _ := spell(letters)
	return termRange{t, t | (1<<free - 1)}
}

// spell sets the bits of a term that the first letters decide. free is how many bits are left below these, and rest the letters
// that found no room.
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
	if alone(rune(first)) {
		t |= aloneBit
	}
	for digit := 1; digit < spelled-1 && len(letters) > 0; digit++ {
		free = termBits - digitEnds[digit+1]
		t |= digitOf(take(), digitEnds[digit+1]-digitEnds[digit]) << free
	}
	return t, free, letters
}

// piecesMax bounds the terms of one word.
const piecesMax = 3

// pieces yields what is indexed of a word. Ids and numbers often differ only far from their start, so for a word with a digit
// what follows the letters of one term is indexed as one more word at the same place.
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

// senderOf gives the term of a sender, whose name people write with capitals or without.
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
