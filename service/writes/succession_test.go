package writes_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

func TestApplicationRemovesTheLastOwner(t *testing.T) {
	t.Parallel()
	c := sessiontest.New(t)
	members := []chat.Change{{User: "ann", Role: chat.Owner}, {User: "bob", Role: chat.Writer}, {User: "cy", Role: chat.Admin}}
	c.Must(t, fsmtest.Group("user", "ann", sessiontest.ID(1), members...))
	c.Must(t, conv.AsApp("app", fsmtest.Group("app", "backend", sessiontest.ID(2), members...)))
	changes := writes.Changes{Backend: writes.BackendFor(c, &auth.Principal{User: "backend", Roles: auth.RoleApp}), Wait: time.Minute}
	for id, want := range map[chat.ConvID]chat.Role{"user": chat.Owner, "app": chat.Admin} {
		req, done := &wire.MembersRequest{Changes: []chat.Change{{User: "ann"}}}, make(chan error, 1)
		req.Conv, req.ID = id, sessiontest.ID(3)
		changes.Propose(req, "backend", "d", time.Now(), func(_ *wire.Reply, err error) { done <- err })
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if in, err := router.Ask(t.Context(), c, reads.InfoQuery{Conv: id, User: "cy"}); err != nil || in.Role != want {
			t.Errorf("%s: the admin has the role %v, %v, want %v", id, in.Role, err, want)
		}
	}
}
