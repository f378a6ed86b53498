package sso_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/scim"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// company has the providers staff and corp, each with SCIM. Both know the owner of the account lee as ann.
type company struct {
	moving
	corp    *ssotest.Provider
	cluster *faultyCluster
	scim    *scim.Server
}

func newCompany(t *testing.T) *company {
	t.Helper()
	staff, corp := ssotest.Start(t), ssotest.Start(t)
	c := &company{moving: moving{newOffice(t, settings(t, "staff", staff), settings(t, "corp", corp)), staff}, corp: corp}
	for id, idp := range map[string]*ssotest.Provider{"staff": staff, "corp": corp} {
		idp.Allow(c.url + "/v1/sign-in/" + id + "/callback")
		idp.Set("ann", ssotest.Claims{"email": "ann@example.org", "email_verified": true})
	}
	c.reset(fsm.LevelMax)
	c.succeeds(c.accounts.Reset(t.Context(), "lee", leePassword))
	return c
}

// reset replaces the cluster with one that has only the account lee, without a password.
func (c *company) reset(level fsm.Level) {
	log := slog.New(slog.NewTextHandler(c.office, nil))
	c.store = accounttest.NewAt(c.t, level)
	c.cluster = &faultyCluster{Store: c.store}
	*c.accounts = *account.New(account.Deps{
		Store: c.cluster, Secret: c.secret.Load, Cluster: "c1", Issuers: []string{"staff:", "corp:"}, BearerIssuers: []string{"staff:"}, Now: time.Now, Log: log,
	})
	var providers []*scim.Provider
	for _, prefix := range []string{"staff:", "corp:"} {
		p := &scim.Provider{Prefix: prefix, IDFrom: scim.ByExternalID}
		c.succeeds(p.UseTokens([]byte(prefix[:4] + arrivalToken)))
		providers = append(providers, p)
	}
	c.scim = scim.New(c.accounts, providers, log)
	_, err := c.accounts.Reserve(c.t.Context(), "lee")
	c.succeeds(err)
}

// enter returns the account to which a person signs in at a provider, or "".
func (c *company) enter(provider, name string) chat.UserID {
	c.t.Helper()
	b := c.browser()
	ticket, ok := strings.CutPrefix(b.Follow(b.LogIn(b.Follow(c.url+"/v1/sign-in/"+url.PathEscape(provider)), name).String()).Fragment, "ticket=")
	if !ok {
		return ""
	}
	g, _ := c.accounts.UseTicket(c.t.Context(), account.Use{Ticket: ticket}, account.Device{})
	return g.User
}

func (c *company) wantEntry(provider, name string, want chat.UserID) {
	c.t.Helper()
	if got := c.enter(provider, name); got != want {
		c.t.Fatalf("%s signs in at %s as %q, want %q\n%s", name, provider, got, want, c.logged())
	}
}

// provision creates ann's SCIM record, or replaces the one at a path. It returns the path and the status.
func (c *company) provision(provider, path, externalID string, active bool) (string, int) {
	method := "PUT"
	if path == "" {
		method, path = "POST", "/Users"
	}
	body := fmt.Sprintf(`{"userName":"ann","externalId":%q,"active":%t,"emails":[{"value":"ann@example.org"}]}`, externalID, active)
	r, w := httptest.NewRequest(method, scim.Path+path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+provider[:4]+arrivalToken)
	c.scim.ServeHTTP(w, r)
	var resource struct{ ID string }
	json.Unmarshal(w.Body.Bytes(), &resource)
	if resource.ID != "" {
		path = "/Users/" + resource.ID
	}
	return path, w.Code
}

func (c *company) mustProvision(provider, path, externalID string, active bool) string {
	c.t.Helper()
	path, status := c.provision(provider, path, externalID, active)
	if status >= 300 {
		c.t.Fatalf("provisioning %s returns %d\n%s", externalID, status, c.logged())
	}
	return path
}

// link runs link-sso, and checks the result and a part of its note.
func (c *company) link(u chat.UserID, to string, o account.LinkOptions, state, note string) {
	c.t.Helper()
	got, err := c.accounts.LinkAccount(c.t.Context(), auth.Principal{}, account.LinkTarget{User: u, To: to}, o)
	if err != nil || got.State != state || !strings.Contains(got.Note, note) {
		c.t.Fatalf("linking %s to %q: %+v, %v; want %s and %q", u, to, got, err, state, note)
	}
}

func (c *company) unlink(u chat.UserID, prefix, state string) {
	c.t.Helper()
	got, err := c.accounts.UnlinkAccount(c.t.Context(), auth.Principal{}, account.LinkTarget{User: u}, account.LinkOptions{Prefix: prefix})
	if err != nil || got.State != state {
		c.t.Fatalf("unlinking %s: %+v, %v; want %s", u, got, err, state)
	}
}

func (c *company) known(u chat.UserID) user.Known {
	c.t.Helper()
	known, err := c.accounts.Known(c.t.Context(), u)
	c.succeeds(err)
	return known
}

func (c *company) wantStatus(u chat.UserID, want user.Status) {
	c.t.Helper()
	if known := c.known(u); known.Status() != want {
		c.t.Fatalf("%s has the status %v, want %v\n%s", u, known.Status(), want, c.logged())
	}
}

var (
	toStaff      = account.LinkOptions{Prefix: "staff:"}
	previewStaff = account.LinkOptions{Prefix: "staff:", DryRun: true}
	toCorp       = account.LinkOptions{Prefix: "corp:"}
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

// Before an upgrade is finalized, a link takes effect at once as in the release, and the preview warns about that.
func TestLinkAtLevel8(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.reset(fsm.Level8)
	c.link("lee", "staff:ann", toStaff, account.LinkDone, "the password stops at once")
	c.wantEntry("staff", "ann", "lee")
	c.link("lee", "corp:ann", toCorp, account.LinkSkipped, "feature level 9")
	c.unlink("lee", "", account.LinkUndone)
	c.link("lee", "ann@example.org", toCorp, account.LinkWaiting, "")
	c.wantEntry("corp", "ann", "lee")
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
		c.wantEntry("staff", "ann", u)

		for round := range 2 {
			c.link(u, "", move, account.LinkWaiting, "")
			c.wantEntry("staff", "ann", u)
			c.wantEntry("corp", "ann", u)
			c.wantSessions(u, 1)
			c.wantEntry("staff", "ann", "")
			_, err := c.verifier().Verify("staff:ann")
			c.failsWith(chat.Unauthenticated, err)
			c.link(u, "", move, account.LinkExisting, "")
			if round == 0 {
				c.unlink(u, "corp:", account.LinkUndone)
				c.unlink(u, "corp:", account.LinkSkipped)
				if c.known(u).Password != "" {
					t.Error("undoing the move has brought the password back")
				}
				c.wantEntry("staff", "ann", u)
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
		c.reset(fsm.LevelMax)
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
