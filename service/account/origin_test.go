package account_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/wire/imports"
)

func (h *house) expect(want chat.Code, err error) {
	h.t.Helper()
	if chat.CodeOf(err) != want {
		h.t.Fatalf("got %v, want %q", err, want)
	}
}

func (h *house) imports(a imports.Account, want string) {
	h.t.Helper()
	s, err := h.Import(h.t.Context(), a, account.ImportOptions{})
	got := string(s.Status)
	switch {
	case s.Claimable:
		got += " claimable"
	case s.Disabled != nil && *s.Disabled:
		got += " disabled"
	case s.SameOrigin != nil:
		got += fmt.Sprint(" same=", *s.SameOrigin)
	}
	if err != nil || got != want {
		h.t.Errorf("importing %+v: %s, %v, want %s", a, got, err, want)
	}
}

func TestApplicationEnablesOnlyItsOwnSuspensions(t *testing.T) {
	h := open(t, account.Invite)
	ctx, roster := h.t.Context(), h.Roster("corp:")
	app := func(disable bool) error { return h.DisableAs(ctx, user.ByApplication, "corp:1", disable) }
	record := user.Record{ID: newID(), Key: "ann", Standing: user.Standing{User: "corp:1", Active: true, Address: "ann@example.org"}}
	h.expect(chat.OK, roster.Set(ctx, &record))
	h.expect(chat.OK, app(true))
	h.expect(chat.OK, app(false))
	h.expect(chat.OK, h.Disable(ctx, "corp:1", true))
	h.expect(chat.Forbidden, app(false))
	h.expect(chat.OK, h.Disable(ctx, "corp:1", false))
	record.Active = false
	h.expect(chat.OK, roster.Set(ctx, &record))
	h.expect(chat.OK, app(true))
	h.expect(chat.Forbidden, app(false))
	h.expect(chat.OK, roster.Remove(ctx, record.ID))
	h.expect(chat.Forbidden, app(false))
}

func TestRepeatedImportOfAnAccount(t *testing.T) {
	h := open(t, account.Invite)
	ann, left := imports.Account{User: "ann", Origin: "U1"}, imports.Account{User: "ann", Origin: "U1", Disabled: true}
	h.imports(ann, "imported claimable")
	h.imports(left, "imported disabled")
	h.imports(ann, "imported claimable")
	h.imports(left, "imported disabled")
	h.expect(chat.OK, h.Disable(h.t.Context(), "ann", false))
	h.imports(left, "imported claimable")
	h.expect(chat.OK, h.Disable(h.t.Context(), "ann", true))
	h.imports(ann, "imported disabled")
	h.expect(chat.OK, h.Delete(h.t.Context(), "ann"))
	h.imports(ann, "deleted same=true")
	h.imports(imports.Account{User: "renamed", Origin: "U1"}, "deleted same=true")
	h.imports(imports.Account{User: "ann", Origin: "U2"}, "deleted same=false")
}

func TestTicketReplacesEarlierOnes(t *testing.T) {
	h := open(t, account.Invite)
	issue := func() string {
		ticket, err := h.Ticket(h.t.Context(), "ann", time.Hour)
		h.expect(chat.OK, err)
		return ticket
	}
	use := func(ticket string, want chat.Code) account.Grant {
		g, err := h.UseTicket(h.t.Context(), account.Use{Ticket: ticket}, account.Device{})
		h.expect(want, err)
		return g
	}
	h.apply(user.Register{User: "ann"})
	replaced, current := issue(), issue()
	use(replaced, chat.Unauthenticated)
	g := use(current, chat.OK)
	issue()
	h.holds("after another ticket", g.Token, chat.OK)
}

func TestProvidersAddressOutranksATypedOne(t *testing.T) {
	h := open(t, account.Invite)
	const address = "lee@example.org"
	ctx := h.t.Context()
	h.apply(user.Register{User: "guest"})
	for range 2 {
		h.expect(chat.OK, h.AddHandle(ctx, "guest", address))
		h.expect(chat.OK, h.Provision(ctx, "corp:1", account.ExternalProfile{Address: address}))
		for u, want := range map[chat.UserID]string{"guest": "", "corp:1": address} {
			if got, err := h.Handles(ctx, u); err != nil || strings.Join(got, " ") != want {
				h.t.Errorf("%s has the addresses %q, %v, want %q", u, got, err, want)
			}
		}
		h.expect(chat.Forbidden, h.RemoveHandle(ctx, "corp:1", address))
		h.expect(chat.Exists, h.AddHandle(ctx, "guest", address))
		h.apply(user.FreeHandle{Handle: address, User: "corp:1"}) // as earlier releases allowed
	}
}

func TestTypedAddressProtectsNoOneFromBeingDisabled(t *testing.T) {
	h := open(t, account.Open)
	h.apply(user.Register{User: "friend"})
	h.expect(chat.OK, h.AddHandle(t.Context(), "friend", "eve@example.org"))
	h.invite("tea", "eve@example.org", 1, 0)
	h.expect(chat.OK, h.Disable(t.Context(), "eve@example.org", true))
}

