package sso_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/scim"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/channels"
	"github.com/chatnode/chatnode/service/guest"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire/imports"
)

// arrivalOps is what can happen to a person. An operation may fail, and updates the model in [arrival] only if it succeeds.
var arrivalOps = []struct {
	name   string
	weight int
	do     func(*arrival)
}{
	{"SCIM without a type", 6, func(a *arrival) { a.provision("") }},
	{"SCIM contractor", 3, func(a *arrival) { a.provision("Contractor") }},
	{"SCIM employee", 1, func(a *arrival) { a.provision("Employee") }},
	{"SCIM guest", 2, func(a *arrival) { a.provision("Guest") }},
	{"new subject", 3, (*arrival).recreate},
	{"import for passwords", 1, func(a *arrival) { a.importAs("pat", false) }},
	{"import of a guest for passwords", 1, func(a *arrival) { a.importAs("pat", true) }},
	{"import for SSO", 1, func(a *arrival) { a.importAs(a.identity(), false) }},
	{"import of a guest for SSO", 1, func(a *arrival) { a.importAs(a.identity(), true) }},
	{"link to an imported guest", 2, (*arrival).link},
	{"conversion", 1, (*arrival).convert},
	{"sign-in", 2, func(a *arrival) { a.enter("", false) }},
	{"sign-in with the claim", 1, func(a *arrival) { a.enter("", true) }},
	{"sign-in with an invite link", 1, func(a *arrival) { a.enter("join=project/"+guestCode, false) }},
	{"sign-in with an invitation", 1, func(a *arrival) { a.enter("invite="+url.QueryEscape(a.invitation), false) }},
	{"bearer token with the claim", 1, (*arrival).useToken},
	{"onboarding", 4, func(a *arrival) { a.onboard(a.onboarding, false) }},
	{"onboarding before SSO was configured", 3, func(a *arrival) { a.onboardEarly(false) }},
	{"the same with delayed joins", 4, func(a *arrival) { a.onboardEarly(true) }},
	{"delayed joins arrive", 1, func(a *arrival) { a.cluster.deliver() }},
}

// TestGuestsInAnyOrder gives each seed one person and an empty cluster, whose default channel nobody adds them to.
func TestGuestsInAnyOrder(t *testing.T) {
	t.Parallel()
	var deck []int
	for i, op := range arrivalOps {
		for range op.weight {
			deck = append(deck, i)
		}
	}
	var o *office
	var idp *ssotest.Provider
	for seed := range uint64(200) {
		if seed%50 == 0 { // an office allows a burst of 200 sign-ins
			o, idp = withProvider(t, func(p *sso.Provider) { p.Guests = map[string][]string{"groups": {"agency"}} })
		}
		r, a := rand.New(rand.NewPCG(seed, 0)), newArrival(o, idp, seed)
		for range 7 {
			op, crashAt := arrivalOps[deck[r.IntN(len(deck))]], 0
			if r.IntN(6) == 0 {
				crashAt = 1 + r.IntN(5)
			}
			a.step(op.name, crashAt, op.do)
		}
		if !a.arrived {
			a.step("final sign-in", 0, func(a *arrival) { a.enter("", r.IntN(3) == 0) })
		}
		a.step("delayed joins arrive", 0, func(a *arrival) { a.cluster.deliver() })
		a.step("onboarding", 0, func(a *arrival) { a.onboard(a.onboarding, false) })
		if a.signedIn && !a.wasGuest && !a.crashed && !a.inGeneral() {
			a.fail("a member is not in the default channel")
		}
	}
}

const (
	guestCode      = "a-link-for-guests-0123456789"
	arrivalToken   = "a-token-of-the-provider-0123456789"
	arrivalAddress = "pat@example.org"
)

// arrival is one person's way into a workspace.
type arrival struct {
	*office
	idp        *ssotest.Provider
	cluster    *faultyCluster
	scim       *scim.Server
	onboarding channels.Onboarding
	invitation string
	history    []string
	crashed    bool // an operation has failed halfway, so the model may be incomplete
	imported   bool // the account pat exists
	standing
}

// standing is the model of the person's current subject.
type standing struct {
	subject string
	user    chat.UserID // the account that the subject signs in to
	record  string      // the path of the SCIM resource

	stated    bool // someone has stated that the account is a guest's
	suggested bool // an invitation or the address suggests it
	vouched   bool // SCIM or an import has described a member
	early     bool // onboarding has not waited for a sign-in
	arrived   bool // the person has had a session or used a token
	signedIn  bool
	wasGuest  bool
	keeps     bool // the person was converted after they had arrived as a member, and may keep their channels
}

