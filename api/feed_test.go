package api

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestFeed(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann, bob := newCaller(t, s, token("ann")), newCaller(t, s, token("bob"))
	ann.do("POST", "/v1/conversations", group).want(t, 201, "")
	ann.do("POST", "/v1/conversations/room/messages", `{"text":"x"}`).want(t, 201, "")
	got := bob.do("GET", "/v1/feed?first=1&entries=1&limit=5", "").want(t, 200, "")
	if got.number(t, "total_unread") != 1 {
		t.Errorf("bob has %s, want 1 unread", got.raw)
	}
	bob.do("POST", "/v1/marks", `{"marks":[{"conv":"room","read":2}]}`).want(t, 204, "")
	bob.do("PATCH", "/v1/feed/room", `{"pinned":true,"muted_until":4100000000000,"archived":false}`).want(t, 204, "")
	readers := ann.do("GET", "/v1/conversations/room/marks", "").want(t, 200, "")
	if want := `{"user":"bob","read":2,"delivered":2}`; !strings.Contains(readers.raw, want) {
		t.Errorf("the marks are %s, want %s among them", readers.raw, want)
	}
	since, _ := got.body["token"].(string)
	got = bob.do("GET", "/v1/feed?wait=60s&token="+since, "").want(t, 200, "")
	rows, _ := got.body["rows"].([]any)
	if len(rows) != 1 || got.number(t, "total_unread") != 0 {
		t.Fatalf("what has changed is %s, want a room that is read", got.raw)
	}
	if row, _ := rows[0].(map[string]any); row["pinned"] != true || row["muted_until"] != 4.1e12 || row["archived"] != nil {
		t.Errorf("the settings are %v", row)
	}
	for _, tt := range []struct {
		method, path, body string
		status             int
		code               chat.Code
	}{
		{"GET", "/v1/conversations/nowhere/marks", "", 404, chat.NotFound},
		{"GET", "/v1/feed?limit=0", "", 400, chat.Invalid},
		{"GET", "/v1/feed?before=xx", "", 400, chat.Invalid},
		{"GET", "/v1/feed?wait=3s", "", 400, chat.Invalid},
		{"POST", "/v1/marks", `{"marks":[]}`, 400, chat.Invalid},
		{"POST", "/v1/marks", `{"marks":[{"conv":"room"}]}`, 400, chat.Invalid},
		{"POST", "/v1/marks", `{"marks":[{"conv":"a room","read":1}]}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `{}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `[true]`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `{"pinned":null}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `{"color":"red"}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `{"muted_until":-1}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/room", `{"blocked":true}`, 400, chat.Invalid},
		{"PATCH", "/v1/feed/nowhere", `{"pinned":true}`, 404, chat.NotFound},
		{"PATCH", "/v1/feed/d~ann~cy", `{"blocked":true}`, 404, chat.NotFound},
	} {
		bob.do(tt.method, tt.path, tt.body).want(t, tt.status, tt.code)
	}
}
