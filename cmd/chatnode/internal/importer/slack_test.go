package importer

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/slack"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// slackExport has one example of each irregularity that real exports contain.
var slackExport = files{
	"users.json": `[
{"id":"U1","name":"ann","profile":{"real_name":"Ann Arbor","email":"ann@example.org","is_custom_image":true}},
{"id":"U2","name":"Bób","is_admin":true,"profile":{"real_name":"Bob","fields":[]}},
{"id":"U3","name":"cy","deleted":true,"profile":null},
{"id":"U4","name":"operator","profile":{}}]`,
	"channels.json": `[
{"id":"C1","name":"general","created":"1600000050","creator":"U3","members":["U1","U2","U3"],
 "topic":{"value":"Ask <@U1> &amp; co"},"pins":[{"id":"1600000001.000100","user":"U2"},{"id":"1500000000.000001"}]},
{"id":"C2","name":"café","created":1599999990,"creator":"U1","is_archived":true,"members":[]},
{"id":"C3","name":"flagged","created":1600000000,"is_private":true,"members":["U4"]}]`,
	"groups.json":             `[{"id":"G1","name":"secret","created":1600000000,"creator":"U1","members":["U1"]},{"id":"G2","name":"vacant"}]`,
	"dms.json":                `[{"id":"D1","created":1600000000,"members":["U1","U2"]},{"id":"D2","members":null}]`,
	"file_conversations.json": `[{"id":"C4","name":"FC:F5:To do?","members":["U1"]},{"id":"C5","name":"FC:F6:Notes","members":["U1"]}]`,
	"lists.json":              `[""]`,
	"canvases.json":           `[{"id":"F5"}]`,
	"mpims.json":              `null`,
	"general/2020-09-13.json": `[
{"type":"message","subtype":"channel_join","user":"U1","text":"<@U1> has joined","ts":"1600000000.000100"},
{"type":"message","user":"U2","text":"second in this millisecond","ts":"1600000001.000200"},
{"type":"message","user":"U1","text":"Hi <@U2>, see <#G1|> and *this*","ts":"1600000001.000100","thread_ts":"1600000001.000100",
 "reactions":[{"name":"+1::skin-tone-2","users":["U2","U9"],"count":3},{"name":"party_parrot","users":["U2","U1"],"count":2}]},
{"type":"message","subtype":"bot_message","bot_id":"B1","username":"CI","text":"","attachments":[{"text":"build failed"}],"ts":1600000002.5},
{"type":"message","subtype":"tombstone","user":"USLACKBOT","text":"This message was deleted.","ts":"1600000003.000100"},
{"type":"message","user":"U1","text":"no time"},
{"type":"message","user":"U1","text":"future","ts":"9600000000.000100"},
{"type":"message","user":"U1","text":null,"ts":"1600000004.000100"},
{"type":"message","subtype":"message_changed","user":"U1","text":"old version","ts":"1600000004.000200"},
17]`,
	"general/2020-09-14.json": `[
{"type":"message","user":"U2","text":"second in this millisecond","ts":"1600000001.000200"},
{"type":"message","user":"U2","text":"a day later","ts":"1600000100.000100","thread_ts":"1600000001.000100"},
{"type":"message","user":"U9","user_profile":{"name":"guest.x"},"text":"after deletion","ts":"1600000101.000100","thread_ts":"1600000003.000100"},
{"type":"message","user":"U1","text":"orphan","ts":"1600000102.000100","thread_ts":"1400000000.000100"},
{"type":"message","user":"U2","text":"to the orphan","ts":"1600000103.000100","thread_ts":"1400000000.000100"},
{"type":"message","subtype":"thread_broadcast","user":"U2","text":"for all","ts":"1600000104.000100","thread_ts":"1599999999.000100",
 "root":{"user":"U1","text":"old root","ts":"1599999999.000100","thread_ts":"1599999999.000100"}},
{"type":"message","user":"U1","text":"","ts":"1600000105.000100","files":[
 {"id":"F1","name":"a.txt","url_private":"https://files.slack.com/a.txt?t=xoxe-1-secret"},{"id":"F2","mode":"hidden_by_limit"},
 {"id":"F3","name":"b.txt"},{"id":"F4","title":"Plan","is_external":true,"url_private":"https://example.org/plan"}]}]`,
	"__uploads/F3/b.txt":                "content",
	"café/2020-09-13.json":              `[{"user":"U1","text":"bonjour","ts":"1600000000.000100"}]`,
	"secret/2020-09-13.json":            `[{"user":"U2","text":"before I left","ts":"1600000000.000100"}]`,
	"D1/2020-09-13.json":                `[{"user":"U2","text":"psst","ts":"1600000000.000100"}]`,
	"D2/2020-09-13.json":                `[{"user":"U3","text":"bye","ts":"1600000000.000100"},{"user":"U1","text":"bye","ts":"1600000001.000100"}]`,
	"vacant/2020-09-13.json":            `[{"user":"U1","text":"last one out","ts":"1600000000.000100"}]`,
	"FC_F5_To do_/2020-09-13.json":      `[{"user":"U1","text":"done","ts":"1600000000.000100"}]`,
	"__uploads/F7/users.json":           `{"an attachment":"with the name of a list"}`,
	"general/attachments/channels.json": `{}`,
	"stray/2020-09-13.json":             `[{"user":"U1","text":"unlisted","ts":"1600000000.000100"}]`,
}

