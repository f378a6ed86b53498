package account_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/wire/imports"
)

// describes imports the user lee, after a dry run that must predict the outcome.
func (m *mailing) describes(a imports.Account, vouch bool, want imports.Changes) {
	m.t.Helper()
	a.User, a.Origin = "lee", "U1"
	for _, dry := range []bool{true, false} {
		if got, err := m.Import(m.t.Context(), a, account.ImportOptions{DryRun: dry, Vouch: vouch}); err != nil || got.Changes != want {
			m.t.Fatalf("importing %+v (dry run: %v): %+v, %v, want %+v", a, dry, got.Changes, err, want)
		}
	}
}

func (m *mailing) renewLink(email bool) string {
	m.t.Helper()
	link, err := m.RenewLink(m.t.Context(), imports.LinkRequest{User: "lee", Email: email})
	m.want(chat.OK, err)
	return link.Ticket
}

func TestImportedAddress(t *testing.T) {
	m, ctx := openMailing(t), t.Context()
	gives := func(address string, vouch bool, want imports.Outcome) {
		t.Helper()
		m.describes(imports.Account{Email: address}, vouch, imports.Changes{Email: want})
	}
	gives("a@example.org", false, imports.Unverified)
	m.want(chat.NotFound, m.MailPasswordLink(ctx, "a@example.org", ""))
	gives("a@example.org", true, imports.Updated)
	gives("A@example.org", true, "")
	ticket := m.renewLink(true)
	gives("b@example.org", true, imports.Updated)
	m.want(chat.Unauthenticated, m.reset(ticket, 1))
	m.want(chat.Unauthenticated, m.reset(m.nextLink("a@example.org"), 2))
	m.want(chat.OK, m.reset(m.renewLink(false), 3))
	m.wantAddresses("lee", "[{b@example.org true true false}]")
	if m.renewLink(true) != "" {
		t.Error("a claimed account got a link")
	}

	gives("c@example.org", true, imports.Unverified)
	m.wantAddresses("lee", "[{c@example.org false false false}]")
	gives("Lee <d@example.org>", true, imports.Malformed)
	m.want(chat.OK, m.AddHandle(ctx, "ann", annAddress))
	gives(annAddress, true, imports.InUse)
	gives("c@example.org", true, imports.Unverified)
	m.want(chat.OK, m.MakeAdmin(ctx, "lee", true))
	gives("d@example.org", true, imports.Protected)
	m.want(chat.OK, m.RemoveHandle(ctx, "lee", "c@example.org"))
	gives("c@example.org", true, "")
	gives("d@example.org", true, imports.Kept)
	m.wantAddresses("lee", "[]")
}

func TestImportedNameAndState(t *testing.T) {
	m := openMailing(t)
	both := func(o imports.Outcome) imports.Changes { return imports.Changes{Name: o, Disabled: o} }
	m.describes(imports.Account{Name: "A", AsOfMS: 10}, true, both(""))
	m.describes(imports.Account{Name: "B", AsOfMS: 20, Disabled: true}, true, both(imports.Updated))
	m.describes(imports.Account{Name: "A", AsOfMS: 10}, true, both(imports.Outdated))
	m.describes(imports.Account{Name: "A", AsOfMS: 10, Latest: true}, true, both(imports.Updated))
	m.describes(imports.Account{Name: "C", Disabled: true}, true, both(imports.Updated))
	m.want(chat.OK, m.SetProfile(t.Context(), "lee", []byte(`{"name":"Own"}`)))
	m.want(chat.OK, m.Disable(t.Context(), "lee", true))
	m.describes(imports.Account{Name: "D", AsOfMS: 30}, true, both(imports.Kept))
}

func TestRateLimitKeepsTheLastEmailedLink(t *testing.T) {
	m := openMailing(t)
	m.describes(imports.Account{Email: annAddress}, true, imports.Changes{Email: imports.Updated})
	var last string
	for range 10 {
		m.renewLink(true)
		last = m.nextLink(annAddress)
	}
	_, err := m.RenewLink(t.Context(), imports.LinkRequest{User: "lee", Email: true})
	m.want(chat.RateLimited, err)
	m.want(chat.OK, m.reset(last, 1))
}

func TestInterruptedImportLeavesNoMember(t *testing.T) {
	h := open(t, account.Open)
	for _, lost := range []fsm.Tag{fsm.TagFollowExport, fsm.TagSetDisabled, 0} {
		h.store.Lose(lost)
		_, failed := h.Import(t.Context(), imports.Account{User: "gus", Origin: "U1", Guest: true}, account.ImportOptions{})
		known, err := h.Known(t.Context(), "gus")
		if status := known.Status(); err != nil || status == user.StatusMember || (status == user.StatusGuest) != (lost == 0) {
			t.Errorf("without the command %d: flags %#x, errors %v and %v", lost, known.Flags, failed, err)
		}
	}
}
