package incoming

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestPlainNamesMentionMembers(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob")
	s := New(Deps{Backend: c, Live: func(auth.Principal) error { return nil }, Derive: func([]byte) string { return "secret" }})
	if _, err := s.Create(t.Context(), &auth.Principal{User: "ann"}, "r", "Alerts", sessiontest.ID(1)); err != nil {
		t.Fatal(err)
	}
	for body, inURL := range map[string]string{
		`{"text":"@here @Bob @timestamp","link_names":1,"thread_ts":"1.2"}`: "",
		`{"text":"@here @bob"}`:                    "1",
		`text=@here+@bob&link_names=true`:          "",
		`payload={"text":"@here @bob"}&parse=full`: "",
	} {
		if err := s.Post(t.Context(), Request{Conv: "r", Secret: "secret", IdempotencyKey: body, LinkNames: inURL, Body: []byte(body)}); err != nil {
			t.Fatal(err)
		}
		entries, _, err := c.ReadAfter(t.Context(), "r", 0, 100)
		if err != nil {
			t.Fatal(err)
		}
		if got := entries[len(entries)-1].Structure(); !slices.Equal(got.Mentions, []chat.UserID{"bob"}) || got.Everyone != chat.EveryoneHere {
			t.Errorf("%s became %+v", body, got)
		}
	}
}
