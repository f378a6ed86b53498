//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOldClientsWithCalls checks that released SDKs and commands show calls as text, and verify them, while one of the calls still rings.
func TestOldClientsWithCalls(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		const conv = "d~ann~bob"
		see, verify := program(t, old, "see"), program(t, old, "verify")
		c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--calls-listen", "127.0.0.1:0"}})
		n, token := c.Nodes[0], c.Token(t, "bob")
		post := func(user chat.UserID, path, body string) string {
			status, text, err := ask(t, c, n, user, http.MethodPost, "/v1/conversations/"+conv+path, body)
			if err != nil || status >= http.StatusMultipleChoices {
				t.Fatalf("POST %s: %d %s (%v)", path, status, text, err)
			}
			return text
		}
		join := func(user chat.UserID, body string) (leave func()) {
			var joined struct {
				Call   struct{ ID chat.Seq }
				SeatID string `json:"seat_id"`
			}
			noError(t, json.Unmarshal([]byte(post(user, "/call", body)), &joined))
			return func() {
				post(user, "/call/leave", fmt.Sprintf(`{"call":%d,"seat_id":%q}`, joined.Call.ID, joined.SeatID))
			}
		}
		join("ann", `{"to":"bob"}`)()
		join("ann", `{}`)
		join("bob", `{}`)()
		join("ann", `{"video":true}`)

		fromSDK, err := exec.CommandContext(t.Context(), see, n.URL(), token, conv).CombinedOutput()
		if err != nil || !strings.Contains(string(fromSDK), `"📞 Call"`) { // the program omits edits
			t.Fatalf("the released SDK does not show the calls: %v\n%s", err, fromSDK)
		}
		fromCommand := command(t, &clustertest.Node{Binary: old.binary}, "tail", conv, "--from", "1", "--addr", n.URL(), "--token", token)
		want := `(?s)Missed call.*Call, \d+ s`
		if old.level == fsm.Level1 { // an outcome is an edit, and this release has none
			want = "📞 Call"
		}
		if !regexp.MustCompile(want).MatchString(fromCommand) {
			t.Errorf("want %s in:\n%s", want, fromCommand)
		}
		noError(t, clustertest.RunIn(".", verify, n.URL(), token, conv))
	})
}
