package account_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// A removal with an unknown outcome may still be applied, so it blocks other removals until its lease ends.
func TestInterruptedRemovalOfAdministrator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, account.Open)
		h.propose(user.Register{User: "ann", Flags: user.Admin})
		h.propose(user.Register{User: "bob", Flags: user.Admin})
		disable := func(u chat.UserID, want chat.Code) {
			t.Helper()
			if err := h.Disable(t.Context(), u, true); chat.CodeOf(err) != want {
				t.Fatalf("Disable(%s) = %v, want %q", u, err, want)
			}
		}
		h.store.Lose(fsm.TagChangeAccount)
		disable("ann", chat.Unavailable)
		h.store.Lose(0)
		disable("bob", chat.Busy)
		h.wait(time.Minute)
		disable("bob", chat.OK)
		disable("ann", chat.LastOwner)
	})
}

func TestIdentityProviderDemotesLastAdministrator(t *testing.T) {
	h := open(t, account.Open)
	for _, admin := range []bool{true, false} {
		if err := h.Provision(t.Context(), "corp:ann", account.ExternalProfile{Admin: &admin}); err != nil {
			t.Fatal(err)
		}
		if known, err := h.Known(t.Context(), "corp:ann"); err != nil || (known.Flags&user.Admin != 0) != admin {
			t.Errorf("after the provider set admin to %v: flags %b, %v", admin, known.Flags, err)
		}
	}
}

func TestRemovingAnAdministratorReadsNoOtherAccounts(t *testing.T) {
	rowsRead := func(accounts int) int {
		h := openAt(t, fsm.Level5, account.Open) // the upgrade indexes the administrators
		for i := range accounts {
			h.propose(user.Register{User: chat.UserID(fmt.Sprint("u", i))})
		}
		h.propose(user.Register{User: "ann", Flags: user.Admin})
		h.propose(user.Register{User: "bob", Flags: user.Admin})
		h.store.Finalize(t)
		before := h.store.RowsRead()
		if err := h.Disable(t.Context(), "ann", true); err != nil {
			t.Fatal(err)
		}
		if err := h.Disable(t.Context(), "bob", true); chat.CodeOf(err) != chat.LastOwner {
			t.Fatalf("disabling the last administrator: %v", err)
		}
		return h.store.RowsRead() - before
	}
	if few, many := rowsRead(10), rowsRead(1000); many != few {
		t.Errorf("two removals read %d rows among 10 accounts, and %d among 1000", few, many)
	}
}
