package admin

import (
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// namesShownMax limits each list of names in the text output.
const namesShownMax = 200

// lossReport is the JSON output of a restore that was refused because of its losses.
type lossReport struct {
	Losses []rebuild.Loss `json:"losses"`
}

// writeLosses tells the operator what a damaged backup cannot supply. With JSON output, the text goes to standard error.
func (a *app) writeLosses(losses []rebuild.Loss, asJSON bool) error {
	var text strings.Builder
	for i := range losses {
		for _, line := range lossLines(&losses[i]) {
			text.WriteString(cli.OneLine(line) + "\n")
		}
	}
	if asJSON {
		fmt.Fprint(a.Stderr, text.String())
		return nil
	}
	return a.Printf("%s", text.String())
}

func lossLines(l *rebuild.Loss) []string {
	var lines []string
	add := func(label, list string) {
		if list != "" {
			lines = append(lines, "- "+label+": "+list)
		}
	}
	where := fmt.Sprintf("LOSS in Raft group %d", l.Group)
	inSlots := fmt.Sprintf("%s, in %d of the cluster's %d slots", where, l.Slots.Len(), shard.Slots)
	if l.Slots.Len() == 0 {
		inSlots = where + ", which was added after the last full backup"
	}
	switch {
	case l.Attachments > 0:
		lines = append(lines, fmt.Sprintf("%s: %d attachments cannot be restored", where, l.Attachments))
		var messages []string
		for _, f := range l.Files {
			messages = append(messages, fmt.Sprintf("message %d in %s", f.Seq, f.Conv))
		}
		add("messages that lose one", nameList(messages))
	case l.After.IsZero():
		lines = append(lines, inSlots+": no conversation and no account can be restored")
		add("lost conversations", nameList(l.Affected.Conversations))
		add("lost accounts", nameList(l.Affected.Users))
		add("lost settings", strings.Join(l.Settings(), "; "))
		add("not listed", "any conversations and accounts that only the damaged data names")
	default:
		lines = append(lines, fmt.Sprintf("%s: writes after %s cannot be restored", inSlots, backup.FormatTime(l.After)))
		add("warning", "messages that were deleted after that time reappear, and access that was revoked since is granted again")
		add("conversations that lose writes", nameList(l.Affected.Conversations))
		add("accounts that lose changes", nameList(l.Affected.Users))
		add("conversations that may lose writes", nameList(l.AtRisk.Conversations))
		add("accounts that may lose changes", nameList(l.AtRisk.Users))
		add("settings that may lose changes", strings.Join(l.Settings(), "; "))
		add("not listed", "any that only the damaged data names, or that were moving between Raft groups")
	}
	for _, cause := range l.Causes {
		add("cause", cause)
	}
	return lines
}

func nameList[ID ~string](ids []ID) string {
	var names []string
	for _, id := range ids[:min(len(ids), namesShownMax)] {
		names = append(names, string(id))
	}
	if len(ids) > namesShownMax {
		names = append(names, "and more (see the output of --json)")
	}
	return strings.Join(names, ", ")
}

// coverage says which writes a restored state has.
func coverage(r *rebuild.Report) string {
	text := "it contains all writes acknowledged before " + backup.FormatTime(r.Started)
	if len(r.Losses) > 0 {
		text += ", EXCEPT for the losses listed above"
	}
	return text
}
