package search

import (
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchquery"
)

func TestZones(t *testing.T) {
	for name, hours := range map[string]int64{"": 24, "+05:30": 24, "Etc/GMT+3": 24, "Europe/Berlin": 23} {
		zone, err := ParseZone(name)
		if err != nil {
			t.Fatal(err)
		}
		got, err := searchquery.Parse("after lunch after:2026-03-29 before:2026-03-30", searchquery.Options{Zone: zone})
		if err != nil || got.BeforeMS-got.AfterMS != hours*time.Hour.Milliseconds() || len(got.Phrases) != 2 {
			t.Errorf("%q: %+v, %v; want two words and a day of %d hours", name, got, err, hours)
		}
	}
	for _, name := range []string{"Local", "localtime", "Europe", "Europe/../UTC", "/UTC", "Mars/Tharsis", "02:00"} {
		if _, err := ParseZone(name); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("%q: %v, want invalid", name, err)
		}
	}
}

func TestExcerptKeepsCharactersWhole(t *testing.T) {
	const astronaut = "👩🏽\u200d🚀"
	side := strings.Repeat(astronaut, 100)
	got, _ := excerpt([]byte(side+" tea "+side), []chat.Span{{From: len(side) + 1, To: len(side) + 4}})
	if rest := strings.ReplaceAll(got, astronaut, ""); rest != "… tea …" {
		t.Errorf("beside whole emoji the excerpt has %+q", rest)
	}
}