const slackConverted = `cafe
  1 -10s ann create channel "café"
  2 -10s ann members [{ann writer}]
  3 -10s ann members [{ann none}]
  4 -10s ann settings public archived
  5 +0s ann message "bonjour"
comments-on-to-do
  1 +0s ann create channel "Comments on To do?"
  2 +0s ann members [{ann owner}]
  3 +0s ann settings
  4 +0s ann message "done"
d~ann~bob
  1 +0s bob create direct "" [{bob writer} {ann writer}]
  2 +0s bob message "psst"
d~ann~cy
  1 +0s cy create direct "" [{cy writer} {ann writer}]
  2 +0s cy message "bye"
  3 +1s ann message "bye"
flagged
  1 +0s operator-2 create channel "flagged"
  2 +0s operator-2 members [{operator-2 owner}]
  3 +0s operator-2 settings
general
  1 -1s cy create channel "general"
  2 -1s cy members [{guest.x writer} {ci writer} {slackbot writer}]
  3 -1s cy members [{guest.x none} {ci none} {slackbot none}]
  4 -1s cy members [{bob owner} {ann writer} {cy writer}]
  5 -1s cy settings "Ask @Ann Arbor & co" public
  6 -1s ann message "old root"
  7 +1s ann message "Hi @bob, see #G1 and **this**" @[bob]
  8 +1s bob react ->7 "👍🏻"
  9 +1s guest.x react ->7 "👍🏻"
  10 +1s bob react ->7 ":party_parrot:"
  11 +1s ann react ->7 ":party_parrot:"
  12 +1s bob pin ->7
  13 +1s bob message "second in this millisecond"
  14 +2s ci message "build failed"
  15 +3s slackbot message "[empty message]"
  16 +3s slackbot erase ->15
  17 +3s ann message "no time"
  18 +100s bob message ->7 thread-only "a day later"
  19 +101s guest.x message ->15 thread-only "after deletion"
  20 +102s ann message "orphan"
  21 +103s bob message ->20 thread-only "to the orphan"
  22 +104s bob message ->6 "for all"
  23 +105s ann message "future"
  24 +105s ann message "**[Plan](https://example.org/plan)**\n[Attachment not imported: a.txt]\n[Attachmen" +b.txt
secret
  1 +0s ann create channel "secret"
  2 +0s ann members [{bob writer}]
  3 +0s ann members [{bob none}]
  4 +0s ann members [{ann owner}]
  5 +0s ann settings
  6 +0s bob message "before I left"
stray
  1 +0s ann create channel "stray"
  2 +0s ann members [{ann owner}]
  3 +0s ann message "unlisted"
vacant
  1 +0s ann create channel "vacant"
  2 +0s ann members [{ann writer}]
  3 +0s ann members [{ann none}]
  4 +0s ann settings
  5 +0s ann message "last one out"
1 attachments: hidden by the limits of Slack's free plan
1 attachments: only linked in the export, and --download-files is not set
1 canvases: not supported
1 conversations: comment sections of canvases and lists, without comments
2 messages: no text and no attachments
1 messages: duplicates
1 messages: records of edits and deletions
1 messages: system notices, such as "joined the channel"
1 pins: their messages are not in the export
1 reactions: their users are not listed in the export
1 attachments: stored by other services; imported as links
1 conversations: direct or group conversations without members in the export; their authors became members
1 conversations: not listed in the export; imported as private channels of their authors
1 conversations: private and without members; nobody can read them until the application role adds members
3 messages: time missing or in the future; given the time of another message
1 messages: older than the export; restored from the copy in a reply
1 messages: replies to messages that are not in the export; start their threads
2 reactions: custom emoji; shown as :name: unless the image is added`

