package admin

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/authz"
)

// MetricsPath is the route of the Prometheus metrics.
const MetricsPath = "/metrics"

var errMetricsNeedToken = chat.E("metrics", chat.Unauthenticated, "metrics require a bearer token, except at 127.0.0.1 on the node's own machine: "+
	"create one with chatnode token monitoring:prometheus --role read --ttl 8760h", nil)

// MetricsRoute serves metrics to operators, and to programs on the same machine.
func MetricsRoute(d Deps, metrics http.Handler) api.Route {
	a, rule := &admin{d}, authz.Role(auth.RoleRead)
	serve := func(w http.ResponseWriter, r *http.Request) error {
		metrics.ServeHTTP(w, r)
		return nil
	}
	guarded := a.guard(rule, serve)
	handler := a.serve(func(w http.ResponseWriter, r *http.Request) error {
		switch {
		case isLocal(r):
			return serve(w, r)
		case r.Header.Get("Authorization") == "":
			return errMetricsNeedToken
		}
		return guarded(w, r)
	})
	return api.Route{Methods: api.ReadMethods(), Path: MetricsPath, Rule: rule, Handler: handler, Always: true, AnyLevel: true}
}

// isLocal reports whether a request began on this machine. A reverse proxy on this machine connects from a loopback address too, and may
// not be listed in the setting proxies. It is recognized by the public Host or by a header that it adds. An nginx without any
// configuration does neither, but uses HTTP/1.0.
func isLocal(r *http.Request) bool {
	for name := range r.Header {
		if strings.HasPrefix(name, "X-Forwarded-") || slices.Contains([]string{"Forwarded", "Via", "X-Real-Ip"}, name) {
			return false
		}
	}
	host := (&url.URL{Host: r.Host}).Hostname()
	namesThisMachine := strings.EqualFold(host, "localhost") || isLoopback(host)
	return namesThisMachine && isLoopback(ratelimit.Host(r)) && r.ProtoAtLeast(1, 1)
}

func isLoopback(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && ip.IsLoopback()
}
