//go:build e2e

package generated

import (
	"os"
	"os/exec"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestGeneratedClient(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 2, Args: []string{"--auth-registration", "open"}})
	url := c.Nodes[0].URL()
	for _, args := range [][]string{
		{"tool", "oapi-codegen", "-config", "config.yaml", url + "/v1/openapi.json"},
		{"test", "-count=1", "-vet=off", "."},
	} {
		cmd := exec.CommandContext(t.Context(), "go", args...)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "NODE_URL="+url, "ADMIN_TOKEN="+c.AdminToken(t), "APP_TOKEN="+c.RoleToken(t, auth.RoleApp))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("go %q: %v\n%s", args, err, out)
		}
	}
}
