package calls

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// newServer returns a service whose verifier rejects every token with its text. That shows whether a forwarded offer has arrived.
func newServer(t *testing.T, secret string) *Service {
	t.Helper()
	key, err := auth.NewHS256([]byte(strings.Repeat(secret, 32)), "")
	if err != nil {
		t.Fatal(err)
	}
	return &Service{deps: Deps{
		Backend: sessiontest.New(t),
		Secret:  func() *auth.HS256 { return key },
		Verify: func(token string) (auth.Principal, error) {
			return auth.Principal{}, chat.E("verify", chat.Unauthenticated, token, nil)
		},
	}}
}

func serve(t *testing.T, h http.HandlerFunc) rows.CallHost {
	t.Helper()
	server := httptest.NewTLSServer(h)
	t.Cleanup(server.Close)
	return rows.CallHost{Node: "host", URL: server.URL}
}

func TestOnlyServersWithTheSecretExchangeOffers(t *testing.T) {
	sender, host := newServer(t, "a"), newServer(t, "a")
	offer := forwardedOffer{Offer: Offer{SDP: bytes.Repeat([]byte("<"), media.OfferBytesMax)}, Token: "the token"}
	target := serve(t, host.ServeForwarded)
	_, err := sender.forward(t.Context(), target, offer)
	if chat.CodeOf(err) != chat.Unauthenticated || !strings.Contains(err.Error(), offer.Token) {
		t.Errorf("the largest offer got %v, want the host's verdict about its token", err)
	}

	recorded := httptest.NewRecorder()
	for name, handler := range map[string]http.HandlerFunc{
		"another secret": newServer(t, "b").ServeForwarded,
		"a redirect":     http.RedirectHandler(target.URL+ForwardPath, http.StatusTemporaryRedirect).ServeHTTP,
		"a plain answer": func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`{"answer":{"sdp":"v=0"}}`)) },
		"no such route":  http.NotFound,
		"an older answer": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write(host.encrypt(answerPurpose("older"), forwardedAnswer{}))
		},
	} {
		if _, err := sender.forward(t.Context(), serve(t, handler), offer); !errors.Is(err, errNoHost) {
			t.Errorf("%s: got %v, want the host to count as unavailable", name, err)
		}
	}

	offer.SentMS = host.deps.Backend.Clock().Now().Add(-forwardLife - time.Second).UnixMilli()
	replay := bytes.NewReader(sender.encrypt(sender.offerPurpose(), offer))
	host.ServeForwarded(recorded, httptest.NewRequestWithContext(t.Context(), http.MethodPost, ForwardPath, replay))
	if recorded.Code != http.StatusForbidden {
		t.Errorf("an old request got the status %d, want 403", recorded.Code)
	}
}