func TestSlack(t *testing.T) {
	got, err := convert(t, slack.Open, slackExport.folder(t))
	must(t, err)
	if diff := cmp.Diff(slackConverted, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s\n%s", diff, got)
	}
}

func TestSlackGridKeepsWorkspacesApart(t *testing.T) {
	got, err := convert(t, slack.Open, files{
		"org_users.json":                  slackExport["users.json"],
		"channels.json":                   `[{"id":"C0","name":"company","members":["U1"]}]`,
		"teams/a/channels.json":           `[{"id":"C1","name":"general","members":["U1"]}]`,
		"teams/b/channels.json":           `[{"id":"C2","name":"general","members":["U2"]}]`,
		"teams/b/general/2020-09-13.json": `[{"user":"U2","text":"only b","ts":"1600000000.000100"}]`,
	}.folder(t))
	must(t, err)
	for id, entries := range got.convs {
		text := strings.Join(entries, "\n")
		if strings.Contains(text, "public") != (id == "company") || strings.Contains(text, "only b") != strings.Contains(text, "{bob") {
			t.Errorf("%s:\n%s", id, text)
		}
	}
}

func TestSlackGridMergesListsOfUsers(t *testing.T) {
	a, err := archive.Open(files{
		"org_users.json":        `[{"id":"U1","name":"ann"}]`,
		"teams/a/users.json":    `[{"id":"U1","name":"ann","is_restricted":true,"profile":{"email":"ann@example.org"}}]`,
		"teams/a/channels.json": `[{"id":"C1","name":"general"}]`,
	}.folder(t))
	must(t, err)
	defer a.Close()
	export, err := slack.Open(t.Context(), a, new(source.Tally))
	must(t, err)
	if u := export.Users[0]; len(export.Users) != 1 || !u.Guest || u.Email != "ann@example.org" {
		t.Errorf("got %d users, the first of which is %+v", len(export.Users), u)
	}
}

func TestSlackFolderOfOneChannel(t *testing.T) {
	got, err := convert(t, slack.Open, filepath.Join(slackExport.folder(t), "secret"))
	if err != nil || !strings.HasPrefix(got.String(), "secret\n") || strings.Contains(got.String(), "public") {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestLimitsOfTheServerAreRespected(t *testing.T) {
	var members, messages, reactions, attachments []string
	for i := range 250 {
		members = append(members, fmt.Sprintf(`"U%d"`, i))
		reactions = append(reactions, fmt.Sprintf(`{"name":"custom%d","users":["U%[1]d"]}`, i))
		messages = append(messages, fmt.Sprintf(`{"user":"U%d","text":"hi","ts":"%d.000100","pinned_to":["C1"]}`, i+200, 1600000000+i))
	}
	for range 25 {
		attachments = append(attachments, `{"id":"F1","name":"../`+strings.Repeat("é", 300)+`.txt","mimetype":"not a type"}`)
	}
	messages = append(messages, fmt.Sprintf(`{"user":"U1","text":"%s","ts":"1600000300.000100","reactions":[%s],"files":[%s]}`,
		strings.Repeat("語", 120_000), strings.Join(reactions, ","), strings.Join(attachments, ",")))
	got, err := convert(t, slack.Open, files{
		"channels.json":       fmt.Sprintf(`[{"id":"C1","name":"big","topic":{"value":"%s"},"members":[%s]}]`, strings.Repeat("x", 2000), strings.Join(members, ",")),
		"big/2020-09-13.json": "[" + strings.Join(messages, ",") + "]",
		"__uploads/F1/a":      "content",
	}.folder(t))
	must(t, err)
	for _, want := range []string{"200 pins: a conversation can", "150 reactions: a message can", "1 messages: too long or too many", "1 titles and topics"} {
		if !strings.Contains(got.String(), "\n"+want) {
			t.Errorf("the summary does not contain %q: %q", want, got.losses)
		}
	}
	if n := strings.Count(got.String(), "é.txt"); n != len(attachments) {
		t.Errorf("%d attachments were imported, want %d", n, len(attachments))
	}
}

// FuzzSlack checks that whatever the parser accepts is also accepted by the state machine.
func FuzzSlack(f *testing.F) {
	for _, day := range []string{"general/2020-09-13.json", "general/2020-09-14.json"} {
		f.Add(slackExport["users.json"], slackExport["channels.json"], slackExport[day])
	}
	f.Fuzz(func(t *testing.T, users, channels, day string) {
		export := files{"users.json": users, "channels.json": channels, "general/2020-09-13.json": day}
		convert(t, slack.Open, saved(t, "export.zip", export.zip(t)))
	})
}
