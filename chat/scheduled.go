package chat

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Limits of scheduled messages and reminders.
const (
	ScheduledMax          = 500                  // items in one user's list
	ScheduledTextBytesMax = 32 << 10             // the text of a message, or the note of a reminder
	ScheduledAheadMax     = 366 * 24 * time.Hour // how far in the future an item can be due
)

// ScheduledDevice is the device ID in the entry of a scheduled message.
const ScheduledDevice DeviceID = "scheduled"

// ScheduledKind determines what happens when a [Scheduled] item is due.
type ScheduledKind string

// The kinds of scheduled items.
const (
	ScheduledMessage  ScheduledKind = "message"  // a message is sent in the user's name
	ScheduledReminder ScheduledKind = "reminder" // only the user is notified
)

// ScheduledState is the progress of a [Scheduled] item.
type ScheduledState string

// The states of a scheduled item. Sent and canceled items have no content, and are not listed.
const (
	ScheduledPending  ScheduledState = "pending"
	ScheduledSending  ScheduledState = "sending" // the message can no longer be changed or canceled
	ScheduledSent     ScheduledState = "sent"
	ScheduledFailed   ScheduledState = "failed" // the message was not sent, and will not be unless it is scheduled again
	ScheduledDue      ScheduledState = "due"    // the reminder has fired, and stays listed until it is canceled or scheduled again
	ScheduledCanceled ScheduledState = "canceled"
)

// Scheduled is a scheduled message or a reminder. See docs/guides/scheduled-messages.md.
type Scheduled struct {
	Kind ScheduledKind `json:"kind"`

	// A request sets either DueMS, or LocalTime and Zone. The server stores and returns only DueMS.
	DueMS     int64  `json:"due_ms,omitempty"`     // a Unix time in milliseconds
	LocalTime string `json:"local_time,omitempty"` // such as 2027-03-28T09:00
	Zone      string `json:"zone,omitempty"`       // an IANA time zone, such as Europe/Berlin

	Conv   ConvID `json:"conv,omitempty"`   // optional for a reminder
	Target Seq    `json:"target,omitempty"` // the message to reply to, or to be reminded of
	Text   string `json:"text,omitempty"`

	// Only messages have these fields.
	ThreadOnly  bool     `json:"thread_only,omitempty"`
	ContentType string   `json:"content_type,omitempty"`
	Mentions    []UserID `json:"mentions,omitempty"`
	Everyone    Everyone `json:"everyone,omitempty"`
	Preview     string   `json:"preview,omitempty"` // a URL in the text for which the server adds a link preview
	Data        Data     `json:"data,omitempty"`

	// The server sets these fields. A request that changes an item names the Version that it replaces.
	ID      string           `json:"id,omitempty"`
	Version uint64           `json:"version,omitempty"`
	State   ScheduledState   `json:"state,omitempty"`
	Seq     Seq              `json:"seq,omitempty"` // the message that was sent
	Failure ScheduledFailure `json:"failure,omitzero"`
}

// ScheduledFailure is the error that kept a scheduled message from being sent.
type ScheduledFailure struct {
	Code   Code   `json:"code"`
	Detail string `json:"detail"`
	Reason Reason `json:"reason,omitempty"`
	Args   Args   `json:"args,omitzero"`
}

// Check validates the content of an item, but not its time.
func (s *Scheduled) Check() (Code, string) {
	message := s.Kind == ScheduledMessage
	switch {
	case !message && s.Kind != ScheduledReminder:
		return Invalid, `the kind field must be "message" or "reminder"`
	case (message || s.Conv != "" || s.Target != 0) && !ValidConvID(s.Conv):
		return Invalid, "the conv field must be a conversation ID"
	case HasKeys(s.Conv) && (message || s.Text != ""):
		return Forbidden, "the server stores no text for an end-to-end encrypted conversation: only a reminder with a target and no text is possible there"
	case s.Text == "" && (message || s.Target == 0):
		return Invalid, "the text field is required, except in a reminder that has a target"
	case len(s.Text) > ScheduledTextBytesMax:
		return TooLarge, fmt.Sprintf("the text of a scheduled message or reminder must be at most %d bytes long", ScheduledTextBytesMax)
	case !utf8.ValidString(s.Text):
		return InvalidUTF8, "the text is not valid UTF-8"
	case s.Target >= 1<<53:
		return Invalid, "the target field must be the sequence number of a message"
	case !message && (s.ThreadOnly || s.ContentType != "" || len(s.Mentions) > 0 || s.Everyone != "" || s.Preview != "" || s.Data != ""):
		return Invalid, "a reminder cannot have the fields thread_only, content_type, mentions, everyone, preview and data"
	case s.ThreadOnly && s.Target == 0:
		return Invalid, "the thread_only field requires the target field, which identifies the message to reply to"
	case len(s.ContentType) > ContentTypeMax || strings.ContainsFunc(s.ContentType, func(r rune) bool { return r < ' ' || r > '~' }):
		return Invalid, fmt.Sprintf("the content type must be at most %d printable ASCII characters", ContentTypeMax)
	case len(s.Mentions) > MentionsMax || slices.ContainsFunc(s.Mentions, func(u UserID) bool { return !ValidUserID(string(u)) }):
		return Invalid, fmt.Sprintf("the mentions field must be a list of at most %d user IDs", MentionsMax)
	case !s.Everyone.Valid():
		return Invalid, "the everyone field must be all (for an @all mention) or here (for @here)"
	case s.Preview != "" && !ValidPreviewURL(s.Preview):
		return Invalid, "the preview field must be an http or https URL of at most 2048 bytes"
	}
	return s.Data.Check()
}

// Due returns the time at which an item is due. When daylight saving time repeats a local time, its first occurrence counts. A local time
// that is skipped moves forward by the length of the gap, so 02:30 becomes 03:30. Calendars do the same (RFC 5545, section 3.3.5).
func (s *Scheduled) Due() (time.Time, error) {
	invalid := func(msg string) (time.Time, error) { return time.Time{}, E("schedule", Invalid, msg, nil) }
	if (s.DueMS == 0) == (s.LocalTime == "") || (s.LocalTime == "") != (s.Zone == "") {
		return invalid("specify either due_ms (a Unix time in milliseconds), or both local_time and zone")
	}
	if s.DueMS != 0 {
		return time.UnixMilli(s.DueMS), nil
	}
	zone, err := time.LoadLocation(s.Zone)
	if err != nil || s.Zone == "Local" || strings.IndexFunc(s.Zone, unicode.IsUpper) != 0 {
		return invalid("the zone field must be an IANA time zone such as Europe/Berlin")
	}
	wall, err := time.Parse("2006-01-02T15:04", s.LocalTime)
	if err != nil {
		if wall, err = time.Parse("2006-01-02T15:04:05", s.LocalTime); err != nil {
			return invalid("the local_time field must be a date and time without an offset, such as 2027-03-28T09:00")
		}
	}
	// time.Date does not define which offset it uses around a transition.
	offsetAt := func(t time.Time) time.Duration {
		_, seconds := t.In(zone).Zone()
		return time.Duration(seconds) * time.Second
	}
	before, after := offsetAt(wall.Add(-24*time.Hour)), offsetAt(wall.Add(24*time.Hour))
	if offsetAt(wall.Add(-before)) != before && offsetAt(wall.Add(-after)) == after {
		return wall.Add(-after), nil
	}
	return wall.Add(-before), nil
}
