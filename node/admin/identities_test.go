package admin

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
)

// unreadableStore is a store of which no replica responds to reads.
type unreadableStore struct{ *accounttest.Store }

func (unreadableStore) Read(context.Context, []byte) ([]byte, error) {
	return nil, chat.E("read", chat.Unavailable, "no quorum", nil)
}

func (unreadableStore) ReadReplicas(context.Context, []byte) [][]byte { return nil }

// TestChangesWhileALinkIsUnreadable changes an SSO user during an outage. Only disabling takes effect, and neither request reports success.
func TestChangesWhileALinkIsUnreadable(t *testing.T) {
	t.Parallel()
	a := admin{Deps{Accounts: account.New(account.Deps{
		Store: unreadableStore{accounttest.New(t)}, Issuers: []string{"staff:"}, Now: time.Now, Log: slog.New(slog.DiscardHandler),
	})}}
	for _, disables := range []bool{true, false} {
		changed, body := false, fmt.Sprintf(`{"user":"staff:ann","disabled":%t}`, disables)
		route := a.onUser(func(*http.Request, UserRequest) (any, error) {
			changed = true
			return UserAnswer{}, nil
		}, "disabled")
		_, err := route(httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(body)))
		if chat.CodeOf(err) != chat.Unavailable || changed != disables {
			t.Errorf("disables=%t: changed=%t, %v", disables, changed, err)
		}
	}
}
