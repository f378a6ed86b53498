//go:build e2e

package web

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

// TestLogic runs the tests of the page's modules that need no browser.
func TestLogic(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("node"); err != nil {
		require.Missing(t, "Node.js")
	}
	axe(t) // installs the development dependencies, which include commonmark
	files, err := filepath.Glob("../../../web/test/*.test.js")
	if err != nil || len(files) == 0 {
		t.Fatalf("no tests in web/test: %v", err)
	}
	cmd := exec.CommandContext(t.Context(), "node", append([]string{"--test"}, files...)...)
	cmd.Env = append(cmd.Environ(), "NODE_EXTRA_CA_CERTS=") // the process of every test file would parse these certificates, and none uses TLS
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("node --test: %v\n%s", err, out)
	}
}
