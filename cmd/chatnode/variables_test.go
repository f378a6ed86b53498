package main

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// TestMisspelledVariables checks a configuration with variables that an operator has mistyped, and with some that are not meant as settings.
func TestMisspelledVariables(t *testing.T) {
	for variables, meant := range map[string]string{
		"CHATNODE_AUTH_PASSWORD=false":                        "CHATNODE_AUTH_PASSWORDS",
		"CHATNODE_PREVIEW_ENABLED=false":                      "CHATNODE_PREVIEWS_ENABLED",
		"CHATNODE_BEFORESEND_URL=https://example.org":         "CHATNODE_BEFORE_SEND_URL",
		"CHATNODE_GROUPS=4":                                   "CHATNODE_CLUSTER_GROUPS",
		"CHATNODE_GROUPS=4 CHATNODE_CLUSTER_GROUPS=4":         "",
		"CHATNODE_PORT=7400 CHATNODE_NODES_SERVICE_PORT=7401": "",
		"CHATNODE_URL=x CHATNODE_BIN=x CHATNODE_TOKEN_FILE=x": "",
	} {
		_, errs, code := runApp(t, strings.Fields(variables), "config")
		want := "rename it to " + meant
		if meant == "" {
			want = "ignoring the environment variable"
		}
		if (code == cli.ExitOK) != (meant == "") || !strings.Contains(errs, want) {
			t.Errorf("%s: exit code %d, want %q in: %s", variables, code, want, errs)
		}
	}
}
