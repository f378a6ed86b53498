package searchtext_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// The TypeScript SDK runs the same vectors.
func TestVectors(t *testing.T) {
	var vectors struct {
		Fold       [][2]string
		Searchable []struct {
			Body, Want  string
			Attachments []chat.Attachment
			Preview     *chat.LinkPreview
		}
	}
	data, err := os.ReadFile("../../../client/testdata/search.json")
	if err == nil {
		err = json.Unmarshal(data, &vectors)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range vectors.Fold {
		if got := searchtext.Fold(v[0]); got != v[1] {
			t.Errorf("Fold(%q) = %q, want %q", v[0], got, v[1])
		}
	}
	for _, v := range vectors.Searchable {
		if got := string(searchtext.Of([]byte(v.Body), v.Attachments, v.Preview)); got != v.Want {
			t.Errorf("Of(%q) = %q, want %q", v.Body, got, v.Want)
		}
	}
}
