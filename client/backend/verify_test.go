package backend_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
)

func TestVerifyWebhook(t *testing.T) {
	const body = `{"text":"hello"}`
	current, previous, other := webhooksig.NewSecret(), webhooksig.NewSecret(), webhooksig.NewSecret()
	signer, err := webhooksig.New(current, previous)
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		received string
		age      time.Duration
		secrets  []string
		want     chat.Code
	}{
		"current secret":  {body, 0, []string{current + "\n"}, chat.OK},
		"during rotation": {body, 0, []string{other, previous}, chat.OK},
		"wrong secret":    {body, 0, []string{other}, chat.Unauthenticated},
		"no secret":       {body, 0, nil, chat.Unauthenticated},
		"empty secret":    {body, 0, []string{"whsec_"}, chat.Invalid},
		"changed body":    {body + " ", 0, []string{current}, chat.Unauthenticated},
		"replay":          {body, time.Hour, []string{current}, chat.Unauthenticated},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(tt.received))
		signer.Sign(r.Header, "msg_1", time.Now().Add(-tt.age), []byte(body))
		if got, err := backend.VerifyWebhook(r, tt.secrets...); chat.CodeOf(err) != tt.want || (string(got) == body) != (err == nil) {
			t.Errorf("%s: got %q, %v; want the code %q", name, got, err, tt.want)
		}
	}
}
