package sso_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// An administrator mistypes an identity. Its owner keeps their password, signs in to a second account, and the note leads to the repair.
func TestMistypedIdentity(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.succeeds(c.accounts.VouchAddress(t.Context(), "lee", "ann@example.org"))
	c.succeeds(c.withPassword())
	c.link("lee", "staff:Ann", toStaff, account.LinkDone, "nobody has signed in as staff:Ann yet")
	c.wantSessions("lee", 1)
	c.wantEntry("staff", "ann", "staff:ann")
	c.succeeds(c.withPassword())

	c.link("lee", "", previewStaff, account.LinkExisting, "run chatnode user link-sso lee --to staff:ann")
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "disables the account staff:ann")
	c.failsWith(chat.Unauthenticated, c.withPassword())
	c.wantEntry("staff", "ann", "lee")
	c.idp.Set("Ann", ssotest.Claims{})
	c.wantEntry("staff", "Ann", "staff:Ann")
}

// The first sign-in or bearer token of a named identity ends the password and its sessions.
func TestFirstArrivalCompletesTheLink(t *testing.T) {
	t.Parallel()
	for _, byToken := range []bool{false, true} {
		c := newCompany(t)
		c.link("lee", "staff:ann", toStaff, account.LinkDone, "the password stays valid")
		c.succeeds(c.withPassword())
		sessions := 0
		if !byToken {
			c.wantEntry("staff", "ann", "lee")
			sessions++
		} else if who, err := c.verifier().Verify("staff:ann"); err != nil || who.User != "lee" {
			t.Fatalf("the token is for %s (%v)", who.User, err)
		}
		c.wantSessions("lee", sessions)
		c.failsWith(chat.Unauthenticated, c.withPassword())
	}
}

// A provider omits email_verified. The person gets no empty account, and is linked once the claim has been added.
func TestUnverifiedAddressIsExplained(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	c.link("lee", "", previewStaff, account.LinkSkipped, "has not presented this address since")
	c.idp.Set("ann", ssotest.Claims{"email": "ann@example.org"})
	c.wantRefused(c.try("ann"), sso.Failed, "email_verified or xms_edov")
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "staff:ann came with the address, but it was not verified")
	known := c.known("lee")
	if got := c.accounts.LinkStatus(&known.Account); *got != (account.LinkStatus{Awaits: "ann@example.org", Missed: "staff:ann", Miss: "unverified"}) {
		t.Errorf("the status is %+v", got)
	}
	c.idp.Set("ann", ssotest.Claims{"email": "ann@example.org", "email_verified": true})
	c.wantEntry("staff", "ann", "lee")
}

// SCIM has the approved person as inactive. The approval ends, but its reason stays visible.
func TestEndedApprovalIsExplained(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	record := c.mustProvision("staff", "", "ann", false)
	c.link("lee", "", toStaff, account.LinkSkipped, "SCIM has staff:ann as inactive")
	c.mustProvision("staff", record, "ann", true)
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
	c.wantEntry("staff", "ann", "lee")
}

// SCIM sends the wrong attribute as the ID. Whether the person signs in before or after the correction, SCIM keeps managing their account.
func TestCorrectedSCIMID(t *testing.T) {
	t.Parallel()
	for _, signsInFirst := range []bool{false, true} {
		c := newCompany(t)
		c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
		record := c.mustProvision("staff", "", "nickname", true)
		c.succeeds(c.withPassword())
		if signsInFirst {
			c.wantEntry("staff", "ann", "lee")
			c.wantLog("correct the SCIM mapping")
		}
		for _, id := range []string{"nickname", "ann", "wrong-again", "ann"} {
			c.mustProvision("staff", record, id, true)
			c.mustProvision("staff", record, id, false)
			c.wantStatus("lee", user.StatusRevoked)
			c.mustProvision("staff", record, id, true)
			c.wantStatus("lee", user.StatusMember)
			if id != "nickname" {
				c.wantEntry("staff", "ann", "lee")
			}
		}
		if known := c.known("lee"); known.Approval.Exists() {
			t.Errorf("an approval is left: %+v", known.Approval)
		}
		c.unlink("lee", "", account.LinkUndone)
		c.succeeds(c.withPassword())
		c.wantEntry("staff", "ann", "staff:ann")
	}
}

