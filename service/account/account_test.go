package account_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const password = "correct horse"

// house is a service with what it stands on.
type house struct {
	*account.Service
	t      *testing.T
	store  *accounttest.Store
	secret *auth.HS256
	verify *auth.Verifier
	begun  time.Time // its clock stands still but for wait

	mu    sync.Mutex // guards what follows
	ahead time.Duration
	first chat.UserID
}

func (h *house) now() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.begun.Add(h.ahead)
}

func (h *house) wait(d time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ahead += d
}

func open(t *testing.T, registration string, options ...func(*account.Deps)) *house {
	t.Helper()
	return openAt(t, fsm.LevelMax, registration, options...)
}

func openAt(t *testing.T, level fsm.Level, registration string, options ...func(*account.Deps)) *house {
	t.Helper()
	secret, err := auth.NewHS256([]byte("a secret of more than 32 bytes, for tests"), "")
	if err != nil {
		t.Fatal(err)
	}
	h := &house{t: t, store: accounttest.NewAt(t, level), secret: secret, begun: time.Now()}
	h.store.SetClock(h.now)
	deps := account.Deps{
		Store: h.store, Secret: func() *auth.HS256 { return secret }, Cluster: "c1", Registration: registration,
		First: func(_ context.Context, u chat.UserID) (bool, error) {
			h.mu.Lock()
			defer h.mu.Unlock()
			if h.first == "" {
				h.first = u
			}
			return h.first == u, nil
		},
		Now: h.now, Log: slog.New(slog.DiscardHandler),
	}
	for _, set := range options {
		set(&deps)
	}
	h.Service = account.New(deps)
	h.verify = auth.NewVerifier(&auth.Schemes{Own: secret, Cluster: "c1"}, h.now, nil)
	h.verify.Live = h.Live
	return h
}

func (h *house) register(name string) account.Grant {
	h.t.Helper()
	g, err := h.Register(h.t.Context(), account.Registration{Name: name, Password: password}, account.Device{ID: "phone", Address: "a"})
	if err != nil {
		h.t.Fatalf("register %s: %v", name, err)
	}
	return g
}

// holds checks what a token is worth.
func (h *house) holds(what, token string, want chat.Code) auth.Principal {
	h.t.Helper()
	p, err := h.verify.Verify(token)
	if chat.CodeOf(err) != want {
		h.t.Errorf("%s: %v, want %q", what, err, want)
	}
	return p
}

func TestAccountSignsIn(t *testing.T) {
	h := open(t, account.Open)
	g := h.register("Ann")
	if p := h.holds("after registering", g.Token, chat.OK); p.User != "ann" || p.Device != "phone" || p.Admin {
		t.Errorf("after registering: %+v, want ann, who is no administrator", p)
	}
	in, err := h.Login(t.Context(), "ANN", password, account.Device{Address: "a"})
	if err != nil || in.User != "ann" || in.Device == "" || in.Device == "phone" {
		t.Fatalf("Login = %+v, %v", in, err)
	}
	next, err := h.Refresh(t.Context(), in.Refresh)
	if err != nil || next.Refresh == in.Refresh {
		t.Fatalf("Refresh = %+v, %v", next, err)
	}
	h.holds("refreshed", next.Token, chat.OK)
	if all, err := h.Sessions(t.Context(), "ann"); err != nil || len(all) != 2 {
		t.Errorf("Sessions = %+v, %v, want 2", all, err)
	}
	if err := h.End(t.Context(), "ann", in.Device, 0); err != nil {
		t.Fatal(err)
	}
	h.holds("signed out", next.Token, chat.Unauthenticated)
	h.holds("the other device", g.Token, chat.OK)
	for _, token := range []string{next.Refresh, in.Refresh, g.Token, "", "cnr_", "cnr_AAAA", next.Refresh + "A"} {
		if _, err := h.Refresh(t.Context(), token); chat.CodeOf(err) != chat.Unauthenticated {
			t.Errorf("Refresh(%q) = %v, want unauthenticated", token, err)
		}
	}
}

// TestStrangersLearnNothing: see N1.
func TestStrangersLearnNothing(t *testing.T) {
	h := open(t, account.Open)
	h.register("ann")
	var answers []string
	for _, name := range []string{"ann", "bob", "Zoé", "a", "", "corp:ann", strings.Repeat("x", 1000)} {
		_, err := h.Login(t.Context(), name, "wrong password", account.Device{Address: name})
		answers = append(answers, err.Error())
	}
	for _, a := range answers {
		if a != answers[0] {
			t.Errorf("the answers differ: %q, %q", a, answers[0])
		}
	}
}

