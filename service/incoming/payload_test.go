package incoming

import (
	"net/url"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/slackmsg"
)

const form = "application/x-www-form-urlencoded"

// The requests of tools have the structure that those tools send, with other content.
var requests = []struct{ name, contentType, body, want string }{
	{"JSON without a type", "", `{"text":"a & b+c"}`, "a & b+c"},
	{"JSON labeled as a form", form, `{"text":"100% a&b=c"}`, "100% a&b=c"},
	{"byte order mark", "text/plain", "\ufeff" + `{"text":"hi"}` + "\r\n", "hi"},
	{"payload field", form, "token=x&payload=" + url.QueryEscape(`{"text":"a & b+c é"}`), "a & b+c é"},
	{"payload field labeled as JSON", "application/json", `payload={"text":"hi"}`, "hi"},
	{"payload field without encoding", form, `payload={"text":"disk 95% & rising; act"}`, "disk 95% & rising; act"},
	{"plain form", form, "text=hello+there&channel=%23ops", "hello there"},
	{
		"multipart form", "multipart/form-data; boundary=B",
		"--B\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n{\"text\":\"hi\"}\r\n--B--\r\n", "hi",
	},
	{"JSON from a shell", "", "{'text': 'it\\'s \"up\"\nC:\\dir', 'blocks': [],\n}", "it's \"up\"\nC:\\dir"},
	{"nulls and numbers", "", `{"text":12345678901234567890,"username":null,"attachments":null,"blocks":null,"link_names":1}`, "12345678901234567890"},
	{
		"Alertmanager", "application/json", `{"channel":"#ops","attachments":[{"title":"[FIRING:1]  (Disk db)","title_link":"https://am.example/#/a?r=x",
		"text":"","fallback":"unused","callback_id":"","footer":"","color":"danger","mrkdwn_in":["fallback","pretext","text"]}]}`,
		"🔴 **[[FIRING:1] (Disk db)](https://am.example/#/a?r=x)**",
	},
	{
		"Grafana", "application/json; charset=utf-8", `{"text":"","attachments":[{"color":"#D63232","ts":1700000000,"blocks":[
		{"type":"section","text":{"type":"mrkdwn","text":"*[FIRING:1] CPU*"}},{"type":"section","text":{"type":"mrkdwn","text":"Labels:\n - host = a_b"}},
		{"type":"context","elements":[{"type":"image","image_url":"https://g.example/i.png"},{"type":"plain_text","text":"Grafana v12"}]}]}]}`,
		"🔴 **[FIRING:1] CPU**\n\nLabels:\n - host = a_b\n\nGrafana v12\nNov 14, 2023 22:13 UTC",
	},
	{
		"GitLab", form, "payload=" + url.QueryEscape(`{"username":"","fallback":"unused","text":"ann pushed to branch <https://git.example/b|main>",
		"attachments":[{"text":"<https://git.example/c|1a2b3c4d>: fix &lt;nil&gt; - Ann","color":"#345"}]}`),
		"ann pushed to branch [main](https://git.example/b)\n\n[1a2b3c4d](https://git.example/c): fix <nil> - Ann",
	},
	{
		"Uptime Kuma", "application/json", `{"text":"Monitor alert","icon_emoji":null,"attachments":[{"color":"#2eb886","blocks":[
		{"type":"section","fields":[{"type":"mrkdwn","text":"*Message*\n[shop] up"}]},
		{"type":"actions","elements":[{"type":"button","text":{"type":"plain_text","text":"Visit"},"value":"v","url":"https://up.example/1"}]}]}]}`,
		"Monitor alert\n\n🟢 **Message**\n[shop] up\n\n[Visit](https://up.example/1)",
	},
	{
		"Jenkins", form, "payload=" + url.QueryEscape(`{"link_names":"1","attachments":[{"fallback":"unused","color":"warning",
		"fields":[{"short":"false","value":"app - #7 Unstable (<https://ci.example/job/my app/7/|Open>)"}],"mrkdwn_in":["pretext","text","fields"]}]}`),
		"🟡 app - #7 Unstable ([Open](https://ci.example/job/my%20app/7/))",
	},
}

func TestRequests(t *testing.T) {
	for _, r := range requests {
		p, err := parsePayload(r.contentType, []byte(r.body))
		if got := (slackmsg.Converter{}).Convert(p.Message).Text; err != nil || got != r.want {
			t.Errorf("%s: %v\n got %q\nwant %q", r.name, err, got, r.want)
		}
	}
}

func TestMalformedRequests(t *testing.T) {
	for _, body := range []string{"", "hello", "null", `["text"]`, `{"text":"cut`, `{"text":"a"}{"text":"b"}`, "payload=", "payload=%7B"} {
		if _, err := parsePayload(form, []byte(body)); err == nil {
			t.Errorf("%q was accepted", body)
		}
	}
}

func TestUsername(t *testing.T) {
	p := payload{Username: " a\n\u202eb " + strings.Repeat("x", 35) + " y"}
	if got, want := p.username(), "a b "+strings.Repeat("x", 35); got != want {
		t.Errorf("username = %q, want %q", got, want)
	}
}

func FuzzParsePayload(f *testing.F) {
	for _, r := range requests {
		f.Add(r.contentType, r.body)
	}
	f.Fuzz(func(t *testing.T, contentType, body string) {
		p, err := parsePayload(contentType, []byte(body))
		if name := p.username(); err == nil && (len([]rune(name)) > 40 || strings.ContainsAny(name, "\n\x00")) {
			t.Fatalf("the username %q is invalid", name)
		}
	})
}
