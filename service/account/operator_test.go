package account_test

import (
	"context"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// An operator finalizes an old cluster through the admin API, so their token must be checked at every feature level, without any write.
func TestOperatorAuthenticatesAtEveryLevel(t *testing.T) {
	for level := fsm.Level1; level <= fsm.LevelMax; level++ {
		h := openAt(t, level, account.Closed, func(d *account.Deps) { d.Issuers, d.BearerIssuers = []string{"corp:"}, []string{"corp:"} })
		ofIssuer := func(u chat.UserID) error {
			u, err := h.UserOfAddress(t.Context(), u)
			if err == nil {
				u, err = h.AccountForToken(t.Context(), u)
			}
			if err == nil {
				err = h.Live(auth.Principal{User: u, Identity: u, Admin: true})
			}
			return err
		}
		before := h.store.Index()
		if err := ofIssuer("corp:Ann@example.org"); err != nil || h.store.Index() != before {
			t.Errorf("level %d: an issuer's token gets %v, after %d writes", level, err, h.store.Index()-before)
		}
		for _, noQuorum := range []bool{true, false} {
			h.store.Fail(noQuorum)
			if err := h.Live(auth.Principal{User: "root", Admin: true, Secret: true}); err != nil {
				t.Errorf("level %d, no quorum %v: a token that was signed with the secret gets %v", level, noQuorum, err)
			}
		}
		if level == fsm.Level1 { // it has no accounts
			continue
		}
		h.apply(user.Register{User: "corp:bob"})
		h.apply(user.ChangeAccount{User: "corp:bob", Mask: user.Disabled, Flags: user.Disabled})
		if err := ofIssuer("corp:bob"); chat.CodeOf(err) != chat.Unauthenticated {
			t.Errorf("level %d: the token of a disabled administrator gets %v", level, err)
		}
	}
}

// The verifier rejects a token that claims to be a guest's if the account cannot become one.
func TestGuestClaimIsRejectedWithoutGuests(t *testing.T) {
	for level := fsm.Level1; level < fsm.Level6; level++ {
		h := openAt(t, level, account.Closed, func(d *account.Deps) {
			d.WithdrawDefaults = func(context.Context, *user.Account) error {
				t.Errorf("level %d: a user lost their default channels", level)
				return nil
			}
		})
		if level > fsm.Level1 {
			h.apply(user.Register{User: "corp:known", Request: newID()})
		}
		for _, u := range []chat.UserID{"corp:known", "corp:new"} {
			if code := chat.CodeOf(h.ConfineBearer(t.Context(), u)); code != chat.Invalid && code != chat.Busy {
				t.Errorf("level %d: confining %s returns %q", level, u, code)
			}
		}
	}
}
