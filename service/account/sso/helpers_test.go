package sso_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/shard"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// office is two nodes that share nothing but the replicated state and their settings, behind a proxy that takes turns.
type office struct {
	t        *testing.T
	url      string
	proxy    http.Handler
	store    *accounttest.Store
	accounts *account.Service
	nodes    [2]*sso.Service
	secret   atomic.Pointer[auth.HS256]
	internet http.RoundTripper
	skew     atomic.Int64 // of the nodes' clocks

	mu     sync.Mutex // guards what follows
	log    bytes.Buffer
	events map[string]int
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func (o *office) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.Write(b)
}

func (o *office) useSecret(secret string, accepted ...string) {
	var others [][]byte
	for _, s := range accepted {
		others = append(others, bytes.Repeat([]byte(s), 32))
	}
	s, err := auth.NewHS256(bytes.Repeat([]byte(secret), 32), "", others...)
	if err != nil {
		o.t.Fatal(err)
	}
	o.secret.Store(s)
}

func newOffice(t *testing.T, providers ...sso.Provider) *office {
	t.Helper()
	o := &office{t: t, store: accounttest.New(t), events: map[string]int{}}
	o.internet = roundTripper(func(*http.Request) (*http.Response, error) { return nil, errors.New("there is no such host") })
	o.useSecret("a")
	log := slog.New(slog.NewTextHandler(o, nil))
	o.accounts = account.New(account.Deps{Store: o.store, Secret: o.secret.Load, Cluster: "c1", Registration: account.Open, Now: time.Now, Log: log})
	var servers [2]*api.Server
	for i := range o.nodes {
		o.nodes[i] = sso.New(sso.Deps{
			Accounts: o.accounts, Secret: o.secret.Load, Cluster: "c1", Log: log, Count: o.count, PictureTimeout: time.Minute,
			Now:      func() time.Time { return time.Now().Add(time.Duration(o.skew.Load())) },
			Internet: roundTripper(func(r *http.Request) (*http.Response, error) { return o.internet.RoundTrip(r) }),
		}, providers)
		var err error
		servers[i], err = api.New(api.DefaultConfig(), api.Deps{
			Backend: noConversations{}, Accounts: o.accounts, SSO: o.nodes[i], Now: time.Now, Logger: log,
			Origins: origin.NewGuard(origin.Rules{}, false, log),
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	var turn atomic.Uint32
	o.proxy = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { servers[turn.Add(1)%2].ServeHTTP(w, r) })
	server := httptest.NewServer(o.proxy)
	t.Cleanup(server.Close)
	o.url = server.URL
	return o
}

// settings are those of a client of the real provider. Its sessions are always due.
func settings(t *testing.T, id string, idp *ssotest.Provider) sso.Provider {
	t.Helper()
	keys := auth.NewRemoteKeySet(idp.URL, "", false, func() {}, slog.New(slog.DiscardHandler))
	var running sync.WaitGroup
	running.Go(func() { keys.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return sso.Provider{
		Config: oidc.Config{
			Issuer: idp.URL, ClientID: ssotest.ClientID, Secret: func() string { return ssotest.ClientSecret },
			Keys: keys, Transport: &http.Transport{DisableKeepAlives: true},
		},
		ID: id, Name: "Kettle & Leaf", Prefix: id + ":", UserClaim: "sub", GroupsClaim: "groups", CheckEvery: time.Millisecond,
	}
}

// withProvider starts an office whose provider, staff, knows ann and bob.
func withProvider(t *testing.T, change func(*sso.Provider)) (*office, *ssotest.Provider) {
	t.Helper()
	idp := ssotest.Start(t)
	idp.Set("ann", ssotest.Claims{"name": "Ann Lee", "email": "Ann@example.org", "email_verified": true})
	idp.Set("bob", ssotest.Claims{"name": "Bob Ito"})
	p := settings(t, "staff", idp)
	if change != nil {
		change(&p)
	}
	o := newOffice(t, p)
	idp.Allow(o.url + "/v1/sign-in/staff/callback")
	return o, idp
}

func (o *office) count(_, event string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.events[event]++
}

func (o *office) counted(event string) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.events[event]
}

func (o *office) logged() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.log.String()
}

func (o *office) wantLog(sentence string) {
	o.t.Helper()
	if !strings.Contains(o.logged(), sentence) {
		o.t.Errorf("the log does not say %q:\n%s", sentence, o.logged())
	}
}

func (o *office) browser() *ssotest.Browser { return ssotest.NewBrowser(o.t, nil) }

// try goes through a sign-in, and gives where it ends.
func (o *office) try(name string) *url.URL {
	o.t.Helper()
	b := o.browser()
	end := b.Follow(b.LogIn(b.Follow(o.url+"/v1/sign-in/staff"), name).String())
	if end.Query().Get("prompt") == "consent" {
		end = b.Follow(b.LogIn(end, name).String())
	}
	return end
}

func (o *office) signIn(name string) account.Grant {
	o.t.Helper()
	return o.arrive(o.try(name))
}

// arrive does what the page does with the address that a sign-in ends at.
func (o *office) arrive(end *url.URL) account.Grant {
	o.t.Helper()
	ticket, ok := strings.CutPrefix(end.Fragment, "ticket=")
	if !ok {
		o.t.Fatalf("the sign-in ends at %s:\n%s", end, o.logged())
	}
	return o.use(ticket)
}

func (o *office) use(ticket string) account.Grant {
	o.t.Helper()
	g, err := o.accounts.UseTicket(o.t.Context(), account.Use{Ticket: ticket}, account.Device{})
	if err != nil {
		o.t.Fatal(err)
	}
	return g
}

func (o *office) wantRefused(end *url.URL, reason sso.Reason, sentence string) {
	o.t.Helper()
	if !strings.HasPrefix(end.Fragment, "refused=") || !strings.HasSuffix(end.Fragment, "/"+string(reason)) {
		o.t.Errorf("the sign-in ends at %s, want it refused as %s", end, reason)
	}
	o.wantLog(sentence)
}

// post sends JSON, and gives the status.
func (o *office) post(path string, body, into any) int {
	b, _ := json.Marshal(body)
	w := httptest.NewRecorder()
	o.proxy.ServeHTTP(w, httptest.NewRequestWithContext(o.t.Context(), http.MethodPost, o.url+path, bytes.NewReader(b)))
	json.Unmarshal(w.Body.Bytes(), into)
	return w.Code
}

func (o *office) until(what string, done func() bool) {
	o.t.Helper()
	wait.Until(o.t, what, func() error {
		if !done() {
			return errors.New("the log so far:\n" + o.logged())
		}
		return nil
	})
}

// checkUntil has both nodes check at the same time, as if each believed that it leads.
func (o *office) checkUntil(what string, done func() bool) {
	o.t.Helper()
	o.until(what, func() bool {
		var wg sync.WaitGroup
		for _, n := range o.nodes {
			wg.Go(func() { n.Check(o.t.Context(), []shard.GroupID{0, 1}) })
		}
		wg.Wait()
		return done()
	})
}

// checkFor checks until an event has happened some more times.
func (o *office) checkFor(event string, times int) {
	o.t.Helper()
	want := o.counted(event) + times
	o.checkUntil(event, func() bool { return o.counted(event) >= want })
}

func (o *office) sessions(u chat.UserID) int {
	o.t.Helper()
	all, err := o.accounts.Sessions(o.t.Context(), u)
	if err != nil {
		o.t.Fatal(err)
	}
	return len(all)
}

func (o *office) wantSessions(u chat.UserID, want int) {
	o.t.Helper()
	if got := o.sessions(u); got != want {
		o.t.Fatalf("%s has %d sessions, want %d\n%s", u, got, want, o.logged())
	}
}

// person is what others and the node know of a user.
type person struct {
	Name, Address  string
	Picture, Admin bool
}

func (o *office) wantPerson(g account.Grant, want person) {
	o.t.Helper()
	ctx := o.t.Context()
	var got person
	profile, err1 := o.accounts.Profile(ctx, g.User)
	addresses, err2 := o.accounts.Handles(ctx, g.User)
	picture, err3 := o.accounts.Picture(ctx, g.User)
	who, err4 := o.secret.Load().Verify(g.Token, time.Now())
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		o.t.Fatal(err)
	}
	json.Unmarshal(profile, &got)
	got.Address, got.Picture, got.Admin = strings.Join(addresses, " "), len(picture) > 0, who.Admin
	if got != want {
		o.t.Errorf("%s is %+v, want %+v\n%s", g.User, got, want, o.logged())
	}
}

// withQuery changes one parameter of an address; "" removes it.
func withQuery(u *url.URL, name, value string) *url.URL {
	changed, q := *u, u.Query()
	q.Set(name, value)
	if value == "" {
		q.Del(name)
	}
	changed.RawQuery = q.Encode()
	return &changed
}

// giveBack ends a check without having asked.
func (o *office) giveBack(u chat.UserID, l user.Link) {
	o.t.Helper()
	if err := o.accounts.EndCheck(o.t.Context(), user.EndCheck{User: u, Device: l.Device, AskedMS: l.AskedMS}); err != nil {
		o.t.Fatal(err)
	}
}

// noConversations is the backend of servers that only sign people in.
type noConversations struct{ api.Backend }

func (noConversations) Map() *shard.Map { return nil }