func TestGuessingTakesTime(t *testing.T) {
	require.Long(t)
	h := open(t, account.Open)
	h.register("ann")
	device := account.Device{Address: "b"}
	guess := func(name, password string) error {
		_, err := h.Login(t.Context(), name, password, device)
		return err
	}
	for range 5 {
		if err := guess("ann", "wrong password"); chat.CodeOf(err) != chat.Unauthenticated {
			t.Fatal(err)
		}
	}
	err := guess("ann", password)
	if e, ok := err.(*chat.Error); !ok || e.Code != chat.RateLimited || e.RetryAfter <= 0 { //nolint:errorlint // it is not wrapped
		t.Fatalf("after five failures: %v, want rate_limited", err)
	}
	h.wait(time.Minute)
	if err := guess("ann", password); err != nil {
		t.Errorf("after waiting: %v", err)
	}
	for i := range 20 {
		_ = guess("someone"+string(rune('a'+i)), "wrong password")
	}
	if err := guess("ann", password); chat.CodeOf(err) != chat.RateLimited {
		t.Errorf("after 20 names from one address: %v, want rate_limited", err)
	}
	device.Address = "c"
	if err := guess("ann", password); err != nil {
		t.Errorf("from another address: %v", err)
	}
}

func TestWhoMayRegister(t *testing.T) {
	h := open(t, account.Invite)
	try := func(name, invitation string) error {
		_, err := h.Register(t.Context(), account.Registration{Name: name, Password: password, Invitation: invitation}, account.Device{Address: "a"})
		return err
	}
	good := h.invitation(time.Hour)
	for _, invitation := range []string{"", "cni_", good[:len(good)-1], "x" + good} {
		if err := try("ann", invitation); chat.CodeOf(err) != chat.Forbidden {
			t.Errorf("invitation %q: %v, want forbidden", invitation, err)
		}
	}
	if err := try("ann", " "+good+"\n"); err != nil {
		t.Fatalf("with an invitation: %v", err)
	}
	if err := try("bob", good); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("with the same again: %v, want forbidden", err)
	}
	late := h.invitation(time.Hour)
	h.wait(2 * time.Hour)
	if err := try("bob", late); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("too late: %v, want forbidden", err)
	}
	if h.first != "" {
		t.Errorf("%s became the administrator by coming first", h.first)
	}
	if err := func() error {
		h := open(t, account.Closed)
		h.t = t
		_, err := h.Register(t.Context(), account.Registration{Name: "ann", Password: password}, account.Device{})
		return err
	}(); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("closed: %v, want forbidden", err)
	}
}

// TestInterruptedRegistration: the node dies after an invitation was used and before there is an account. Who has
// the invitation can still register, also under another name, and nobody else after that.
func TestInterruptedRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, account.Invite)
		invitation := h.invitation(time.Hour)
		try := func(name string) chat.Code {
			_, err := h.Register(t.Context(), account.Registration{Name: name, Password: password, Invitation: invitation}, account.Device{Address: "a"})
			return chat.CodeOf(err)
		}
		h.store.Lose(fsm.TagRegister)
		if got := try("ann"); got != chat.Unavailable {
			t.Errorf("while the node dies: %q", got)
		}
		h.store.Lose(0)
		if got := try("anna"); got != chat.OK {
			t.Errorf("with another name: %q", got)
		}
		for _, name := range []string{"ann", "bob"} {
			if got := try(name); got != chat.Forbidden {
				t.Errorf("%s after that: %q, want forbidden", name, got)
			}
		}
	})
}

func TestRegistrationIsRepeated(t *testing.T) {
	h := open(t, account.Open)
	r := account.Registration{Name: "ann", Password: password, Request: fsmtest.IDv4(1)}
	for range 2 {
		if _, err := h.Register(t.Context(), r, account.Device{Address: "a"}); err != nil {
			t.Fatal(err)
		}
	}
	r.Request = fsmtest.IDv4(2)
	if _, err := h.Register(t.Context(), r, account.Device{Address: "a"}); chat.CodeOf(err) != chat.Exists {
		t.Errorf("another request: %v, want exists", err)
	}
	for _, short := range []string{"", "1234567", "\xff\xff\xff\xff\xff\xff\xff\xff"} {
		if _, err := h.Register(t.Context(), account.Registration{Name: "bob", Password: short}, account.Device{Address: "a"}); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("password %q: %v, want invalid", short, err)
		}
	}
}

