package markdown

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"unicode/utf8"
)

const stepsPerByteMax = 2 * openersMax

type vectors struct {
	Formatted             map[string]string
	Literal, Pathological []string
}

func load(tb testing.TB) (v vectors) {
	tb.Helper()
	data, err := os.ReadFile("testdata/inline.json")
	if err != nil {
		tb.Fatal(err)
	}
	if err := json.Unmarshal(data, &v); err != nil {
		tb.Fatal(err)
	}
	return v
}

// outline writes each span as kind⟨content⟩. It panics unless the spans are ordered, and disjoint or nested.
func outline(text string) string {
	var out strings.Builder
	spans := Parse(text)
	var write func(at, end int)
	write = func(at, end int) {
		for len(spans) > 0 && spans[0].From < end {
			s := spans[0]
			spans = spans[1:]
			out.WriteString(text[at:s.From] + string(s.Kind) + "⟨")
			write(s.Start, s.End)
			out.WriteString("⟩")
			at = s.To
		}
		out.WriteString(text[at:end])
	}
	write(0, len(text))
	return out.String()
}

func TestVectors(t *testing.T) {
	v := load(t)
	for _, text := range v.Literal {
		v.Formatted[text] = text
	}
	for text, want := range v.Formatted {
		if got := outline(text); got != want {
			t.Errorf("%q is parsed as %q, want %q", text, got, want)
		}
	}
}

func checkWork(t *testing.T, text string) {
	t.Helper()
	var p parser
	p.parse(text)
	if p.steps > stepsPerByteMax*len(text) {
		t.Errorf("%.40q takes %d steps for %d bytes", text, p.steps, len(text))
	}
}

func TestLinearWork(t *testing.T) {
	for _, unit := range load(t).Pathological {
		checkWork(t, strings.Repeat(unit, 10_000)+strings.Repeat(" b*", 10_000))
	}
}

func TestNestingIsBounded(t *testing.T) {
	if depth := len(Parse(strings.Repeat("*a ", 1000) + strings.Repeat("b* ", 1000))); depth != openersMax {
		t.Errorf("got %d levels, want %d", depth, openersMax)
	}
}

func TestPlain(t *testing.T) {
	const text = "## Tea\n_@bob_ ~~**5**~~ a\u200b_b_\u200bc [d](https://example.org) 2*3\n```md\n## **e**\n```"
	if got, want := Plain(text), "Tea\n@bob ~~5~~ abc d 2*3\n## **e**"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzParse(f *testing.F) {
	for text := range load(f).Formatted {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got := outline(text); utf8.ValidString(text) && !utf8.ValidString(got) {
			t.Errorf("a span of %q splits a character: %q", text, got)
		}
		checkWork(t, strings.Repeat(text, 1+2000/(len(text)+1)))
	})
}
