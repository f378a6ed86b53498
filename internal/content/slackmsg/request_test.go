package slackmsg

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// post converts a request for a conversation whose members are bob and everyone whose ID starts with "ann".
func post(t *testing.T, payload string) Result {
	t.Helper()
	var r Request
	if err := json.Unmarshal([]byte(payload), &r); err != nil {
		t.Fatalf("%s: %v", payload, err)
	}
	got, err := r.Convert(Audience{Unreached: func(_, _ []chat.UserID) []chat.UserID { return nil }, Resolve: func(names []chat.UserID) (Members, error) {
		found := Members{"UBOB": "bob"}
		for _, u := range slices.DeleteFunc(names, func(u chat.UserID) bool { return u != "bob" && !strings.HasPrefix(string(u), "ann") }) {
			found[u] = u
		}
		return found, nil
	}})
	if err != nil || !utf8.ValidString(got.Text) || strings.ContainsAny(got.Text, "\x00\r") || utf8.RuneCountInString(got.Text) > chat.TextRunesMax ||
		len(got.Mentions) > chat.MentionsMax {
		t.Fatalf("the result is not a valid message: %+v, %v", got, err)
	}
	return got
}

func TestMentionsInRequests(t *testing.T) {
	cases := map[string]string{
		`{"text":"a","mentions":["bob"],"everyone":"here"}`:             "[bob]here",
		`{"text":"@here @bob"}`:                                         "[]",
		`{"text":"@channel","parse":"full"}`:                            "[]all",
		`{"text":"<!all> <@U1|bob> <@Ann> <@cas>"}`:                     "[bob ann cas]all",
		`{"text":"_@ann_b_, *@Bob*: @ann.c. @Override","link_names":1}`: "[ann_b bob ann.c]",
		`{"text":"@here","link_names":1,"parse":"none","mrkdwn":false}`: "[]here",
		`{"markdown_text":"**<@ann>** @bob <!here>","link_names":1}`:    "[ann bob]here",

		`{"attachments":[{"pretext":"@ann","title":"@here","fields":[{"value":"@bob"}]}],"link_names":1}`: "[ann bob]here",
		`{"blocks":[{"type":"context","elements":[{"type":"mrkdwn","text":"@here @bob"}]}]}`:              "[bob]here",
		`{"blocks":[{"text":{"type":"mrkdwn","text":"@here <@bob>","verbatim":true}}],"link_names":1}`:    "[bob]",
		`{"blocks":[{"type":"header","text":{"type":"plain_text","text":"@here"}}],"link_names":1}`:       "[]",
		`{"text":"<!here> <@bob>","blocks":[{"type":"section","text":"a"}]}`:                              "[bob]here",
	}
	for value, want := range map[string]string{`1 "1" 1.0 true "true" "True" "yes"`: "[bob]here", `0 "0" false "false" "" null`: "[]"} {
		for spelling := range strings.FieldsSeq(value) {
			cases[`{"text":"@here @bob","link_names":`+spelling+`}`] = want
		}
	}
	for _, text := range []string{"`@here <@bob>`", "```\n@here <@bob>\n```", "x@here.org x@bob", "https://a.example/?a=@bob", "@here/sdk @heretic"} {
		cases[fmt.Sprintf(`{"text":%q,"markdown_text":%[1]q,"link_names":1}`, text)] = "[]"
	}
	cases[`{"text":"<https://a.example|@bob> &lt;@bob&gt; <!subteam^S1|@bob>","link_names":1}`] = "[]"
	for payload, want := range cases {
		if got := post(t, payload); fmt.Sprint(got.Mentions)+string(got.Everyone) != want {
			t.Errorf("%s mentions %v%s, want %s", payload, got.Mentions, got.Everyone, want)
		}
	}
}

func TestSlackIDsNotifyOrLeaveANote(t *testing.T) {
	for payload, want := range map[string]string{
		`{"text":"<@UBOB> <@UBOB|ann>"}`:                      "@bob @bob",
		`{"text":"<@U9> <@W8|cas> <!subteam^S1|@ops> <@U9>"}`: "@U9 @cas @ops @U9\n\n[Not notified: U9, cas, ops]",
		`{"markdown_text":"<@UBOB> <!subteam^S1>"}`:           "@bob @S1\n\n[Not notified: S1]",
		"{\"text\":\"`<@U9> <!subteam^S1>`\"}":                "`<@U9> <!subteam^S1>`",
		`{"blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[
			{"type":"user","user_id":"UBOB"},{"type":"text","text":" "},{"type":"usergroup","usergroup_id":"S1"}]}]}]}`: "@bob @S1\n\n[Not notified: S1]",
	} {
		if got := post(t, payload); got.Text != want {
			t.Errorf("%s became %q, want %q", payload, got.Text, want)
		}
	}
}

