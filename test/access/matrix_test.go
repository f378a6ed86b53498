package access

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
)

// callers are the users of a role. Other members are tom, a writer, and tim, an admin; gus
// was one.
var callers = map[string][]string{
	"owner": {"ann"}, "admin": {"abe"}, "writer": {"wes"}, "reader": {"rae"}, "back": {"bob"},
	"former": {"fay"}, "stranger": {"eve"}, "visitor": {"eve"}, "peer": {"ann", "bob"}, "blocker": {"ann"}, "blocked": {"bob"},
}

const everybody = `{"user":"abe","role":"admin"},{"user":"tim","role":"admin"},{"user":"wes","role":"writer"},{"user":"tom","role":"writer"},` +
	`{"user":"rae","role":"reader"},{"user":"bob","role":"writer"},{"user":"fay","role":"writer"},{"user":"gus","role":"writer"}`

// kind is a sort of conversation, and which roles there are in it.
type kind struct {
	name  string
	table string
	roles string
	steps []verb // make it, by ann
}

func kinds() []kind {
	say := verb{"POST", "/v1/conversations/{conv}/messages", "", `{"text":"hello"}`, ""}
	steps := func(kind string, second verb) []verb {
		return []verb{
			{"POST", "/v1/conversations", "", `{"kind":"` + kind + `","title":"Room","members":[` + everybody + `]}`, ""}, second,
			members(`{"user":"bob","role":"none"},{"user":"fay","role":"none"},{"user":"gus","role":"none"}`, ""), say,
			members(`{"user":"bob","role":"writer"}`, ""), say,
			{"POST", verbs["invite"].path, "", "{" + invitation + "}", ""},
		}
	}
	direct := []verb{{"POST", "/v1/conversations", "", `{"kind":"direct"}`, ""}, say, say, say, say, say}
	restrict := verb{"PUT", "/v1/conversations/{conv}/restrictions/wes", "", `{"duration_ms":3600000}`, ""}
	permissive := alter(`"open":true,"listed":true,"invite":"members","everyone":"members"`)
	return []kind{
		{"group", groups, "owner admin writer reader back former stranger", steps("group", say)},
		{"channel", channels, "owner admin writer reader back former stranger", steps("channel", say)},
		{"open", openChannels, "owner admin writer reader visitor", steps("channel", verbs["open"])},
		{"listed", listedChannels, "admin writer reader former visitor", steps("channel", permissive)},
		{"shared", sharedGroups, "admin writer back former stranger", steps("group", alter(`"policy":"all","everyone":"admins"`))},
		{"direct", directs, "peer stranger", direct},
		{"blocked", directs, "blocker blocked stranger", append(direct, verbs["block"])},
		{"restricted", restrictedGroups, "writer", append(steps("group", verbs["members invite"]), restrict)},
	}
}

// transports are the two ways to ask.
var transports = map[string]func(*cluster, *testing.T, string, string, string, *verb) answer{
	"http": (*cluster).request, "ws": (*cluster).ask,
}

var rooms atomic.Uint64

// peer is the user whom ann writes to in a direct conversation: there is only one of the same
// two.
func peer(conv string) string { return strings.TrimPrefix(conv, "d~ann~") }

// room makes a conversation.
func (c *cluster) room(t *testing.T, k *kind) string {
	t.Helper()
	conv, first := fmt.Sprintf("%s-%04d", k.name, rooms.Add(1)), `{"conv":%q,%s`
	if k.table == directs {
		conv, first = "d~ann~bob"+conv, `{"to":%q,%s`
	}
	for i, v := range k.steps {
		if i == 0 {
			v.fields = fmt.Sprintf(first, peer(conv), v.fields[1:])
		}
		if got := c.request(t, "ann", conv, newID(), &v); got.outcome != "ok" {
			t.Fatalf("%s: %s", v.fields, got.raw)
		}
	}
	return conv
}

func TestEverybodyMayWhatTheTablesSay(t *testing.T) {
	c := start(t)
	for _, k := range kinds() {
		_, rows := parse(t, k.table)
		for role := range strings.FieldsSeq(k.roles) {
			for _, user := range callers[role] {
				for transport := range transports {
					t.Run(fmt.Sprintf("%s/%s %s/%s", k.name, role, user, transport), func(t *testing.T) {
						t.Parallel()
						c.tryAll(t, &k, rows, role, user, transport)
					})
				}
			}
		}
	}
}

// tryAll goes down a column. What changes something gets a conversation of its own; all else
// shares one, and must leave no trace in it.
func (c *cluster) tryAll(t *testing.T, k *kind, rows []row, role, user, transport string) {
	t.Helper()
	info, shared := verbs["info"], c.room(t, k)
	before := c.request(t, "ann", shared, "", &info)
	for _, r := range rows {
		v, ok := verbs[r.verb]
		if !ok {
			t.Fatalf("no verb %q", r.verb)
		}
		if v.path == "" && transport == "http" || v.frame == "" && transport == "ws" {
			continue
		}
		conv, changes := shared, v.effect != "" && r.want[role] == "ok"
		if changes {
			conv = c.room(t, k)
		}
		me := user
		if k.table == directs && user == "bob" {
			me = peer(conv)
		}
		got := transports[transport](c, t, me, conv, newID(), &v)
		if got.outcome != r.want[role] {
			t.Errorf("%s: got %s, want %s: %s", r.verb, got.outcome, r.want[role], got.raw)
		}
		if changes {
			part, absent := strings.CutPrefix(strings.ReplaceAll(v.effect, "ME", me), "-")
			if after := c.request(t, "ann", conv, "", &info); strings.Contains(after.raw, part) == absent {
				t.Errorf("%s: %s is in the info afterwards: %v, want %v: %s", r.verb, part, absent, !absent, after.raw)
			}
		}
	}
	if after := c.request(t, "ann", shared, "", &info); after != before {
		t.Errorf("reads and refusals left a trace:\n%s, before them\n%s", after.raw, before.raw)
	}
}
