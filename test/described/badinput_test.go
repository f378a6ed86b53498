package described

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// A server error would make clients retry a request that can never succeed. TestSchemathesis searches for more such requests.
func TestBadInputIsNoServerError(t *testing.T) {
	require.Long(t)
	w := newWorld(t)
	defer w.stop(w.initialize(ssotest.Start(t)))
	w.run(signUp)
	for line, want := range map[string]int{
		`op GET admin/debug?part=settings.json&node=n9`:           http.StatusNotFound,
		`op GET admin/debug?part=settings.json&node=%5B%00`:       http.StatusNotFound,
		`ann GET channels?q=%00`:                                  http.StatusOK,
		`ann GET search?q=tea%00`:                                 http.StatusOK,
		`ann GET channels?page=invalid`:                           http.StatusBadRequest,
		`ann GET mentions?page=%00`:                               http.StatusBadRequest,
		`ann GET feed?token=`:                                     http.StatusOK,
		`ann GET feed?token=null`:                                 http.StatusOK,
		`ann GET $room/members?offset=-1`:                         http.StatusBadRequest,
		`ann GET conversations/%00`:                               http.StatusBadRequest,
		`ann POST $room/messages {"text":"\n\u0000"}`:             http.StatusCreated,
		`ann POST conversations {"conv":"\u0000","kind":"group"}`: http.StatusBadRequest,
	} {
		r, _ := w.prepare(scriptLine.FindStringSubmatch(line), nil)
		if status, body := w.send(r); status != want {
			t.Errorf("%s: %d %s, want %d", line, status, strings.TrimSpace(body), want)
		}
	}
}
