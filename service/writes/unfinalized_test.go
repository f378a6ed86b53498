package writes_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

func TestEdgeAppliesTheRulesOfLevel5(t *testing.T) {
	t.Parallel()
	c, ask := annAt(t, fsm.Level4)
	n := uint64(1000)
	id := func() chat.ClientID { n++; return sessiontest.ID(n) }
	set := func(by chat.UserID, role chat.Role, users ...chat.UserID) {
		c.Must(t, fsmtest.Change("c", by, id(), role, users...))
	}
	link := func() string {
		code := id().String()
		c.Must(t, conv.Invite{Conv: "c", Actor: "own", Hash: sha256.Sum256([]byte(code)), Role: chat.Writer, ExpiresMS: 1_760_001_000_000, Uses: 9})
		return fmt.Sprintf(`"type":"accept","code":%q`, code)
	}
	want := func(code chat.Code, n uint64, fields string) {
		t.Helper()
		if r := ask(n, `"conv":"c",`+fields); r.Code != code {
			t.Fatalf("request %d, %s: got %q, want %q", n, fields, r.Code, code)
		}
	}
	create := conv.Create{Conv: "c", Kind: chat.Channel, Creator: "own", Device: "d", ClientID: id()}
	c.Must(t, conv.CreateWithPermissions{Create: create, Permissions: chat.Permissions{Invite: chat.PermitMembers}})
	old := link()
	want(chat.OK, 1, old)
	set("own", chat.Reader, "ann")
	for range chat.PageEntriesMax {
		c.Must(t, fsmtest.Send("c", "own", id(), "hello"))
	}
	set("ann", chat.NoRole, "ann")
	want(chat.Forbidden, 2, old)
	want(chat.OK, 1, old) // a retry
	want(chat.OK, 3, link())

	set("own", chat.Reader, "rae")
	set("rae", chat.NoRole, "rae")
	const add, publish = `"type":"members","changes":[{"user":"rae","role":"writer"}]`, `"type":"alter","open":true,"listed":true`
	want(chat.Forbidden, 4, add)
	set("own", chat.Admin, "ann")
	want(chat.OK, 5, add)

	want(chat.Forbidden, 6, publish)
	want(chat.Forbidden, 7, `"type":"alter","open":true`)
	set("own", chat.Owner, "ann")
	want(chat.OK, 8, publish)

	set("own", chat.NoRole, "own", "ann", "rae")
	want(chat.Forbidden, 9, `"type":"accept","listed":true`)
}

func TestEdgeRefusesLinksThatItCannotLimit(t *testing.T) {
	t.Parallel()
	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		c, _ := annAt(t, level)
		onlyBot := func(_ context.Context, u chat.UserID) (bool, error) { return u == "bot", nil }
		sender := writes.NewSender(writes.SenderDeps{Backend: c, LinksRegister: onlyBot})
		customer := auth.Principal{User: "customer", Restricted: true, Scopes: auth.Manage}
		if err := sender.Check(&customer, &wire.InviteRequest{Uses: new(uint64(1))}, time.Now()); err != nil {
			t.Errorf("level %d: a link that creates no accounts anyway: %v", level, err)
		}
		for scopes, limited := range map[auth.Scopes]bool{0: false, auth.Read | auth.Send | auth.Manage: false, auth.Manage: true} {
			err := sender.Check(&auth.Principal{User: "bot", Scopes: scopes}, &wire.InviteRequest{Uses: new(uint64(1))}, time.Now())
			if (err != nil) != (limited && level == fsm.Level4) {
				t.Errorf("level %d, scopes %v: got %v", level, scopes.Names(), err)
			}
		}
	}
}

func TestEdgeRefusesTheLinkOfARestrictedMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // whose clock is behind the cluster's, so the restriction is in force
		c, ask := annAt(t, fsm.Level4)
		const code = "a-code-of-16-characters"
		create := fsmtest.Group("c", "own", sessiontest.ID(100), chat.Change{User: "bob", Role: chat.Writer})
		c.Must(t, conv.CreateWithPermissions{Create: create, Permissions: chat.Permissions{Invite: chat.PermitMembers}})
		c.Must(t, conv.Invite{Conv: "c", Actor: "bob", Hash: sha256.Sum256([]byte(code)), Role: chat.Writer, ExpiresMS: 1_760_001_000_000, Uses: 9})
		c.Must(t, conv.Restrict{Conv: "c", Actor: "own", Device: "d", ClientID: sessiontest.ID(101), User: "bob", DurationMS: 60_000})
		if r := ask(1, `"conv":"c","type":"accept","code":"`+code+`"`); r.Code != chat.NotFound {
			t.Errorf("got %q, want not_found", r.Code)
		}
	})
}

func TestEdgeAppointsASuccessor(t *testing.T) {
	t.Parallel()
	c, _ := annAt(t, fsm.Level4)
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
