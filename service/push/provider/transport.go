package provider

import (
	"errors"
	"net/http"
	"slices"
	"strings"
)

// services are the hosts of push services that are known to be public. One that begins with a point stands for
// all names that end so.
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

// transport calls known services through the operator's proxy, if he has one. It calls all other hosts itself: a
// proxy would resolve the names that users give, and may reach what they must not.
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

// CloseIdleConnections is called by that of [http.Client].
func (t *transport) CloseIdleConnections() {
	t.direct.CloseIdleConnections()
	t.proxied.CloseIdleConnections()
}
