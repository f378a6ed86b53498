package chat

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Settings holds the properties of a conversation that its admins can change. Each field is described by an element
// of [SettingFields]. Commands, entries, frames and schemas are built from those descriptions.
type Settings struct {
	Title       string `json:"title"`        // display name
	Topic       string `json:"topic"`        // topic or description
	Avatar      string `json:"avatar"`       // an image URL or an emoji
	Open        bool   `json:"open"`         // the channel is public, so non-members can read it
	RetentionMS int64  `json:"retention_ms"` // message retention period; 0 keeps messages permanently
	SlowMS      uint64 `json:"slow_ms"`      // slow mode interval; 0 turns slow mode off
}

// AlterFields is a bit set that selects the [Settings] fields that an update changes.
type AlterFields uint8

// One flag for each field of [Settings]. The values are stored on disk.
const (
	AlterTitle AlterFields = 1 << iota
	AlterTopic
	AlterAvatar
	AlterOpen
	AlterRetention
	AlterSlow

	AlterAll AlterFields = 1<<iota - 1 // all settings
)

// Limits on [Settings]. All replicas must enforce the same limits, so they can change only with a new feature
// level.
const (
	TitleRunesMax  = 256                             // maximum title length, in Unicode code points
	TopicRunesMax  = 1024                            // maximum topic length, in Unicode code points
	AvatarRunesMax = 1024                            // maximum avatar length, in Unicode code points
	RetentionMinMS = 1000                            // shortest retention period other than 0
	RetentionMaxMS = 100 * 365 * 24 * 60 * 60 * 1000 // longest retention period: 100 years
	SlowMSMax      = 24 * 60 * 60 * 1000             // longest slow mode interval: one day
)

// Below feature level 3, the limits on the title, topic and avatar are measured in bytes.
const (
	TitleBytesMax  = TitleRunesMax
	TopicBytesMax  = TopicRunesMax
	AvatarBytesMax = AvatarRunesMax
)

// Setting describes one field of [Settings].
type Setting struct {
	Name     string              // the field's name in JSON
	Flag     AlterFields         // the flag that selects the field in an update
	Min, Max uint64              // allowed range of a number, or of a string's length in code points; zero is always allowed
	Rule     string              // the error message for a value that is out of range
	Doc      string              // the description in generated API schemas
	In       func(*Settings) any // returns a pointer to the field: *string, *bool, *int64 or *uint64
}

const textsRule = "the title must be at most 256 characters, and the topic and avatar at most 1024 each"

// SettingFields describes every field of [Settings]. The storage format depends on the order, so add new
// settings at the end.
var SettingFields = [...]Setting{{
	Name: "title", Flag: AlterTitle, Max: TitleRunesMax, Rule: textsRule, In: func(s *Settings) any { return &s.Title },
	Doc: "The display name of the conversation.",
}, {
	Name: "topic", Flag: AlterTopic, Max: TopicRunesMax, Rule: textsRule, In: func(s *Settings) any { return &s.Topic },
	Doc: "The topic or description of the conversation.",
}, {
	Name: "avatar", Flag: AlterAvatar, Max: AvatarRunesMax, Rule: textsRule, In: func(s *Settings) any { return &s.Avatar },
	Doc: "The conversation's avatar: an image URL or an emoji.",
}, {
	Name: "open", Flag: AlterOpen, In: func(s *Settings) any { return &s.Open },
	Doc: "Whether the channel is public, so that non-members can read it.",
}, {
	Name: "retention_ms", Flag: AlterRetention, Min: RetentionMinMS, Max: RetentionMaxMS, In: func(s *Settings) any { return &s.RetentionMS },
	Rule: "message retention must be between 1 second and 100 years, or 0 to keep messages permanently",
	Doc:  "Message retention period in milliseconds; 0 keeps messages permanently.",
}, {
	Name: "slow_ms", Flag: AlterSlow, Max: SlowMSMax, In: func(s *Settings) any { return &s.SlowMS },
	Rule: "the slow mode interval (slow_ms) must be at most one day (86400000 ms)",
	Doc:  "Slow mode: the minimum interval between a member's messages, in milliseconds. Admins and owners are exempt; 0 turns slow mode off.",
}}