// A corrected SCIM ID cannot be linked. SCIM gets an error, and the account is not deprovisioned.
func TestCorrectedSCIMIDOfAnotherAccount(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	_, err := c.accounts.Reserve(t.Context(), "kim")
	c.succeeds(err)
	c.link("kim", "staff:ann", toStaff, account.LinkDone, "")
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	record := c.mustProvision("staff", "", "nickname", true)
	if _, status := c.provision("staff", record, "ann", true); status != 409 {
		t.Fatalf("the correction returns %d", status)
	}
	c.succeeds(c.withPassword())
	c.link("lee", "staff:ann", previewStaff, account.LinkSkipped, "already linked to the account kim")
	c.unlink("kim", "", account.LinkUndone)
	c.mustProvision("staff", record, "ann", true)
	c.wantEntry("staff", "ann", "lee")
}

// A provider reuses the SCIM record of someone who has left for a new person with the same user name.
func TestReusedSCIMRecord(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	record := c.mustProvision("staff", "", "ann", true)
	c.wantEntry("staff", "ann", "lee")
	c.mustProvision("staff", record, "ann", false)
	c.mustProvision("staff", record, "successor", true)
	c.idp.Set("successor", ssotest.Claims{})
	c.wantEntry("staff", "successor", "staff:successor")
	c.wantStatus("lee", user.StatusRevoked)
}

// A typed identity is a colleague's, whom SCIM has provisioned. Neither the undo nor the account's deletion may leave a mark on either of them.
func TestIdentityOfAColleague(t *testing.T) {
	t.Parallel()
	c, ctx := newCompany(t), t.Context()
	c.succeeds(c.accounts.VouchAddress(ctx, "lee", "lee@example.org"))
	c.succeeds(c.accounts.SetGuest(ctx, "lee", true))
	record := c.mustProvision("staff", "", "ann", true)
	wantAddress := func(u chat.UserID, want string) {
		t.Helper()
		if i, err := c.accounts.Imported(ctx, u); err != nil || i.To() != want {
			t.Fatalf("the notices of %s go to %q (%v), want %s", u, i.To(), err, want)
		}
	}
	got, err := c.accounts.LinkAccount(ctx, auth.Principal{}, account.LinkTarget{User: "lee", To: "staff:ann"}, toStaff)
	if err != nil || got.Email != "ann@example.org" {
		t.Fatalf("the outcome does not show whose identity it is: %+v, %v", got, err)
	}
	wantAddress("lee", "lee@example.org")
	c.unlink("lee", "", account.LinkUndone)
	wantAddress("staff:ann", "ann@example.org")
	c.wantStatus("staff:ann", user.StatusMember)

	c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
	c.succeeds(c.accounts.Erase(ctx, "lee"))
	c.wantEntry("staff", "ann", "")
	c.succeeds(c.accounts.Disable(ctx, "staff:ann", false))
	c.wantEntry("staff", "ann", "staff:ann")
	c.mustProvision("staff", record, "ann", false)
	c.wantStatus("staff:ann", user.StatusRevoked)
}

// A move is undone after one of the providers has deprovisioned the person. The account must stay disabled, or become so, and the new
// provider's groups no longer own the administrator's role.
func TestUndoneMoveReadmitsNobody(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"staff", "corp"} {
		for _, deletes := range []bool{false, true} {
			c, ctx := newCompany(t), t.Context()
			records := map[string]string{"staff": c.mustProvision("staff", "", "ann", true)}
			c.link("staff:ann", "", toCorp, account.LinkWaiting, "")
			records["corp"] = c.mustProvision("corp", "", "ann", true)
			c.wantEntry("corp", "ann", "staff:ann")
			c.succeeds(c.accounts.Provision(ctx, "staff:ann", account.ExternalProfile{Admin: new(true)}))
			if deletes {
				c.deprovision(provider, records[provider])
			} else {
				c.mustProvision(provider, records[provider], "ann", false)
			}
			c.unlink("staff:ann", "corp:", account.LinkUndone)
			c.wantStatus("staff:ann", user.StatusRevoked)
			if described, err := c.accounts.Identity(ctx, "staff:ann"); err != nil || described.Admin {
				t.Errorf("the account keeps %+v (%v)", described, err)
			}
			if provider == "staff" && !deletes {
				c.mustProvision("staff", records["staff"], "ann", true)
				c.wantEntry("staff", "ann", "staff:ann")
			}
		}
	}
}

