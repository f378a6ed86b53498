package incoming

import (
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestBannedWebhookCannotPost(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r")
	disabled := map[chat.UserID]error{}
	s := New(Deps{Backend: c, Live: func(p auth.Principal) error { return disabled[p.User] }, Derive: func([]byte) string { return "secret" }})
	hook, err := s.Create(t.Context(), &auth.Principal{User: "ann"}, "r", "Alerts", sessiontest.ID(1))
	if err != nil {
		t.Fatal(err)
	}
	post := func(key string, want chat.Code) {
		t.Helper()
		if err := s.Post(t.Context(), Request{Conv: "r", Secret: "secret", IdempotencyKey: key, Body: []byte(`{"text":"hi"}`)}); chat.CodeOf(err) != want {
			t.Errorf("message %s: got %v, want %q", key, err, want)
		}
	}
	post("first", chat.OK)
	c.Must(t, conv.Restrict{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(2), User: hook.Sender, Ban: true})
	post("second", chat.Forbidden)
	post("first", chat.OK) // a retry
	c.Must(t, conv.Restrict{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(3), User: hook.Sender, Ban: true, Lift: true})
	post("third", chat.OK)
	disabled[hook.Sender] = chat.E("test", chat.Unauthenticated, "", nil)
	post("fourth", chat.CodeOf(ErrRevoked))
}
