package account_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

func TestRejectedUserDoesNotCountAsTheFirst(t *testing.T) {
	h := open(t, account.Invite)
	_, err := h.Add(t.Context(), "ann", "short", nil)
	h.expect(chat.Invalid, err)
	if bob, err := h.Add(t.Context(), "bob", "", nil); err != nil || bob.Flags&user.Admin == 0 {
		t.Errorf("Add = %+v, %v, want the first administrator", bob, err)
	}
}

func TestUserWithTokensCountsAsTheFirst(t *testing.T) {
	h := open(t, account.Invite)
	h.apply(user.Register{User: "ann"}) // has connected with a token
	if bob, err := h.Add(t.Context(), "bob", "", nil); err != nil || bob.Flags&user.Admin != 0 {
		t.Errorf("Add = %+v, %v, want an ordinary user", bob, err)
	}
}

func TestRejectedEnableKeepsTheSuspension(t *testing.T) {
	h := open(t, account.Invite)
	ctx, roster := t.Context(), h.Roster("corp:")
	record := user.Record{ID: newID(), Key: "ann", Standing: user.Standing{User: "corp:1"}}
	h.expect(chat.OK, roster.Set(ctx, &record))
	h.expect(chat.OK, h.DisableAs(ctx, user.ByApplication, "corp:1", true))
	h.expect(chat.Forbidden, h.DisableAs(ctx, user.ByApplication, "corp:1", false))
	record.Active = true
	h.expect(chat.OK, roster.Set(ctx, &record))
	if known, err := h.Known(ctx, "corp:1"); err != nil || known.Flags&user.Disabled == 0 {
		t.Errorf("the account is %+v, %v, want it disabled", known, err)
	}
}

func TestRateLimitedVerificationAddsNoAddress(t *testing.T) {
	m := openMailing(t)
	for range 3 {
		m.want(chat.OK, m.request("ann", annAddress))
	}
	m.want(chat.OK, m.RemoveAddress(t.Context(), "ann", annAddress))
	m.want(chat.RateLimited, m.request("ann", annAddress))
	m.wantAddresses("ann", "[]")
}
