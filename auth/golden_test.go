package auth

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
)

const goldenWord = "0123456789abcdef"

// widen puts padding around each byte of an ASCII text, which yields UTF-16 or UTF-32.
func widen(text, before, after string) string {
	return before + strings.Join(strings.Split(text, ""), after+before) + after
}

// Stored API keys and encrypted values depend on the key that a secret file yields. These are the keys of release 0.9.0: never edit them.
func TestGoldenSigningKeys(t *testing.T) {
	const word = goldenWord
	little, big := widen(word, "", "\x00"), widen(word, "\x00", "")
	for _, c := range []struct{ name, file, want string }{
		{"plain", word, word},
		{"whitespace", " \t" + word + "\r\n\r\n", word},
		{"invisible ends", "\u200b" + word + "\u00a0\x00", word},
		{"no-break space", word + "\u00a0x", word + " x"},
		{"soft hyphen", word + "\u00adx", word + "x"},
		{"decomposed letter", word + "u\u0308", word + "\u00fc"},
		{"two lines", word + "\r\nx\r\n", word + "\nx"},
		{"curly quotes", "“" + word + "”", "“" + word + "”"},
		{"Latin-1", word + "\xfc\r\n", word + "\xfc"},
		{"control character", word + "\x01x\u00a0y\n", word + "\x01x\u00a0y"},
		{"UTF-8 with a BOM", "\ufeff" + word + "\r\n", "\ufeff" + word},
		{"UTF-8 with a BOM and a space", "\ufeff " + word, word},
		{"UTF-16LE with a BOM", "\xff\xfe" + little + "\r\x00\n\x00", "\xff\xfe" + little + "\r\x00\n\x00"},
		{"UTF-16LE with a BOM and a space", "\xff\xfe" + little + " \x00", word},
		{"UTF-16BE with a BOM", "\xfe\xff" + big, word},
		{"UTF-16LE", little, word},
		{"UTF-16BE", big, word},
		{"UTF-32LE with a BOM", "\xff\xfe\x00\x00" + widen(word, "", "\x00\x00\x00"), word},
		{"UTF-32BE", widen(word, "\x00\x00\x00", ""), word},
		{"Cyrillic in UTF-16 with a BOM", "\xfe\xff" + big + "\x04\x34", word + "д"},
		{"Cyrillic in UTF-16", big + "\x04\x34", big + "\x04\x34"},
		{"Chinese in UTF-16 with a BOM", "\xfe\xff" + big + "\x6f\x22", "\xfe\xff" + big + "\x6f\x22"},
		{"truncated UTF-16", "\xff\xfe" + little + "x", "\xff\xfe" + little + "x"},
		{"too short", word[1:], ""},
		{"long enough only with its line ending", word[1:] + "\n", word[1:] + "\n"},
	} {
		if got := string(Key([]byte(c.file))); got != c.want {
			t.Errorf("%s: Key = %q, want %q", c.name, got, c.want)
		}
	}
}

// The digest covers all accepted keys, in their order, for each combination of a beginning, an encoding and two endings.
func TestGoldenAcceptedKeys(t *testing.T) {
	marks := []string{"", "\ufeff", "\xff\xfe", "\xfe\xff", "\xff\xfe\x00\x00", "\x00\x00\xfe\xff"}
	pieces := slices.Concat(marks, []string{
		" ", "\n", "\r", "\x00", "\n\x00", "\x00\n", "\r\x00\n\x00", "\u00a0", "\u200b",
		"u\u0308", "\xfc", "\xfc\x00", "\x04\x04", "\x6f\x6f", "\xd8\xd8", "\xfd\xff",
	})
	digest := sha256.New()
	for _, pad := range [][2]string{{"", ""}, {"", "\x00"}, {"\x00", ""}, {"", "\x00\x00\x00"}, {"\x00\x00\x00", ""}} {
		for _, text := range []string{"", "short", goldenWord} {
			for _, start := range pieces {
				for _, end := range pieces {
					for _, last := range pieces {
						fmt.Fprintf(digest, "%x\n", keys([]byte(start+widen(text, pad[0], pad[1])+end+last)))
					}
				}
			}
		}
	}
	if got, want := fmt.Sprintf("%x", digest.Sum(nil)), "8198511f030472b67e112150cecb1d13dbc030b481788f3ec88b010598538cb3"; got != want {
		t.Errorf("the digest of the keys is %s, want %s", got, want)
	}
}
