package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// served starts a node with one group, and gives its user.
func served(t *testing.T) (*Node, *person) {
	t.Helper()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := start(t, c)
	t.Cleanup(func() {
		if err := n.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return n, newUser(t, n, c)
}

// TestIDsThatNoURLCarries: a conversation that HTTP could not reach is not made. One
// that an earlier version has made is there as before.
func TestIDsThatNoURLCarries(t *testing.T) {
	t.Parallel()
	n, ann := served(t)
	create := func(id string, want int) {
		t.Helper()
		resp, answer := ann.do("POST", "/v1/conversations", fmt.Sprintf(`{"conv":%q,"kind":"group"}`, id), "Idempotency-Key", uuid.NewV4().String())
		if resp.StatusCode != want {
			t.Errorf("creating %q: %d %s, want %d", id, resp.StatusCode, answer, want)
		}
	}
	for id, want := range map[string]int{".": 400, "..": 400, "...": 201, ".a": 201, "a.": 201, "a..b": 201, "~": 201} {
		create(id, want)
	}
	old := fsm.Encode(nil, conv.Create{Conv: "..", Kind: chat.Group, Creator: "ann", Device: "d", ClientID: chat.ClientID(uuid.NewV4())})
	made := make(chan error, 1)
	n.host.Propose(1, old, func(r fsm.Result, err error) { made <- errors.Join(err, r.Err("create")) })
	if err := <-made; err != nil {
		t.Fatal(err)
	}
	create("..", 200)
	if resp, answer := ann.do("GET", "/v1/conversations/%2E%2E/entries", ""); resp.StatusCode != http.StatusOK {
		t.Errorf("reading it: %d %s", resp.StatusCode, answer)
	}
}

// TestRetriesInOtherWords repeats requests that programs write anew: what means the
// same is the same request and gets the first answer, and what does not is refused.
func TestRetriesInOtherWords(t *testing.T) {
	t.Parallel()
	_, ann := served(t)
	post := func(path, body, key string, headers ...string) (status int, seq uint64) {
		t.Helper()
		resp, answer := ann.do("POST", "/v1/conversations"+path, body, append([]string{"Idempotency-Key", key}, headers...)...)
		var ack struct{ Seq uint64 }
		if err := json.Unmarshal([]byte(answer), &ack); err != nil {
			t.Fatalf("%s: %q: %v", body, answer, err)
		}
		return resp.StatusCode, ack.Seq
	}
	// The first body is taken anew for each of the others.
	tests := []struct {
		path, first   string
		same, another []string
	}{
		{"/room/messages", `{"text":"tea é <b>"}`, []string{
			`{"text":"tea é <b>"}`, ` { "text" : "tea \u00e9 \u003cb\u003e" } `, `{"content_type":"text/plain","text":"tea é <b>"}`,
			`{"content_type":"","text":"tea é <b>"}`, `{"content_type":null,"after":null,"text":"tea é <b>"}`,
			`{"text":"tea é <b>","color":"red"}`, "\ufeff" + `{"text":"tea é <b>"}`,
		}, []string{
			`{"text":"tea e\u0301 <b>"}`, `{"text":"tea é <b> "}`, `{"text":"tea é <b>","content_type":"text/markdown"}`,
			`{"text":"other","content_type":"text/plain"}`,
		}},
		{"/room/messages", `{"text":"x","content_type":"text/plain"}`, []string{`{"text":"x"}`}, []string{`{"text":"y"}`}},
		{"/room/messages", `{"text":"# x","content_type":"text/markdown"}`, nil, []string{`{"text":"# x"}`, `{"text":"# x","content_type":"text/plain"}`}},
		{"", `{"conv":"CONV","kind":"group","members":[{"user":"bob","role":"writer"},{"user":"cas","role":"reader"}]}`, []string{
			`{"conv":"CONV","kind":"group","members":[{"role":"reader","user":"cas"},{"role":"writer","user":"bob"}]}`,
			`{"conv":"CONV","kind":"group","title":"","policy":"from_join","members_max":100,` +
				`"members":[{"user":"cas","role":"reader"},{"user":"ann","role":"owner"},{"user":"bob","role":"writer"}]}`,
		}, []string{
			`{"conv":"CONV","kind":"group","members":[{"user":"bob","role":"reader"},{"user":"cas","role":"writer"}]}`,
			`{"conv":"CONV","kind":"group","title":"x","members":[{"user":"cas","role":"reader"},{"user":"bob","role":"writer"}]}`,
			`{"conv":"CONV","kind":"group","members":[{"user":"bob","role":"writer"},{"user":"dan","role":"writer"}]}`,
		}},
		{"/room/members", `{"changes":[{"user":"USER1","role":"writer"},{"user":"USER2","role":"reader"}]}`, []string{
			`{"changes":[{"user":"USER2","role":"reader"},{"user":"USER1","role":"writer"}]}`,
		}, []string{
			`{"changes":[{"user":"USER2","role":"writer"},{"user":"USER1","role":"reader"}]}`,
			`{"changes":[{"user":"USER2","role":"reader"}]}`,
		}},
	}
	if status, _ := post("", `{"conv":"room","kind":"group","members_max":500}`, uuid.NewV4().String()); status != http.StatusCreated {
		t.Fatalf("create: %d", status)
	}
	made := 0
	for _, tt := range tests {
		for i, body := range append(append([]string(nil), tt.same...), tt.another...) {
			made++
			names := strings.NewReplacer("CONV", fmt.Sprint("c", made), "USER1", fmt.Sprint("u", made), "USER2", fmt.Sprint("w", made))
			key := uuid.NewV4().String()
			status, seq := post(tt.path, names.Replace(tt.first), key)
			if status/100 != 2 || seq == 0 {
				t.Fatalf("%s: %d", tt.first, status)
			}
			post("/room/messages", `{"text":"another in between"}`, uuid.NewV4().String())
			status, again := post(tt.path, names.Replace(body), `"`+key+`"`, "Chatnode-Device", "tablet")
			if i < len(tt.same) && (status != http.StatusOK || again != seq) {
				t.Errorf("%s and then %s: %d with seq %d, want the first answer, %d", tt.first, body, status, again, seq)
			}
			if i >= len(tt.same) && status != http.StatusConflict {
				t.Errorf("%s and then %s: %d, want a conflict", tt.first, body, status)
			}
		}
	}
	// What is stored is what was sent first, letter by letter.
	_, page := ann.do("GET", "/v1/conversations/room/entries?after=0", "")
	if !strings.Contains(page, `"content_type":"text/plain"`) {
		t.Errorf("the log has %s", page)
	}
}
