package chat_test

import (
	"testing"
	"time"
	_ "time/tzdata" // for systems without zone files

	"github.com/chatnode/chatnode/chat"
)

func TestScheduledLocalTime(t *testing.T) {
	for _, tt := range []struct{ local, zone, want string }{
		{"2027-03-27T09:00", "Europe/Berlin", "2027-03-27T08:00:00Z"},
		{"2027-03-28T01:59:30", "Europe/Berlin", "2027-03-28T00:59:30Z"},
		{"2027-03-28T02:30", "Europe/Berlin", "2027-03-28T01:30:00Z"}, // skipped, so 03:30
		{"2027-03-28T09:00", "Europe/Berlin", "2027-03-28T07:00:00Z"},
		{"2027-10-31T02:30", "Europe/Berlin", "2027-10-31T00:30:00Z"}, // repeated
		{"2027-10-31T03:00", "Europe/Berlin", "2027-10-31T02:00:00Z"},
		{"2027-03-14T02:30", "America/New_York", "2027-03-14T07:30:00Z"},
		{"2027-11-07T01:30", "America/New_York", "2027-11-07T05:30:00Z"},
		{"2027-10-03T02:15", "Australia/Lord_Howe", "2027-10-02T15:45:00Z"}, // a gap of half an hour
		{"2027-01-01T00:00", "Pacific/Kiritimati", "2026-12-31T10:00:00Z"},
		{"2027-02-30T09:00", "UTC", ""},
		{"2027-03-28T09:00Z", "UTC", ""},
		{"2027-03-28T09:00", "Local", ""},
		{"2027-03-28T09:00", "Mars/Olympus", ""},
		{"2027-03-28T09:00", "", ""},
		{"", "", ""},
	} {
		due, err := (&chat.Scheduled{LocalTime: tt.local, Zone: tt.zone}).Due()
		if got := due.UTC().Format(time.RFC3339); tt.want == "" && chat.CodeOf(err) != chat.Invalid || tt.want != "" && got != tt.want {
			t.Errorf("%s in %q is %s, %v; want %q", tt.local, tt.zone, got, err, tt.want)
		}
	}
}