// SCIM has matched an approval by its address. Withdrawing it must not give a disabled person a new account.
func TestWithdrawalReadmitsNobody(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	c.mustProvision("staff", "", "ann", true)
	c.succeeds(c.accounts.Disable(t.Context(), "lee", true))
	if note := c.unlink("lee", "", account.LinkUndone); !strings.Contains(note, "user enable staff:ann") {
		t.Errorf("the note does not name the identity that stays disabled: %q", note)
	}
	c.wantEntry("staff", "ann", "")
}

// The new provider deletes a person before their move has taken effect. Its tokens must not complete the move.
func TestDeletionCancelsAMove(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.wantEntry("staff", "ann", "staff:ann")
	c.link("staff:ann", "", toCorp, account.LinkWaiting, "")
	c.deprovision("corp", c.mustProvision("corp", "", "ann", true))
	if got := c.known("staff:ann").Approval; got.Miss != user.MissInactive {
		t.Errorf("the account is no longer listed as waiting: %+v", got)
	}
	if who, _ := c.verifier().Verify("corp:ann"); who.User == "staff:ann" {
		t.Error("the token has completed the move")
	}
	c.wantEntry("staff", "ann", "staff:ann")
}

// What SCIM says about a person applies to their account when they first sign in. Meanwhile, they cannot link another identity themselves.
func TestApprovedAccountStaysWithItsSCIMRecord(t *testing.T) {
	t.Parallel()
	c, ctx := newCompany(t), t.Context()
	c.link("lee", "ann@example.org", toStaff, account.LinkWaiting, "")
	c.mustProvision("staff", "", "ann", true)
	c.succeeds(c.withPassword())
	session := c.known("lee").Sessions[0]
	_, err := c.accounts.LinkOwn(ctx, auth.Principal{User: "lee", Device: session.Device, Epoch: session.Epoch}, "corp:ann", false)
	c.failsWith(chat.Conflict, err)

	c.idp.Set("ann", ssotest.Claims{})
	c.wantEntry("staff", "ann", "lee")
	if described, err := c.accounts.Identity(ctx, "lee"); err != nil || described.Address != "ann@example.org" {
		t.Errorf("the account has %+v (%v) from SCIM", described, err)
	}
}

// A person has used a second account, and SCIM has since changed their ID. Erasing them must still include that account.
func TestErasureAfterACorrectedID(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	record := c.mustProvision("staff", "", "ann", true)
	c.wantEntry("staff", "ann", "staff:ann")
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "takes effect at once")
	c.mustProvision("staff", record, "renamed", true)
	c.idp.Set("renamed", ssotest.Claims{})
	c.wantEntry("staff", "renamed", "lee")
	c.succeeds(c.accounts.Erase(t.Context(), "lee"))
	if c.known("staff:ann").Erasure == 0 {
		t.Error("the second account is not erased")
	}
}

// SCIM has changed the ID of a linked person, who has not signed in with it yet. Their erasure includes that record.
func TestErasureDuringACorrection(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
	record := c.mustProvision("staff", "", "ann", true)
	c.wantEntry("staff", "ann", "lee")
	c.mustProvision("staff", record, "renamed", true)
	c.succeeds(c.accounts.Erase(t.Context(), "lee"))
	if _, status := c.provision("staff", record, "renamed", true); status != 404 {
		t.Errorf("the SCIM record returns %d", status)
	}
}

// The provider stops confirming the last SSO sign-in of someone who has a password from a reset. No check would notice their removal.
func TestUnconfirmedSignInEndsAResetPassword(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, func(p *sso.Provider) { p.UnconfirmedTimeout = time.Millisecond })
	c := &company{moving: moving{o, idp}}
	c.reset()
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
	c.becomes("ann", "lee")
	c.succeeds(c.accounts.Reset(t.Context(), "lee", leePassword))
	c.link("lee", "", previewStaff, account.LinkExisting, "also has a password from a reset")
	idp.Down(true)
	c.checkUntil("the password ends", func() bool { return c.known("lee").Password == "" })
}

