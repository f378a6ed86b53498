package slackmsg

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/markdown"
)

var workspace = Converter{
	User: func(id string) (chat.UserID, string) {
		return map[string]chat.UserID{"U1": "ann"}[id], map[string]string{"U2": "Former Colleague"}[id]
	},
	Channel: func(id string) string { return map[string]string{"C1": "general"}[id] },
}

func convert(t *testing.T, payload string) Result {
	t.Helper()
	var m Message
	if err := json.Unmarshal([]byte(payload), &m); err != nil {
		t.Fatalf("%s: %v", payload, err)
	}
	return workspace.Convert(m)
}

// TestMarkdown checks the first half of each case. web/test/slack.test.js checks how the Markdown is rendered.
func TestMarkdown(t *testing.T) {
	file, err := os.ReadFile("testdata/rendered.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct{ Slack, Markdown string }
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		if got := workspace.Text(c.Slack); got.Text != c.Markdown || got.ContentType != "text/markdown" {
			t.Errorf("%q became %q (%s), want %q", c.Slack, got.Text, got.ContentType, c.Markdown)
		}
	}
}

func TestTextWithoutFormattingIsPlain(t *testing.T) {
	for slack, want := range map[string]string{
		"2*3*4 snake_case_name src/*/gen/*.js **a** ~5 or ~6": "",
		"# title\n- a\n- b\n\n[a](https://example.com/_x_)":   "",
		"List<String> <3 a < b > c ``` open":                  "",
		"10:100:5 :no_such_emoji:":                            "",
		"3 &lt; 4 &amp;amp; &quot;":                           "3 < 4 &amp; &quot;",
		"a\r\nb\x00\xff\n\n":                                  "a\nb\ufffd",
		":white_check_mark::+1::skin-tone-3: ok":              "✅👍🏼 ok",
		"<https://example.com/?a=1&amp;b=2>, then":            "https://example.com/?a=1&b=2, then",
		"&lt;https://example.com&gt;":                         "<https://example.com>",
		"<mailto:ann@example.com|ann@example.com> <|label>":   "ann@example.com label",
		"<javascript://x|click> <https://example.com|a]b>":    "click (javascript://x) a]b (https://example.com)",
		"<#C1> <#C2|random> <!subteam^S1|@oncall>":            "#general #random @oncall",
		"<@U2> <@U3|bob> <@U4>":                               "@Former Colleague @bob @U4",
		"<!date^1392734382^{date_num} at {time}|then>":        "2014-02-18 at 14:39 UTC",
		"<!date^1392734382^{unknown}|then>":                   "then",
		"https://files.slack.com/a.png?t=xoxe-1-2":            "https://files.slack.com/a.png?t=",
	} {
		if want == "" {
			want = slack
		}
		if got := workspace.Text(slack); got.Text != want || got.ContentType != "" || got.Mentions != nil {
			t.Errorf("%q became %+v, want the plain text %q", slack, got, want)
		}
	}
}

func TestMentions(t *testing.T) {
	for _, c := range []struct {
		payload  string
		users    []chat.UserID
		everyone chat.Everyone
	}{
		{`{"text":"<@U1> <@U1> <!here>"}`, []chat.UserID{"ann"}, chat.EveryoneHere},
		{`{"text":"<!channel> <!here>"}`, nil, chat.EveryoneAll},
		{"{\"text\":\"@ann @here `<@U1>` &lt;!channel&gt;\"}", nil, ""},
		{`{"attachments":[{"from_url":"https://example.com","text":"<@U1> <!channel>"}]}`, nil, ""},
	} {
		if got := convert(t, c.payload); !slices.Equal(got.Mentions, c.users) || got.Everyone != c.everyone {
			t.Errorf("%s mentions %v and %q, want %v and %q", c.payload, got.Mentions, got.Everyone, c.users, c.everyone)
		}
	}
}

