package account_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/wire/imports"
)

var makeGuest = user.ChangeAccount{User: "ann", Mask: user.Guest, Flags: user.Guest}

func TestConversionClosesConnectionsOnOtherNodes(t *testing.T) {
	for _, leaderless := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			store := accounttest.New(t)
			must(t, store, append(signUp("ann"), signUp("bob")...)...)
			other, s := watch(t, store)
			want := map[user.SessionID]bool{firstSession("ann"): false, {User: "ann"}: false, firstSession("bob"): true}
			for id := range want {
				s.connect(id)
			}
			time.Sleep(9 * time.Second)
			must(t, store, makeGuest)
			store.Fail(leaderless)
			time.Sleep(5 * time.Second)
			for id, open := range want {
				who := auth.Principal{User: id.User, Device: id.Device, Epoch: id.Epoch}
				if who, err := other.Current(who); err != nil || s.connected(id) != open || who.Guest == open {
					t.Errorf("leaderless %v, %v: error %v, connected %v, guest %v", leaderless, id, err, s.connected(id), who.Guest)
				}
			}
		})
	}
}

func TestClaimOfGuestCountsOnlyWithoutLeader(t *testing.T) {
	store := accounttest.New(t)
	must(t, store, signUp("ann")...)
	who := auth.Principal{User: "ann", Device: "phone", Epoch: 1, Guest: true}
	for _, leaderless := range []bool{false, true} {
		store.Fail(leaderless)
		other := otherNode(store)
		if who, err := other.Current(who); err != nil || who.Guest != leaderless {
			t.Errorf("leaderless %v: error %v, guest %v", leaderless, err, who.Guest)
		}
	}
}

// An identity provider or an export converts an account when its own statement changes, and otherwise leaves an administrator's choice.
func TestGuestFollowsItsSource(t *testing.T) {
	for name, describe := range map[string]func(*house, bool) error{
		"SCIM": func(h *house, guest bool) error {
			return h.Provision(t.Context(), "ann", account.ExternalProfile{Name: "Ann", Guest: &guest})
		},
		"import": func(h *house, guest bool) error {
			_, err := h.Import(t.Context(), imports.Account{User: "ann", Origin: "slack:U1", Guest: guest}, account.ImportOptions{})
			return err
		},
	} {
		h := open(t, account.Open)
		for i, step := range []struct {
			do   func() error
			want bool
		}{
			{func() error { return describe(h, true) }, true},
			{func() error { return h.SetGuest(t.Context(), "ann", false) }, false},
			{func() error { return describe(h, true) }, false},
			{func() error { return describe(h, false) }, false},
			{func() error { return describe(h, true) }, true},
			{func() error { return describe(h, false) }, false},
			{func() error { return h.SetGuest(t.Context(), "ann", true) }, true},
			{func() error { return describe(h, false) }, true},
		} {
			if err := step.do(); err != nil {
				t.Fatal(err)
			}
			if known, err := h.Known(t.Context(), "ann"); err != nil || (known.Status() == user.StatusGuest) != step.want {
				t.Errorf("%s, step %d: flags %#x, error %v, want guest %v", name, i, known.Flags, err, step.want)
			}
		}
	}
}

// The provider's two statements arrive separately: the user type through SCIM, and the groups with the next sign-in.
func TestProvidersAdministratorBecomesGuest(t *testing.T) {
	h := open(t, account.Open)
	for _, c := range []account.ExternalProfile{{Admin: new(true)}, {Guest: new(true)}, {Admin: new(false)}} {
		if err := h.Provision(t.Context(), "ann", c); err != nil {
			t.Fatal(err)
		}
	}
	if known, err := h.Known(t.Context(), "ann"); err != nil || known.Flags != user.Guest {
		t.Errorf("flags %#x, error %v, want a guest", known.Flags, err)
	}
}

func TestConcurrentSignInDoesNotUndoConversion(t *testing.T) {
	h := open(t, account.Open)
	if err := h.Provision(t.Context(), "ann", account.ExternalProfile{Guest: new(true)}); err != nil {
		t.Fatal(err)
	}
	h.apply(user.SetIdentity{User: "ann", Identity: user.Identity{Known: true, Name: "Ann"}}) // the sign-in read the identity earlier
	if known, err := h.Known(t.Context(), "ann"); err != nil || known.Flags != user.Guest {
		t.Errorf("flags %#x, error %v, want a guest", known.Flags, err)
	}
}

