package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/service/authz"
)

func TestServerDoesNotStartUnlessEachRouteHasOneRule(t *testing.T) {
	s, _, _ := newServer(t, nil)
	for want, route := range map[string]Route{
		"GET /v1/new is not classified":    {Path: "/v1/new"},
		"GET /v1/guests is not classified": {Path: "/v1/guests", Rule: authz.Rule{Guests: authz.Allowed}},
		"GET /page is not classified":      {Path: "/page"},
		"GET /v1/feed is declared twice":   {Path: "/v1/feed", Rule: authz.Anyone},
	} {
		route.Methods, route.Handler = []string{http.MethodGet}, http.NotFoundHandler()
		deps := s.deps
		deps.Routes = []Route{route}
		if _, err := New(s.cfg, deps); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	s.echo.GET("/v1/undeclared", serveOpenAPI)
	if s.indexRules() == nil {
		t.Error("a route that was added directly to the router is accepted")
	}
}
