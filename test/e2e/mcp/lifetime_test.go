//go:build e2e

package mcp

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/chatnode/chatnode/client"
)

// expireToken makes the saved access token look expired, and returns the session's refresh token.
func (w *workspace) expireToken() string {
	w.t.Helper()
	file := filepath.Join(w.home, ".config", "chatnode", "sessions.json")
	var sessions map[string]*client.Grant
	saved, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(saved, &sessions)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	sessions[w.node.URL()].EndsMS = 1
	if saved, err = json.Marshal(sessions); err == nil {
		err = os.WriteFile(file, saved, 0o600)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return sessions[w.node.URL()].Refresh
}

// One server starts while the node is down, and outlives restarts, renewals by other commands, a sign-out and another user's sign-in.
func TestServerNeedsNoRestart(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.node.Kill(t)
	a := w.assistant("--addr", w.node.URL(), "--send-to", "tea")
	if !strings.Contains(a.stderr(), "cannot reach the node") {
		t.Errorf("the start reported %q", a.stderr())
	}
	a.fails("list_conversations", nil, "check that it is running")
	w.node.Start(t)
	a.call("send_message", object{"conversation": "tea", "text": "one"})
	w.node.Kill(t)
	refresh := w.expireToken()
	a.fails("list_conversations", nil, "Try again later")
	w.node.Start(t)

	for range 3 {
		var all sync.WaitGroup
		for range 3 {
			all.Go(func() {
				if res, err := a.session.CallTool(t.Context(), &mcp.CallToolParams{Name: "read_mentions"}); err != nil || res.IsError {
					t.Errorf("a call during a renewal returned %v, %v", res, err)
				}
			})
		}
		if out, err := w.command("account", "whoami").CombinedOutput(); err != nil {
			t.Errorf("a command during a renewal failed: %v\n%s", err, out)
		}
		all.Wait()
		previous := refresh
		if refresh = w.expireToken(); refresh == previous {
			t.Error("the session was not renewed")
		}
	}

	w.run("account", "logout")
	a.fails("read_mentions", nil, "chatnode login")
	signedOut := w.assistant("--addr", w.node.URL())
	w.run("account", "register", "cas", "--addr", w.node.URL())
	a.fails("read_mentions", nil, "acts for ann")
	signedOut.call("read_mentions", nil)
	w.run("login", "ann", "--addr", w.node.URL())
	equal(t, "messages", a.call("read_conversation", object{"conversation": "tea"}).texts(), []string{"one"})
	if err := w.app.DisableUser(t.Context(), "ann"); err != nil {
		t.Fatal(err)
	}
	w.expireToken()
	a.fails("read_mentions", nil, "chatnode login")
}
