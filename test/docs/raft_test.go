package docs

import (
	"os/exec"
	"strings"
	"testing"
)

// TestRaftVersionIsDocumented makes an upgrade of hashicorp/raft go through the page that lists what chatnode assumes about its internals.
func TestRaftVersionIsDocumented(t *testing.T) {
	checkDocumentedVersion(t, "github.com/hashicorp/raft", "Upgrade the library")
}

func TestPebbleVersionIsDocumented(t *testing.T) {
	checkDocumentedVersion(t, "github.com/cockroachdb/pebble/v2", "Upgrade Pebble")
}

func checkDocumentedVersion(t *testing.T, module, section string) {
	t.Helper()
	const page = "docs/internals/raft.md"
	read(t, "go.mod") // so that a change invalidates the cached result of this test
	cmd := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Version}}{{with .Replace}} replaced by {{.}}{{end}}", module)
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v", cmd, err)
	}
	used := strings.TrimSpace(string(out))
	if !strings.Contains(read(t, page), "(https://"+strings.TrimSuffix(module, "/v2")+") "+used+" ") {
		t.Errorf("the build uses %s %s, but %s describes another version: follow its section %q", module, used, page, section)
	}
}
