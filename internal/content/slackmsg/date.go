package slackmsg

import (
	"cmp"
	"regexp"
	"time"
)

const defaultDateFormat = "{date_short} {time}"

var dateToken = regexp.MustCompile(`\{\w+\}`)

// dateLayouts has the Go layout for each of Slack's date tokens. A stored message cannot adapt to the reader's time zone or say
// "today", so all times are absolute and in UTC.
var dateLayouts = map[string]string{
	"{date_num}":          "2006-01-02",
	"{date_slash}":        "2006-01-02",
	"{date}":              "January 2, 2006",
	"{date_pretty}":       "January 2, 2006",
	"{date_short}":        "Jan 2, 2006",
	"{date_short_pretty}": "Jan 2, 2006",
	"{date_long}":         "Monday, January 2, 2006",
	"{date_long_pretty}":  "Monday, January 2, 2006",
	"{date_long_full}":    "January 2, 2006",
	"{time}":              "15:04 UTC",
	"{time_secs}":         "15:04:05 UTC",
	"{ago}":               "Jan 2, 2006 15:04 UTC",
}

// formatDate formats a Unix time. It returns the fallback if the time or a token is invalid.
func formatDate(seconds int64, format, fallback string) string {
	const secondsMax = 1e11 // a larger value is in milliseconds, which some tools send by mistake
	if seconds > secondsMax {
		seconds /= 1000
	}
	if seconds <= 0 || seconds > secondsMax {
		return fallback
	}
	valid := true
	text := dateToken.ReplaceAllStringFunc(cmp.Or(format, defaultDateFormat), func(token string) string {
		layout, ok := dateLayouts[token]
		if !ok {
			valid = false
			return token
		}
		return time.Unix(seconds, 0).UTC().Format(layout)
	})
	if !valid && fallback != "" {
		return fallback
	}
	return text
}