func TestPlainNamesInExportsAreText(t *testing.T) {
	got := convert(t, `{"link_names":1,"blocks":[{"type":"card","body":{"type":"mrkdwn","text":"@here @ann @U1"}}]}`)
	if got.Text != "@here @ann @U1" || got.Mentions != nil || got.Everyone != "" {
		t.Errorf("got %+v", got)
	}
}

// blockCases are sent with the text "fallback".
var blockCases = []struct{ blocks, want string }{
	{
		`{"type":"carousel","elements":[{"type":"card","title":{"type":"mrkdwn","text":"a"},"subtitle":"b","body":"c","subtext":"d",
		"hero_image":{"type":"image","image_url":"https://a.example","alt_text":"e"},"actions":[{"text":"f","url":"https://b.example"}]}]}`,
		"**a**\nb\nc\n[e](https://a.example)\nd\n[f](https://b.example)",
	},
	{
		`{"type":"plan","title":"a","tasks":[{"task_id":"1","title":"b","status":"in_progress","sources":[{"type":"url","url":"https://a.example","text":"d"}],
		"output":{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"text","text":"c"}]}]}}]}`,
		"**a**\n\n**b** · in progress\nc\n[d](https://a.example)",
	},
	{`{"type":"container","title":"a","child_blocks":[{"type":"divider"},{"type":"alert","level":"error","text":"b"}]}`, "**a**\n\n🔴 b"},
	{`{"type":"data_visualization","title":"a","chart":{"type":"pie","segments":[{"label":"b","value":0}]}}`, "fallback\n\n**a**\nb: 0"},
	{`{"type":"data_visualization","chart":{"series":[{"name":"a","data":[{"label":"b","value":1.5}]}]}}`, "fallback\n\n**a** · b: 1.5"},
	{`{"type":"video","alt_text":"a","video_url":"https://a.example","author_name":"b"}`, "[a](https://a.example)\nb"},
	{`{"type":"image","alt_text":"a","slack_file":{"url":"https://files.slack.com/a"}}`, "[a](https://files.slack.com/a)"},
	{`{"type":"section","text":"a","accessory":{"type":"image","image_url":"https://a.example"}}`, "a\n[Image](https://a.example)"},
	{`{"type":"section","text":{"type":"markdown","text":"*a*"},"fields":{"text":"b"}}`, "**a**\nb"},
	{`{"type":"input","label":"a","hint":"c","element":{"type":"plain_text_input","initial_value":"b"}}`, "fallback\n\na\n[b]\nc"},
	{`{"type":"section","text":"the fallback","accessory":{"type":"button","text":"a","value":"secret"}}`, "the fallback\n[a]"},
	{
		`{"type":"actions","elements":[{"type":"checkboxes","options":[{"text":"a","value":"1"},{"text":"b","description":"c"}],"initial_options":[{"value":"1"}]},
		{"type":"overflow","options":[{"text":"d","url":"https://a.example"}]}]}`,
		"fallback\n\n[✓ a, b – c] · [[d](https://a.example)]",
	},
	{`{"type":"section","text":"a"},{"type":"file","external_id":"F1"},{"type":"call","call_id":"R1"}`, "fallback\n\na\n\n[Cannot be shown: call, file F1]"},
	{`{"type":"future","block_id":"x","items":[{"heading":{"type":"mrkdwn","text":"a"},"note":"b"}]}`, "fallback\n\na\n**note:** b"},
	{`{"type":"card","title":"a","future":{"type":"mrkdwn","text":"b"}},{"type":"table","future":"c"}`, "fallback\n\n**a**\nb"},
	{`{"type":"markdown","text":"<@bob> <b>"}`, "@bob <b>"},
	{`{"type":"rich_text","elements":[{"type":"text","text":"a"},{"elements":[{"type":"canvas","label":"b"}]}]}`, "a\nb"},
	{
		`{"type":"rich_text","elements":[{"elements":[{"type":"team","team_id":"T1"},{"type":"future","elements":[{"type":"text","text":"a"}]}]}]}`,
		"fallback\n\na\n\n[Cannot be shown: team]",
	},
	{`{"type":"table","rows":[[{"type":"action_cell","element":{"type":"button","text":"a"}}]]}`, "fallback\n\n| [a] |\n| --- |"},
}

func TestBlocksInRequests(t *testing.T) {
	for _, c := range blockCases {
		if got := post(t, `{"text":"fallback","blocks":[`+c.blocks+`]}`).Text; got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.blocks, got, c.want)
		}
	}
}