// TestNamesOfTokensAreKept: see N3.
func TestNamesOfTokensAreKept(t *testing.T) {
	h := open(t, account.Open)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); h.LookAtUsers(ctx) }()
	defer func() { cancel(); <-done }()
	token, err := h.secret.Mint(auth.Principal{User: "carl"}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	h.holds("a token of the secret", token, chat.OK)
	for begun := time.Now(); ; {
		all, err := h.Accounts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(all) == 1 && all[0].User == "carl" {
			break
		}
		if time.Since(begun) > time.Minute {
			t.Fatalf("accounts: %+v, want carl", all)
		}
	}
	if _, err := h.Register(t.Context(), account.Registration{Name: "carl", Password: password}, account.Device{Address: "a"}); chat.CodeOf(err) != chat.Exists {
		t.Errorf("somebody else registers: %v, want exists", err)
	}
	if _, err := h.Add(t.Context(), "carl", password, nil); chat.CodeOf(err) != chat.Exists || !strings.Contains(err.Error(), "user reset carl") {
		t.Errorf("an operator adds another carl: %v, want exists and the command for the same person", err)
	}
	if err := h.Reset(t.Context(), "carl", password); err != nil {
		t.Errorf("an operator gives him a password: %v", err)
	}
	if _, err := h.Login(t.Context(), "carl", password, account.Device{Address: "a"}); err != nil {
		t.Error(err)
	}
}

// TestTokensOfOthersEnd: who was disabled comes no more by a token of the secret, nor keeps a
// connection, until he is enabled again. An operator does.
func TestTokensOfOthersEnd(t *testing.T) { synctest.Test(t, tokensOfOthersEnd) }

