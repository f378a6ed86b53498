package compat

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	convPath   = "/v1/conversations"
	login      = `{"user":"dan@example.org","password":"correct horse","device":"phone","device_name":"Phone"}`
	inviteCode = "0123456789abcdef0123456789abcdef"
	farFuture  = "4102444800000" // the year 2100
)

// request is what a user, or nobody, asks by HTTP.
type request struct {
	user               chat.UserID
	method, path, body string
}

// must sends the request and gives the answer, which has to be a success.
func (r request) must(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) (answer string) {
	t.Helper()
	var status int
	clustertest.Until(t, r.method+" "+r.path, func() (err error) {
		status, answer, err = ask(t, c, n, r.user, r.method, r.path, r.body)
		if status == http.StatusServiceUnavailable || strings.Contains(answer, `"partial":true`) { // rows or the index are being built
			return errors.New(answer)
		}
		return err
	})
	if status >= http.StatusMultipleChoices {
		t.Errorf("%v: %d %s", r, status, answer)
	}
	return answer
}

// expectation is a request with the status and a part of the body that its response must have.
type expectation struct {
	request
	status int
	shows  string
}

func (e expectation) check(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	if status, answer, err := ask(t, c, n, e.user, e.method, e.path, e.body); status != e.status || !strings.Contains(answer, e.shows) {
		t.Errorf("%v returned %d %s %v, want %d and %s", e.request, status, answer, err, e.status, e.shows)
	}
}

// level2Reads read all of that, each with something that its answer must show.
var level2Reads = []struct {
	user        chat.UserID
	path, shows string
}{
	{"eve", convPath + "/club", `"topic":"Pots"`},
	{"eve", convPath + "/club/entries?after=0", `"erased"`},
	{"eve", convPath + "/club/messages", "🍵"},
	{"eve", convPath + "/club/messages/4/thread", "Which teapot?"},
	{"eve", convPath + "/club/pins", "the red one"},
	{"eve", convPath + "/club/marks", `"read":3`},
	{"eve", convPath + "/club/proof?seq=2", `"root"`},
	{"eve", "/v1/mentions", "@eve this?"},
	{"eve", "/v1/search?q=teapot", `"club"`},
	{"eve", "/v1/feed?first=2", "between us"},
	{"ann", "/v1/feed", farFuture},
	{foreign, "/v1/feed", `"club"`},
	{"ann", convPath + "/brief", `"retention_ms"`},
	{"ann", convPath + "/brief/entries?after=0", `"head":4`},
	{"dan", "/v1/addresses", "dan@example.org"},
	{"dan", "/v1/profile", "Likes tea"},
	{"dan", "/v1/settings", `"contacts"`},
	{"dan", "/v1/contacts", "Annie"},
	{"dan", "/v1/sessions", `"sessions"`}, // his own ends after 90 days; the key of the bot does not
	{"dan", "/v1/devices/laptop/push", `"web"`},
	{operator, "/v1/admin/users/sessions?user=robot", "first"},
	{operator, "/v1/admin/users", `"deleted":true`},
}

// readLevel2 gives the answers to level2Reads.
func readLevel2(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) map[string]any {
	t.Helper()
	all := make(map[string]any)
	for _, r := range level2Reads {
		text := request{r.user, "GET", r.path, ""}.must(t, c, n)
		var answer map[string]any
		if err := json.Unmarshal([]byte(text), &answer); err != nil || !strings.Contains(text, r.shows) {
			t.Errorf("%s for %s: %s, want %s in it", r.path, r.user, text, r.shows)
		}
		delete(answer, "token") // of a feed: a position in the log, which each start moves
		all[string(r.user)+" "+r.path] = answer
	}
	return all
}

// restoreReplaced gives an edited message the content that a release returned for it, provided that it has the hash of that content. Up to
// 0.9.0, reads returned messages as they were sent.
func restoreReplaced(entry, old map[string]any) {
	field := func(of map[string]any, name string) string { s, _ := of[name].(string); return s }
	replaced := (&chat.Entry{Type: chat.Message, Body: chat.Body{Title: field(entry, "title")}}).Replaced()
	salt, _ := hex.DecodeString(field(old, "salt"))
	if replaced == nil || len(salt) != len(chat.Salt{}) {
		return
	}
	sent := chat.Body{ContentType: field(old, "content_type"), Text: field(old, "text"), Title: field(old, "title")}
	if chat.BodyHash(chat.Salt(salt), &sent, nil) == replaced.BodyHash {
		for _, name := range []string{"salt", "content_type", "text", "title"} {
			entry[name] = old[name] // dropNewFields removes those that old lacks
		}
	}
}

// dropNewFields removes from decoded JSON the fields that old lacks: later versions may say more.
func dropNewFields(value, old any) {
	switch value := value.(type) {
	case map[string]any:
		old, _ := old.(map[string]any)
		restoreReplaced(value, old)
		for name, field := range value {
			if was, ok := old[name]; ok {
				dropNewFields(field, was)
			} else {
				delete(value, name)
			}
		}
	case []any:
		old, _ := old.([]any)
		for i := range min(len(value), len(old)) {
			dropNewFields(value[i], old[i])
		}
	}
}
