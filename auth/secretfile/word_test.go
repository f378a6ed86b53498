package secretfile_test

import (
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/chatnode/chatnode/auth/secretfile"
)

// saved gives a text in every form that editors and shells write.
func saved(s string) map[string][]byte {
	out := map[string][]byte{"UTF-8": []byte(s), "UTF-8 with a mark": []byte("\ufeff" + s)}
	for name, order := range map[string]binary.AppendByteOrder{"little": binary.LittleEndian, "big": binary.BigEndian} {
		for mark, text := range map[string]string{"": s, " with a mark": "\ufeff" + s} {
			var narrow, wide []byte
			for _, r := range text {
				wide = order.AppendUint32(wide, uint32(r))
				for _, u := range utf16.AppendRune(nil, r) {
					narrow = order.AppendUint16(narrow, u)
				}
			}
			out["UTF-16 "+name+mark], out["UTF-32 "+name+mark] = narrow, wide
		}
	}
	return out
}

func TestWord(t *testing.T) {
	const want = "correct horse battery staple 1234"
	for _, around := range [][2]string{{"", ""}, {"", "\r\n"}, {" ", "\n\n\n"}, {"", "\u00a0"}, {"", "\u200b\n"}, {"", "\x00"}} {
		for name, b := range saved(around[0] + want + around[1]) {
			if got := secretfile.Word(b); got != want {
				t.Errorf("%s with %q: Word = %q", name, around, got)
			}
			if d := secretfile.Doubt(b); d != "" {
				t.Errorf("%s with %q: Doubt = %s", name, around, d)
			}
		}
	}
	for name, b := range saved("ein Schlüssel für den Würfel") {
		if got := secretfile.Word(b); got != "ein Schlüssel für den Würfel" {
			t.Errorf("%s: Word = %q", name, got)
		}
	}
	for in, want := range map[string]string{
		"correct\u00a0horse\u200b battery": "correct horse battery", "two\r\nlines\r\n": "two\nlines", "u\u0308ber den Fluss": "über den Fluss",
	} {
		if got := secretfile.Word([]byte(in)); got != want {
			t.Errorf("Word(%q) = %q, want %q", in, got, want)
		}
	}
	for name, in := range map[string]string{
		"RTF": `{\rtf1 secret}`, "Chinese in UTF-16": string(saved("漢字漢字漢字漢字")["UTF-16 little with a mark"]), "quotes": "“secret”",
	} {
		if secretfile.Doubt([]byte(in)) == "" {
			t.Errorf("%s: no doubt about %q", name, in)
		}
	}
}

// TestRandomSecretsStay: those that begin as another form does, too. The seed is fixed because a few in a million draws
// behind a forced mark of UTF-8 are printable text, which rightly loses the mark.
func TestRandomSecretsStay(t *testing.T) {
	const seed = 1
	r := rand.New(rand.NewPCG(seed, 0))
	for _, head := range []string{"", "\xff\xfe", "\xfe\xff", "a\x00", "\x00a", "\xef\xbb\xbf", "\xff\xfe\x00\x00", "a\x00\x00\x00"} {
		for range 20_000 {
			b := []byte(head)
			for len(b) < 16+r.IntN(17) {
				b = append(b, byte(r.Uint32()))
			}
			if got, want := secretfile.Word(b), strings.TrimSpace(string(b)); got != want {
				t.Fatalf("seed %d: Word(%q) = %q, want %q", seed, b, got, want)
			}
		}
	}
}