var payloads = []struct{ name, payload, want string }{
	{"no content", `{"text":null,"attachments":[null,{}],"blocks":[{"type":"divider"}]}`, ""},
	{"formatting disabled", `{"text":"*a* <https://example.com|b>","mrkdwn":false}`, "\u2060*a* [b](https://example.com)"},
	{
		"attachment", `{"text":"intro","attachments":[{"pretext":"_pre_","color":"#36a64f","author_name":"CI","title":"Build *7*",
		"title_link":"https://example.com/7","text":"ok","fields":[{"title":"Count","value":3},{"title":"Log","value":"a\nb"},{"title":null,"value":true}],
		"actions":[{"text":"Open","url":"https://example.com"},{"text":"Approve"}],"footer":"v1","ts":"1392734382.5","fallback":"unused"}]}`,
		"intro\n\n_pre_\n🟢 CI\n[Build \u2060*7*](https://example.com/7)\nok\n**Count:** 3\n**Log**\na\nb\ntrue\n[Open](https://example.com)\n" +
			"v1 · Feb 18, 2014 14:39 UTC",
	},
	{"fallback", `{"attachments":{"fallback":"only this","color":"danger"}}`, "🔴 only this"},
	{"attachments in a string", `{"attachments":"[{\"text\":\"*a*\",\"color\":\"#439FE0\"}]"}`, "**a**"},
	{"mrkdwn_in", `{"attachments":[{"text":"*a*","mrkdwn_in":["pretext"]}]}`, "*a*"},
	{"link preview", `{"text":"look","attachments":[{"from_url":"https://example.com","title":"T","text":"body"}]}`, "look\n\n> **T**\n> body"},
	{
		"blocks", `{"text":"unused","blocks":[{"type":"header","text":{"type":"plain_text","text":"Deploy :tada:"}},
		{"type":"section","text":{"type":"plain_text","text":"*a*"},"fields":[{"type":"mrkdwn","text":"*Env*\nprod"}],
		"accessory":{"type":"button","text":{"type":"plain_text","text":"Logs"},"url":"https://example.com"}},
		{"type":"context","elements":[{"type":"image","image_url":"https://example.com/i"},{"type":"mrkdwn","text":"by"},{"type":"mrkdwn","text":"<@U1>"}]},
		{"type":"image","image_url":"https://files.slack.com/a","alt_text":"graph"},{"type":"markdown","text":"**as is**"}]}`,
		"### Deploy 🎉\n\n\u2060*a*\n**Env**\nprod\n[Logs](https://example.com)\n\nby @ann\n\nImage: graph\n\n**as is**",
	},
	{
		"rich text", `{"blocks":[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"text","text":"un"},
		{"type":"text","text":"bold \nnext","style":{"bold":true}},{"type":"text","text":" &amp; "},{"type":"user","user_id":"U1"},
		{"type":"emoji","name":"wave","skin_tone":4},{"type":"emoji","name":"custom"}]},
		{"type":"rich_text_list","style":"ordered","offset":1,"elements":[{"elements":[{"type":"link","url":"https://example.com"}]}]},
		{"type":"rich_text_list","style":"bullet","indent":1,"elements":[{"elements":[{"type":"text","text":"x","style":{"code":true}}]}]},
		{"type":"rich_text_quote","elements":[{"type":"text","text":"q\nr"}]},
		{"type":"rich_text_preformatted","elements":[{"type":"text","text":"` + fence + `"}]}]}]}`,
		"un\u2060**bold** \n**next** &amp; @ann👋🏽:custom:\n2. https://example.com\n    - `x`\n> q\n> r\n````\n```\n````",
	},
	{
		"names that only the text has", `{"text":"<!subteam^S1|@oncall> <#C2|random> <@U3|bob>","blocks":[{"type":"rich_text","elements":[{"elements":[
		{"type":"usergroup","usergroup_id":"S1"},{"type":"text","text":" "},{"type":"channel","channel_id":"C2"},{"type":"text","text":" "},
		{"type":"user","user_id":"U3"},{"type":"text","text":" "},{"type":"usergroup","usergroup_id":"S2"}]}]}]}`,
		"@oncall #random @bob @S2",
	},
	{
		"bold next to italics that cannot be shown", `{"blocks":[{"type":"rich_text","elements":[{"elements":[
		{"type":"text","text":"a","style":{"italic":true}},{"type":"text","text":"b","style":{"bold":true}}]}]}]}`,
		"a\u2060**b**",
	},
	{
		"table", `{"blocks":[{"type":"table","rows":[[{"type":"raw_text","text":"a|b"}],[{"type":"raw_number","value":5},
		{"type":"rich_text","elements":[{"elements":[{"type":"text","text":"c\nd","style":{"bold":true}}]}]}]]}]}`,
		"| a\\|b |  |\n| --- | --- |\n| 5 | **c** **d** |",
	},
}

