package sso_test

import (
	"bytes"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

func pictureOf(width, height int) []byte {
	var b bytes.Buffer
	png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height)))
	return b.Bytes()
}

func serve(b []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.Write(b) }
}

func TestOwnChoicesStay(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	idp.Mux.Handle("/1.png", serve(pictureOf(1, 1)))
	idp.Mux.Handle("/2.png", serve(pictureOf(2, 2)))
	signInAs := func(name, address, picture string) account.Grant {
		idp.Set("ann", ssotest.Claims{"name": name, "email": address, "picture": idp.URL + picture})
		return o.signIn("ann")
	}
	signInAs("Ann Lee", "lee@example.org", "/1.png")
	o.wantPerson(signInAs("Ann\u202e Ito", "ito@example.org", "/2.png"), person{Name: "Ann Ito", Address: "ito@example.org", Picture: true})
	if got, _ := o.accounts.Picture(t.Context(), "staff:ann"); !bytes.Equal(got, pictureOf(2, 2)) {
		t.Error("the picture does not follow the provider's")
	}
	if err := o.accounts.SetProfile(t.Context(), "staff:ann", []byte(`{"name":"Annie"}`)); err != nil { // and no picture
		t.Fatal(err)
	}
	o.wantPerson(signInAs("Ann Roy", "ito@example.org", "/1.png"), person{Name: "Annie", Address: "ito@example.org"})
	if err := o.accounts.SetProfile(t.Context(), "staff:ann", nil); err != nil {
		t.Fatal(err)
	}
	o.wantPerson(signInAs("Ann Roy", "ito@example.org", "/1.png"), person{Name: "Ann Roy", Address: "ito@example.org"})

	idp.Set("bob", ssotest.Claims{"name": strings.Repeat("b", 300), "email": "ito@example.org"})
	o.wantPerson(o.signIn("bob"), person{Name: strings.Repeat("b", chat.NameRunesMax)})
	o.wantLog("the email address belongs to the user staff:ann")
}

// TestNoPasswordOutlivesTheProvider: without a prefix, a user's id is one that could have a password.
func TestNoPasswordOutlivesTheProvider(t *testing.T) {
	t.Parallel()
	o, _ := withProvider(t, func(p *sso.Provider) { p.Prefix = "" })
	g := o.signIn("ann")
	err := o.accounts.ChangePassword(t.Context(), auth.Principal{User: g.User, Device: g.Device, Epoch: 1}, "", "correct horse", "")
	if g.User != "ann" || chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("%s sets a password: %v, want forbidden", g.User, err)
	}
	end := o.try("ann")
	_, err = o.accounts.UseTicket(t.Context(), account.Use{Ticket: end.Fragment, Password: "correct horse"}, account.Device{})
	if chat.CodeOf(err) != chat.Invalid {
		t.Fatalf("ann sets a password with her ticket: %v, want invalid", err)
	}
	o.arrive(end)
}

func TestPictures(t *testing.T) {
	t.Parallel()
	o, idp := withProvider(t, nil)
	var reached atomic.Bool
	neighbour := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Store(true) }))
	defer neighbour.Close()
	o.internet = inProcess(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "" {
			w.Write(pictureOf(3, 3))
		}
	}))
	idp.Mux.Handle("/large", serve(pictureOf(1100, 400)))
	idp.Mux.Handle("/huge", serve(pictureOf(2100, 2100)))
	idp.Mux.Handle("/svg", serve([]byte(`<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>`)))
	idp.Mux.Handle("/inward", http.RedirectHandler(neighbour.URL, http.StatusFound))
	idp.Mux.Handle("/outward", http.RedirectHandler("https://pictures.example/a.png", http.StatusFound))
	for name, tt := range map[string]struct {
		address string
		side    int
	}{
		"public": {"https://pictures.example/a.png", 3}, "outward": {idp.URL + "/outward", 3}, "large": {idp.URL + "/large", 320},
		"plain": {"http://pictures.example/a.png", 0}, "port": {"https://pictures.example:7401/a.png", 0}, "neighbour": {neighbour.URL, 0},
		"inward": {idp.URL + "/inward", 0}, "huge": {idp.URL + "/huge", 0}, "svg": {idp.URL + "/svg", 0}, "missing": {idp.URL + "/missing", 0},
	} {
		idp.Set(name, ssotest.Claims{"picture": tt.address})
		picture, _ := o.accounts.Picture(t.Context(), o.signIn(name).User)
		if found := sniff.At(bytes.NewReader(picture)); found.Width != tt.side || found.Height != tt.side {
			t.Errorf("%s: the picture is %+v, want %d pixels on a side\n%s", name, found, tt.side, o.logged())
		}
	}
	if reached.Load() {
		t.Error("an address that a user may have chosen has led to another service on this machine")
	}
}
