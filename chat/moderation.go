package chat

import (
	"encoding/json"
	"strings"
	"time"
	"unicode/utf8"
)

// Limits of bans and restrictions.
const (
	RestrictionsMax           = 10_000 // bans and unexpired restrictions per conversation
	RestrictionReasonRunesMax = 500
	MinRestrictionDuration    = time.Second
	MaxRestrictionDuration    = 366 * 24 * time.Hour
)

// Restriction is a ban or a timed restriction of one user in a group conversation or channel. A banned user is not a member, and can
// neither read nor join. A restricted user can read, but cannot send, edit or react until the restriction expires.
type Restriction struct {
	User    UserID `json:"user"`             // the banned or restricted user
	Banned  bool   `json:"banned,omitempty"` // true for a ban, which does not expire
	UntilMS int64  `json:"until,omitempty"`  // when a timed restriction expires, in Unix milliseconds
	Reason  string `json:"reason,omitempty"` // visible to admins and to the user
	By      UserID `json:"by"`               // who imposed the ban or restriction
	TimeMS  int64  `json:"time"`             // when it was imposed, in Unix milliseconds
}

// ActiveAt reports whether the ban or restriction applies at the given time, in Unix milliseconds.
func (r Restriction) ActiveAt(nowMS int64) bool { return r.Banned || r.UntilMS > nowMS }

// CheckRestrictionReason validates the reason for a ban or restriction. It returns [OK] if the reason is valid, and otherwise an error
// code and a message.
func CheckRestrictionReason(reason string) (code Code, rule string) {
	switch {
	case !utf8.ValidString(reason):
		return InvalidUTF8, "the reason is not valid UTF-8"
	case utf8.RuneCountInString(reason) > RestrictionReasonRunesMax:
		return TooLarge, "the reason is too long: the limit is 500 characters"
	}
	return OK, ""
}

// RestrictionChange is the content of an entry that imposes or lifts a ban or restriction. Such an entry is an edit of the
// conversation's first entry. Exactly one of the user IDs is set.
type RestrictionChange struct {
	Ban        UserID `json:"ban"`          // the user who was banned
	Unban      UserID `json:"unban"`        // the user whose ban was lifted
	Restrict   UserID `json:"restrict"`     // the user who was restricted
	Unrestrict UserID `json:"unrestrict"`   // the user whose restriction was lifted
	Deleted    UserID `json:"user_deleted"` // the user whose ban or restriction ended because the user was deleted
	DurationMS int64  `json:"duration_ms"`  // the duration of a restriction, counted from the time of the entry
}

// ParseRestrictionChange parses the text of an edit of a conversation's first entry. It returns the zero value if the edit changes
// something else.
func ParseRestrictionChange(text string) (c RestrictionChange) {
	name, _, _ := strings.Cut(text, ":")
	switch name {
	case `{"ban"`, `{"unban"`, `{"restrict"`, `{"unrestrict"`, `{"user_deleted"`:
		if json.Unmarshal([]byte(text), &c) != nil {
			return RestrictionChange{}
		}
	}
	return c
}

// InviteLink describes a stored invitation to a conversation. It does not contain the invitation's code, which the server never stores.
type InviteLink struct {
	ID        string `json:"id"`      // the SHA-256 of the code, in hexadecimal
	By        UserID `json:"by"`      // the creator
	Role      string `json:"role"`    // the role that it grants: "reader" or "writer"
	ExpiresMS int64  `json:"expires"` // in Unix milliseconds
	Uses      uint32 `json:"uses"`    // how many more users can join; 0 if the invitation is used up, revoked or expired

	Guest bool `json:"guest,omitempty"` // the people who register with it become guests
}
