package api

import (
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/geotag"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/service/writes"
)

// newHouse is a server where people sign in.
func newHouse(t *testing.T) (*Server, *account.Service) {
	t.Helper()
	secret, err := auth.NewHS256([]byte(testSecret), "")
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Now() // no wait after a failure ends, however slow the machine is
	accounts := account.New(account.Deps{
		Store: accounttest.New(t), Secret: func() *auth.HS256 { return secret }, Cluster: "c1", Registration: account.Open,
		Now: func() time.Time { return begun }, Log: slog.New(slog.DiscardHandler),
		First: func(context.Context, chat.UserID) (bool, error) { return false, nil },
	})
	verifier := auth.NewVerifier(&auth.Schemes{Own: secret, Cluster: "c1"}, time.Now, nil)
	verifier.Live = accounts.Live
	l := newLog(t)
	s, err := New(DefaultConfig(), Deps{
		Backend: l, Sender: writes.NewSender(writes.SenderDeps{Backend: l}),
		Tails: l.open, Verifier: verifier, Accounts: accounts, Now: time.Now,
		Origins: origin.NewGuard(origin.Rules{}, false, slog.New(slog.DiscardHandler)), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return s, accounts
}

func (a answer) text(t *testing.T, name string) string {
	t.Helper()
	s, ok := a.body[name].(string)
	if !ok {
		t.Errorf("%q is no text in %s", name, a.raw)
	}
	return s
}

func TestSigningIn(t *testing.T) {
	t.Parallel()
	s, _ := newHouse(t)
	nobody := newCaller(t, s, "")
	const ann = `{"user":"ann","password":"correct horse","device":"phone","device_name":"my phone"}`
	request := key()
	nobody.do("POST", "/v1/register", ann, "Idempotency-Key", request).want(t, 201, "")
	nobody.do("POST", "/v1/register", ann, "Idempotency-Key", request).want(t, 201, "")
	nobody.do("POST", "/v1/register", ann).want(t, 409, chat.Exists)
	nobody.do("POST", "/v1/login", strings.Replace(ann, "horse", "house", 1)).want(t, 401, chat.Unauthenticated)
	in := nobody.do("POST", "/v1/login", ann).want(t, 200, "")
	phone := newCaller(t, s, in.text(t, "token"))
	if me := phone.do("GET", "/v1/me", "").want(t, 200, ""); me.text(t, "user") != "ann" || me.text(t, "device") != "phone" {
		t.Errorf("me = %s", me.raw)
	}
	next := nobody.do("POST", "/v1/refresh", `{"refresh_token":"`+in.text(t, "refresh_token")+`"}`).want(t, 200, "")
	nobody.do("POST", "/v1/refresh", `{"refresh_token":"x"}`).want(t, 401, chat.Unauthenticated)

	laptop := newCaller(t, s, nobody.do("POST", "/v1/login", `{"user":"Ann","password":"correct horse"}`).want(t, 200, "").text(t, "token"))
	list := laptop.do("GET", "/v1/sessions", "").want(t, 200, "")
	if all, _ := list.body["sessions"].([]any); len(all) != 2 {
		t.Errorf("sessions = %s, want 2", list.raw)
	}
	phone.do("POST", "/v1/password", `{"password":"wrong horse","new_password":"another horse"}`).want(t, 403, chat.Forbidden)
	laptop.do("DELETE", "/v1/sessions/phone", "").want(t, 200, "")
	phone.do("GET", "/v1/me", "").want(t, 401, chat.Unauthenticated)
	nobody.do("POST", "/v1/logout", `{"refresh_token":"`+next.text(t, "refresh_token")+`"}`).want(t, 200, "")
	laptop.do("POST", "/v1/password", `{"password":"correct horse","new_password":"another horse"}`).want(t, 200, "")
	laptop.do("POST", "/v1/logout", "").want(t, 200, "")
	laptop.do("GET", "/v1/me", "").want(t, 401, chat.Unauthenticated)
	nobody.do("POST", "/v1/logout", "").want(t, 401, chat.Unauthenticated)
}

// TestMistypedNames: who writes to a name that nobody has is told, but does not learn who is here.
func TestMistypedNames(t *testing.T) {
	s, _ := newHouse(t)
	_, _, token := newServer(t, nil)
	ann, nobody := newCaller(t, s, token("ann")), newCaller(t, s, "")
	nobody.do("POST", "/v1/register", `{"user":"bob","password":"correct horse"}`).want(t, 201, "")
	unknown := func(name string) bool {
		t.Helper()
		return strings.Contains(ann.do("GET", "/v1/users/"+name, "").want(t, 200, "").raw, `"unknown":true`)
	}
	for _, name := range []string{"bob", "ann", "company:carl", "Auth0|5f7c8e"} { // the last two come from identity providers
		if unknown(name) {
			t.Errorf("nobody has signed in as %s, says the answer", name)
		}
	}
	told := 0
	for i := range 20 {
		if unknown(fmt.Sprint("bbo", i)) {
			told++
		}
	}
	if told == 0 || told > 6 {
		t.Errorf("%d of 20 names are called unknown, want a few", told)
	}
}

func TestWhatIsKeptOfAUser(t *testing.T) {
	s, _ := newHouse(t)
	_, _, token := newServer(t, nil)
	ann, bob := newCaller(t, s, token("ann")), newCaller(t, s, token("bob")) // who sign in elsewhere
	ann.do("GET", "/v1/profile", "").want(t, 200, "")
	ann.do("PUT", "/v1/profile", `{"name":"Ann Onymous","avatar":"https://example.org/ann.png"}`).want(t, 200, "")
	if p := bob.do("GET", "/v1/users/ann", "").want(t, 200, ""); p.text(t, "name") != "Ann Onymous" {
		t.Errorf("ann's profile = %s", p.raw)
	}
	ann.do("PUT", "/v1/settings/theme", `{"dark": true}`).want(t, 200, "")
	ann.do("PUT", "/v1/settings/size", ` 12 `).want(t, 200, "")
	ann.do("DELETE", "/v1/settings/size", "").want(t, 200, "")
	ann.do("PUT", "/v1/settings/notify", `{"sound":true}`).want(t, 200, "") // as a program of 0.2.0 may
	ann.do("DELETE", "/v1/settings/notify", "").want(t, 200, "")
	if got := ann.do("GET", "/v1/settings", "").want(t, 200, ""); strings.TrimSpace(got.raw) != `{"settings":{"theme":{"dark":true}}}` {
		t.Errorf("settings = %s", got.raw)
	}
	ann.do("PUT", "/v1/contacts/bob", `{"name":"Bobby"}`).want(t, 200, "")
	ann.do("PUT", "/v1/contacts/c%40d", `{}`).want(t, 200, "")
	ann.do("DELETE", "/v1/contacts/bob", "").want(t, 200, "")
	got := ann.do("GET", "/v1/contacts", "").want(t, 200, "")
	if list, _ := got.body["contacts"].([]any); len(list) != 1 || !strings.Contains(got.raw, `"c@d"`) {
		t.Errorf("contacts = %s, want c@d", got.raw)
	}
	ann.do("GET", "/v1/contacts?after=c%40d", "").want(t, 200, "")
}

func TestAccountsRefuse(t *testing.T) {
	s, accounts := newHouse(t)
	_, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	reading, err := accounts.AddKey(t.Context(), "helper", "", auth.Read)
	if err != nil {
		t.Fatal(err)
	}
	bot := newCaller(t, s, reading)
	bot.do("GET", "/v1/me", "").want(t, 200, "")
	for _, tt := range []struct {
		by           *caller
		method, path string
		body         string
		status       int
		code         chat.Code
	}{
		{ann, "POST", "/v1/register", `{"user":"A B","password":"correct horse"}`, 400, chat.Invalid},
		{ann, "POST", "/v1/register", `{"user":"bob","password":"short"}`, 400, chat.Invalid},
		{ann, "POST", "/v1/register", `{"user":"bob","pasword":"correct horse"}`, 400, chat.Invalid},
		{ann, "POST", "/v1/register", `{"user":"bob","password":"correct horse","device":"a b"}`, 400, chat.Invalid},
		{ann, "POST", "/v1/register", `[]`, 400, chat.Invalid},
		{ann, "POST", "/v1/login", ``, 400, chat.Invalid},
		{ann, "POST", "/v1/login", `{} {}`, 400, chat.Invalid},
		{ann, "POST", "/v1/logout", ``, 400, chat.Invalid}, // a token without a session
		{ann, "PUT", "/v1/profile", `{"name":"` + strings.Repeat("x", 101) + `"}`, 400, chat.Invalid},
		{ann, "PUT", "/v1/profile", `{"avatar":"javascript:alert(1)"}`, 400, chat.Invalid},
		{ann, "PUT", "/v1/settings/a%20b", `1`, 400, chat.Invalid},
		{ann, "PUT", "/v1/settings/a", `dark`, 400, chat.Invalid},
		{ann, "PUT", "/v1/settings/a", "\"\xff\"", 400, chat.InvalidUTF8},
		{ann, "PUT", "/v1/settings/a", strings.Repeat("[", 33) + strings.Repeat("]", 33), 400, chat.Invalid},
		{ann, "PUT", "/v1/settings/a", `"` + strings.Repeat("x", 20_000) + `"`, 413, chat.TooLarge},
		{ann, "PUT", "/v1/contacts/a~b", `{}`, 400, chat.Invalid},
		{ann, "GET", "/v1/contacts?befor=x", ``, 400, chat.Invalid},
		{ann, "GET", "/v1/users/a%20b", ``, 400, chat.Invalid},
		{bot, "PUT", "/v1/profile", `{"name":"Helper"}`, 403, chat.Forbidden},
		{bot, "POST", "/v1/conversations", group, 403, chat.Forbidden},
		{bot, "POST", "/v1/conversations/room/messages", `{"text":"x"}`, 403, chat.Forbidden},
		{bot, "GET", "/v1/conversations/room", ``, 404, chat.NotFound},
	} {
		t.Run(tt.method+" "+tt.path, func(t *testing.T) { tt.by.do(tt.method, tt.path, tt.body).want(t, tt.status, tt.code) })
	}
}

func TestRejectedAccountRequestsChangeNothing(t *testing.T) {
	t.Parallel()
	s, _ := newHouse(t)
	nobody := newCaller(t, s, "")
	nobody.do("POST", "/v1/register", `{"user":"ann","password":"correct horse","device":"my phone"}`).want(t, 400, chat.Invalid)
	ann := newCaller(t, s, nobody.do("POST", "/v1/register", `{"user":"ann","password":"correct horse"}`).want(t, 201, "").text(t, "token"))

	long := strings.Repeat("&", 450) // six bytes each when they are stored
	ann.do("PUT", "/v1/profile", `{"about":"`+long+`","avatar":"https://example.org/?`+long+`","data":{"team":"a"}}`).want(t, 413, chat.TooLarge)
	if profile := ann.do("GET", "/v1/profile", "").want(t, 200, ""); strings.Contains(profile.raw, "team") {
		t.Errorf("the rejected request changed the profile to %s", profile.raw)
	}
}

// An earlier release has stored an avatar with its GPS location.
func TestStoredAvatarIsServedWithoutLocation(t *testing.T) {
	t.Parallel()
	s, accounts := newHouse(t)
	photo, err := os.ReadFile("../client/testdata/location/photo.jpg")
	if err != nil {
		t.Fatal(err)
	}
	path := "/v1/users/ann/picture?v=" + chat.PictureVersion(photo)
	if err := accounts.SetPicture(t.Context(), "ann", photo, []byte(`{"avatar":"`+path+`"}`)); err != nil {
		t.Fatal(err)
	}
	token := newCaller(t, s, "").do("POST", "/v1/register", `{"user":"bob","password":"correct horse"}`).want(t, 201, "").text(t, "token")
	r, got := httptest.NewRequestWithContext(t.Context(), "GET", path, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+token)
	s.ServeHTTP(got, r)
	if geotag.Remove(photo) != geotag.Removed || got.Body.String() != string(photo) {
		t.Errorf("the avatar is %q, want the photo without its location", got.Body)
	}
}
