package humanize_test

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"

	"github.com/chatnode/chatnode/internal/ops/humanize"
)

func TestPrintable(t *testing.T) {
	for in, want := range map[string]string{
		"a\tb\nc":                "a\tb\nc",
		"\x1b[31mred\r":          "␛[31mred␍",
		"bell\a\x7f":             "bell␇\ufffd",
		"c1\u009b raw\x9b\u2028": "c1\ufffd raw\ufffd\ufffd",
		"你好 👩🏽\u200d🚀 שלום\u200f":        "你好 👩🏽\u200d🚀 שלום\u200f",
		"\u202egnp.exe\u202c":            "\ufffdgnp.exe",
		"\u202a+1 555\u202c \u2067rest":  "+1 555 rest",
		"\u2068שלום\u2069 17":            "\u2068שלום\u2069 17",
		"\u2068a\nb\u2069 \u2068a\u202e": "a\nb a\ufffd",
	} {
		if got := humanize.Printable(in); got != want {
			t.Errorf("Printable(%+q) = %+q, want %+q", in, got, want)
		}
	}
}

// FuzzEscape checks that escaped JSON has no control characters and still encodes the same value.
func FuzzEscape(f *testing.F) {
	f.Add("\x1b\x7f\\\u009b\u202e\u2066\u2068a\u2069")
	f.Fuzz(func(t *testing.T, text string) {
		text = strings.ToValidUTF8(text, "")
		encoded, _ := json.Marshal(text)
		escaped := humanize.Escape(string(encoded))
		var got string
		if err := json.Unmarshal([]byte(escaped), &got); err != nil || got != text {
			t.Errorf("%+q is decoded as %+q, %v", text, got, err)
		}
		if strings.ContainsFunc(escaped, unicode.IsControl) || strings.ContainsAny(escaped, "\u202a\u202b\u202d\u202e\u2066\u2067") {
			t.Errorf("%+q is escaped as %+q", text, escaped)
		}
	})
}
