// Package manual gives tests the code blocks of the manual, so that they run what a page shows instead of a copy of it.
package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// CodeBlock matches a fenced code block. Its groups are the language and the code.
var CodeBlock = regexp.MustCompile("(?ms)^ *```(\\w*)[^\n]*\n(.*?)^ *```$")

// Section returns the text between a heading, such as "## Backups", and the next heading of any level.
func Section(tb testing.TB, path, heading string) string {
	tb.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		tb.Fatal(err)
	}
	_, section, found := strings.Cut(string(page), "\n"+heading+"\n")
	if !found {
		tb.Fatalf("%s has no heading %q", path, heading)
	}
	section, _, _ = strings.Cut(section, "\n##")
	return section
}

// Blocks returns the code blocks of a [Section]. It fails unless there are as many as the test expects, so that no new step goes untested.
func Blocks(tb testing.TB, path, heading string, want int) (blocks []string) {
	tb.Helper()
	for _, match := range CodeBlock.FindAllStringSubmatch(Section(tb, path, heading), -1) {
		blocks = append(blocks, match[2])
	}
	if len(blocks) != want {
		tb.Fatalf("%q in %s has %d code blocks, but this test runs %d", heading, path, len(blocks), want)
	}
	return blocks
}
