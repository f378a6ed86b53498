package api

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestIdempotencyKeyNeedsNoParticularVersion(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", group, headerIdempotency, "9b2f6c1e-53d7-4a80-b1c4-7e0d2a6f8c35").want(t, 201, "") // version 4
	for _, r := range []struct{ method, path, body string }{
		{"POST", "/v1/conversations/room/messages", `{"text":"hello"}`},
		{"POST", "/v1/conversations/room/erase", `{"user":"bob"}`},
		{"PUT", "/v1/conversations/room/bans/bob", `{}`},
		{"POST", "/v1/scheduled", `{"kind":"reminder","text":"tea"}`},
	} {
		for _, bad := range []string{"", "one"} {
			got := ann.do(r.method, r.path, r.body, headerIdempotency, bad).want(t, 400, chat.Invalid)
			if !strings.Contains(got.raw, "must be a UUID") || strings.Contains(got.raw, "version") {
				t.Errorf("%s %s with the key %q returns %s, want it to ask for any UUID", r.method, r.path, bad, got.raw)
			}
		}
	}
}
