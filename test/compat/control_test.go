//go:build e2e

package compat

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestControls: TestRollingUpgrade must fail with a binary that breaks what replicas of two
// versions need.
func TestControls(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	for _, tt := range []struct{ sabotage, says string }{
		{"newfield", "not in its one encoded form|could not apply log entries"}, // the previous release refuses it, or halts
		{"byversion", "has other content of group"},
	} {
		t.Run(tt.sabotage, func(t *testing.T) {
			t.Parallel()
			previousRelease(t) // skips this test, rather than the one in the subprocess, if the git history is missing
			cmd := exec.Command(os.Args[0], "-test.run=^TestRollingUpgrade$")
			cmd.Env = append(os.Environ(), clustertest.BinEnv+"="+clustertest.Sabotaged(t), "CHATNODE_SABOTAGE="+tt.sabotage)
			out, err := cmd.CombinedOutput()
			if err == nil || !regexp.MustCompile(tt.says).Match(out) {
				t.Errorf("it ended with %v:\n%s", err, out)
			}
		})
	}
}
