package emoji_test

import (
	"cmp"
	"encoding/json"
	"os"
	"testing"

	"github.com/chatnode/chatnode/internal/content/emoji"
)

func TestExpand(t *testing.T) {
	var cases map[string]string // "" for a text that stays as it is
	b, err := os.ReadFile("testdata/names.json")
	if err := cmp.Or(err, json.Unmarshal(b, &cases)); err != nil {
		t.Fatal(err)
	}
	for text, want := range cases {
		if got := emoji.Expand(text); got != cmp.Or(want, text) {
			t.Errorf("Expand(%q) = %q, want %q", text, got, cmp.Or(want, text))
		}
	}
}
