package api

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// A channel that is open is read by everybody and written to by its members, who come by
// invitations.
func TestOpenChannelAndInvitation(t *testing.T) {
	s, _, token := newServer(t, nil)
	ann, eve, cas := newCaller(t, s, token("ann")), newCaller(t, s, token("auth0|eve")), newCaller(t, s, token("cas"))
	ann.do("POST", "/v1/conversations", `{"conv":"news","kind":"channel"}`).want(t, 201, "")
	eve.do("GET", "/v1/conversations/news/entries", "").want(t, 404, chat.NotFound)
	eve.do("PATCH", "/v1/conversations/news", `{"open":true}`, headerIdempotency, key()).want(t, 404, chat.NotFound)
	ann.do("PATCH", "/v1/conversations/news", `{}`, headerIdempotency, key()).want(t, 400, chat.Invalid)
	ann.do("PATCH", "/v1/conversations/news", `{"open":true}`, headerIdempotency, key()).want(t, 200, "")
	eve.do("GET", "/v1/conversations/news/entries", "").want(t, 200, "")
	eve.do("POST", "/v1/conversations/news/messages", `{"text":"me too"}`).want(t, 403, chat.Forbidden)

	eve.do("POST", "/v1/conversations/news/invitations", `{}`).want(t, 403, chat.Forbidden)
	made := ann.do("POST", "/v1/conversations/news/invitations", fmt.Sprintf(`{"uses":1,"expires":%d}`, fsmtest.Epoch+3_600_000))
	accept := fmt.Sprintf(`{"code":%q}`, made.body["code"])
	eve.do("POST", "/v1/conversations/news/accept", accept).want(t, 200, "")
	cas.do("POST", "/v1/conversations/news/accept", accept).want(t, 404, chat.NotFound)
	eve.do("POST", "/v1/conversations/news/messages", `{"text":"me too"}`).want(t, 201, "")

	ann.do("PATCH", "/v1/conversations/news", `{"open":false}`, headerIdempotency, key()).want(t, 200, "")
	cas.do("GET", "/v1/conversations/news/entries", "").want(t, 404, chat.NotFound)
	eve.do("GET", "/v1/conversations/news/entries", "").want(t, 200, "")
}