func newArrival(o *office, idp *ssotest.Provider, seed uint64) *arrival {
	log, provider := slog.New(slog.DiscardHandler), &scim.Provider{Prefix: "staff:", IDFrom: scim.ByExternalID}
	o.store = accounttest.New(o.t)
	a := &arrival{office: o, idp: idp, cluster: &faultyCluster{Store: o.store, index: channels.NewIndex()}, history: []string{fmt.Sprint("seed ", seed)}}
	a.standing = standing{subject: "p", user: "staff:p"}
	a.onboarding = channels.Onboarding{Store: a.cluster, Logger: log, Undecided: func(chat.UserID) bool { return true }}
	*o.accounts = *account.New(account.Deps{
		Store: a.cluster, Secret: o.secret.Load, Cluster: "c1", Registration: account.Open, Issuers: []string{"staff:"}, Now: time.Now, Log: log,
		FirstSignIn: a.onboarding.SignedIn, WithdrawDefaults: a.onboarding.Withdraw,
	})
	a.ok(provider.UseTokens([]byte(arrivalToken)))
	a.scim = scim.New(o.accounts, []*scim.Provider{provider}, log)
	general := fsmtest.Group("general", "zoe", fsmtest.IDv4(1))
	general.Kind = chat.Channel
	link := conv.Invite{
		Conv: "project", Actor: "zoe", Hash: sha256.Sum256([]byte(guestCode)), Role: chat.Writer, Uses: 9, Guest: true,
		ExpiresMS: time.Now().Add(time.Hour).UnixMilli(),
	}
	for _, c := range []fsm.Command{general, fsmtest.Group("project", "zoe", fsmtest.IDv4(2)), link} {
		o.store.Propose("", fsm.Encode(nil, c), time.Time{}, func(r fsm.Result, err error) {
			a.ok(err)
			a.ok(r.Err("set up"))
		})
	}
	a.ok(channels.SetListed(o.t.Context(), a.cluster, "ops", "general", true))
	a.ok(channels.SetDefault(o.t.Context(), a.cluster, "general", true))
	var err error
	a.invitation, err = o.accounts.Invitation(o.t.Context(), auth.Principal{}, time.Hour, true)
	a.ok(err)
	return a
}

func (a *arrival) fail(what any) { a.t.Fatalf("%v:\n%s", what, strings.Join(a.history, "\n")) }

func (a *arrival) ok(err error) {
	if err != nil {
		a.fail(err)
	}
}

// step applies an operation, whose node crashes before its command number crashAt unless that is 0, and checks the invariants.
func (a *arrival) step(name string, crashAt int, do func(*arrival)) {
	a.history = append(a.history, fmt.Sprintf("%s (crash at %d)", name, crashAt))
	a.crashed = a.crashed || crashAt > 0
	a.cluster.set(func() { a.cluster.crashIn = crashAt })
	do(a)
	a.cluster.set(func() { a.cluster.crashIn = 0 })
	a.keeps = a.keeps || a.arrived && !a.isGuest() && a.crashed
	a.wasGuest = a.wasGuest || a.isGuest()
	switch in := a.inGeneral(); {
	case in && a.isGuest() && !a.keeps:
		a.fail("a guest can read the default channel")
	case in && !a.arrived && !a.early:
		a.fail("a possible guest would get email from the default channel")
	}
}

func (a *arrival) isGuest() bool {
	known, _ := a.accounts.Known(a.t.Context(), a.user)
	return known.Flags&user.Guest != 0
}

func (a *arrival) inGeneral() bool {
	return guest.CheckConv(a.t.Context(), a.cluster, &auth.Principal{User: a.user, Guest: true}, authz.Reads, "general") == nil
}

func (a *arrival) request(method, path, body string) (id string, ok bool) {
	r, w := httptest.NewRequest(method, scim.Path+path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+arrivalToken)
	a.scim.ServeHTTP(w, r)
	if w.Code >= 300 && !a.crashed {
		a.fail(w.Body)
	}
	var resource struct{ ID string }
	json.Unmarshal(w.Body.Bytes(), &resource)
	return resource.ID, w.Code < 300
}

func (a *arrival) provision(userType string) {
	method, path := "PUT", a.record
	if path == "" {
		method, path = "POST", "/Users"
	}
	a.vouched = a.vouched || userType == "Employee"
	body := fmt.Sprintf(`{"userName":%q,"externalId":%[1]q,"userType":%q,"emails":[{"value":%q}]}`, a.subject, userType, arrivalAddress)
	if id, ok := a.request(method, path, body); ok {
		a.record = "/Users/" + id
		a.stated = a.stated || userType == "Guest"
	}
}

// recreate has the provider replace the person's subject.
func (a *arrival) recreate() {
	id, err := a.accounts.Identity(a.t.Context(), a.user)
	a.ok(err)
	if a.record != "" {
		a.request("DELETE", a.record, "")
	}
	a.standing = standing{subject: a.subject + "p", user: chat.UserID("staff:" + a.subject + "p"), suggested: a.isGuest() && id.Address != ""}
}

