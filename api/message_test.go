package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// TestMessages does what people do to messages, and reads what comes of it.
func TestMessages(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann, bob, eve := newCaller(t, s, token("ann")), newCaller(t, s, token("bob")), newCaller(t, s, token("eve"))
	ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"group","policy":"all","members":[{"user":"bob","role":"writer"}]}`).want(t, 201, "")
	const messages = "/v1/conversations/room/messages"
	ann.do("POST", messages, `{"text":"is there tee?"}`).want(t, 201, "")
	bob.do("POST", messages, `{"text":"@ann yes","target":2,"mentions":["ann"]}`).want(t, 201, "")
	bob.do("POST", messages, `{"text":"to nothing","target":9}`).want(t, 400, chat.Invalid)

	ann.do("PATCH", messages+"/2", `{"text":"is there tea?"}`, headerIdempotency, key()).want(t, 200, "")
	bob.do("PATCH", messages+"/2", `{"text":"no"}`, headerIdempotency, key()).want(t, 403, chat.Forbidden)
	eve.do("PUT", messages+"/2/reaction", `{"text":"👍"}`, headerIdempotency, key()).want(t, 404, chat.NotFound)
	bob.do("PUT", messages+"/2/reaction", `{"text":"👍"}`, headerIdempotency, key()).want(t, 200, "")
	bob.do("PUT", messages+"/2/reaction", `{"text":"❤️"}`, headerIdempotency, key()).want(t, 200, "")
	bob.do("PUT", messages+"/nothing/reaction", `{"text":"👍"}`, headerIdempotency, key()).want(t, 400, chat.Invalid)
	if got := bob.do("GET", messages+"?limit=1&after=1&view=messages", "").want(t, 200, ""); !strings.Contains(got.raw,
		`"notes":[{"seq":2,"text":"is there tea?","edit":4,`) || !strings.Contains(got.raw, `"repliers":["bob"],"reactions":[{"text":"❤️","count":1}],"own":"❤️"}]`) {
		t.Errorf("the question is %s", got.raw)
	}

	bob.do("DELETE", messages+"/2", "", headerIdempotency, key()).want(t, 403, chat.Forbidden)
	ann.do("DELETE", messages+"/3", "", headerIdempotency, key()).want(t, 200, "") // as the owner
	ann.do("DELETE", messages+"/2", "", headerIdempotency, key()).want(t, 200, "")
	bob.do("PUT", messages+"/2/reaction", `{"text":""}`, headerIdempotency, key()).want(t, 400, chat.Invalid)
	for _, path := range []string{messages, "/v1/conversations/room/entries"} {
		if got := bob.do("GET", path, "").want(t, 200, ""); strings.Contains(got.raw, "is there") || strings.Contains(got.raw, "yes") {
			t.Errorf("GET %s still has what was deleted: %s", path, got.raw)
		}
	}
}

// TestThreadsAndPins answers an answer, and pins what began it.
func TestThreadsAndPins(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann, bob := newCaller(t, s, token("ann")), newCaller(t, s, token("bob"))
	ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"group","members":[{"user":"bob","role":"writer"}]}`).want(t, 201, "")
	const messages = "/v1/conversations/room/messages"
	for _, body := range []string{`{"text":"tea?"}`, `{"text":"something else"}`, `{"text":"green","target":2}`, `{"text":"or black","target":4}`} {
		bob.do("POST", messages, body).want(t, 201, "")
	}
	seqs := func(path string) string {
		t.Helper()
		var list []string
		for _, e := range ann.do("GET", path, "").want(t, 200, "").body["entries"].([]any) {
			list = append(list, fmt.Sprint(e.(map[string]any)["seq"]))
		}
		return strings.Join(list, " ")
	}
	for path, want := range map[string]string{
		"/2/thread": "2 4 5", "/5/thread": "2 4 5", "/3/thread": "3", "/2/thread?after=2&limit=1": "4", "/2/thread?limit=1": "5", "/2/thread?before=5": "2 4",
	} {
		if got := seqs(messages + path); got != want {
			t.Errorf("GET %s has %s, want %s", path, got, want)
		}
	}
	for _, path := range []string{"/1/thread", "/9/thread", "/0/thread"} {
		ann.do("GET", messages+path, "").want(t, 400, chat.Invalid)
	}

	bob.do("PUT", messages+"/2/pin", "", headerIdempotency, key()).want(t, 403, chat.Forbidden)
	for _, seq := range []string{"/5", "/2", "/3"} {
		ann.do("PUT", messages+seq+"/pin", "", headerIdempotency, key()).want(t, 200, "")
	}
	ann.do("PUT", messages+"/2/pin", "", headerIdempotency, key()).want(t, 400, chat.Invalid)
	ann.do("DELETE", messages+"/5/pin", "", headerIdempotency, key()).want(t, 200, "")
	bob.do("DELETE", messages+"/3", "", headerIdempotency, key()).want(t, 200, "") // so it is pinned no more
	if got := seqs("/v1/conversations/room/pins"); got != "2" {
		t.Errorf("pinned are %s, want 2", got)
	}
	if got := bob.do("GET", "/v1/conversations/room", "").want(t, 200, ""); !strings.Contains(got.raw, `"pinned":[2]`) {
		t.Errorf("bob gets %s", got.raw)
	}
}

