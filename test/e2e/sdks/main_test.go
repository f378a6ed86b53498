//go:build e2e

package sdks

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

const repoRoot = "../../.."

// commandTimeout is long enough for a first build that downloads its dependencies on a busy machine.
const commandTimeout = 10 * time.Minute

// sharedDir holds the builds that several tests use, so it outlives each of them.
var sharedDir string

func TestMain(m *testing.M) {
	var err error
	if sharedDir, err = os.MkdirTemp("", "chatnode-sdks-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(sharedDir)
	m.Run()
}

// workDir returns a directory outside the checkout for the builds of one language. All tests get the same one.
func workDir(t *testing.T, language string) string {
	t.Helper()
	dir := filepath.Join(sharedDir, language)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}

// run runs a command in a directory with additional environment variables, and returns its output. An error includes that output.
func run(dir string, env []string, command ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		return string(out), fmt.Errorf("%q: %w\n%s", command, err, out)
	}
	return string(out), nil
}
