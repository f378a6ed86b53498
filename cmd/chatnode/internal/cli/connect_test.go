package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/node"
)

// TestFlagsGoBeforeTheEnvironment: who names a directory or a secret means them.
func TestFlagsGoBeforeTheEnvironment(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, node.RunFile), []byte(`{"url": "http://of-the-directory:1"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &App{Environ: []string{"CHATNODE_ADDR=of-the-environment:1", "CHATNODE_TOKEN=env"}}
	for _, tt := range []struct{ addr, dir, want string }{
		{"", "", "https://of-the-environment:1"},
		{"", dir, "http://of-the-directory:1"},
		{"of-the-flag:1", dir, "https://of-the-flag:1"},
	} {
		if got, err := a.BaseURL(tt.addr, tt.dir); err != nil || got != tt.want {
			t.Errorf("baseURL(%q, %q) = %q, %v, want %q", tt.addr, tt.dir, got, err, tt.want)
		}
	}
	for _, tt := range []struct{ token, file, want string }{
		{"", "", "env"}, {"flag", "", "flag"}, {"flag", "file", "flag"}, {"", "file", ""},
	} {
		if got := a.ExplicitToken(tt.token, tt.file); got != tt.want {
			t.Errorf("givenToken(%q, %q) = %q, want %q", tt.token, tt.file, got, tt.want)
		}
	}
}

func TestDevSecretGoesBeforeTheEnvironment(t *testing.T) {
	for _, inUse := range []bool{true, false} {
		dir, cmd := t.TempDir(), new(cobra.Command)
		ConnectionFlags(cmd.Flags())
		if err := errors.Join(
			cmd.Flags().Set("data-dir", dir),
			os.WriteFile(filepath.Join(dir, node.RunFile), fmt.Appendf(nil, `{"dev_secret":%v}`, inUse), 0o600),
			os.WriteFile(filepath.Join(dir, node.DevSecretFile), []byte(strings.Repeat("secret", 8)), 0o600),
		); err != nil {
			t.Fatal(err)
		}
		a := &App{Environ: []string{"CHATNODE_AUTH_SECRET_FILE=" + filepath.Join(dir, "missing")}}
		if _, err := a.Signer(cmd); (err == nil) != inUse {
			t.Errorf("the node uses its generated secret: %v; Signer returned %v", inUse, err)
		}
	}
}
