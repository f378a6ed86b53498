package docs

import (
	"os/exec"
	"strings"
	"testing"
)

// TestRaftVersionIsDocumented makes an upgrade of hashicorp/raft go through the page that lists what chatnode assumes about its internals.
func TestRaftVersionIsDocumented(t *testing.T) {
	const page, module = "docs/internals/raft.md", "github.com/hashicorp/raft"
	read(t, "go.mod") // so that a change invalidates the cached result of this test
	cmd := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Version}}{{with .Replace}} replaced by {{.}}{{end}}", module)
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v", cmd, err)
	}
	used := strings.TrimSpace(string(out))
	if !strings.Contains(read(t, page), "(https://"+module+") "+used+" ") {
		t.Errorf("the build uses %s %s, but %s describes another version: follow its section \"Upgrade the library\"", module, used, page)
	}
}
