package search

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/content/searchquery"
)

// marked gives the parts of a text that a query matches, nil when it does not.
func marked(t *testing.T, query, text string) (parts []string) {
	t.Helper()
	terms, err := searchquery.Parse(query, searchquery.Options{Zone: time.UTC})
	if err != nil {
		t.Fatalf("%q: %v", query, err)
	}
	m, err := compile(terms)
	if err != nil {
		t.Fatalf("%q: %v", query, err)
	}
	marks, _ := m.Match([]byte("ann"), []byte(text), false)
	for _, s := range marks {
		parts = append(parts, text[s.From:s.To])
	}
	return parts
}

func TestMatch(t *testing.T) {
	for _, c := range []struct {
		query, text string
		want        []string
	}{
		{"kettle", "Kettle, KETTLE!", []string{"Kettle", "KETTLE"}},
		{"cafe lodz", "Łódź has a café", []string{"Łódź", "café"}},
		{"café", "cafe\u0301 and cafe", []string{"cafe\u0301", "cafe"}},
		{"strasse", "Straße", []string{"Straße"}},
		{`"hot water"`, "water, hot water", []string{"hot water"}},
		{"“hot water”", "hot; water", []string{"hot; water"}},
		{"hot water", "water is hot", []string{"water", "hot"}},
		{"ket", "kettle", nil},
		{"喝茶", "我们去喝茶吧", []string{"喝茶"}},
		{"茶喝", "我们去喝茶吧", nil},
		{"がく", "か\u3099くせい", []string{"か\u3099く"}},
		{"ガム", "ｶﾞﾑ", []string{"ｶﾞﾑ"}},
		{"학교", "학교에서", []string{"학교"}},
		{"ABC", "ＡＢＣ", []string{"ＡＢＣ"}},
		{"🎉", "done 🎉🎉", []string{"🎉", "🎉"}},
		{"don't", "I don’t know", []string{"don’t"}},
		{"σοφος", "ΣΟΦΟΣ", []string{"ΣΟΦΟΣ"}},
		{"from:bob kettle", "kettle", nil},
		{"from:Ann kettle", "kettle", []string{"kettle"}},
		{"from:@ann kettle", "kettle", []string{"kettle"}},
		{"3.5", "it is 3.5 m", []string{"3.5"}},
		{"kettle", "**ket**tle *ket*tle", []string{"ket**tle", "ket*tle"}},
		{"3", "2*3 and 2**3", []string{"3", "3"}},
		{"hot water", "**hot** water*", []string{"hot", "water"}},
		{"喝茶", "我们去**喝**茶吧", []string{"喝**茶"}},
		{"한글", "\u1112\u1161\u11ab\u1100\u1173\u11af", []string{"\u1112\u1161\u11ab\u1100\u1173\u11af"}},
		{"👍", "👍🏽 👍", []string{"👍🏽", "👍"}},
		{"👩‍💻", "a 👩‍💻", []string{"👩‍💻"}},
		{"ไทย", "ภาษาไทย", []string{"ไทย"}},
		{"istanbul", "İSTANBUL", []string{"İSTANBUL"}},
		{"STRASSE", "straße", []string{"straße"}},
		{"tieng viet", "Tiếng Việt", []string{"Tiếng", "Việt"}},
		{"ann@example.com", "mail Ann@Example.com.", []string{"Ann@Example.com"}},
		{"https://example.com/a?b=1", "see https://example.com/a?b=1&c=2", []string{"https://example.com/a?b=1"}},
		{"snake_case", "a snake_case name", []string{"snake_case"}},
		{"c++", "C, C# or C++?", []string{"C++"}},
		{"C#", "C, C# or C++?", []string{"C#"}},
		{"c", "C, C# or C++?", []string{"C", "C", "C"}},
		{`"c++ compiler"`, "a C++ compiler, no C compiler", []string{"C++ compiler"}},
		{"1+1", "is 1 + 1", []string{"1 + 1"}},
		{"192.168.0.1", "at 192.168.0.1:80", []string{"192.168.0.1"}},
		{"שלום", "שָׁלוֹם", []string{"שָׁלוֹם"}},
		{"سلام", "سَلَام", []string{"سَلَام"}},
		{"علي", "علی", []string{"علی"}},
	} {
		if got := marked(t, c.query, c.text); !cmp.Equal(got, c.want) {
			t.Errorf("%q finds %q in %q, want %q", c.query, got, c.text, c.want)
		}
	}
}

