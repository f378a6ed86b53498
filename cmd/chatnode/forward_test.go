//go:build e2e

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestSharingInATerminal(t *testing.T) {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<title>Green tea</title>") }))
	defer site.Close()
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--previews-enabled", "--previews-allow", "127.0.0.1"}})
	says := func(user, stdin string, args []string, wants ...string) error {
		stdout, stderr, _ := talk(t, c, user, stdin, args...)
		for _, want := range wants {
			if !strings.Contains(stdout, want) {
				return fmt.Errorf("%s %q: no %q in:\n%s%s", args, stdin, want, stdout, stderr)
			}
		}
		return nil
	}
	must := func(user, stdin, command string, wants ...string) {
		t.Helper()
		if err := says(user, stdin, strings.Fields(command), wants...); err != nil {
			t.Fatal(err)
		}
	}
	must("ann", site.URL+"\n", "chat room --member bob")
	clustertest.Until(t, "the preview has come", func() error { return says("bob", "", []string{"tail", "room"}, "[link] Green tea") })
	must("bob", "/react 👍\n/react 🎉\n/unreact 🎉\n/reactions\n/forward nowhere @cas\n/save-message\n/forward\n", "chat room",
		"👍 bob", "#2 was forwarded to @cas", "! nowhere: ", "#2 was added to Saved messages", "specify one to five conversations")
	must("ann", "/nopreview\n", "chat room")
	must("ann", "", "tail room", "* ann removed the link preview from #2")
	must("cas", "", "tail d~bob~cas", "bob (forwarded from ann): "+site.URL, "[link] Green tea")
	must("bob", "", "tail d~bob~bob", "bob (forwarded from ann, room #2): ")
	must("bob", "", "chat", "Saved messages")
}
