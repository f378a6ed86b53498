package tui

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

// continued prefixes the continuation lines of a message, so that a sender cannot forge lines that look like other
// users' entries.
const continued = "                | "

// Describe formats an entry as text for the terminal. The text has no control characters, and each line after the first is indented.
func Describe(e *chat.Entry) string {
	return strings.ReplaceAll(humanize.Printable(describe(e)), "\n", "\n"+continued)
}

func describe(e *chat.Entry) string {
	if e.Erased() && e.Type == chat.Edit { // a purged edit; the message itself may still exist
		return fmt.Sprintf("* %s changed #%d", e.Sender, e.Target)
	}
	if e.Erased() {
		return fmt.Sprintf("* %s: deleted", e.Sender)
	}
	if IsUnreadable(e) {
		return describeUnreadable(e)
	}
	switch e.Type {
	case chat.Message:
		who := string(e.Sender)
		if e.ThreadOnly {
			who += fmt.Sprintf(" (in the thread of #%d)", e.Thread())
		} else if e.Target != 0 {
			who += fmt.Sprintf(" (to #%d)", e.Target)
		}
		if from := origin(e, nil); from != "" {
			who += " (" + from + ")"
		}
		lines := slices.Concat(Files(e), Controls(e, nil), previewLines(e.Preview(nil)))
		if e.Body.Text != "" {
			lines = slices.Insert(lines, 0, e.Body.Text)
		}
		return who + ": " + strings.Join(lines, "\n")
	case chat.Created:
		return strings.TrimSuffix(fmt.Sprintf(`* %s created the conversation "%s"`, e.Sender, Name(e.Body.Title)), ` ""`)
	case chat.Redact:
		return fmt.Sprintf("* %s deleted #%d", e.Sender, e.Target)
	case chat.React:
		if e.Body.Text == "" {
			return fmt.Sprintf("* %s removed their reaction to #%d: %s", e.Sender, e.Target, e.Body.Title)
		}
		return fmt.Sprintf("* %s reacted to #%d: %s", e.Sender, e.Target, e.Body.Text)
	case chat.Edit:
		return fmt.Sprintf("* %s %s", e.Sender, cmp.Or(previewChange(e), altered(e)))
	case chat.MemberAdded, chat.MemberRemoved, chat.RoleChanged:
		if ch := e.Body.Changes; len(ch) == 1 && ch[0].User == e.Sender && e.Type != chat.RoleChanged {
			return fmt.Sprintf("* %s %s", e.Sender, ownChange(e))
		}
		what := map[chat.EntryType]string{chat.MemberAdded: "added", chat.MemberRemoved: "removed", chat.RoleChanged: "changed"}[e.Type]
		var who []string
		for _, ch := range e.Body.Changes {
			if ch.Role == chat.NoRole {
				who = append(who, string(ch.User))
			} else {
				who = append(who, fmt.Sprintf("%s (%s)", ch.User, wire.RoleName(ch.Role)))
			}
		}
		return fmt.Sprintf("* %s %s %s", e.Sender, what, strings.Join(who, ", "))
	default:
		return fmt.Sprintf("* %s: an entry type that this version of chatnode cannot display", e.Sender)
	}
}

// ownChange describes a membership change that affects only its sender. An entry without a device was written by the
// server when an invited user registered.
func ownChange(e *chat.Entry) string {
	switch added := e.Type == chat.MemberAdded; {
	case e.Device == "" && added:
		return "signed up and can read new messages"
	case e.Device == "":
		return "signed up and needs an invite link to join"
	case added:
		return "joined"
	}
	return "left"
}

// Controls returns the lines that describe a message's buttons, or how to vote in it. note may be nil.
func Controls(e *chat.Entry, note *chat.Note) []string {
	var labels []string
	for _, button := range e.Buttons(note) {
		labels = append(labels, "["+Name(button.Label)+"]")
	}
	switch poll := e.Poll(note); {
	case poll != nil && poll.Closed:
		return []string{"poll (closed)"}
	case poll != nil:
		return []string{fmt.Sprintf("poll: vote with /react #%d %s", e.Seq, chat.VoteFor(0))}
	case len(labels) > 0:
		return []string{"buttons: " + strings.Join(labels, " ")}
	}
	return nil
}

// Files returns one line per attachment of a message, with its name and its URL or /download command.
func Files(e *chat.Entry) (lines []string) {
	for _, a := range e.Structure().Attachments {
		what := Name(a.Name)
		if a.Alt != "" {
			what += ": " + strings.ReplaceAll(a.Alt, "\n", " ")
		}
		where := a.URL + a.Reference
		if a.File != "" {
			where = fmt.Sprintf("%s, /download %d", humanize.Bytes(int64(a.Size)), e.Seq)
		}
		lines = append(lines, fmt.Sprintf("[%s] %s", what, where))
	}
	return lines
}

// altered describes an edit entry: a pin, a message edit or a change of conversation settings.
func altered(e *chat.Entry) string {
	if seq, pinned := client.PinOf(e); seq != 0 {
		return fmt.Sprintf("%s #%d", map[bool]string{true: "pinned", false: "unpinned"}[pinned], seq)
	}
	var changes map[string]any
	if e.Target != 1 || json.Unmarshal([]byte(e.Body.Text), &changes) != nil {
		return fmt.Sprintf("changed #%d: %s", e.Target, e.Body.Text)
	}
	if user, ok := changes["erase_all"].(string); ok {
		return "deleted all messages from " + user
	}
	var done []string
	for _, s := range chat.SettingFields {
		if to := changes[s.Name]; to != nil {
			done = append(done, describeSetting(strings.TrimSuffix(s.Name, "_ms"), to))
		}
	}
	if who, ok := changes["post"].(string); ok {
		done = append(done, "set who can post to "+Name(who))
	}
	if archived, ok := changes["archived"].(bool); ok {
		done = append(done, map[bool]string{true: "archived the channel", false: "restored the channel"}[archived])
	}
	return strings.Join(done, ", ")
}

// describeSetting describes a change to one conversation setting.
func describeSetting(name string, to any) string {
	ms, _ := to.(float64)
	switch d := time.Duration(ms) * time.Millisecond; {
	case name == "open" && to == true:
		return "made the channel public"
	case name == "open":
		return "made the channel invite-only"
	case name == "retention" && d == 0:
		return "turned off auto-delete"
	case name == "retention":
		return "set messages to auto-delete after " + d.String()
	case name == "slow" && d == 0:
		return "turned off slow mode"
	case name == "slow":
		return "turned on slow mode: " + d.String() + " between messages"
	}
	return fmt.Sprintf(`set the %s to "%s"`, name, Name(fmt.Sprint(to)))
}
