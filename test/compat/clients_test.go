//go:build e2e

package compat

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// notForToday are tests of the latest release that today's binary cannot pass, or has no part in.
var notForToday = []string{
	// These build variants of their own version, so they do not test the current binary.
	"TestUpgrade",
	"TestNewClustersBeginAtTheNewestLevel",
	"TestKeptTextIsNoticed",

	// These run a command that now requires --yes. This tree's copies pass it.
	"TestPreviewsAndSavedMessagesAreErased",
	"TestRemoveAndReplace",
	"TestSingleNodePostponesDeletions",

	// These use earlier spellings of commands, which the manual of the release did not present as current.
	"TestFollowingCommandsSurviveAClockJump",
	"TestJoinTokenIsReplaced",
	"TestLinksOfOperators",
	"TestPeopleByCommands",
	"TestStatusSaysHowItIs",

	"TestPythonClientTypes", // only type-checks the released example
}

// declaration matches a top-level declaration other than an import.
var declaration = regexp.MustCompile(`(?m)^(func|const|var|type) .*\n((\t.*)?\n)*([})]\n)?`)

// repeated reports whether this tree also has a test of the release: either in test/simulated, or in a file whose declarations
// are all as released.
func repeated(t *testing.T, old release, pkg, test string) bool {
	t.Helper()
	find := func(dir string) (source []byte) {
		files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
		noError(t, err)
		for _, file := range files {
			source, err = os.ReadFile(file)
			noError(t, err)
			if bytes.Contains(source, []byte("func "+test+"(")) {
				return source
			}
		}
		return nil
	}
	current := find(filepath.Join("../..", pkg))
	if current == nil {
		return find("../simulated") != nil
	}
	released := find(filepath.Join(old.tree, pkg))
	return !slices.ContainsFunc(declaration.FindAll(current, -1), func(d []byte) bool { return !bytes.Contains(released, bytes.TrimSpace(d)) })
}

// The packages with the process tests of the release.
const clientTests, nodeTests = "./test/e2e/clients", "./test/e2e/node"

// clientTestInCI uses the released Go SDK, and programs of the release in a browser and in Node.js.
const clientTestInCI = "TestThreeClientsSeeOneOrder"

// runsInCI reports whether CI runs a test of the newest release. A test of nodes or of the Python example runs only once this tree's
// copy has changed, because that copy would otherwise fail in the same way.
func runsInCI(t *testing.T, old release, pkg, test string) bool {
	t.Helper()
	switch {
	case pkg == nodeTests:
		return !repeated(t, old, pkg, test)
	case strings.HasPrefix(test, "TestPython"):
		return !repeated(t, old, pkg, test)
	default:
		return test == clientTestInCI
	}
}

var testDeclaration = regexp.MustCompile(`(?m)^func (Test\w+)\(\w+ \*testing\.T\)`)

// testsOf lists the tests of a released package. It reads the source, so that CI does not build a package whose tests it skips.
func testsOf(t *testing.T, old release, pkg string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(old.tree, pkg, "*_test.go"))
	noError(t, err)
	for _, file := range files {
		source, err := os.ReadFile(file)
		noError(t, err)
		names = append(names, matches(testDeclaration, string(source))...)
	}
	if len(names) == 0 {
		t.Fatalf("%s has no tests in %s", old.version, pkg)
	}
	return names
}

// TestOldClients runs the latest release's own tests of real processes against today's binary: its SDK, its pages and programs, and what it
// expects of commands and nodes. CI runs only a part of them (see [runsInCI]).
func TestOldClients(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	for _, pkg := range []string{clientTests, nodeTests} {
		for _, name := range testsOf(t, old, pkg) {
			if slices.Contains(notForToday, name) {
				continue
			}
			t.Run(name, func(t *testing.T) { // a process for each: in one they would wait in turn
				if !runsInCI(t, old, pkg, name) {
					require.Extended(t)
				}
				tests := old.source().Build(t, filepath.Base(pkg)+".test", "test", "-c", "-tags=e2e", "-vet=off", pkg)
				cmd := exec.CommandContext(t.Context(), tests, "-test.run=^"+name+"$")
				t.Parallel() // after the build, for which the other tests would only wait
				cmd.Dir = filepath.Join(old.tree, pkg)
				// The old tests pass their environment on to nodes, which warn about unknown CHATNODE_ variables.
				cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
					return strings.HasPrefix(v, require.Env+"=") || strings.HasPrefix(v, require.ExtendedEnv+"=")
				})
				cmd.Env = append(cmd.Env, clustertest.BinEnv+"="+clustertest.Binary(t))
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%v\n%s", err, out)
				}
			})
		}
	}
}
