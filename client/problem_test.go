package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestSignInReportsTheRetryDelay(t *testing.T) {
	for ms, want := range map[uint64]time.Duration{1500: 1500 * time.Millisecond, 1 << 63: 30 * time.Second} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, fmt.Sprintf(`{"code":"rate_limited","retry_after_ms":%d}`, ms), http.StatusTooManyRequests)
		}))
		account := client.Account{Addresses: []string{server.URL}, User: "ann", Password: "wrong", HTTP: server.Client()}
		_, err := account.Token(t.Context())
		server.Close()
		if e, ok := errors.AsType[*chat.Error](err); !ok || e.Code != chat.RateLimited || e.RetryAfter != want {
			t.Errorf("retry_after_ms %d: got %#v, want a delay of %v", ms, err, want)
		}
	}
}
