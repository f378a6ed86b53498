//go:build !chaoscontrol

package sabotage

import (
	"os"
	"os/exec"
	"testing"
)

// TestProductIsWhole checks that a build without the tag chaoscontrol ignores CHATNODE_SABOTAGE. The variable would be read at startup, so
// the test runs again in a process that starts with it. Every switch depends only on chosen.
func TestProductIsWhole(t *testing.T) {
	if Built || chosen != "" || NoFsync() {
		t.Fatalf("a build without the tag chaoscontrol can be sabotaged: Built is %t, and the selected bug is %q", Built, chosen)
	}
	if os.Getenv("CHATNODE_SABOTAGE") != "" {
		return
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "CHATNODE_SABOTAGE=nofsync")
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("with CHATNODE_SABOTAGE=nofsync: %v\n%s", err, out)
	}
}
