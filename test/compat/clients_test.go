//go:build e2e

package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// notForToday are tests of released versions that today's binary cannot pass, or has no part in.
var notForToday = []string{
	"v0.1.0/TestDev",     // wants lines to paste that only work when chatnode is in the PATH
	"v0.2.0/TestUpgrade", // these build variants of their own version
	"v0.2.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.2.0/TestKeptTextIsNoticed",
	"v0.2.0/TestDevPrintsLinks", // counts the sample messages of chatnode dev; today's test of that name checks the links

	// These build variants of their own version, so they do not test the current binary.
	"v0.3.0/TestUpgrade",
	"v0.3.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.3.0/TestKeptTextIsNoticed",
}

// TestOldClients runs the released version's own tests of real processes against today's
// binary: its SDK, its pages and programs, and what it expects of commands and nodes.
func TestOldClients(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		packages := []string{"./test/e2e/clients", "./test/e2e/node"}
		if !old.isLatest(t) && os.Getenv("CHATNODE_SLOW") == "" {
			if old.level == fsm.Level1 {
				t.Skip("SKIPPED: later releases have most of these tests too; set CHATNODE_SLOW=1")
			}
			packages = packages[:1] // the latest release has the same tests of nodes, but another SDK
		}
		for _, pkg := range packages {
			binary := old.build(t, filepath.Base(pkg)+".test", "test", "-c", "-vet=off", pkg)
			tests := func(t *testing.T, flag string) string {
				t.Helper()
				cmd := exec.CommandContext(t.Context(), binary, flag)
				cmd.Dir = filepath.Join(old.tree, pkg)
				cmd.Env = append(os.Environ(), clustertest.BinEnv+"="+clustertest.Binary(t))
				out, err := cmd.CombinedOutput()
				if err != nil {
					t.Fatalf("%v\n%s", err, out)
				}
				return string(out)
			}
			for name := range strings.FieldsSeq(tests(t, "-test.list=^Test")) {
				if slices.Contains(notForToday, old.version+"/"+name) {
					continue
				}
				t.Run(name, func(t *testing.T) { // a process for each: in one they would wait in turn
					t.Parallel()
					tests(t, "-test.run=^"+name+"$")
				})
			}
		}
	})
}
