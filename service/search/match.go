package search

import (
	"slices"
	"unicode/utf8"

	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// Terms are the conditions that a message must satisfy to be a hit.
type Terms = searchquery.Terms

// The index and the matcher must split texts in the same way.
type (
	word     = searchtext.Word
	splitter = searchtext.Splitter
)

// matcher is a query with its index lookups. Every hit satisfies all clauses. Negated conditions have none, because the index has false
// positives.
type matcher struct {
	*searchquery.Matcher
	clauses []*clause // the conditions that are looked up in the index
	terms   int       // total number of terms in all clauses
}

// clause is a part of a query in the form that the index can evaluate.
type clause struct {
	terms []placed // the words of a phrase, or alternatives
	any   bool     // true for senders and word forms, of which any one must match
	found int      // number of messages that matched so far
}

// placed is an index term (a numeric word code) that is part of a query clause.
type placed struct {
	termRange
	place int // position in the phrase
	found int // number of blocks that contained the term so far
}

// compile returns a matcher for the terms. It rejects a query that is empty or too large.
func compile(t Terms) (*matcher, error) {
	compiled, err := t.Compile()
	if err != nil {
		return nil, err
	}
	m := &matcher{Matcher: compiled}
	for _, phrase := range m.Required {
		m.addPhrase(phrase)
	}
	for _, c := range t.Conditions {
		switch c {
		case searchquery.Condition{Kind: searchquery.HasFile}:
			m.add(&clause{terms: []placed{{termRange: only(fileTerm)}}})
		case searchquery.Condition{Kind: searchquery.HasLink}:
			m.add(&clause{terms: []placed{{termRange: only(linkTerm)}}})
		}
	}
	senders := &clause{any: true}
	for _, u := range t.Senders {
		senders.terms = append(senders.terms, placed{termRange: only(senderOf(u))})
	}
	m.add(senders)
	return m, nil
}

func (m *matcher) add(c *clause) {
	if len(c.terms) > 0 {
		m.clauses = append(m.clauses, c)
		m.terms += len(c.terms)
	}
}

func (m *matcher) addPhrase(phrase []searchquery.Sought) {
	c := new(clause)
	for i, s := range phrase {
		if len(s.Forms) > 0 {
			m.add(anyForm(s))
			continue
		}
		for piece := range pieces(s.Letters) {
			if !s.Prefix {
				c.terms = append(c.terms, placed{termRange: only(termOf(piece)), place: i})
			} else if utf8.RuneCount(piece) > 1 {
				c.terms = append(c.terms, placed{termRange: termsBeginning(piece), place: i})
			}
		}
	}
	m.add(c)
}

// anyForm returns the clause for a word that has other forms. Such a word has at least two letters. Forms that share their first four
// letters are looked up as one range, because each lookup reads the index rows again.
func anyForm(s searchquery.Sought) *clause {
	c := &clause{any: true, terms: []placed{{termRange: only(termOf(s.Letters))}}}
	if s.Prefix {
		c.terms[0].termRange = termsBeginning(s.Letters)
	}
	tailBits := termBits - digitEnds[3]
	for _, form := range s.Forms {
		t := termOf([]byte(form))
		if c.terms[0].first <= t && t <= c.terms[0].last {
			continue
		}
		i := slices.IndexFunc(c.terms, func(p placed) bool { return p.first>>tailBits == t>>tailBits })
		if i < 0 {
			c.terms = append(c.terms, placed{termRange: only(t)})
		} else {
			c.terms[i].termRange = termRange{min(c.terms[i].first, t), max(c.terms[i].last, t)}
		}
	}
	return c
}
