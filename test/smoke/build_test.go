//go:build unix

package smoke

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// With cgo or a build tag, the process tests would run other code than the releases do (ADR 0131).
func TestBinaryHasTheConfigurationOfReleases(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), clustertest.Binary(t), "version").CombinedOutput()
	if err != nil || !strings.HasSuffix(string(out), ") CGO_ENABLED=0\n") {
		t.Errorf("chatnode version prints %q (error: %v), want only the setting CGO_ENABLED=0", out, err)
	}
}