func TestParse(t *testing.T) {
	day := func(y int, m time.Month, d int) int64 { return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).UnixMilli() }
	got, err := searchquery.Parse(`From:bob tea "hot  water" after:2026-02 before:2026-03-01 from:cas before:2027`, searchquery.Options{Zone: time.UTC})
	want := Terms{Phrases: []string{"tea", "hot  water"}, Senders: []chat.UserID{"bob", "cas"}, AfterMS: day(2026, 2, 1), BeforeMS: day(2026, 3, 1)}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
	for _, text := range []string{"from:", "from: bob", "after:spring", "before:2026-02-30", "before:1", strings.Repeat("x", searchquery.QueryBytesMax+1)} {
		if _, err := searchquery.Parse(text, searchquery.Options{Zone: time.UTC}); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("%.20q: %v", text, err)
		}
	}
	for _, text := range []string{"", "!?", `""`, "before:2026", strings.Repeat("a ", searchquery.WordsMax+1)} {
		terms, err := searchquery.Parse(text, searchquery.Options{Zone: time.UTC})
		if err == nil {
			_, err = compile(terms)
		}
		if chat.CodeOf(err) != chat.Invalid {
			t.Errorf("%.20q: %v", text, err)
		}
	}
}

// indexed reports whether the postings of a text have a phrase.
func indexed(t *testing.T, s *splitter, text string, c *clause) bool {
	t.Helper()
	rows := make(map[byte][]byte)
	err := eachPart(appendWords(nil, 99, s.Split([]byte(text))), func(part byte, postings []posting) error {
		rows[part] = new(packer).appendRow(nil, partScope(part, 1), postings)
		return nil
	})
	var has blockPlaces
	for i, want := range c.terms {
		var next places
		row, ok := rows[want.first.part()]
		next.read(row, partScope(want.first.part(), 1), want.termRange)
		if !ok || err != nil {
			t.Errorf("part %d: %v, %v", want.first.part(), ok, err)
		}
		has.join(&next, c, i)
	}
	return has.terms == len(c.terms) && len(has.matches) == 1 && has.matches[0].entry == 99 && has.matches[0].at != 0
}

// FuzzFind: who searches for a text finds it, whatever it is, and his query reaches other nodes
// as it is.
func FuzzFind(f *testing.F) {
	for _, s := range []string{"the kettle", "喝茶 か\u3099", `a "b c" from:bob before:2026-03-01`, "ｶﾞ\u0301é🎉\u200d", "\xff"} {
		f.Add(s, 3)
	}
	f.Fuzz(func(t *testing.T, text string, before int) {
		if terms, err := searchquery.Parse(text, searchquery.Options{Zone: time.UTC}); err == nil {
			q := Query{Terms: terms, User: "ann", Limit: 7, Behind: Place{TimeMS: 3, Conv: "tea", Seq: 9}}
			q.Phrases = slices.DeleteFunc(q.Phrases, func(p string) bool { return p == "" })
			req, err := q.Request()
			if err != nil {
				t.Fatal(err)
			}
			_, rest, _ := fsm.CutReadHeader(req)
			if got, err := fsm.Read[Query](rest); err != nil || len(q.Phrases)+len(q.Senders) > 0 && !cmp.Equal(got, q) {
				t.Fatalf("%+v becomes %+v: %v", q, got, err)
			}
		}
		m, err := compile(Terms{Phrases: []string{text}})
		if err != nil || !utf8.ValidString(text) {
			return
		}
		long := strings.Repeat("- ", min(max(before, 0), 1000)) + text
		marks, ok := m.Match(nil, []byte(long), false)
		if !ok {
			t.Fatalf("%q is not found in itself", text)
		}
		var s splitter
		for _, c := range m.clauses {
			if !indexed(t, &s, long, c) {
				t.Fatalf("the index does not know %q", text)
			}
		}
		part, marks := excerpt([]byte(long), marks)
		if len(marks) == 0 || !utf8.ValidString(part) {
			t.Fatalf("%q has marks %v", part, marks)
		}
		for _, mark := range marks {
			if mark.From >= mark.To || mark.To > len(part) || !utf8.ValidString(part[mark.From:mark.To]) {
				t.Fatalf("%q has the mark %v", part, mark)
			}
		}
	})
}
