package incoming

import (
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func TestWebhookResumesAfterARestore(t *testing.T) {
	c, ann, hash := sessiontest.New(t), &auth.Principal{User: "ann"}, hashOf("first", "secret")
	c.Room(t, "r")
	c.Must(t, conv.CreateWebhook{Conv: "r", Actor: "ann", Hash: hash, Cluster: "first", Name: "Alerts"})
	node := func() *Service { return New(Deps{Backend: c, Live: func(auth.Principal) error { return nil }}) }
	post := func(secret string, want chat.Code) {
		t.Helper()
		if err := node().Post(t.Context(), Request{Conv: "r", Secret: secret, IdempotencyKey: "k", Body: []byte(`{"text":"hi"}`)}); chat.CodeOf(err) != want {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	w, err := read(t.Context(), c, reads.WebhookQuery{Conv: "r", Hash: hash})
	if err != nil {
		t.Fatal(err)
	}
	earlier := conv.TakeOverWebhook{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(2), ID: w.ID(), Cluster: "second"}
	before := c.Must(t, earlier).Seq
	for range 5 {
		post("secret", chat.NotFound)
	}
	earlier.ClientID = sessiontest.ID(3)
	if notices := c.Must(t, earlier).Seq - before - 1; notices < 1 || notices > 2 { // the day may have changed
		t.Errorf("five rejected requests caused %d notices", notices)
	}
	if err := node().TakeOver(t.Context(), ann, "d", "r", w.ID(), sessiontest.ID(4)); err != nil {
		t.Fatal(err)
	}
	post("secret", chat.OK)
	post("wrong", chat.NotFound)
	c.Must(t, conv.RevokeWebhook{Conv: "r", Actor: "ann", ID: w.ID()})
	post("secret", chat.NotFound)
}
