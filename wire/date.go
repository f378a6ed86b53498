package wire

import (
	"sort"
	"time"
)

// ParseDate parses a date in a search query. The forms 2026-03-01, 2026-03 and 2026 mean the start of that period in the
// given time zone. An RFC 3339 timestamp uses its own offset.
func ParseDate(text string, zone *time.Location) (at time.Time, ok bool) {
	for _, layout := range [...]string{time.DateOnly, "2006-01", "2006"} {
		if day, err := time.Parse(layout, text); err == nil {
			return startOfDay(day, zone), true
		}
	}
	at, err := time.Parse(time.RFC3339, text)
	return at, err == nil
}

// startOfDay returns the first second of a calendar day in the given time zone. The parameter `day` is midnight of that day in
// UTC. time.Date can be wrong by an hour where daylight saving time skips or repeats midnight, as in Chile and Cuba.
func startOfDay(day time.Time, zone *time.Location) time.Time {
	const seconds = 24 * 60 * 60
	from := day.Unix() - seconds
	n := sort.Search(2*seconds, func(i int) bool {
		_, offset := time.Unix(from+int64(i), 0).In(zone).Zone()
		return i+offset >= seconds
	})
	return time.Unix(from+int64(n), 0).UTC()
}
