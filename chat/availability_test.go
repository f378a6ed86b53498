package chat_test

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/chatnode/chatnode/chat"
)

func TestQuietHours(t *testing.T) {
	saturday := func(start, end string) chat.DoNotDisturb {
		return chat.DoNotDisturb{Schedule: &chat.QuietHours{Zone: "Europe/Berlin", Days: []time.Weekday{time.Saturday}, Start: start, End: end}}
	}
	for _, tt := range []struct {
		name        string
		pause       chat.DoNotDisturb
		first, last string // the first and the last minute of the pause
	}{
		{"afternoon", saturday("12:00", "13:30"), "2026-01-10T11:00:00Z", "2026-01-10T12:29:00Z"},
		{"overnight", saturday("22:00", "07:00"), "2026-01-10T21:00:00Z", "2026-01-11T05:59:00Z"},
		{"whole day", saturday("00:00", "00:00"), "2026-01-09T23:00:00Z", "2026-01-10T22:59:00Z"},
		{"daylight saving time starts", saturday("22:00", "07:00"), "2026-03-28T21:00:00Z", "2026-03-29T04:59:00Z"},
		{"daylight saving time ends", saturday("22:00", "07:00"), "2026-10-24T20:00:00Z", "2026-10-25T05:59:00Z"},
		{"the end is skipped", saturday("22:00", "02:30"), "2026-03-28T21:00:00Z", "2026-03-29T00:59:00Z"},
	} {
		first, _ := time.Parse(time.RFC3339, tt.first)
		last, _ := time.Parse(time.RFC3339, tt.last)
		if err := tt.pause.Validate(); err != nil {
			t.Errorf("%s: %v", tt.name, err)
		}
		for at := first.Add(-48 * time.Hour); at.Before(last.Add(48 * time.Hour)); at = at.Add(29 * time.Minute) {
			if want := !at.Before(first) && !at.After(last); tt.pause.Active(at) != want {
				t.Errorf("%s: Active(%v) is not %v", tt.name, at, want)
			}
		}
		if tt.pause.Active(first.Add(-time.Minute)) || !tt.pause.Active(first) || !tt.pause.Active(last) || tt.pause.Active(last.Add(time.Minute)) {
			t.Errorf("%s: the pause does not last from %v to %v", tt.name, first, last)
		}
	}
}

func TestInvalidAvailability(t *testing.T) {
	schedule := func(zone string, day time.Weekday, start string) chat.DoNotDisturb {
		return chat.DoNotDisturb{Schedule: &chat.QuietHours{Zone: zone, Days: []time.Weekday{day}, Start: start, End: "07:00"}}
	}
	for _, tt := range []struct {
		value interface{ Validate() error }
		want  string
	}{
		{chat.CustomStatus{Text: strings.Repeat("é", 101)}, "100 characters"},
		{chat.CustomStatus{Text: "a\nb"}, "one line"},
		{chat.CustomStatus{Text: "\u202ea"}, "control characters"},
		{chat.CustomStatus{Emoji: ":tea:"}, "shortcode"},
		{chat.CustomStatus{Text: "a", ExpiresMS: 1_800_000_000}, "milliseconds"},
		{chat.DoNotDisturb{UntilMS: -1}, "milliseconds"},
		{schedule("", 1, "22:00"), "time zone"},
		{schedule("Local", 1, "22:00"), "time zone"},
		{schedule("Europe/Atlantis", 1, "22:00"), "time zone"},
		{schedule("UTC", 7, "22:00"), "Sunday"},
		{schedule("UTC", 1, "9:00"), "two digits"},
		{schedule("UTC", 1, "24:00"), "23:59"},
	} {
		if err := tt.value.Validate(); chat.CodeOf(err) != chat.Invalid || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: got %v, want an error with %q", tt.value, err, tt.want)
		}
	}
}

func TestStatusExpires(t *testing.T) {
	end := time.UnixMilli(1_800_000_000_000)
	status := chat.CustomStatus{Emoji: "👨‍👩‍👧‍👦", Text: "Away", ExpiresMS: end.UnixMilli()}
	if err := status.Validate(); err != nil || status.At(end.Add(-time.Millisecond)) != status || status.At(end) != (chat.CustomStatus{}) {
		t.Errorf("the status is invalid (%v) or does not expire at %v", err, end)
	}
}
