//go:build e2e

package web

import (
	_ "embed"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/webauthn"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
	"github.com/chatnode/chatnode/web/locales"
)

//go:embed testdata/two-factor.js
var twoFactorJS string

// factorUser is a browser with a virtual authenticator.
type factorUser struct {
	screen
	authenticator webauthn.AuthenticatorID
}

func newFactorUser(t *testing.T, c *clustertest.Cluster, origin, language string, size window) factorUser {
	t.Helper()
	catalogs := shippedCatalogs(t)
	w := &walk{cluster: c, url: origin, window: size, catalog: catalogs[language], english: catalogs[locales.Source], reported: map[finding]bool{}}
	s := w.open(t, "/")
	command(s.person, webauthn.Enable, webauthn.EnableParams{})
	added := ask(s.person, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{Options: &webauthn.VirtualAuthenticatorOptions{
		Protocol: "ctap2", Transport: "internal", HasResidentKey: true, HasUserVerification: true, IsUserVerified: true, AutomaticPresenceSimulation: true,
	}})
	return factorUser{s, added.AuthenticatorID}
}

// withHostName replaces the IP address in a URL with a name that the browser resolves to the loopback address.
func withHostName(address, name string) string {
	return "http://" + name + ".localhost" + address[strings.LastIndex(address, ":"):]
}

// roundRobinProxy starts a reverse proxy that sends each request to the next node, and returns its URL.
func roundRobinProxy(t *testing.T, c *clustertest.Cluster) string {
	t.Helper()
	var requests atomic.Int64
	transport := &http.Transport{}
	server := httptest.NewServer(&httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: c.Nodes[int(requests.Add(1))%len(c.Nodes)].Client})
			r.Out.Host = r.In.Host
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
		transport.CloseIdleConnections()
	})
	return server.URL
}

// operate runs a command as the operator, and returns its output.
func (u factorUser) operate(args ...string) string {
	u.t.Helper()
	c := u.walk.cluster
	out, errs, code := clustertest.Run(u.t, append(args, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())...)
	if code != 0 {
		u.t.Fatal(errs)
	}
	return out
}

// linkPath returns the part of a printed link that follows its origin.
func linkPath(printed string) string {
	_, fragment, _ := strings.Cut(printed, "/#")
	return "/#" + strings.Fields(fragment)[0]
}

// disturb calls a function of testdata/two-factor.js.
func (u factorUser) disturb(function, path string) {
	u.t.Helper()
	run[any](u.person, twoFactorJS+";0")
	call[bool](u.person, function, path)
}

// appSecret returns the key that the setup dialog shows.
func (s screen) appSecret() string {
	s.t.Helper()
	return call[string](s.person, "says", ".factor-secret code", "")
}

func (s screen) enterCode(field, code, appears string) {
	s.t.Helper()
	s.fill(field, code)
	s.show("twoFactor.verify", appears)
}

// saveCodes closes the dialog with the recovery codes, and returns them.
func (s screen) saveCodes(appears string) []string {
	s.t.Helper()
	s.see(".factor-codes")
	codes := run[[]string](s.person, `[...document.querySelectorAll(".factor-codes li")].map(driver.visibleText)`)
	s.tap("twoFactor.codesSaved")
	s.show("common.done", appears)
	return codes
}

// tourTwoFactor ends without a factor, so later tours can sign in with the password.
func tourTwoFactor(s screen) {
	s.show("twoFactor.addApp", "dialog .input")
	if run[bool](s.person, `!!person.find("#current_password")`) { // on a slow machine, the walk has signed in long ago
		s.enterCode("#current_password", "correct horse", "#totp")
	}
	s.enterCode("#totp", oathtool.Code(s.t, s.appSecret()), ".factor-codes")
	s.saveCodes("twoFactor.on")
	s.dialog("twoFactor.regenerate", "twoFactor.regenerateEffect")
	s.show("twoFactor.removeApp", "twoFactor.removeLastEffect")
	s.show("common.remove", "twoFactor.off")
}
