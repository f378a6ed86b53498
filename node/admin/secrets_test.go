package admin

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/frontends"
)

func TestSecretsAreCompared(t *testing.T) {
	for _, tt := range []struct {
		name, n1, n2, front string // key IDs
		health              Health
		said                string
	}{
		{"the same", "aa", "aa bb", "aa", Healthy, ""},
		{"a released version", "aa", "", "aa", Healthy, ""},
		{"a node", "aa", "bb", "aa", Degraded, "key ID bb on n2; key ID aa on n1, f1"},
		{"a front-end", "aa", "aa", "bb aa", Degraded, "key ID bb on f1; key ID aa on n1, n2"},
		{"being replaced", "bb aa", "aa bb", "aa bb", Healthy, "all nodes accept both secrets: key ID bb on n1; key ID aa on n2, f1"},
	} {
		r := ClusterReport{
			Health:    Healthy,
			Nodes:     []NodeReport{{Node: "n1", KeyIDs: strings.Fields(tt.n1)}, {Node: "n2", KeyIDs: strings.Fields(tt.n2)}},
			Frontends: []frontends.Frontend{{ID: "f1", KeyIDs: strings.Fields(tt.front)}},
		}
		r.compareSecrets()
		said := strings.Join(append(r.Reasons, r.Hints...), "\n")
		if r.Health != tt.health || !strings.HasSuffix(said, tt.said) || (said == "") != (tt.said == "") {
			t.Errorf("%s: %s, %q, want %s, %q", tt.name, r.Health, said, tt.health, tt.said)
		}
	}
}

// An administrator's account is disabled, or cannot be checked, during a long request.
func TestLongReadEndsWithItsAccount(t *testing.T) {
	for _, tt := range []struct {
		method  string
		account chat.Code
		ends    bool
	}{
		{http.MethodGet, chat.Unauthenticated, true},
		{http.MethodGet, chat.Unavailable, false},
		{http.MethodPost, chat.Unauthenticated, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			scheme, err := auth.NewHS256([]byte("0123456789abcdefghijklmnopqrstuv"), "")
			if err != nil {
				t.Fatal(err)
			}
			a := admin{Deps{Verifier: auth.NewVerifier(scheme, time.Now, nil)}}
			a.Verifier.Live = func(auth.Principal) error { return chat.E("authenticate", tt.account, "no", nil) }
			ctx, stop := a.untilRevoked(httptest.NewRequestWithContext(t.Context(), tt.method, "/", nil), auth.Principal{User: "ann", Admin: true})
			defer stop()
			synctest.Sleep(2 * recheckEvery)
			if ended := ctx.Err() != nil; ended != tt.ends {
				t.Errorf("%+v: the request has ended: %v", tt, ended)
			}
		})
	}
}