func TestPayloads(t *testing.T) {
	for _, c := range payloads {
		if got := convert(t, c.payload).Text; got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.want)
		}
	}
}

func TestLongTextIsTruncated(t *testing.T) {
	long := strings.Repeat("é", chat.TextRunesMax)
	if got := workspace.Text(long); got.Truncated || got.Text != long {
		t.Error("a text at the limit was changed")
	}
	for slack, end := range map[string]string{long + "x": "é…", "log\n" + fence + long + fence + "more": "…\n" + fence} {
		got := workspace.Text(slack)
		if n := utf8.RuneCountInString(got.Text); !got.Truncated || n > chat.TextRunesMax || !strings.HasSuffix(got.Text, end) {
			t.Errorf("got %d characters that end with %q, truncated: %v", n, got.Text[len(got.Text)-10:], got.Truncated)
		}
	}
}

func FuzzConvert(f *testing.F) {
	for _, c := range payloads {
		f.Add(c.payload)
	}
	f.Add("*a _b_* ~c~ `d` <https://example.com|e> <@U1> :tada: ```f```\n&gt; g <!date^1^{date}^https://example.com|h>")
	f.Add(`*a*b c*d* "_e_" 这是*斜体*文字 f**g**h 改~~三~~点`)
	f.Fuzz(func(t *testing.T, input string) {
		var m Message
		if json.Unmarshal([]byte(input), &m) != nil {
			m = Message{Text: input}
		}
		got := workspace.Convert(m)
		if !utf8.ValidString(got.Text) || strings.ContainsAny(got.Text, "\x00\r") || utf8.RuneCountInString(got.Text) > chat.TextRunesMax {
			t.Fatalf("the result is not valid message text: %q", got.Text)
		}
		// Literal text keeps its words, whatever is done to its signs.
		literal := workspace.Convert(Message{Blocks: object{"type": "rich_text", "elements": object{"elements": []any{
			object{"type": "text", "text": "x\n", "style": object{"bold": true}}, object{"type": "text", "text": input},
		}}}})
		for _, s := range markdown.Parse(literal.Text)[1:] {
			if s.Kind == markdown.Italic || s.Kind == markdown.Bold || s.Kind == markdown.Struck {
				t.Fatalf("the literal text %q became %q, which has emphasis", input, literal.Text)
			}
		}
		strip := strings.NewReplacer(joiner, "", "`", "")
		want := strings.Fields(strip.Replace("**x**\n" + str(input)))
		if !literal.Truncated && !slices.Equal(strings.Fields(strip.Replace(literal.Text)), want) {
			t.Fatalf("the literal text %q became %q", input, literal.Text)
		}
	})
}

func TestPlainText(t *testing.T) {
	text := workspace.Text("*<https://example.com/a|[FIRING:1] disk>* 2*3\n```df```").Text
	if got, want := markdown.Plain(text), "[FIRING:1] disk 2*3\ndf"; got != want {
		t.Errorf("Plain(%q) = %q, want %q", text, got, want)
	}
}
