package searchquery_test

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchquery"
)

// vector is a search by ann. By default, bob wrote the message in team-7, whose title is "Tea time".
type vector struct {
	Query, Languages, Body, Sender string
	Conv                           chat.ConvID
	Prefix, File                   bool
	Want                           string // the body with its highlights in braces, "no match", or the reason of an error
}

func (v vector) run() string {
	var m *searchquery.Matcher
	terms, err := searchquery.Parse(v.Query, searchquery.Options{Zone: time.UTC, Prefix: v.Prefix, Self: "ann", Languages: v.Languages})
	if err == nil {
		m, err = terms.Compile()
	}
	if err != nil {
		reason, _ := chat.ReasonOf(err)
		return string(reason)
	}
	marks, ok := m.Match([]byte(cmp.Or(v.Sender, "bob")), []byte(v.Body), v.File)
	if !ok || !m.Covers(cmp.Or(v.Conv, "team-7"), "Tea time") {
		return "no match"
	}
	text := v.Body
	for _, s := range slices.Backward(marks) {
		text = text[:s.From] + "{" + text[s.From:s.To] + "}" + text[s.To:]
	}
	return text
}

func TestVectorsSharedWithTypeScript(t *testing.T) {
	var vectors struct {
		Queries []vector
		Forms   map[string][][]string // by language, groups of words that find each other
	}
	data, err := os.ReadFile("../../../client/testdata/search.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &vectors); err != nil || len(vectors.Queries) == 0 {
		t.Fatalf("no vectors: %v", err)
	}
	for language, groups := range vectors.Forms {
		for _, group := range groups {
			for _, query := range group {
				for _, body := range group {
					vectors.Queries = append(vectors.Queries, vector{Query: query, Languages: language, Body: body, Want: "{" + body + "}"})
				}
			}
		}
	}
	for _, v := range vectors.Queries {
		if got := v.run(); got != v.Want {
			t.Errorf("%+v: got %q", v, got)
		}
	}
}
