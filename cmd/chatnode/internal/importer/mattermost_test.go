package importer

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/mattermost"
)

// mattermostExport has one example of each irregularity that real exports contain.
var mattermostExport = files{
	"import.jsonl": strings.ReplaceAll(`{"type":"version","version":1}
{"type":"role","role":{"name":"system_user"}}
{"type":"team","team":{"name":"red","display_name":"Red","type":"O","allow_open_invite":true}}
{"type":"team","team":{"name":"blue","display_name":"Blue","type":"I"}}
{"type":"channel","channel":{"team":"red","name":"town-square","display_name":"Town Square","type":"O","header":"Hello","purpose":"Talk"}}
{"type":"channel","channel":{"team":"blue","name":"town-square","display_name":"Town Square","type":"O"}}
{"type":"channel","channel":{"team":"red","name":"404","display_name":"Secret","type":"P","deleted_at":1600000000000}}
{"type":"user","user":{"username":"ann","email":"ann@example.org","first_name":"Ann","teams":[{"name":"red","channels":[
	{"name":"town-square","roles":"channel_user"},{"name":"404","roles":"channel_user"},{"name":"not-exported"}]}]}}
{"type":"user","user":{"username":"b","nickname":"Bob","teams":[{"name":"red","channels":[{"name":"town-square","roles":"channel_admin"}]}]}}
{"type":"user","user":{"username":"cy","teams":null,"delete_at":1}}
{"type":"bot","bot":{"username":"jira","display_name":"Jira","profile_image":"users/1/profile.png"}}
{"type":"emoji","emoji":{"name":"party_parrot"}}
{"type":"post","post":{"team":"red","channel":"town-square","user":"ann","message":"later :tada: :wave_dark_skin_tone: @b, @nobody",
	"create_at":1600000009000,"is_pinned":true,"flagged_by":["b"],"replies":[{"user":"cy","message":"too early","create_at":1600000001000},null],
	"reactions":[{"user":"b","emoji_name":"+1_light_skin_tone"},{"user":"b","emoji_name":"heart"},{"user":"cy","emoji_name":"party_parrot"}]}}
{"type":"post","post":{"team":"red","channel":"town-square","user":"b","message":"\u0000first\u0001","create_at":1600000002000,"replies":null,
	"attachments":[{"path":"2020/a b.txt"},{"path":"2020/missing.txt"}]}}
{"type":"post","post":{"team":"red","channel":"town-square","user":"gone","message":"same time","create_at":1600000002000,"props":[]}}
not JSON
{"type":"post","post":{"team":"red","channel":"town-square","user":"b","type":"system_join_channel","message":"b joined","create_at":1600000000000}}
{"type":"post","post":{"team":"red","channel":"town-square","user":"ann","message":"","create_at":1600000003000,
	"props":{"from_webhook":"true","override_username":"CI","attachments":[{"title":"Build","fields":[{"title":"Tests","value":7000000}]}]}}}
{"type":"direct_channel","direct_channel":{"members":["ann","b","cy"],"header":"Lunch"}}
{"type":"direct_channel","direct_channel":{"participants":[{"username":"cy"},{"username":"ann"},{"username":"b"}]}}
{"type":"direct_post","direct_post":{"channel_members":["b","cy","ann"],"user":"cy","message":"group","create_at":1600000000000}}
{"type":"direct_post","direct_post":{"channel_members":["b","ann"],"user":"b","message":"direct","create_at":1600000000000}}
{"type":"direct_post","direct_post":{"channel_members":["ann","ann"],"user":"ann","message":"note","create_at":1600000000000}}
{"type":"direct_post","direct_post":{"channel_members":["jira","ann"],"user":"jira","message":"assigned","create_at":1600000000000,
	"props":{"from_webhook":"true"}}}
{"type":"board","board":{}}
`, "\n\t", ""),
	"data/2020/a b.txt": "content",
}

const mattermostConverted = `blue-town-square
  1 +0s system:import create channel "Town Square (Blue)"
  2 +0s system:import settings
d~ann~ann
  1 +0s ann create direct "" [{ann writer}]
  2 +0s ann message "note"
d~ann~bob
  1 +0s bob create direct "" [{bob writer} {ann writer}]
  2 +0s bob message "direct"
d~ann~jira
  1 +0s jira create direct "" [{jira writer} {ann writer}]
  2 +0s jira message "assigned"
group-520078b68f9f
  1 +0s cy create group ""
  2 +0s cy members [{cy writer} {ann writer} {bob writer}]
  3 +0s cy settings
  4 +0s cy message "group"
red-404
  1 +0s ann create channel "Secret (Red)"
  2 +0s ann members [{ann owner}]
  3 +0s ann settings archived
red-town-square
  1 +0s bob create channel "Town Square (Red)"
  2 +0s bob members [{gone writer} {ci writer} {cy writer}]
  3 +0s bob members [{gone none} {ci none} {cy none}]
  4 +0s bob members [{bob owner} {ann writer}]
  5 +0s bob settings "Hello\nTalk" public
  6 +2s bob message "first\n[Attachment not imported: missing.txt]" +a b.txt
  7 +2s gone message "same time"
  8 +3s ci message "Build\nTests: 7000000"
  9 +9s ann message "later 🎉 👋🏿 @bob, @nobody" @[bob]
  10 +9s bob react ->9 "👍🏻"
  11 +9s bob react ->9 "❤️"
  12 +9s cy react ->9 ":party_parrot:"
  13 +9s bob pin ->9
  14 +9s cy message ->9 thread-only "too early"
1 attachments: not in the export
1 headers: direct and group conversations are imported without them
1 lines: not valid JSON
1 lines: of an unknown type, or without their required fields
1 messages: system notices, such as "joined the channel"
1 saved messages: the messages are imported, but not who saved them
1 conversations: public only within an invite-only team; imported as private channels
1 messages: control characters removed
1 messages: replies older than their threads; moved after the first message
1 reactions: custom emoji; shown as :name: unless the image is added`

func TestMattermost(t *testing.T) {
	got, err := convert(t, mattermost.Open, mattermostExport.folder(t))
	must(t, err)
	if diff := cmp.Diff(mattermostConverted, got.String()); diff != "" {
		t.Errorf("(-want +got):\n%s\n%s", diff, got)
	}
}

// FuzzMattermost checks that whatever the parser accepts is also accepted by the state machine.
func FuzzMattermost(f *testing.F) {
	f.Add([]byte(mattermostExport["import.jsonl"]))
	f.Add(mattermostExport.zip(f))
	f.Add(gzipped(mattermostExport.tar(f)))
	f.Fuzz(func(t *testing.T, content []byte) { convert(t, mattermost.Open, saved(t, "export", content)) })
}
