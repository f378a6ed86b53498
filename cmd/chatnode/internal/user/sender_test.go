package user

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// TestLinesHaveIDsOfTheirOwn: each another, and the same from the same beginning; also where
// the count carries over.
func TestLinesHaveIDsOfTheirOwn(t *testing.T) {
	s := sender{m: client.Message{ID: client.NewID()}, first: 1}
	for i := 8; i < 16; i++ {
		s.m.ID[i] |= 0x3f
	}
	seen := make(map[string]int)
	for line := 1; line <= 1000; line++ {
		id := s.id(line)
		if before, ok := seen[id.String()]; ok || id[6]>>4 != 7 || id[8]>>6 != 2 {
			t.Fatalf("line %d has the id %s, which line %d has or which is no UUIDv7", line, id, before)
		}
		seen[id.String()] = line
	}
	if s.id(1) != s.m.ID {
		t.Errorf("the first line has the id %s, want the given %s", s.id(1), s.m.ID)
	}
}

func TestSeqsArePrintedInTheOrderOfTheLines(t *testing.T) {
	var out bytes.Buffer
	s := sender{app: &app{App: &cli.App{Stdout: &out}}}
	first, failed, last := s.expect(), s.expect(), s.expect()
	err := errors.Join(s.report(last, 8), s.report(first, 7), s.report(failed, 0))
	if got, want := out.String(), "7\n8\n"; err != nil || got != want {
		t.Errorf("printed %q, %v; want %q", got, err, want)
	}
}

func TestLineEndings(t *testing.T) {
	for input, want := range map[string][]string{
		"a\nb\n": {"a", "b"}, "a\r\nb": {"a", "b"}, "a\rb\r": {"a", "b"}, "1%\r2%\n3%\r4%": {"1%\r2%", "3%\r4%"},
	} {
		var got []string
		for lines := newLines(strings.NewReader(input)); lines.Scan(); {
			got = append(got, lines.Text())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q has the lines %q, want %q", input, got, want)
		}
	}
}
