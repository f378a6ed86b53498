package chat

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Limits of a [CustomStatus].
const (
	StatusTextRunesMax  = 100
	StatusEmojiRunesMax = 16 // enough for the longest emoji sequences
)

// CustomStatus is a short text that other users see with a user's profile, such as "On vacation".
type CustomStatus struct {
	Emoji     string `json:"emoji,omitempty"`
	Text      string `json:"text,omitempty"`
	ExpiresMS int64  `json:"expires_ms,omitempty"` // Unix time in milliseconds; 0 means that the status does not expire
}

// Validate returns an error that describes the first invalid field.
func (s CustomStatus) Validate() error {
	isControl := func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp) }
	switch {
	case strings.ContainsFunc(s.Emoji+s.Text, isControl):
		return invalidAvailability("the status must be one line without control characters")
	case utf8.RuneCountInString(s.Text) > StatusTextRunesMax:
		return invalidAvailability("the status text must be at most %d characters long", StatusTextRunesMax)
	case utf8.RuneCountInString(s.Emoji) > StatusEmojiRunesMax || strings.ContainsFunc(strings.ReplaceAll(s.Emoji, "ℹ", ""), unicode.IsLetter):
		return invalidAvailability("the status emoji must be an emoji such as 🌴, not a word or a shortcode")
	}
	return checkDeadline("expires_ms", s.ExpiresMS)
}

// At returns the status that applies at the given time, which is the zero value once the status has expired.
func (s CustomStatus) At(now time.Time) CustomStatus {
	if s.ExpiresMS != 0 && s.ExpiresMS <= now.UnixMilli() || s.Emoji == "" && s.Text == "" {
		return CustomStatus{}
	}
	return s
}

// DoNotDisturb describes when a user's notifications are paused: until a given time, on a weekly schedule, or both.
type DoNotDisturb struct {
	UntilMS  int64       `json:"until_ms,omitempty"` // Unix time in milliseconds
	Schedule *QuietHours `json:"schedule,omitempty"`
}

// QuietHours is a weekly schedule of periods without notifications. The times are read from the clock in Zone, so they follow daylight
// saving time.
type QuietHours struct {
	Zone  string         `json:"zone"`  // an IANA time zone, such as Europe/Berlin
	Days  []time.Weekday `json:"days"`  // the days on which a period starts; 0 is Sunday
	Start string         `json:"start"` // such as 22:00
	End   string         `json:"end"`   // a time that is not after Start is on the next day
}

// Validate returns an error that describes the first invalid field.
func (d DoNotDisturb) Validate() error {
	if err := checkDeadline("until_ms", d.UntilMS); err != nil || d.Schedule == nil {
		return err
	}
	q := d.Schedule
	if _, err := time.LoadLocation(q.Zone); err != nil || q.Zone == "Local" || strings.IndexFunc(q.Zone, unicode.IsUpper) != 0 {
		return invalidAvailability("the schedule's zone must be an IANA time zone such as Europe/Berlin")
	}
	if len(q.Days) == 0 || len(q.Days) > 7 || slices.Min(q.Days) < time.Sunday || slices.Max(q.Days) > time.Saturday {
		return invalidAvailability("the schedule's days must be a list of one to seven numbers from 0 (Sunday) to 6 (Saturday)")
	}
	for _, clock := range []string{q.Start, q.End} {
		if _, err := time.Parse(clockLayout, clock); err != nil || len(clock) != len(clockLayout) {
			return invalidAvailability("the schedule's start and end must be times from 00:00 to 23:59, with two digits for the hour")
		}
	}
	return nil
}

const clockLayout = "15:04"

// Active reports whether notifications are paused at the given time.
func (d DoNotDisturb) Active(now time.Time) bool {
	return now.UnixMilli() < d.UntilMS || d.Schedule != nil && d.Schedule.includes(now)
}

func (q *QuietHours) includes(now time.Time) bool {
	zone, err := time.LoadLocation(q.Zone)
	return err == nil && q.IncludesLocal(now.In(zone))
}

// IncludesLocal reports whether a time, which must already be in the schedule's zone, is within the quiet hours.
func (q *QuietHours) IncludesLocal(local time.Time) bool {
	clock, today := local.Format(clockLayout), local.Weekday() // times in this layout can be compared as strings
	if q.Start < q.End {
		return slices.Contains(q.Days, today) && q.Start <= clock && clock < q.End
	}
	yesterday := (today + 6) % 7
	return slices.Contains(q.Days, today) && clock >= q.Start || slices.Contains(q.Days, yesterday) && clock < q.End
}

// checkDeadline catches a time that was given in seconds or microseconds, which would otherwise have no effect or never end.
func checkDeadline(field string, ms int64) error {
	const earliest, latest = 1e12, 1e14 // the years 2001 and 5138
	if ms != 0 && (ms < earliest || ms > latest) {
		return invalidAvailability("%s must be a Unix time in milliseconds", field)
	}
	return nil
}

func invalidAvailability(format string, args ...any) error {
	return E("availability", Invalid, fmt.Sprintf(format, args...), nil)
}