func tokensOfOthersEnd(t *testing.T) {
	t.Helper()
	h := open(t, account.Open)
	s := &sockets{live: map[user.SessionID]bool{{User: "carl"}: true}, out: make(chan user.SessionID, 9)}
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { h.LookAtUsers(ctx) })
	wg.Go(func() { h.Watch(ctx, s) })
	defer func() { cancel(); wg.Wait() }()
	mint := func(p auth.Principal) string {
		t.Helper()
		token, err := h.secret.Mint(p, time.Now(), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	token := mint(auth.Principal{User: "carl"})
	becomes := func(want chat.Code) {
		t.Helper()
		_, _ = h.verify.Verify(token) // it passes while its user is looked at
		synctest.Wait()
		h.holds("after a look at its user", token, want)
	}
	if _, err := h.Add(t.Context(), "first", "", nil); err != nil {
		t.Fatal(err)
	}
	if _, err := h.Add(t.Context(), "carl", "", nil); err != nil {
		t.Fatal(err)
	}
	h.holds("at first", token, chat.OK)
	synctest.Wait() // a late look would be trusted for good, since the clock of the house stands still
	if err := h.Disable(t.Context(), "carl", true); err != nil {
		t.Fatal(err)
	}
	becomes(chat.Unauthenticated)
	h.holds("an administrator under his name", mint(auth.Principal{User: "carl", Admin: true}), chat.Unauthenticated)
	h.holds("the built-in operator", mint(auth.Principal{User: auth.Operator, Admin: true}), chat.OK)
	if id := <-s.out; id.User != "carl" {
		t.Errorf("the connection of %s was closed, want carl's", id.User)
	}
	other := account.New(account.Deps{Store: h.store, Now: h.now, Log: slog.New(slog.DiscardHandler)}) // of another node
	if err := other.Disable(t.Context(), "carl", false); err != nil {
		t.Fatal(err)
	}
	h.wait(time.Minute)
	h.holds("after he was enabled again", token, chat.OK)
	if err := h.Delete(t.Context(), "carl"); err != nil {
		t.Fatal(err)
	}
	becomes(chat.Unauthenticated)
}

// TestNamesWithConversations: who has written may come again by the token that he had. Who was
// only written to has never been here.
func TestNamesWithConversations(t *testing.T) {
	h := open(t, account.Open)
	writer := func(u chat.UserID) chat.Change { return chat.Change{User: u, Role: chat.Writer} }
	for _, c := range []fsm.Command{
		fsmtest.Group("tea", "dora", fsmtest.IDv4(1), writer("emil"), writer("gina")),
		fsmtest.Send("tea", "dora", fsmtest.IDv4(2), "hello"),
		fsmtest.Send("tea", "gina", fsmtest.IDv4(3), "hello"),
	} {
		h.store.Propose("", fsm.Encode(nil, c), time.Time{}, func(r fsm.Result, err error) {
			if err != nil || r.Code != chat.OK {
				t.Errorf("%+v: %+v, %v", c, r, err)
			}
		})
	}
	for name, want := range map[string]chat.Code{"dora": chat.Exists, "gina": chat.Exists, "emil": chat.OK, "fred": chat.OK} {
		if _, err := h.Register(t.Context(), account.Registration{Name: name, Password: password}, account.Device{Address: "a"}); chat.CodeOf(err) != want {
			t.Errorf("register %s: %v, want %q", name, err, want)
		}
	}
	if _, err := h.Add(t.Context(), "dora", password, nil); err != nil {
		t.Errorf("an operator gives her a password: %v", err)
	}
}

func TestPasswordsChange(t *testing.T) {
	h := open(t, account.Open)
	g := h.register("ann")
	other, err := h.Login(t.Context(), "ann", password, account.Device{Address: "a"})
	if err != nil {
		t.Fatal(err)
	}
	who := h.holds("the phone", g.Token, chat.OK)
	if err := h.ChangePassword(t.Context(), who, "wrong password", "next password", "a"); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("with a wrong one: %v, want forbidden", err)
	}
	if err := h.ChangePassword(t.Context(), who, password, "next password", "a"); err != nil {
		t.Fatal(err)
	}
	h.holds("the device that changed it", g.Token, chat.OK)
	h.holds("another device", other.Token, chat.Unauthenticated)
	if err := h.Disable(t.Context(), "ann", true); err != nil {
		t.Fatal(err)
	}
	h.holds("disabled", g.Token, chat.Unauthenticated)
	if _, err := h.Login(t.Context(), "ann", "next password", account.Device{Address: "a"}); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("sign in while disabled: %v, want forbidden", err)
	}
	if err := h.Disable(t.Context(), "nobody", false); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("enable nobody: %v, want not_found", err)
	}
	if err := h.Disable(t.Context(), "Ann", true); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("disable ann in capitals: %v, want not_found instead of a second account", err)
	}
}

func TestKeysOfBots(t *testing.T) {
	h := open(t, account.Invite)
	key, err := h.AddKey(t.Context(), "helper", "ci", auth.Read|auth.Send)
	if err != nil {
		t.Fatal(err)
	}
	if p := h.holds("the key", key, chat.OK); p.User != "helper" || !p.Allows(auth.Send) || p.Allows(auth.Manage) {
		t.Errorf("the key is for %+v", p)
	}
	if _, err := h.Refresh(t.Context(), key); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("the key as a refresh token: %v", err)
	}
	h.wait(time.Minute)
	h.store.Fail(true)
	h.holds("while nobody can tell", key, chat.Unavailable)
	h.store.Fail(false)
	h.holds("again", key, chat.OK)
	if err := h.End(t.Context(), "helper", "", 0); err != nil {
		t.Fatal(err)
	}
	h.holds("ended", key, chat.Unauthenticated)
}

// sockets are connections that only count.
type sockets struct {
	mu     sync.Mutex // guards live and logins
	live   map[user.SessionID]bool
	logins map[user.SessionID]*user.Login
	out    chan user.SessionID
}

func (s *sockets) SignedIn(all []*user.Login) []*user.Login {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.logins == nil {
		s.logins = make(map[user.SessionID]*user.Login)
	}
	for id := range s.live {
		if s.logins[id] == nil {
			s.logins[id] = new(user.NewLogin(id))
		}
		all = append(all, s.logins[id])
	}
	return all
}

func (s *sockets) SignOut(id user.SessionID, _ time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.live[id] {
		delete(s.live, id)
		delete(s.logins, id)
		s.out <- id
	}
}

func (s *sockets) Reconnect(l *user.Login, now time.Time) { s.SignOut(l.SessionID, now) }

