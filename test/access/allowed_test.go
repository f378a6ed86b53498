package access

import (
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// cell returns what the permission table says about an action: Yes, No, or Own if only the object's creator is allowed.
func cell(level fsm.Level, actor rows.Actor, action rows.Action) string {
	group := &rows.Conv{ID: "g", Kind: chat.Group}
	if rows.Allowed(level, actor, action, group) {
		return "Yes"
	}
	actor.Creator = true
	if rows.Allowed(level, actor, action, group) && (action != rows.ChangeContent || rows.Allowed(level, actor, rows.Write, group)) {
		return "Own"
	}
	return "No"
}

// The manual has one row for each action, in the order of the constants.
func TestManualMatchesThePermissionTable(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/conversations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| Action | `reader` | `writer` | `admin` | `owner` | Application |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	lines := strings.Split(table, "\n")[1:]
	if len(lines) != int(rows.Actions) {
		t.Fatalf("the manual has %d actions, want %d", len(lines), rows.Actions)
	}
	for action := range rows.Actions {
		want := "|"
		for _, actor := range []rows.Actor{{Role: chat.Reader}, {Role: chat.Writer}, {Role: chat.Admin}, {Role: chat.Owner}, {Kind: rows.ByApplication}} {
			want += " " + cell(fsm.LevelMax, actor, action) + " |"
		}
		if !strings.HasSuffix(lines[action], want) {
			t.Errorf("the manual says %s, want %s", lines[action], want)
		}
	}
}

// The callers that the manual omits, with the actions in the order of the constants. "Yes/No" is for feature levels 4 and 5.
const otherCallers = `
                 restricted importer provisioner webhook banned-webhook job

write            No         Yes      No          Yes     Yes/No         Yes
post             No         Yes      No          Yes     Yes/No         Yes
mention all      No         Yes      No          Yes     Yes/No         No
exceed limits    No         Yes      No          Yes     Yes            Yes
change content   No         Own      No          Own     Own/No         Own
delete message   Own        Yes      Own         Own     Own            Yes
pin              No         Yes      No          No      No             No
set topic        No         Yes      No          No      No             No
invite           No         Yes      Yes         No      No             No
manage link      Own        Own      Own         Own     Own            Own
promote reader   Yes/No     Yes      Yes/No      Yes/No  Yes/No         Yes/No
moderate         No         Yes      Yes         No      No             No
manage roles     No         Yes      Yes         No      No             No
remove owner     No         Yes      No          No      No             No
manage webhooks  No         No       No          No      No             No
change settings  No         Yes      No          No      No             No
share history    No         Yes      No          No      No             No
publish history  Yes/No     Yes      Yes/No      Yes/No  Yes/No         Yes/No
archive          No         Yes      No          No      No             No
delete           No         No       No          No      No             No
`

func TestPermissionsOfOtherCallers(t *testing.T) {
	_, table := parse(t, otherCallers)
	if len(table) != int(rows.Actions) {
		t.Fatalf("the table has %d actions, want %d", len(table), rows.Actions)
	}
	for name, actor := range map[string]rows.Actor{
		"restricted": {Role: chat.Writer, Restricted: true}, "importer": {Kind: rows.ByImporter}, "provisioner": {Kind: rows.ByProvisioner},
		"webhook": {Kind: rows.ByWebhook}, "banned-webhook": {Kind: rows.ByWebhook, Restricted: true}, "job": {Kind: rows.ByJob},
	} {
		for action := range rows.Actions {
			got := cell(fsm.Level4, actor, action)
			if later := cell(fsm.Level5, actor, action); later != got {
				got += "/" + later
			}
			if r := table[action]; got != r.want[name] {
				t.Errorf("%s, %s: got %s, want %s", name, r.verb, got, r.want[name])
			}
		}
	}
}
