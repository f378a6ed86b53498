package fsm_test

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

func readPage(t *testing.T, path string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// tagRow matches a row of the table of commands in formats.md. Its first cell is a list such as "108–111, 115", and its last a feature level.
var tagRow = regexp.MustCompile(`(?m)^\| ([\d–, ]+) \|.*\|.*\| (\d+) \|$`)

// TestFormatsPageListsTheTags checks that the specification has every command of tags.go with its feature level, and no other.
func TestFormatsPageListsTheTags(t *testing.T) {
	const path = "../docs/internals/formats.md"
	_, section, _ := strings.Cut(readPage(t, path), "| Tag | Subject | Commands | Feature level |\n")
	table, _, _ := strings.Cut(section, "\n\n")
	number := func(text string) int {
		n, err := strconv.Atoi(text)
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		return n
	}
	documented := map[fsm.Tag]fsm.Level{}
	for _, row := range tagRow.FindAllStringSubmatch(table, -1) {
		for tags := range strings.SplitSeq(row[1], ", ") {
			first, last, isRange := strings.Cut(tags, "–")
			if !isRange {
				last = first
			}
			for tag := number(first); tag <= number(last); tag++ {
				documented[fsm.Tag(tag)] = fsm.Level(number(row[2]))
			}
		}
	}
	for tag := range fsm.Tag(1 << 16) {
		if got, want := documented[tag], fsm.LevelOf(tag); got != want && tag != fsm.TagProbe {
			t.Errorf("tag %d has feature level %d in tags.go, but %d in %s (0 means that it is absent)", tag, want, got, path)
		}
	}
}