func TestContentInUnusualPlaces(t *testing.T) {
	for _, c := range []struct{ payload, want string }{
		{`{"text":["a","b"],"attachments":["c",[{"text":{"type":"mrkdwn","text":"d"}}]]}`, "a\nb\n\nc\n\nd"},
		{`{"text":"a","attachments":"[{broken"}`, "a\n\n[{broken"},
		{`{"text":"a","markdown_text":"**b**","props":{"card":"c"}}`, "a\n\n**b**\n\nc"},
		{`{"text":"a","color":"good","fields":[{"title":"b","value":"c"}]}`, "a\n\n🟢 **b:** c"},
		{`{"Text":"a","Attachments":[{"Text":"b","Color":"good"}]}`, "a\n\n**Text:** b"},
		{`{"attachments":[{"title":"a","fallback":"b","blocks":[{"type":"future"}]}]}`, "b\n\n**a**\n\n[Cannot be shown: future]"},
		{`{"attachments":[{"text":"a","thumb_url":"https://a.example","actions":[{"type":"button","text":"b"}]}]}`, "a\n[Thumbnail](https://a.example)\n[b]"},
		{`{"attachments":[{"text":"a","actions":[{"name":"b","integration":{"url":"https://a.example","context":{"key":"secret"}}}]}]}`, "a\n[b]"},
		{`{"blocks":[{"type":"future","title":"a","elements":[{"type":"dial","action_id":"x","text":"b","value":"secret"}]}]}`, "**a**\n\n[b]"},
		{`{"blocks":[{"type":"file"}]}`, ""},
	} {
		if got := post(t, c.payload).Text; got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.payload, got, c.want)
		}
	}
}

func TestButtonsAndPollsAreNeverDropped(t *testing.T) {
	const note = "\n\n[Cannot be shown: buttons (send them as a bot)]"
	for fields, want := range map[string]string{
		`"buttons":[{"label":"Yes","value":"secret"},{"label":"<!here>","value":"2"}]`: "a\n\n[Yes] · [<!here>]" + note,

		`"buttons":["Yes"]`:                                                     "a\n\n[Yes]" + note,
		`"buttons":[{"value":"secret"}]`:                                        "a\n\n[button]" + note,
		`"buttons":"[{\"label\":\"Yes\"}]"`:                                     "a\n\n[Yes]" + note,
		`"buttons":[{"label":"Logs","url":"https://a.example"}]`:                "a\n\n[Logs](https://a.example)",
		`"actions":[{"type":"button","text":"Logs","url":"https://a.example"}]`: "a\n\n[Logs](https://a.example)",
		`"poll":{"options":["b","c"]}`:                                          "a\n\n• b\n• c\n\n[Cannot be shown: poll (send it as a bot)]",
		`"buttons":[],"poll":30,"mentions":false,"everyone":true`:               "a",
	} {
		if got := post(t, `{"text":"a",`+fields+`}`); got.Text != want || got.Everyone != "" {
			t.Errorf("%s:\n got %+v\nwant %q", fields, got, want)
		}
	}
}

func TestLimitsAreVisible(t *testing.T) {
	var members, others strings.Builder
	for i := range chat.MentionsMax {
		fmt.Fprintf(&members, "<@ann%d> ", i)
		fmt.Fprintf(&others, "<@other%d> ", i)
	}
	for _, c := range []struct {
		payload, want string
		mentions      int
	}{
		{`{"text":"` + members.String() + `<@bob>"}`, "@bob\n\n[Only the first 50 mentioned members were notified.]", 50},
		{`{"text":"` + members.String() + `<@other>"}`, "@other\n\n[Not notified: other]", 50},
		{`{"text":"` + others.String() + `<@bob>"}`, "…]", 1},
		{`{"text":"` + strings.Repeat("é", chat.TextRunesMax) + `"}`, "é", 0},
		{`{"text":"` + strings.Repeat("é", chat.TextRunesMax) + `<@bob>"}`, "cut off.]", 1},
		{`{"text":"a","blocks":` + strings.Repeat(`{"blocks":`, 99) + `"b"` + strings.Repeat("}", 100), "cut off.]", 0},
		{`{"blocks":{"type":"table","rows":[[0],[` + strings.Repeat("1,", tableColumnsMax) + `2]]}}`, "| 1 · 2 |", 0},
	} {
		if got := post(t, c.payload); !strings.HasSuffix(got.Text, c.want) || len(got.Mentions) != c.mentions {
			t.Errorf("%.40s: got %d mentions and the end %q", c.payload, len(got.Mentions), got.Text[max(0, len(got.Text)-80):])
		}
	}
}

func FuzzRequest(f *testing.F) {
	for _, c := range blockCases {
		f.Add(`{"text":"@here @bob","link_names":1,"blocks":[` + c.blocks + `]}`)
		f.Add(`{"attachments":[{"fallback":"a","blocks":[` + c.blocks + `]}]}`)
	}
	f.Fuzz(func(t *testing.T, payload string) {
		if json.Unmarshal([]byte(payload), new(Request)) == nil {
			post(t, payload)
		}
	})
}