// An administrator resets the password of a linked person, whom the provider then removes.
func TestRemovalEndsAResetPassword(t *testing.T) {
	t.Parallel()
	for _, exempt := range []bool{false, true} {
		c, ctx := newCompany(t), t.Context()
		c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
		device := c.signIn("ann").Device
		c.succeeds(c.accounts.Reset(ctx, "lee", leePassword))
		c.succeeds(c.accounts.SetExempt(ctx, "lee", exempt))
		if !exempt { // the device whose SSO sign-in is still being checked
			_, err := c.accounts.Login(ctx, "lee", leePassword, account.Device{ID: device})
			c.succeeds(err)
		}
		c.succeeds(c.withPassword())
		ticket, err := c.accounts.Ticket(ctx, "lee", time.Hour)
		c.succeeds(err)

		c.idp.Disable("ann")
		c.checkFor("check_refused", 1)
		c.checkUntil("the rejection is stored", func() bool { return exempt || c.known("lee").Rejected })
		_, err = c.accounts.UseTicket(ctx, account.Use{Ticket: ticket}, account.Device{})
		ways := [3]bool{c.sessions("lee") > 0, err == nil, c.withPassword() == nil}
		if ways != [3]bool{exempt, exempt, exempt} {
			t.Errorf("exempt %t: the session, the link and the password work: %v", exempt, ways)
		}
	}
}

// Adding a user again must not give a linked account a password.
func TestAddingALinkedUserFails(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "")
	c.wantEntry("staff", "ann", "lee")
	_, err := c.accounts.Add(t.Context(), "lee", leePassword, new(false))
	c.failsWith(chat.Exists, err)
}

// An account that SSO has created, and one that was linked, move to another provider and back. The former provider then removes everyone.
func TestMoveToAnotherProvider(t *testing.T) {
	t.Parallel()
	for _, u := range []chat.UserID{"staff:ann", "lee"} {
		c := newCompany(t)
		if u == "lee" {
			c.link(u, "ann@example.org", toStaff, account.LinkWaiting, "")
		}
		former := c.mustProvision("staff", "", "ann", true)
		c.wantEntry("staff", "ann", u)
		if u == "lee" { // a run over all accounts leaves those of other providers alone
			c.link(u, "", toCorp, account.LinkExisting, "")
		}
		move := account.LinkOptions{Prefix: "corp:", Move: true}
		c.link(u, "corp:typo", move, account.LinkDone, "staff:ann still signs in")
		c.wantEntry("staff", "ann", u)
		c.unlink(u, "corp:", account.LinkUndone)

		for round := range 2 { // each undo has kept the verified address
			c.link(u, "", move, account.LinkWaiting, "")
			c.wantEntry("staff", "ann", u)
			tokens := c.verifier()
			connected, err := tokens.Verify("staff:ann")
			c.succeeds(err)
			c.wantEntry("corp", "ann", u)
			c.wantSessions(u, 1)
			c.wantEntry("staff", "ann", "")
			_, err = tokens.Verify("staff:ann")
			c.failsWith(chat.Unauthenticated, err)
			c.failsWith(chat.Unauthenticated, c.accounts.Live(connected))
			c.succeeds(c.accounts.Live(auth.Principal{User: u, Secret: true}))
			c.link(u, "", move, account.LinkExisting, "")
			if round == 0 {
				c.unlink(u, "corp:", account.LinkUndone)
				c.unlink(u, "corp:", account.LinkSkipped)
				if c.known(u).Password != "" {
					t.Error("undoing the move has brought the password back")
				}
			}
		}
		c.mustProvision("staff", former, "ann", false)
		c.wantStatus(u, user.StatusMember)
		c.checkFor("check_passed", 2)
		record := c.mustProvision("corp", "", "ann", true)
		c.mustProvision("corp", record, "ann", false)
		c.wantStatus(u, user.StatusRevoked)

		c.succeeds(c.accounts.Erase(t.Context(), u))
		for _, prefix := range []string{"staff:", "corp:"} {
			if page, err := c.accounts.Roster(prefix).Read(t.Context(), user.RosterQuery{Limit: 9}); err != nil || len(page.Records) > 0 {
				t.Errorf("%s keeps the records %+v (%v)", prefix, page.Records, err)
			}
			c.wantEntry(strings.TrimSuffix(prefix, ":"), "ann", "")
		}
	}
}

