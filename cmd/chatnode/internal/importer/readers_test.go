package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/mattermost"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/slack"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// checkReader compares what a reader finds with a listing. The account of the user "erased" has been deleted.
func checkReader(t *testing.T, open format, f files, want string) {
	t.Helper()
	a, err := archive.Open(f.changed(func(name, content string) (string, string) { return name, strings.ReplaceAll(content, "\n\t", "") }).folder(t))
	must(t, err)
	defer a.Close()
	tally := new(source.Tally)
	x, err := open(t.Context(), a, tally)
	must(t, err)
	defer x.Close()
	got := []string{fmt.Sprint("as of ", x.AsOfMS)}
	add := func(line, names string, flags ...bool) {
		for i, name := range strings.Fields(names) {
			if flags[i] {
				line += " " + name
			}
		}
		got = append(got, line)
	}
	for _, u := range x.Users {
		u.Account, u.Deleted = chat.UserID(u.Username), u.Username == "erased"
		add(u.Origin+" "+u.Name, "guest outsider inactive", u.Guest, u.Outsider, u.Inactive)
	}
	for _, c := range x.Conversations {
		describe(c, tally)
		messages, err := c.Read(tally)
		must(t, err)
		add(source.Join(" ", "#"+c.Name, c.Topic, c.Anchor, fmt.Sprint(len(c.Members), " members")), fmt.Sprint("public unlisted pins", c.OtherPins),
			c.Public, c.Unlisted, c.OtherPins != nil)
		for _, m := range messages {
			reply := m.Parent != 0 && slices.ContainsFunc(messages, func(root source.Message) bool { return root.ID == m.Parent })
			if m.TimeUS != 0 {
				add(fmt.Sprintf("%d %s %q", m.TimeUS/1000, m.Author.Name, m.Text), "reply edited deleted quoted partial mentions",
					reply, m.Edited, m.Deleted, m.Quoted, m.MoreReactions, m.Mentions != nil)
			}
		}
	}
	if diff := cmp.Diff(strings.Split(want, "\n"), got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSlackRecordsOfChanges(t *testing.T) {
	checkReader(t, slack.Open, files{
		"users.json":    `[{"id":"U1","name":"ann","updated":9600000000},{"id":"U2","name":"erased"}]`,
		"channels.json": `[{"id":"C1","name":"a","topic":{"value":"Ask <@U2>","last_set":30},"pins":[{"id":"9.0"}]}]`,
		"a/2020-01-01.json": `[{"user":"U1","ts":"10.0","text":"<@U2|erased>","edited":{"ts":"20.0"},"reactions":[{"name":"x","count":1}]},
	{"user":"U1","ts":"11.0","thread_ts":"1.0","text":"yes","root":{"user":"U1","ts":"1.0","text":"root"}},
	{"subtype":"message_changed","user":"U1","ts":"19.0","original_ts":"10.0","text":"outdated"},
	{"subtype":"message_changed","user":"U1","ts":"22.0","original_ts":"2.0","text":"third"},
	{"subtype":"message_changed","user":"U1","ts":"21.0","text":"second","original":{"user":"U1","ts":"2.0","text":"first"}},
	{"subtype":"message_changed","user":"U1","ts":"23.0","original_ts":"3.0","text":"regretted"},
	{"subtype":"message_deleted","user":"U2","ts":"24.0","original":{"user":"U1","ts":"3.0","text":"regretted"}},
	{"subtype":"message_changed","user":"U1","ts":"25.0","message":{"user":"U1","ts":"4.0","thread_ts":"1.0","text":"event"}}]`,
	}, `as of 30000
slack:U1 ann
slack:U2 erased
#a Ask @(deleted user) 0 members public pins[9000000]
10000 ann "@(deleted user)" edited partial
11000 ann "yes" reply
1000 ann "root" quoted partial
3000 ann "" deleted partial
4000 ann "event" reply edited quoted partial
2000 ann "third" edited quoted partial`)
}

func TestSlackOverlappingExports(t *testing.T) {
	checkReader(t, slack.Open, files{
		"1/users.json":          `[{"id":"U1","name":"ann"},{"id":"U2","name":"bob","updated":1}]`,
		"2/users.json":          `[{"id":"U1","name":"ann"},{"id":"U2","name":"bob","updated":8,"deleted":true}]`,
		"1/groups.json":         `[{"id":"C1","name":"old","members":["U1","U2"]}]`,
		"2/groups.json":         `[{"id":"C1","name":"new","members":["U1"]}]`,
		"1/old/2020-01-01.json": `[{"user":"U1","ts":"1.0","text":"tpyo"},{"user":"U1","ts":"2.0","text":"oops"},{"user":"U1","ts":"3.0","text":"same"}]`,
		"2/new/2020-01-02.json": `[{"user":"U1","ts":"1.0","text":"typo","edited":{"ts":"9.0"}},{"user":"U1","ts":"2.0","subtype":"tombstone"},
	{"user":"U1","ts":"3.0","text":"same"}]`,
		"2/stray/2020-01-02.json": `[]`,
	}, `as of 9000
slack:U1 ann
slack:U2 bob inactive
#new 1 members
1000 ann "typo" edited
2000 ann "" deleted
3000 ann "same"
#stray 0 members unlisted`)
}

func TestSlackBotNames(t *testing.T) {
	checkReader(t, slack.Open, files{
		"users.json":            `[{"id":"U1","name":"Listed","is_bot":true,"profile":{"bot_id":"B1"}}]`,
		"integration_logs.json": `[{"service_id":1035999,"service_type":"Logged"}]`,
		"a/2020-01-01.json": `[{"bot_id":"B1"},{"bot_id":"B2"},{"bot_id":"B3"},{"bot_id":"B4"},{"bot_id":"B0111VD"},
	{"bot_id":"B5","attachments":[{"service_name":"Attached"},{"service_name":"Preview","from_url":"x"}]},{"bot_id":"B6"},{"bot_id":"B6","username":"ann"}]`,
		"b/2020-01-01.json": `[{"user":"U1","bot_id":"B2","bot_profile":{"name":"Profile"}},{"bot_id":"B3","username":"CI"},{"bot_id":"B6","username":"bob"},
	{"user":"U1","subtype":"bot_add","text":"added: <https://example.org/services/B4|Q&amp;A>"}]`,
	}, `as of 0
slack:U1 Listed
slack:bot:B1: Listed
slack:bot:B2: Profile
slack:bot:B3: CI
slack:bot:B4: Q&A
slack:bot:B0111VD: Logged
slack:bot:B5: Attached
slack:bot:B6: Bot B6
slack:bot:B6:ann ann
slack:bot:B3:CI CI
slack:bot:B6:bob bob
#a 0 members unlisted
#b 1 members unlisted`)
}

func TestSlackUsersOutsideTheWorkspace(t *testing.T) {
	const users = `[{"id":"U2","name":"bob","team_id":"T2"},{"id":"U1","name":"ann","team_id":"T1","is_primary_owner":true,"updated":5}]`
	const channels, want = `[{"id":"C1","name":"a"}]`, "as of 0\nslack:U2 bob%s\nslack:U1 ann\n#a 0 members public"
	for state, export := range map[string]files{
		" guest":    {"users.json": users, "channels.json": channels},
		"":          {"org_users.json": users, "channels.json": channels},
		" outsider": {"org_users.json": users, "teams/t/users.json": `[{"id":"U1"}]`, "teams/t/channels.json": channels},
	} {
		checkReader(t, slack.Open, export, fmt.Sprintf(want, state))
	}
	for organization, state := range map[string]string{"E1": "", "E2": " guest", "": " guest"} {
		const in = `,"enterprise_user":{"enterprise_id":%q}`
		grid := strings.NewReplacer(`"T1"`, fmt.Sprintf(`"T1"`+in, "E1"), `"T2"`, fmt.Sprintf(`"T2"`+in, organization)).Replace(users)
		checkReader(t, slack.Open, files{"org_users.json": grid, "channels.json": channels}, fmt.Sprintf(want, state))
	}
}

func TestMattermostConcatenatedExports(t *testing.T) {
	checkReader(t, mattermost.Open, files{"import.jsonl": `{"type":"version"}
{"type":"channel","channel":{"team":"t","name":"a","type":"P","header":"@Ann or @erased"}}
{"type":"user","user":{"username":"ann","teams":[{"name":"t","channels":[{"name":"a"}]}]}}
{"type":"post","post":{"team":"t","channel":"a","user":"ann","message":"tpyo","create_at":5,"replies":[{"user":"ann","message":"@erased","create_at":7}]}}
{"type":"version","info":{"created":"1970-01-01T00:00:01.5Z"}}
{"type":"user","user":{"username":"ann","teams":null}}
{"type":"post","post":{"team":"t","channel":"a","user":"ann","message":"typo","create_at":5,"edit_at":9,
	"replies":[{"user":"ann","message":"@erased","create_at":7},{"user":"ann","message":"@ann","create_at":8}]}}
{"type":"post","post":{"team":"t","channel":"b","user":"erased","message":"alone","create_at":5}}`,
	}, `as of 1500
mattermost:ann ann outsider
mattermost:erased erased inactive
#a @Ann or @(deleted user) mattermost:channel:5,7 0 members
5 ann "typo" edited
7 ann "@(deleted user)" reply
8 ann "@ann" reply mentions
#b 0 members unlisted
5 erased "alone"`)
}

func TestMattermostExportOfOneTeam(t *testing.T) {
	checkReader(t, mattermost.Open, files{"import.jsonl": `{"type":"version","info":{"additional":{"team_name":"t"}}}
{"type":"team","team":{"name":"t","type":"O","allow_open_invite":false}}
{"type":"channel","channel":{"team":"t","name":"a","type":"P"}}
{"type":"user","user":{"username":"ann","teams":[{"name":"t","channels":[{"name":"a","notify_props":{}}]}]}}
{"type":"user","user":{"username":"gus","teams":[{"name":"t","roles":"team_guest","channels":[{"name":"a","notify_props":{}}]}]}}
{"type":"user","user":{"username":"left","teams":[{"name":"t","roles":"team_user","channels":[{"name":"a"}]}]}}
{"type":"user","user":{"username":"old","teams":[{"name":"archived","channels":[{"name":"a","notify_props":{}}]}]}}`,
	}, `as of 0
mattermost:ann ann
mattermost:gus gus guest
mattermost:left left outsider
mattermost:old old outsider
#a 2 members`)
}

func TestMattermostCountsDirectMessagesWithoutParticipants(t *testing.T) {
	lines := mattermostExport["import.jsonl"] + `{"type":"direct_post","direct_post":{"channel_members":[],"user":"ann","replies":[{}]}}`
	got, err := convert(t, mattermost.Open, saved(t, "a.jsonl", []byte(lines)))
	if err != nil || !strings.Contains(got.String(), "2 messages: direct messages whose participants") {
		t.Errorf("got %q, %v", got.losses, err)
	}
}
