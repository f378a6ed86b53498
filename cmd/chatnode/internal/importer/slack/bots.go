package slack

import (
	"cmp"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-json"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
)

// This file finds the names of the bots whose messages contain only an ID.

// evidence says where a name was found. Higher values are more reliable.
type evidence int

const (
	inAttachment evidence = iota
	inUsername
	inLog
	inNotice
	inProfile
	evidenceKinds
)

// botNames holds the names that were found for bots.
type botNames map[botClue]string

type botClue struct {
	id    string
	where evidence
}

// several replaces names that differ between a bot's messages. A bridge posts under the names of people, and none of them is its own.
const several = "\x00"

func (b botNames) add(id string, where evidence, name string) {
	if id == "" || name == "" {
		return
	}
	if known := b[botClue{id, where}]; known != "" && known != name && where <= inUsername {
		name = several
	}
	b[botClue{id, where}] = name
}

// best returns the most reliable name of a bot, or "".
func (b botNames) best(id string) string {
	for where := evidenceKinds - 1; where >= 0; where-- {
		if name := b[botClue{id, where}]; name != "" && name != several {
			return name
		}
	}
	return ""
}

// serviceLink matches the link in a notice such as "added an integration to this channel".
var serviceLink = regexp.MustCompile(`/services/(B\w+)\|([^>]+)>`)

func (b botNames) addMessage(m *participants) {
	b.add(m.BotID, inProfile, m.BotProfile.Name)
	b.add(m.BotID, inUsername, m.Username)
	for _, a := range m.Attachments {
		if a.PreviewOf == "" {
			b.add(m.BotID, inAttachment, a.Service)
		}
	}
	if strings.HasPrefix(m.Subtype, "bot_") && m.Subtype != "bot_message" {
		if match := serviceLink.FindStringSubmatch(m.Text); match != nil {
			b.add(match[1], inNotice, html.UnescapeString(match[2]))
		}
	}
}

// logEntry is an element of integration_logs.json.
type logEntry struct {
	ID      json.RawMessage `json:"service_id"`
	Service string          `json:"service_type"`
	App     string          `json:"app_type"`
}

func (b botNames) addLog(f *archive.File) {
	_ = each(f, func(e *logEntry) { // a damaged log only costs names
		b.add(botID(strings.Trim(string(e.ID), `"`)), inLog, cmp.Or(e.Service, e.App))
	})
}

// botID converts the number by which the log refers to an integration. In its ID, two characters stand for three decimal digits. Slack does
// not document this, so an ID of another form is just not found.
func botID(service string) string {
	const digits = "0123456789ABCDEFGHJKLMNPQRSTUVWXYZ"
	n, err := strconv.ParseUint(service, 10, 64)
	if err != nil {
		return service
	}
	var id []byte
	for ; n > 0; n /= 1000 {
		group := int(n % 1000)
		id = slices.Insert(id, 0, digits[group/len(digits)], digits[group%len(digits)])
	}
	return "B" + string(id)
}