// The former provider is no longer configured, with or without a prefix, and the person tries the new one before the administrator has acted.
func TestMoveAfterTheFormerProviderIsGone(t *testing.T) {
	t.Parallel()
	for _, u := range []chat.UserID{"gone:Ann", "ann-1", "5F0C-77"} {
		c := newCompany(t)
		c.succeeds(c.accounts.Provision(t.Context(), u, account.ExternalProfile{Address: "ann@example.org"}))
		c.wantEntry("corp", "ann", "corp:ann")
		c.link(u, "", account.LinkOptions{Prefix: "corp:", Move: true}, account.LinkWaiting, "")
		c.wantEntry("corp", "ann", u)
		c.wantStatus("corp:ann", user.StatusRevoked)
		c.unlink(u, "", account.LinkUndone)
		c.wantEntry("corp", "ann", "corp:ann")
	}
}

// An administrator and SCIM make mistakes in any order, and nodes crash in the middle of them. The owner of the account must always have a
// way in, and the right SCIM mapping and link-sso must repair everything.
func TestMistakesInAnyOrder(t *testing.T) {
	t.Parallel()
	var c *company
	var hash string
	for seed := range uint64(120) {
		if seed%20 == 0 { // an office allows a burst of 200 sign-ins
			c = newCompany(t)
			hash = c.known("lee").Password
		}
		c.reset()
		c.store.Propose("", fsm.Encode(nil, user.ChangeAccount{User: "lee", Password: hash}), time.Time{}, func(fsm.Result, error) {})
		r, record := rand.New(rand.NewPCG(seed, 0)), ""
		history := []string{fmt.Sprint("seed ", seed)}
		link := func(to string) account.LinkOutcome {
			options := account.LinkOptions{Prefix: "staff:", Replace: true}
			got, _ := c.accounts.LinkAccount(t.Context(), auth.Principal{}, account.LinkTarget{User: "lee", To: to}, options)
			return got
		}
		provision := func(id string) {
			if record, _ = c.provision("staff", record, id, true); record == "/Users" {
				page, _ := c.accounts.Roster("staff:").Read(t.Context(), user.RosterQuery{Limit: 1})
				record = ""
				if len(page.Records) > 0 {
					record = "/Users/" + page.Records[0].ID.String()
				}
			}
		}
		steps := []struct {
			name string
			do   func()
		}{
			{"link to the address", func() { link("ann@example.org") }},
			{"link to a wrong address", func() { link("anne@example.org") }},
			{"link to the identity", func() { link("staff:ann") }},
			{"link to a wrong identity", func() { link("staff:typo") }},
			{"unlink", func() {
				c.accounts.UnlinkAccount(t.Context(), auth.Principal{}, account.LinkTarget{User: "lee"}, account.LinkOptions{})
			}},
			{"SCIM with the right ID", func() { provision("ann") }},
			{"SCIM with a wrong ID", func() { provision("nickname") }},
			{"sign-in", func() { c.enter("staff", "ann") }},
		}
		for range 8 {
			step, crashAt := steps[r.IntN(len(steps))], 0
			if r.IntN(4) == 0 {
				crashAt = 1 + r.IntN(6)
			}
			history = append(history, fmt.Sprintf("%s (crash at %d)", step.name, crashAt))
			c.cluster.set(func() { c.cluster.crashIn = crashAt })
			step.do()
			c.cluster.set(func() { c.cluster.crashIn = 0 })
			if crashAt > 0 {
				step.do()
			}
			lee := c.known("lee")
			if hasWayIn := lee.Password == hash || lee.Linked.Identity == "staff:ann"; !hasWayIn || lee.Status() != user.StatusMember {
				t.Fatalf("lee is locked out: %+v\n%s", lee.Account, strings.Join(history, "\n"))
			}
		}
		provision("ann")
		got := link("staff:ann")
		provision("ann")
		if u := c.enter("staff", "ann"); u != "lee" {
			t.Fatalf("after the repair (%+v), ann signs in as %q\n%s", got, u, strings.Join(history, "\n"))
		}
		c.provision("staff", record, "ann", false)
		if lee := c.known("lee"); lee.Status() != user.StatusRevoked {
			t.Fatalf("SCIM does not manage the account\n%s", strings.Join(history, "\n"))
		}
		c.succeeds(c.store.Verify())
	}
}
