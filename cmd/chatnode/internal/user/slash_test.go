package user

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func TestCutPath(t *testing.T) {
	a := &app{App: &cli.App{Environ: []string{"HOME=/home/ann"}}}
	for line, want := range map[string][2]string{
		`pot.jpg  the pot`: {"pot.jpg", "the pot"}, `"a pot.jpg" x`: {"a pot.jpg", "x"}, `a\ pot.jpg`: {"a pot.jpg", ""},
		`~/pot.jpg`:            {"/home/ann/pot.jpg", ""},
		`'ann'\''s pot.jpg' x`: {"ann's pot.jpg", "x"}, `ann's.jpg it's new`: {"ann's.jpg", "it's new"},
	} {
		if path, rest := a.cutPath(line); [2]string{path, rest} != want {
			t.Errorf("%s: got %q and %q, want %q", line, path, rest, want)
		}
	}
}

func TestSlashHelpFitsOnSmallScreen(t *testing.T) {
	const columns, lines = 47, 20 // the message pane on an 80x24 terminal
	topics := []string{""}
	for _, topic := range slashTopics {
		topics = append(topics, topic.name)
	}
	for _, topic := range topics {
		text, err := slashHelp(topic)
		if err != nil || strings.Count(text, "\n") >= lines || !strings.Contains(slashOverview, topic) {
			t.Errorf("/help %s must be listed in the overview and have at most %d lines: %v\n%s", topic, lines, err, text)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if ansi.StringWidth(line) > columns {
				t.Errorf("/help %s: %q is wider than %d columns", topic, line, columns)
			}
		}
	}
	if _, err := slashHelp("tea"); err == nil {
		t.Error("/help accepted an unknown topic")
	}
}
