package chat

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Settings is what the admins of a conversation can change. Each field has a row in [SettingFields], from which
// commands, entries, frames and schemas are built.
type Settings struct {
	Title       string `json:"title"`
	Topic       string `json:"topic"`
	Avatar      string `json:"avatar"`
	Open        bool   `json:"open"`
	RetentionMS int64  `json:"retention_ms"`
	SlowMS      uint64 `json:"slow_ms"`
}

// AlterFields is a set of settings: those that a change is about.
type AlterFields uint8

// The flags of the settings. They are stored.
const (
	AlterTitle AlterFields = 1 << iota
	AlterTopic
	AlterAvatar
	AlterOpen
	AlterRetention
	AlterSlow

	AlterAll AlterFields = 1<<iota - 1
)

// Limits of the settings. They are rules of the log and change only with a level.
const (
	TitleRunesMax  = 256
	TopicRunesMax  = 1024
	AvatarRunesMax = 1024
	RetentionMinMS = 1000 // unless texts are kept for good
	RetentionMaxMS = 100 * 365 * 24 * 60 * 60 * 1000
	SlowMSMax      = 24 * 60 * 60 * 1000
)

// Below level 3 the limits of texts are in bytes.
const (
	TitleBytesMax  = TitleRunesMax
	TopicBytesMax  = TopicRunesMax
	AvatarBytesMax = AvatarRunesMax
)

// Setting describes one field of [Settings].
type Setting struct {
	Name     string // in JSON
	Flag     AlterFields
	Min, Max uint64 // of a number, or of the code points of a text; zero is always allowed
	Rule     string // states the limit in a refusal
	Doc      string
	In       func(*Settings) any // points to the field: a *string, *bool, *int64 or *uint64
}

const textsRule = "the title must be at most 256 characters, and the topic and avatar at most 1024 each"

// SettingFields lists the settings. Stored bytes depend on the order, so a new one goes last.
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

// SettingNames lists the names for a message: "title, topic, … or …".
func SettingNames() string {
	var names []string
	for _, f := range SettingFields {
		names = append(names, f.Name)
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

// SlowMode is how long members below admin wait between two messages.
func (s Settings) SlowMode() time.Duration { return time.Duration(s.SlowMS) * time.Millisecond }

// Update copies the given fields from other settings.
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

// Check returns OK, or the code and the rule of the last setting that is beyond its limits.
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

// Info is the head of a conversation as a member sees it. It spells out the fields of [Settings] instead of embedding
// them, because released programs name them in literals.
type Info struct {
	Conv   ConvID
	Kind   Kind
	Title  string
	Topic  string
	Avatar string // a URL or an emoji
	Open   bool   // of a channel: people who are not members may read
	Pinned []Seq  // messages, the oldest pin first

	RetentionMS int64  // how long texts are kept; 0 for good
	SlowMS      uint64 // how long members below admin wait between two messages
	Policy      HistoryPolicy
	Head        Seq
	MsgNo       MsgNo
	TimeMS      int64 // of the newest entry
	Root        Hash  // over Head entries
	Role        Role  // of the member who asks

	MemberCount int
	Members     []Member // in the order of user ids, at most [InfoMembersMax]
}

// Settings returns the settings of the conversation.
func (i *Info) Settings() Settings {
	return Settings{i.Title, i.Topic, i.Avatar, i.Open, i.RetentionMS, i.SlowMS}
}

// SetSettings is the inverse of [Info.Settings].
func (i *Info) SetSettings(s Settings) {
	i.Title, i.Topic, i.Avatar, i.Open, i.RetentionMS, i.SlowMS = s.Title, s.Topic, s.Avatar, s.Open, s.RetentionMS, s.SlowMS
}
