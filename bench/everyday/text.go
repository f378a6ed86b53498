package everyday

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"time"
)

const (
	textBytes = 100
	stampTag  = "@@"
)

// stamp is the beginning of a message's text.
type stamp struct {
	conv, sender int           // indexes
	due          time.Duration // since the load began
}

// scanStamp finds the first stamp in b.
func scanStamp(b []byte) (s stamp, ok bool) {
	_, rest, ok := bytes.Cut(b, []byte(stampTag))
	s.conv, rest = cutNumber(rest)
	s.sender, rest = cutNumber(rest)
	micros, _ := cutNumber(rest)
	s.due = time.Duration(micros) * time.Microsecond
	return s, ok
}

// vocabulary makes texts that compress and are indexed roughly like real ones.
type vocabulary []string

func newVocabulary(rnd *rand.Rand) vocabulary {
	const letters = "eeeettaaooiinnsshrdlcumwfgypbvk"
	words := make(vocabulary, 5000)
	for i := range words {
		word := make([]byte, 2+rnd.IntN(7))
		for k := range word {
			word[k] = letters[rnd.IntN(len(letters))]
		}
		words[i] = string(word)
	}
	return words
}

// text returns a message that needs no escaping in JSON or XML. The first words of the vocabulary are the most frequent.
func (v vocabulary) text(rnd *rand.Rand, s stamp) string {
	text := fmt.Appendf(nil, "%s%d.%d.%d", stampTag, s.conv, s.sender, s.due.Microseconds())
	for len(text) < textBytes {
		r := rnd.Float64()
		text = append(append(text, ' '), v[int(r*r*r*float64(len(v)))]...)
	}
	return string(text[:textBytes])
}