// If a free address became the guest's at once, they could tell it from one that another user has.
func TestGuestGetsAddressOnlyByVerifyingIt(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.SetGuest(t.Context(), "ann", true))
	m.want(chat.OK, m.request("ann", annAddress))
	for want := range 2 {
		if handles, err := m.Handles(t.Context(), "ann"); err != nil || len(handles) != want {
			t.Errorf("the guest has the addresses %v, error %v, want %d", handles, err, want)
		}
		if want == 0 {
			m.want(chat.OK, m.confirm("ann", m.nextLink(annAddress)))
		}
	}
}

// isolated is a store whose other replicas do not respond.
type isolated struct{ *accounttest.Store }

func (isolated) ReadReplicas(context.Context, []byte) [][]byte { return nil }

func TestUnknownUserIsConfinedUntilAReplicaResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := accounttest.New(t)
		s := account.New(account.Deps{Store: isolated{store}, Now: time.Now, Log: slog.New(slog.DiscardHandler)})
		for i, step := range []struct{ down, confined bool }{{true, true}, {true, true}, {false, false}, {true, false}} {
			store.Fail(step.down)
			who, err := s.Current(auth.Principal{User: "ann"})
			if err != nil || who.Guest != step.confined || who.Provisional != step.confined {
				t.Fatalf("step %d: got %+v, error %v, want confined %v", i, who, err, step.confined)
			}
			if err := authz.Frame(wire.Invite).Check(&who); (chat.CodeOf(err) == chat.Unavailable) != step.confined {
				t.Errorf("step %d: inviting returned %v", i, err)
			}
			time.Sleep(3 * time.Second)
		}
	})
}

func TestDamagedInvitationCreatesNoMember(t *testing.T) {
	h := open(t, account.Open)
	invitation, err := h.Invitation(t.Context(), auth.Principal{}, time.Hour, true)
	if err == nil {
		_, err = h.Register(t.Context(), account.Registration{Name: "gil", Password: "correct horse", Invitation: invitation[:20]}, account.Device{})
	}
	if reason, _ := chat.ReasonOf(err); reason != chat.ReasonInvitationInvalid {
		t.Errorf("registering returned %v", err)
	}
}

func TestDemotedAdministratorBecomesTheGuestThatSCIMDescribed(t *testing.T) {
	h, ctx := open(t, account.Open), t.Context()
	for _, u := range []chat.UserID{"ann", "bob"} {
		h.apply(user.Register{User: u, Password: "hash", Flags: user.Admin})
	}
	if err := errors.Join(h.Provision(ctx, "ann", account.ExternalProfile{Guest: new(true)}), h.MakeAdmin(ctx, "ann", false)); err != nil {
		t.Fatal(err)
	}
	if known, err := h.Known(ctx, "ann"); err != nil || known.Flags != user.Guest {
		t.Errorf("flags %#x, error %v, want a guest", known.Flags, err)
	}
}

func TestImportedGuestWithAnUnusedSCIMAccount(t *testing.T) {
	h, ctx := open(t, account.Open), t.Context()
	err := h.Provision(ctx, "staff:gil", account.ExternalProfile{})
	if err == nil {
		_, err = h.Import(ctx, imports.Account{User: "staff:gil", Origin: "slack:U1", Guest: true, Alias: true}, account.ImportOptions{})
	}
	if known, _ := h.Known(ctx, "staff:gil"); err != nil || known.Flags != user.Guest {
		t.Errorf("flags %#x, error %v, want a guest", known.Flags, err)
	}
}

func TestGuestsAddressUnderANewID(t *testing.T) {
	for resource, want := range map[string]user.Status{`{}`: user.StatusGuest, `{"userType":"Employee"}`: user.StatusMember} {
		h, ctx := open(t, account.Open), t.Context()
		const address = "gil@example.org"
		standing := user.Standing{User: "staff:new", Active: true, Address: address}
		err := errors.Join(h.Provision(ctx, "staff:old", account.ExternalProfile{Address: address, Guest: new(true)}), h.Disable(ctx, "staff:old", true),
			h.Roster("staff:").Set(ctx, &user.Record{ID: chat.ClientID{1}, Key: address, Standing: standing, Resource: []byte(resource)}))
		if known, _ := h.Known(ctx, "staff:new"); err != nil || known.Status() != want {
			t.Errorf("%s: flags %#x, error %v, want the status %d", resource, known.Flags, err, want)
		}
	}
}
