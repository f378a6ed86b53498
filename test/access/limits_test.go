package access

import (
	"strings"
	"testing"
)

// must does something over HTTP that has to succeed.
func (c *cluster) must(t *testing.T, user, conv string, v *verb) answer {
	t.Helper()
	a := c.request(t, user, conv, newID(), v)
	if !strings.HasPrefix(a.raw, "20") {
		t.Fatalf("%s %s %s: %s", v.method, v.path, v.fields, a.raw)
	}
	return a
}

// refused wants both the WebSocket and HTTP to refuse something with these words.
func (c *cluster) refused(t *testing.T, user, conv string, v *verb, words string) {
	t.Helper()
	frame := *v
	frame.fields = strings.Replace(v.fields, `"conv":"CONV",`, "", 1)
	named := conv
	if strings.Contains(v.fields, `"to":`) {
		named = ""
	}
	for _, a := range []answer{c.ask(t, user, named, newID(), &frame), c.request(t, user, conv, newID(), v)} {
		if a.outcome == "ok" || !strings.Contains(a.raw, words) {
			t.Errorf("%s %.80s: %s, want a refusal with %q", v.frame, v.fields, a.raw, words)
		}
	}
}

func creating(fields string) *verb {
	return &verb{"POST", "/v1/conversations", "create", `{"conv":"CONV",` + fields + "}", ""}
}

func sending(fields string) *verb {
	return &verb{"POST", "/v1/conversations/{conv}/messages", "send", "{" + fields + "}", ""}
}

func changing(changes string) *verb {
	return &verb{"POST", "/v1/conversations/{conv}/members", "members", `{"changes":[` + changes + "]}", ""}
}

func TestRefusalsNameTheLimit(t *testing.T) {
	t.Parallel()
	c := start(t)
	many := func(n int, item string) string { return strings.Repeat(item+",", n-1) + item }
	c.must(t, "ann", "room", creating(`"kind":"group","members_max":2,"title":"`+strings.Repeat("я", 256)+`"`))
	for v, limit := range map[*verb]string{
		creating(`"kind":"group","members_max":501`):                            " 500",
		creating(`"kind":"channel","members_max":100001`):                       "100000 for a channel",
		creating(`"kind":"group","title":"` + strings.Repeat("я", 257) + `"`):   "256 characters",
		changing(many(101, `{"user":"b","role":"writer"}`)):                     "at most 100 ",
		changing(`{"user":"b","role":"writer"},{"user":"c","role":"writer"}`):   " 2 ",
		sending(`"text":"` + strings.Repeat("x", 100_000) + `"`):                "99999 characters",
		sending(`"text":"x","content_type":"` + strings.Repeat("x", 65) + `"`):  "64 bytes",
		sending(`"text":"x","mentions":[` + many(51, `"b"`) + `]`):              "at most 50 ",
		sending(`"attachments":[` + many(11, `{}`) + `]`):                       "at most 10 ",
		sending(`"attachments":[{"name":"a","reference":"b","width":1000001}]`): "1000000",
		sending(`"text":"x","x":[[[[[[[[[]]]]]]]]]`):                            "at most 8 ",
	} {
		c.refused(t, "ann", "room", v, limit)
	}
	c.refused(t, "ann", strings.Repeat("x", 65), sending(`"text":"x"`), "1 to 64")
}
