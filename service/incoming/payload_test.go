package incoming

import (
	"compress/gzip"
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
)

const form = "application/x-www-form-urlencoded"

const multipartForm = "multipart/form-data; boundary=B"

func part(disposition, content string) string {
	return "--B\r\nContent-Disposition: form-data; name=" + disposition + "\r\n\r\n" + content + "\r\n"
}

func gzipped(text string) string {
	var out strings.Builder
	w := gzip.NewWriter(&out)
	_, _ = w.Write([]byte(text)) // a Builder does not fail
	_ = w.Close()
	return out.String()
}

// wide returns an ASCII text in UTF-16LE.
func wide(mark, text string) string {
	return mark + strings.Join(strings.Split(text, ""), "\x00") + "\x00"
}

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
	{"plus without encoding", form, `payload={"text":"C++ at 12:00+01:00"}`, "C++ at 12:00+01:00"},
	{"plus in one word", form, `payload={"text":"+4930"}`, "+4930"},
	{"plus for spaces", form, `payload={"text":"Build+42+failed"}`, "Build 42 failed"},
	{"partial encoding", form, `payload={"text":"a %26 b + c"}`, "a & b + c"},
	{"percent before hex digits", form, `payload={"text":"LIKE %bar"}`, "LIKE %bar"},
	{"URL without encoding", form, `payload={"text":"see https://a.example/x%2Fy%20z"}`, "see https://a.example/x%2Fy%20z"},
	{"fields around a payload", form, `token=x&payload={"text":"a&text=b; c"}&channel=d`, "a&text=b; c"},
	{"text without encoding", form, "text=R&D; 95% https://a.example/?a=1&b=2&channel=ops", "R&D; 95% https://a.example/?a=1&b=2"},
	{"encoded text and unknown fields", form, "a&text=x%26y+z&b=c&", "x&y z"},
	{"repeated field", form, "text=a&text=b", "a\n\n[Cannot be shown: repeated field text]"},
	{"nested fields", form, "text=a&attachments%5B0%5D%5Btext%5D=b", "a\n\n[Cannot be shown: form fields that are not JSON]"},
	{"declared Windows-1252", "application/json; charset=windows-1252", "{\"text\":\"Gr\xf6\xdfe 5 \x80\"}", "Größe 5 €"},
	{"UTF-8 labeled as Latin-1", "application/json; charset=ISO-8859-1", `{"text":"café"}`, "café"},
	{"unknown label", "application/json; charset=nonsense", `{"text":"hi"}`, "hi"},
	{"Latin-1 in a form", form + "; charset=ISO-8859-1", "payload=" + url.QueryEscape("{\"text\":\"caf\xe9\"}"), "café"},
	{"Latin-1 in a form without encoding", form + "; charset=ISO-8859-1", "text=caf\xe9+%E9", "café é"},
	{"UTF-16 with a byte order mark", "application/json; charset=utf-8", wide("\xff\xfe", `{"text":"hi"}`), "hi"},
	{"declared UTF-16", "application/json; charset=utf-16le", wide("", `{"text":"hi"}`), "hi"},
	{"form in UTF-16", form, wide("\xff\xfe", "text=%C3%A9"), "é"},
	{"declared charset", form + "; charset=Windows-1251", "text=%E4%E0", "да"},
	{"backslash byte in Shift JIS", "application/json; charset=Shift_JIS", "{\"text\":\"\x95\x5c\"}", "表"},
	{"part in UTF-16", multipartForm, part("text", "\xff\xfe\xe9\x00") + "--B--", "é"},
	{"part with a charset", multipartForm, part("text\r\nContent-Type: text/plain; charset=koi8-r", "\xc4\xc1") + "--B--", "да"},
	{"uploaded file", multipartForm, part("payload", `{"text":"a"}`) + part("f; filename=b.png", "\x89") + "--B--", "a\n\n[Cannot be shown: file b.png]"},
	{
		"ElastAlert", "application/json", `{"parse":"none","text":"","attachments":[{"title":"Errors","text":"@timestamp: 5",
"fields":[{"title":"Tags","value":["a","b"]},{"title":"Host","value":{"name":"db"}}]}]}`,
		"**Errors**\n@timestamp: 5\n**Tags**\na\nb\n**Host:** {\"name\":\"db\"}",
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
		p, err := parsePayload(r.contentType, "", []byte(r.body))
		message, _ := p.Convert(slackmsg.Audience{
			Resolve:   func([]chat.UserID) (slackmsg.Members, error) { return slackmsg.Members{}, nil },
			Unreached: func(_, _ []chat.UserID) []chat.UserID { return nil },
		})
		if got := message.Text; err != nil || got != r.want {
			t.Errorf("%s: %v\n got %q\nwant %q", r.name, err, got, r.want)
		}
	}
}

func TestMalformedRequests(t *testing.T) {
	for _, body := range []string{"", "hello", "null", `["text"]`, `{"text":"cut`, `{"text":"a"}{"text":"b"}`, "payload=", "payload=%7B"} {
		if _, err := parsePayload(form, "", []byte(body)); err == nil {
			t.Errorf("%q was accepted", body)
		}
	}
}

func TestUndecodableRequests(t *testing.T) {
	for _, r := range []struct{ contentType, body, want string }{
		{"", `{"text":NaN}`, "invalid character 'N'"},
		{"text/plain; charset=nonsense", "{\"text\":\"\xe9\"}", "send it as UTF-8"},
		{"application/json", "{\"text\":\"Gr\xf6\xdfe\"}", "charset=windows-1252"},
		{"application/json; charset=utf-8", "{\"text\":\"✅ caf\xe9\"}", "charset=windows-1252"},
		{"application/json; charset=Shift_JIS", "{\"text\":\"\x95\"}", "cannot be decoded"},
		{"", wide("", `{"text":"hi"}`), "declare its encoding"},
		{form, "text=caf%E9", "declare its encoding"},
		{multipartForm, part("text", "caf\xe9") + "--B--", "declare its encoding"},
		{"", gzipped(`{"text":"hi"}`), "Content-Encoding: gzip"},
		{form, strings.Repeat("a=b&", fieldsMax+1), "exceeds the limit"},
		{multipartForm, part("text", "cut"), "incomplete"},
	} {
		if _, err := parsePayload(r.contentType, "", []byte(r.body)); err == nil || !strings.Contains(err.Error(), r.want) {
			t.Errorf("%.40q: got %v, want %q", r.body, err, r.want)
		}
	}
}

func TestCompressedRequests(t *testing.T) {
	if p, err := parsePayload("", "gzip", []byte(gzipped(`{"text":"é"}`))); err != nil || p.Text != "é" {
		t.Errorf("got %q, %v", p.Text, err)
	}
	for body, want := range map[string]string{
		gzipped(`{"text":"hi"}`)[:20]: "damaged gzip", gzipped(strings.Repeat(" ", decompressedBytesMax+1)): "exceeds the limit",
	} {
		if _, err := parsePayload("", "gzip", []byte(body)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %q", body, err, want)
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
		want, wantErr := toUTF8(body, "")
		if p, err := parsePayload(form, "", []byte("text="+url.QueryEscape(body)+"&a=b")); !errors.Is(err, wantErr) || err == nil && p.Text != want {
			t.Fatalf("the encoded text %q became %q: %v", body, p.Text, err)
		}
		p, err := parsePayload(contentType, "", []byte(body))
		if name := p.username(); err == nil && (len([]rune(name)) > 40 || strings.ContainsAny(name, "\n\x00")) {
			t.Fatalf("the username %q is invalid", name)
		}
	})
}