// TestAttachments sends a picture without a word: the service keeps its name and where it is.
func TestAttachments(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"group"}`).want(t, 201, "")
	const messages = "/v1/conversations/room/messages"
	ann.do("POST", messages, `{"attachments":[{"name":"pot.png","url":"https://files.example.org/pot.png","size":7}]}`).want(t, 201, "")
	ann.do("POST", messages, `{"text":"x","attachments":[{"name":"pot.png","url":"javascript:alert(1)"}]}`).want(t, 400, chat.Invalid)
	ann.do("POST", messages, `{"text":"x","attachments":[`+strings.Repeat(`{"name":"a","reference":"b"},`, 10)+`{"name":"a","reference":"b"}]}`).
		want(t, 413, chat.TooLarge)
	long := `{"name":"a","reference":"` + strings.Repeat("b", 2000) + `"}`
	ann.do("POST", messages, `{"text":"x","attachments":[`+strings.Repeat(long+",", 8)+long+`]}`).want(t, 413, chat.TooLarge)
	if got := ann.do("GET", messages+"?limit=1", "").want(t, 200, ""); !strings.Contains(got.raw,
		`"title":"{\"attachments\":[{\"name\":\"pot.png\",\"size\":7,\"url\":\"https://files.example.org/pot.png\"}]}"}]`) {
		t.Errorf("the picture is %s", got.raw)
	}
}

// TestSlowMode: a writer waits from one message to the next, and an admin does not.
func TestSlowMode(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann, bob := newCaller(t, s, token("ann")), newCaller(t, s, token("bob"))
	ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"group","members":[{"user":"bob","role":"writer"}]}`).want(t, 201, "")
	ann.do("PATCH", "/v1/conversations/room", `{"slow_ms":90000000}`, headerIdempotency, key()).want(t, 400, chat.Invalid)
	ann.do("PATCH", "/v1/conversations/room", `{"slow_ms":60000}`, headerIdempotency, key()).want(t, 200, "")
	const messages = "/v1/conversations/room/messages"
	bob.do("POST", messages, `{"text":"one"}`).want(t, 201, "")
	late := bob.do("POST", messages, `{"text":"two"}`).want(t, 429, chat.RateLimited)
	if !strings.Contains(late.raw, `"retry_after_ms":60000`) || !strings.Contains(late.raw, "every 1m0s") {
		t.Errorf("bob gets %s", late.raw)
	}
	for range 2 {
		ann.do("POST", messages, `{"text":"@bob","mentions":["bob"]}`).want(t, 201, "")
	}
	ann.do("DELETE", messages+"/4", "", headerIdempotency, key()).want(t, 200, "")
	ann.do("PATCH", "/v1/conversations/room", `{"slow_ms":0}`, headerIdempotency, key()).want(t, 200, "")

	if got := bob.do("GET", "/v1/feed", "").want(t, 200, ""); !strings.Contains(got.raw, `"mentions":1,`) || !strings.Contains(got.raw, `"mentioned":true`) {
		t.Errorf("bob's feed is %s", got.raw)
	}
	bob.do("POST", messages, `{"text":"two"}`).want(t, 201, "")
	bob.do("POST", "/v1/marks", `{"marks":[{"conv":"room","read":8}]}`).want(t, 204, "")
	if got := bob.do("GET", "/v1/feed", "").want(t, 200, ""); strings.Contains(got.raw, `"mention`) {
		t.Errorf("bob has read all, and his feed is %s", got.raw)
	}
}
