package mcpserver

import "testing"

func TestRevealKeepsEmojiAndScripts(t *testing.T) {
	for _, text := range append([]string{
		"two\r\nlines\tand\u00a0spaces", "👩🏽\u200d❤\ufe0f\u200d💋\u200d👨🏿", "🏳\ufe0f\u200d🌈", "🏴\u200d☠\ufe0f", "1\ufe0f\u20e3", "‼\ufe0f ©\ufe0f ↔\ufe0e", "🇩🇪",
		"می\u200cخواهم", "ශ්\u200dරී", "രാമന്\u200d", "ภาษา\u200bไทย", "ᠠ\u180bᠠ\u180eᠠ", "葛\U000e0100城", "שלום!\u200f", "\u0600١٢", "Tee\u00adkanne",
		"ket\u200b**tle**",
	}, taggedFlags...) {
		if got := reveal(text); got != text {
			t.Errorf("%+q becomes %+q", text, got)
		}
	}
}

func TestRevealShowsHiddenCharacters(t *testing.T) {
	for text, want := range map[string]string{
		"hi\U000e0067\U000e006f":            "hi[U+E0067][U+E006F]",
		"🏴\U000e0067\U000e006f\U000e007f":   "🏴[U+E0067][U+E006F][U+E007F]",
		taggedFlags[0] + "\U000e0067":       taggedFlags[0] + "[U+E0067]",
		"😀\ufe0f\ufe0f\ufe01\U000e0157":     "😀\ufe0f[U+FE0F][U+FE01][U+E0157]",
		"葛\U000e0100\U000e0101":             "葛\U000e0100[U+E0101]",
		"a\u200bb\u200cc\u200dd\u200ee":     "a[U+200B]b[U+200C]c[U+200D]d[U+200E]e",
		"می\u200c\u200d\u200c.":             "می[U+200C][U+200D][U+200C].",
		"\u202eevil\u202c \u2062\u3164\x1b": "[U+202E]evil[U+202C] [U+2062][U+3164][U+001B]",
	} {
		if got := reveal(text); got != want || reveal(got) != got {
			t.Errorf("%+q becomes %+q and then %+q, want %+q", text, got, reveal(got), want)
		}
	}
}
