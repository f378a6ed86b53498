package search

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/internal/content/searchquery"
)

func TestMatchPrefixes(t *testing.T) {
	for _, c := range []struct {
		query, text string
		want        []string
	}{
		{"kett", "The Kettle, the kettles, a skettle", []string{"Kettle", "kettles"}},
		{"ke", "kettle", []string{"kettle"}},
		{"kettles", "kettle", nil},
		{"wat kett", "the kettle has water", []string{"kettle", "water"}},
		{"kett wat", "the kettle has water", []string{"kettle", "water"}},
		{"kett tea", "the kettle has water", nil},
		{"k", "kettle", nil},
		{"k", "plan K", []string{"K"}},
		{"k w", "kettle water", nil},
		{"kettle w", "water in the kettle", []string{"water", "kettle"}},
		{`"kett"`, "kettle", nil},
		{`"hot wat`, "water, hot water", []string{"hot water"}},
		{`"ho wat`, "hot water", nil},
		{"ann@exa", "mail ann@example.com", []string{"ann@example"}},
		{"c++", "cpp++ C++", []string{"C++"}},
		{"STRAS", "Straße", []string{"Straße"}},
		{"lod", "Łódź", []string{"Łódź"}},
		{"чай", "Чайник", []string{"Чайник"}},
		{"क्र", "क्रोष्टु", []string{"क्रोष्टु"}},
		{"喝茶", "我们去喝茶吧", []string{"喝茶"}},
		{"internationali", "international, internationalize", []string{"internationalize"}},
		{"4711", "order 47110815", []string{"47110815"}},
	} {
		terms, err := searchquery.Parse(c.query, searchquery.Options{Zone: time.UTC, Prefix: true})
		if err != nil {
			t.Fatalf("%q: %v", c.query, err)
		}
		m, err := compile(terms)
		if err != nil || len(m.clauses) == 0 {
			t.Fatalf("%q asks the index nothing: %v", c.query, err)
		}
		var got []string
		marks, _ := m.Match(nil, []byte(c.text), false)
		for _, s := range marks {
			got = append(got, c.text[s.From:s.To])
		}
		if !cmp.Equal(got, c.want) {
			t.Errorf("%q finds %q in %q, want %q", c.query, got, c.text, c.want)
		}
	}
}

// The index has to tell a rare word from its frequent neighbours, or a search for it would read all their messages.
func TestTermsTellWordsApart(t *testing.T) {
	for prefix, other := range map[string]string{"thet": "they", "the": "th", "kettl": "kettel", "чай": "час", "100047": "10004811"} {
		if all, one := termsBeginning([]byte(prefix)), termOf([]byte(other)); all.first <= one && one <= all.last {
			t.Errorf("the terms of %q include that of %q", prefix, other)
		}
	}
}

// FuzzPrefixes: a word is found by each of its beginnings, and the index knows that.
func FuzzPrefixes(f *testing.F) {
	for _, s := range []string{"internationalization", "Straße чайник", "ab 12 ticket1234567890123456789"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var s splitter
		for end := range text + " " {
			m, err := compile(Terms{Prefixes: []string{text[:end]}})
			if err != nil {
				continue
			}
			if _, ok := m.Match(nil, []byte(text), false); ok && !indexed(t, &s, text, m.clauses[0]) {
				t.Fatalf("the index does not know %q in %q", text[:end], text)
			}
		}
	})
}
