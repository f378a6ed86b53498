package search

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/content/searchquery"
)

// FuzzOperators checks that a query reaches other nodes unchanged, and that its index lookups never rule out a message that matches.
func FuzzOperators(f *testing.F) {
	f.Add(`pull-requests -"hot water" in:"Tea time" from:me -has:file`, "a pull request", true)
	f.Add("has:link Häuser luces", "Haus luz www.example.org", false)
	f.Add("سيارة -\xff", "والسيارات", true)
	f.Fuzz(func(t *testing.T, query, text string, prefix bool) {
		terms, err := searchquery.Parse(query, searchquery.Options{Zone: time.UTC, Prefix: prefix, Self: "ann", Languages: "ar,de,en,es"})
		var m *matcher
		if err == nil {
			m, err = compile(terms)
		}
		if err != nil {
			if reason, _ := chat.ReasonOf(err); reason == "" {
				t.Fatalf("an error without a reason: %v", err)
			}
			return
		}
		got, err := fsm.Read[Query](fsm.Write(nil, Query{Terms: terms}))
		if err != nil || !cmp.Equal(got.Conditions, terms.Conditions) || !cmp.Equal(got.Languages, terms.Languages) || got.Self != "ann" {
			t.Fatalf("%+v becomes %+v: %v", terms, got, err)
		}
		marks, ok := m.Match([]byte("ann"), []byte(text), false)
		if !ok {
			return
		}
		excerpt([]byte(text), marks)
		var indexed summary
		for _, p := range appendPostings(nil, 0, &reads.Text{Sender: []byte("ann"), Text: []byte(text)}, new(splitter)) {
			indexed.terms = append(indexed.terms, p.term().upper())
		}
		slices.Sort(indexed.terms)
		if slices.ContainsFunc(m.clauses, indexed.lacks) {
			t.Fatalf("the index hides %q from %q", text, query)
		}
	})
}