// SettingNames returns the names of all settings as an English list ("title, topic, … or slow_ms"), for error
// messages.
func SettingNames() string {
	var names []string
	for _, f := range SettingFields {
		names = append(names, f.Name)
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

// SlowMode returns the minimum interval between two messages of a member. Admins and owners are exempt.
func (s Settings) SlowMode() time.Duration { return time.Duration(s.SlowMS) * time.Millisecond }

// Update copies the selected fields from the settings `from` into s.
func (s *Settings) Update(fields AlterFields, from *Settings) {
	for _, f := range SettingFields {
		if fields&f.Flag == 0 {
			continue
		}
		switch to := f.In(s).(type) {
		case *string:
			assign(to, f.In(from))
		case *bool:
			assign(to, f.In(from))
		case *int64:
			assign(to, f.In(from))
		case *uint64:
			assign(to, f.In(from))
		}
	}
}

func assign[T any](to *T, from any) {
	if v, ok := from.(*T); ok {
		*to = *v
	}
}

// Check validates the settings. It returns [OK] if they are valid. If several settings are out of range, it returns
// the error code and message for the last of those settings.
func (s *Settings) Check() (code Code, rule string) {
	for _, f := range slices.Backward(SettingFields[:]) {
		n, beyond := uint64(0), Invalid
		switch v := f.In(s).(type) {
		case *string:
			n, beyond = uint64(utf8.RuneCountInString(*v)), TooLarge
			if !utf8.ValidString(*v) {
				code = InvalidUTF8
			}
		case *int64:
			n = uint64(*v)
		case *uint64:
			n = *v
		}
		if n != 0 && (n < f.Min || n > f.Max) {
			return beyond, f.Rule
		}
	}
	return code, ""
}

// Info describes the current state of a conversation, as seen by one member. It repeats the fields of [Settings]
// instead of embedding the type, so that existing struct literals keep compiling.
type Info struct {
	Conv   ConvID // the conversation's ID
	Kind   Kind   // direct, group or channel
	Title  string // display name
	Topic  string // topic or description
	Avatar string // an image URL or an emoji
	Open   bool   // the channel is public, so non-members can read it
	Pinned []Seq  // pinned messages, in the order in which they were pinned

	RetentionMS int64         // message retention period; 0 keeps messages permanently
	SlowMS      uint64        // slow mode interval; 0 if slow mode is off
	Policy      HistoryPolicy // whether new members can read earlier entries
	Head        Seq           // sequence number of the latest entry
	MsgNo       MsgNo         // total number of messages
	TimeMS      int64         // time of the latest entry, in Unix milliseconds
	Root        Hash          // Merkle root of the first Head entries
	Role        Role          // the caller's role

	Permissions Permissions // what the members may do
	Listed      bool        // the channel is in the channel directory, so any user can join it
	NonMember   bool        // the caller reads a public channel without being a member
	HistoryFrom Seq         // the first entry that new members can read; 0 if Policy alone determines it
	Data        Data        // the application's custom data

	// RestrictedUntilMS is the time at which the caller's restriction expires, in Unix milliseconds. It is 0 if the caller is not
	// restricted. See [Restriction].
	RestrictedUntilMS int64

	Archived    bool     // the channel is archived, and therefore read-only
	MembersMax  int      // member limit; 0 in a direct conversation, and without the server feature "large_channels"
	MemberCount int      // total number of members
	Members     []Member // at most [InfoMembersMax] members, sorted by user ID
}

// Settings returns the settings of the conversation.
func (i *Info) Settings() Settings {
	return Settings{i.Title, i.Topic, i.Avatar, i.Open, i.RetentionMS, i.SlowMS}
}

// SetSettings copies s into the corresponding fields of i.
func (i *Info) SetSettings(s Settings) {
	i.Title, i.Topic, i.Avatar, i.Open, i.RetentionMS, i.SlowMS = s.Title, s.Topic, s.Avatar, s.Open, s.RetentionMS, s.SlowMS
}
