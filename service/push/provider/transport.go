package provider

import (
	"errors"
	"net/http"
	"slices"
	"strings"
)

// services returns the host names of well-known public push services. A name that begins with a dot matches all subdomains.
func services() []string {
	return []string{
		"fcm.googleapis.com", "oauth2.googleapis.com", "accounts.google.com", "jmt17.google.com", "android.googleapis.com",
		".push.services.mozilla.com", ".push.apple.com", ".notify.windows.com",
	}
}

func isService(host string) bool {
	host = strings.ToLower(host)
	return slices.ContainsFunc(services(), func(s string) bool { return host == s || s[0] == '.' && strings.HasSuffix(host, s) })
}

// transport sends requests for well-known push services through the operator's proxy, if there is one. It connects to all other
// hosts directly, because a proxy would resolve user-supplied names itself and could reach blocked addresses.
type transport struct{ direct, proxied *http.Transport }

// RoundTrip implements [http.RoundTripper].
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.EqualFold(r.URL.Scheme, "https") {
		return nil, errors.New("push notifications and webhooks require an https URL")
	}
	if t.proxied.Proxy != nil && isService(r.URL.Hostname()) {
		if proxy, err := t.proxied.Proxy(r); err != nil {
			return nil, err
		} else if proxy != nil {
			return t.proxied.RoundTrip(r)
		}
	}
	return t.direct.RoundTrip(r)
}

// CloseIdleConnections closes the idle connections of both transports. [http.Client] calls it.
func (t *transport) CloseIdleConnections() {
	t.direct.CloseIdleConnections()
	t.proxied.CloseIdleConnections()
}
