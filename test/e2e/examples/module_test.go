//go:build e2e

package examples

import (
	"path/filepath"
	"testing"
)

const root = "../../.."

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// buildModule makes dir a module of its own that uses this repository through a replace directive, and runs go build there.
func buildModule(t *testing.T, dir string, args ...string) {
	t.Helper()
	clone, err := filepath.Abs(root)
	check(t, err)
	write(t, filepath.Join(dir, "go.sum"), read(t, root+"/go.sum")) // spares the build a request to the checksum database
	run(t, dir, "go", "mod", "init", "example.org/mybot")
	run(t, dir, "go", "mod", "edit", "-require=github.com/chatnode/chatnode@v0.0.0", "-replace=github.com/chatnode/chatnode="+clone)
	run(t, dir, "go", append([]string{"build", "-mod=mod"}, args...)...)
}
