package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// TestIrreversibleCommandsAsk runs commands without --yes. They say what would be lost, and send no request.
func TestIrreversibleCommandsAsk(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("got a request for %s", r.URL) }))
	defer server.Close()
	for command, want := range map[string]string{
		"user delete bob":         "the user bob, and block",
		"user delete bob --erase": "bob with all their messages",
		"cluster changes disable": "have not received yet",
	} {
		_, errs, code := runApp(t, nil, append(strings.Fields(command), "--addr", server.URL, "--token", "x")...)
		if code != cli.ExitUsage || !strings.Contains(errs, want) || !strings.Contains(errs, "add --yes") {
			t.Errorf("%s: exit code %d, want %q in: %s", command, code, want, errs)
		}
	}
}
