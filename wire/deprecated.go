package wire

import (
	"time"

	"github.com/chatnode/chatnode/chat"
)

// This file keeps names that release 0.2.0 exported, so that programs which use them still compile.

// ParseRole returns the role with the given name, and reports whether there is one.
//
// Deprecated: [Decoder] parses the roles in a frame. Use [chat.Role.String] to compare names.
func ParseRole(s string) (chat.Role, bool) { return numberOf[chat.Role](roleNames, s) }

// ParseKind returns the conversation kind with the given name, and reports whether there is one.
//
// Deprecated: [Decoder] parses the kinds in a frame. Use [chat.Kind.String] to compare names.
func ParseKind(s string) (chat.Kind, bool) { return numberOf[chat.Kind](kindNames, s) }

// ParsePolicy returns the history policy with the given name, and reports whether there is one.
//
// Deprecated: [Decoder] parses the policies in a frame. Use [chat.HistoryPolicy.String] to compare names.
func ParsePolicy(s string) (chat.HistoryPolicy, bool) {
	return numberOf[chat.HistoryPolicy](policyNames, s)
}

// PolicyName returns the name of p, or "" if p is not a valid policy.
//
// Deprecated: Use [chat.HistoryPolicy.String].
func PolicyName(p chat.HistoryPolicy) string { return nameOf(policyNames, p) }

// ParseZone parses a time zone offset such as "+02:00". The empty string means UTC.
//
// Deprecated: Use [time.Parse] with the layout "Z07:00".
func ParseZone(text string) (*time.Location, error) {
	if text == "" {
		return time.UTC, nil
	}
	at, err := time.Parse("Z07:00", text)
	if err != nil {
		return nil, invalid("zone must be an offset such as +02:00")
	}
	return at.Location(), nil
}

// Entry decodes one entry in the JSON format of [AppendEntry] into e. It keeps e.Conv and
// overwrites all other fields.
//
// Deprecated: Use [Decoder.Reply] or [Reply.Body], which decode the entries of a whole response.
func Entry(text string, e *chat.Entry) error {
	d := NewDecoder(text)
	*e = chat.Entry{Conv: e.Conv}
	d.Next()
	d.readEntry("an entry", e)
	return d.result()
}

// Settings is a change to a user's own settings for one conversation.
//
// Deprecated: No request uses this type any more. Use [SetRequest].
type Settings struct {
	Given, On    uint8 // bit masks in the order of [SettingNames]: which settings change, and their new values
	Mute         bool  // whether MutedUntilMS changes
	MutedUntilMS int64 // when muting ends, in Unix milliseconds; 0 unmutes
}

// SettingNames lists the Boolean settings in the order of their bits in [Settings].
//
// Deprecated: Use [SetRequest] and [IsOwnSetting].
var SettingNames = [...]string{"pinned", "archived", "marked_unread", "hidden", "blocked"}

// Reset empties f. The next frame is written into the buffer `keep`, which may be nil.
//
// Deprecated: Use [Frames.Clear].
func (f *Frames) Reset(keep []byte) { f.buf, f.count = keep[:0], 0 }
