package session_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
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
		sender := session.NewSender(session.SenderDeps{Backend: c, LinksRegister: onlyBot})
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
