package bench

import (
	"fmt"
	"strings"
	"testing"
)

func TestCutTexts(t *testing.T) {
	const tooShort = "the text is enough for 2 messages of 5 characters, but not for 3: use more text or fewer messages"
	for text, want := range map[string]string{
		"one two three four":                      `["one t" "wo th" "ree f"] <nil>`,
		"\ufeff  one\r\n\r\ntwo\t\x02 three four": `["one t" "wo th" "ree f"] <nil>`,
		"чайник 我们去喝茶 kettle":                     `["чайни" "к 我们去" "喝茶 ke"] <nil>`,
		"one two three":                           `["one t" "wo th"] ` + tooShort,
		"caf\xe9 au lait, please":                 `[] invalid UTF-8 at byte 3`,
		"o\x00n\x00e\x00":                         `[] invalid UTF-8 at byte 1`,
	} {
		texts, err := cutTexts(strings.NewReader(text), 3, 5)
		if got := fmt.Sprintf("%q %v", texts, err); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}