// TestSocketsOfEndedSessionsAreClosed, and no others.
func TestSocketsOfEndedSessionsAreClosed(t *testing.T) {
	require.Long(t)
	h := open(t, account.Open)
	s := &sockets{live: map[user.SessionID]bool{}, out: make(chan user.SessionID, 9)}
	for _, name := range []string{"ann", "bob"} {
		p := h.holds(name, h.register(name).Token, chat.OK)
		s.live[user.SessionID{User: p.User, Device: p.Device, Epoch: p.Epoch}] = true
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); h.Watch(ctx, s) }()
	defer func() { cancel(); <-done }()
	if err := h.End(t.Context(), "ann", "", 0); err != nil {
		t.Fatal(err)
	}
	if id := <-s.out; id.User != "ann" {
		t.Errorf("the connection of %s was closed, want ann's", id.User)
	}
	if len(s.SignedIn(nil)) != 1 {
		t.Error("bob's connection was closed, too")
	}
}

// TestTokensOfOthersAreCheckedTogether: one read tells of all idle connections, where a read for each would keep a node busy.
func TestTokensOfOthersAreCheckedTogether(t *testing.T) {
	require.Long(t)
	t.Parallel()
	h := open(t, account.Open)
	s := &sockets{live: map[user.SessionID]bool{}, out: make(chan user.SessionID, 9)}
	h.register("ann")
	h.register("bob")
	for _, u := range []chat.UserID{"ann", "bob", "without-account"} {
		s.live[user.SessionID{User: u}] = true
		if err := h.Live(auth.Principal{User: u}); err != nil {
			t.Fatal(err)
		}
	}
	other := account.New(account.Deps{Store: h.store, Now: h.now, Log: slog.New(slog.DiscardHandler)}) // of another node
	if err := other.Disable(t.Context(), "bob", true); err != nil {
		t.Fatal(err)
	}
	h.wait(time.Minute)
	ctx, cancel := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	watching.Go(func() { h.Watch(ctx, s) }) // without LookAtUsers, which reads one user at a time
	closed := <-s.out
	cancel()
	watching.Wait()
	if left := s.SignedIn(nil); closed.User != "bob" || len(left) != 2 {
		t.Errorf("%s was signed out and %v are left, want only bob signed out", closed.User, left)
	}
}

// TestTicketsSignInOnce: also where the answer was lost, and whole links are taken.
func TestTicketsSignInOnce(t *testing.T) {
	h := open(t, account.Closed)
	if _, err := h.Ticket(t.Context(), "ann", time.Hour); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("a ticket of nobody: %v", err)
	}
	if _, err := h.Add(t.Context(), "ann", "", nil); err != nil {
		t.Fatal(err)
	}
	use := func(ticket, password string, request byte, want chat.Code) account.Grant {
		t.Helper()
		g, err := h.UseTicket(t.Context(), account.Use{Ticket: ticket, Password: password, Request: chat.ClientID{request}}, account.Device{Address: "a"})
		if chat.CodeOf(err) != want {
			t.Fatalf("UseTicket = %v, want %q", err, want)
		}
		return g
	}
	lasting := func(ttl time.Duration) string {
		t.Helper()
		text, err := h.Ticket(t.Context(), "ann", ttl)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	one := lasting(time.Hour)
	g := use(" https://chat.example/#ticket="+one+"\n", "", 1, chat.OK)
	if p := h.holds("by a ticket", g.Token, chat.OK); p.User != "ann" || !p.Admin {
		t.Errorf("%+v, want ann, the first whom an operator has added", p)
	}
	if again := use(one, "", 1, chat.OK); again.Device != g.Device {
		t.Errorf("a retry signs in %s, want %s", again.Device, g.Device)
	}
	use(one, "", 2, chat.Unauthenticated)
	use(one, "", 0, chat.Unauthenticated)
	use("cnt_AAAA", "", 3, chat.Unauthenticated)

	late, lost := lasting(time.Hour), lasting(time.Hour)
	use(lost, "short", 4, chat.Invalid)
	use(lost, password, 4, chat.OK)
	h.holds("after a new password", g.Token, chat.Unauthenticated)
	use(late, "", 5, chat.Unauthenticated)
	if _, err := h.Login(t.Context(), "ann", password, account.Device{Address: "a"}); err != nil {
		t.Errorf("by the new password: %v", err)
	}
	use(lasting(-time.Minute), "", 6, chat.Unauthenticated)
}