func (a *arrival) importAs(u chat.UserID, asGuest bool) {
	ctx, forSSO := a.t.Context(), u == a.identity()
	if !forSSO && a.imported || a.user != a.identity() {
		return
	}
	a.imported = a.imported || !forSSO
	a.vouched = a.vouched || !asGuest
	person := imports.Account{User: u, Origin: "slack:" + string(u), Email: arrivalAddress, Guest: asGuest}
	state, err := a.accounts.Import(ctx, person, account.ImportOptions{})
	if state.Status == imports.Taken {
		person.Alias = true
		_, err = a.accounts.Import(ctx, person, account.ImportOptions{})
	}
	a.suggested = a.suggested || err == nil && asGuest && !a.crashed && (forSSO || a.subject == "p")
}

func (a *arrival) identity() chat.UserID { return chat.UserID("staff:" + a.subject) }

// link moves the subject to the account pat, which is imported as a guest unless it exists. The operator repeats the command after a crash.
func (a *arrival) link() {
	a.importAs("pat", true)
	var got account.LinkOutcome
	for range 2 {
		target, options := account.LinkTarget{User: "pat", To: string(a.identity())}, account.LinkOptions{Prefix: "staff:", Replace: true}
		got, _ = a.accounts.LinkAccount(a.t.Context(), auth.Principal{}, target, options)
		a.cluster.set(func() { a.cluster.crashIn = 0 })
	}
	if got.State != account.LinkSkipped && a.user != "pat" {
		a.user = "pat"
		a.standing = standing{subject: a.subject, user: a.user, record: a.record, stated: a.isGuest(), vouched: a.vouched, early: a.inGeneral()}
	}
}

func (a *arrival) convert() {
	a.keeps = a.keeps || a.signedIn && !a.isGuest()
	a.stated = a.accounts.SetGuest(a.t.Context(), a.user, true) == nil || a.stated
}

func (a *arrival) enter(invitation string, claimed bool) {
	claims := ssotest.Claims{"email": arrivalAddress, "email_verified": true}
	if claimed {
		claims["groups"] = []string{"Agency"}
	}
	a.idp.Set(a.subject, claims)
	b := a.browser()
	end := b.Follow(b.LogIn(b.Follow(a.url+"/v1/sign-in/staff?"+invitation), a.subject).String())
	g, err := a.accounts.UseTicket(a.t.Context(), account.Use{Ticket: strings.TrimPrefix(end.Fragment, "ticket=")}, account.Device{})
	if err != nil && a.crashed {
		return
	}
	if g.User != a.user {
		a.fail(fmt.Sprint("the sign-in ends at ", end, " as ", g.User, ": ", err))
	}
	expected := claimed || !a.vouched && (a.stated || !a.arrived && (a.suggested || invitation != "" && !a.crashed))
	if expected && !a.isGuest() {
		a.fail("a guest has signed in as a member")
	}
	a.arrived = true
	a.signedIn = true
}

func (a *arrival) useToken() {
	switch err := a.accounts.ConfineBearer(a.t.Context(), a.user); {
	case err == nil:
		a.arrived = true
		a.stated = true
	case chat.CodeOf(err) != chat.Busy && !a.arrived && a.inGeneral():
		a.fail("a guest's token is accepted during a failure, and can read the default channel")
	}
}

func (a *arrival) onboardEarly(delayed bool) {
	o := a.onboarding
	o.Undecided = nil
	a.early = true
	a.onboard(o, delayed && !a.signedIn)
}

func (a *arrival) onboard(o channels.Onboarding, delayed bool) {
	a.cluster.set(func() { a.cluster.delays = delayed })
	defer a.cluster.set(func() { a.cluster.delays = false })
	_, err := o.Job(leaderjob.Host{View: a.store.View}).Step(a.t.Context(), 1)
	if !delayed && !a.crashed {
		a.ok(err)
	}
}

// faultyCluster adds the channel directory, crashes and delayed joins to an in-memory cluster.
type faultyCluster struct {
	*accounttest.Store
	index *channels.Index

	mu      sync.Mutex // guards the following fields
	crashIn int        // counts down to 1, at which all commands fail
	delays  bool
	delayed [][]byte
}

func (c *faultyCluster) set(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	change()
}

func (c *faultyCluster) ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) (err error) {
	if len(parts) == 0 || !channels.IsRead(parts[0].Request) {
		return c.Store.ReadEach(ctx, parts, wait)
	}
	view, _ := c.View(1)
	parts[0].Answered = true
	parts[0].Answer, err = c.index.Answer(nil, view, 1, parts[0].Request)
	return err
}

func (c *faultyCluster) Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if tag, _, _ := fsm.Split(cmd); tag == fsm.TagJoin && c.delays {
		c.delayed = append(c.delayed, cmd)
	} else if c.crashIn != 1 {
		c.crashIn--
		c.Store.Propose(key, cmd, deadline, done)
		return
	}
	done(fsm.Result{}, chat.E("propose", chat.Timeout, "the outcome is unknown", nil))
}

func (c *faultyCluster) deliver() {
	c.set(func() {
		for _, cmd := range c.delayed {
			c.Store.Propose("", cmd, time.Time{}, func(fsm.Result, error) {})
		}
		c.delayed = nil
	})
}