func TestProviderKeepsOperatorRoles(t *testing.T) {
	h := open(t, account.Open)
	h.apply(user.Register{User: "corp:1"})
	h.apply(user.ChangeAccount{User: "corp:1", Mask: user.Roles, Flags: user.MayRead})
	for _, admin := range []bool{true, false} {
		h.expect(chat.OK, h.Provision(t.Context(), "corp:1", account.ExternalProfile{Admin: &admin}))
	}
	if known, err := h.Known(t.Context(), "corp:1"); err != nil || known.Flags != user.MayRead {
		t.Errorf("the flags are %v, %v, want only the role", known.Flags, err)
	}
}

func TestInvitationKeepsItsLimits(t *testing.T) {
	h := open(t, account.Invite)
	ctx := h.t.Context()
	register := func(name, invitation string, want chat.Code) account.Grant {
		g, err := h.Register(ctx, account.Registration{Name: name, Password: password, Invitation: invitation}, account.Device{Address: name})
		h.expect(want, err)
		return g
	}
	once := h.invitation(time.Hour)
	register("operator", once, chat.Exists)
	ann := h.holds("ann", register("ann", once, chat.OK).Token, chat.OK)
	i, _ := h.secret.VerifyInvitation("c1", once)
	h.expect(chat.OK, h.RemoveHandle(ctx, "ann", fmt.Sprintf("invite:%016x", i.Number)))
	register("bob", once, chat.Forbidden)

	byAnn, err := h.Invitation(ctx, ann, time.Hour, false)
	h.expect(chat.OK, err)
	register("bob", byAnn, chat.Forbidden)
	h.expect(chat.OK, h.MakeAdmin(ctx, "ann", true))
	register("bob", byAnn, chat.OK)
}

func TestApplicationEnablesSSOUserWithoutAddress(t *testing.T) {
	h := open(t, account.Invite)
	h.expect(chat.OK, h.Provision(h.t.Context(), "corp:1", account.ExternalProfile{}))
	for _, disable := range []bool{true, false} {
		h.expect(chat.OK, h.DisableAs(h.t.Context(), user.ByApplication, "corp:1", disable))
	}
}

// Below feature level 5, an account did not record who had disabled it.
func TestDeprovisioningSurvivesFinalization(t *testing.T) {
	h, ctx := openAt(t, fsm.Level4, account.Invite), t.Context()
	h.apply(user.Register{User: "corp:1"})
	h.apply(user.ChangeAccount{User: "corp:1", Mask: user.Disabled, Flags: user.Disabled})
	h.expect(chat.OK, h.Roster("corp:").Set(ctx, &user.Record{ID: newID(), Key: "ann", Standing: user.Standing{User: "corp:1"}}))
	h.store.Finalize(t)
	h.expect(chat.Forbidden, h.DisableAs(ctx, user.ByApplication, "corp:1", false))
	h.expect(chat.OK, h.DisableAs(ctx, user.ByApplication, "corp:1", true)) // which records an origin
	h.expect(chat.Forbidden, h.DisableAs(ctx, user.ByApplication, "corp:1", false))
	h.expect(chat.OK, h.Disable(ctx, "corp:1", false))
}

func TestProvidersAddressFitsIntoAFullAccount(t *testing.T) {
	h := open(t, account.Open)
	h.apply(user.Register{User: "corp:1"})
	for i := range user.HandlesMax {
		h.expect(chat.OK, h.AddHandle(t.Context(), "corp:1", fmt.Sprint(i, "@example.org")))
	}
	h.expect(chat.OK, h.Provision(t.Context(), "corp:1", account.ExternalProfile{Address: "lee@example.org"}))
	if got, err := h.Handles(t.Context(), "corp:1"); err != nil || len(got) != user.HandlesMax || !slices.Contains(got, "lee@example.org") {
		t.Errorf("the addresses are %q, %v", got, err)
	}
}

// A restriction that was imposed at feature level 4 has not revoked the link.
func TestRestrictedMembersLinkCreatesNoAccount(t *testing.T) {
	for _, level := range []fsm.Level{fsm.Level4, fsm.LevelMax} {
		h := openAt(t, level, account.Invite)
		h.apply(user.Register{User: "bob", Password: "phc"})
		link := account.Link{Conv: "tea", Code: "code"}
		create := conv.Create{Conv: "tea", Kind: chat.Group, Creator: "ann", Device: "d", ClientID: newID(), Members: []chat.Change{{User: "bob", Role: chat.Writer}}}
		h.apply(conv.CreateWithPermissions{Create: create, Permissions: chat.Permissions{Invite: chat.PermitMembers}})
		expires := h.now().Add(time.Hour).UnixMilli()
		h.apply(conv.Invite{Conv: "tea", Actor: "bob", Hash: sha256.Sum256([]byte(link.Code)), Role: chat.Writer, ExpiresMS: expires, Uses: 9})
		if level == fsm.LevelMax {
			h.joinBy(link, "cy", newID(), chat.OK)
		}
		h.apply(conv.Restrict{Conv: "tea", Actor: "ann", Device: "d", ClientID: newID(), User: "bob", DurationMS: 600_000})
		h.store.Finalize(t)
		h.joinBy(link, "bob2", newID(), chat.NotFound)
	}
}

func TestTokenCannotSetAPassword(t *testing.T) {
	h := open(t, account.Invite)
	h.apply(user.Register{User: "1017"})
	h.expect(chat.Forbidden, h.ChangePassword(t.Context(), auth.Principal{User: "1017"}, "", password, "a"))
	h.joinBy(h.invite("tea", "1017", 1, 0), "1018", newID(), chat.Forbidden)
}
