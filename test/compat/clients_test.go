//go:build e2e

package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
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

// notForToday are tests of released versions that today's binary cannot pass, or has no part in. A name without a version applies to
// every release.
var notForToday = []string{
	"v0.1.0/TestDev",            // wants lines to paste that only work when chatnode is in the PATH
	"v0.2.0/TestDevPrintsLinks", // counts the sample messages of chatnode dev; today's test of that name checks the links

	// These build variants of their own version, so they do not test the current binary.
	"TestUpgrade",
	"TestNewClustersBeginAtTheNewestLevel",
	"TestKeptTextIsNoticed",

	// These run a command that now requires --yes. This tree's copies pass it.
	"TestPreviewsAndSavedMessagesAreErased",
	"TestRemoveAndReplace",
	"TestSingleNodePostponesDeletions",

	"TestPythonClientTypes", // only type-checks the released example
}

// reworded lists pairs of an old and a new wording. Messages for people may change between releases,
// but the tests of a release compare some of them. Each old text is replaced in the source of those
// tests before they are built, so that their other checks still run. Never list output that scripts parse.
var reworded = []string{
	`"Not for production"`, `"Do not use it in production"`,
	`"no longer leading"`, `"no longer the leader of the Raft group"`,
	`of tea are gone`, `of tea were lost`,
	`"copied anew"`, `"re-replicated"`,
	`lets n9 in, within 1m0s`, `admits n9 and expires in 1m0s`,
	`not within 1m and 720h`, `between 1m and 720h`,
	`"lets nobody in|`, `"was revoked|`,
	`certificates of the cluster's authority`, `certificates issued by the cluster CA`,
	`"given up"`, `"gave up"`,
	`nobody listens at`, `nothing is listening at`,
	`would take other tokens`, `would reject the cluster's tokens`,
	`"who are you"`, `"no credentials found"`,
	`"does not hold here"`, `"cannot verify the certificate"`,
	`you share: tea`, `groups in common: tea`,
}

// raceFixes lists pairs of a passage in a released test and its replacement, which fixes a race as this tree's copy does. They change no assertion.
var raceFixes = []string{
	`	p.prints(t, "not sent: too_large", "not sent: too_large", "not sent: invalid")`,
	`	for range 50 { // whether a message is in flight behind a rejected one depends on when the client reads its input
		if n, _ := network.count("predecessor_missing"); n > 0 {
			break
		}
		p.send(t, 1)
		must(fmt.Fprintln(p.input))(t)
		p.send(t, 2)
		p.receivesAll(t)
	}
	p.prints(t, "not sent: too_large", "not sent: too_large", "not sent: invalid")`,
	`	first := take(t, c, dir, dyingNode(t, c, admin.BackupPath+"/2"))`,
	`	first := take(t, c, dir, dyingNode(t, c, admin.BackupPath+"/2"))
	for try := 0; try < 5 && c.Nodes[0].PID() != 0; try++ { // after an election, the command continues at another node
		dir = filepath.Join(t.TempDir(), "backups")
		first = take(t, c, dir, dyingNode(t, c, admin.BackupPath+"/2"))
	}`,
	`func (n *Node) Signal(tb testing.TB, s os.Signal) {`,
	`func (n *Node) Signal(tb testing.TB, s os.Signal) {
	defer n.awaitSuspension(tb, s)`,
}

// stabilize applies the [raceFixes] that a released source file does not have yet.
func stabilize(source string) string {
	for fix := range slices.Chunk(raceFixes, 2) {
		if !strings.Contains(source, fix[1]) {
			source = strings.ReplaceAll(source, fix[0], fix[1])
		}
	}
	return source
}

// testBinary builds the tests of a package of the release, with the replacements in [reworded] and [raceFixes].
func testBinary(t *testing.T, old release, pkg string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(old.tree, pkg, "*_test.go"))
	noError(t, err)
	harness := filepath.Join(old.tree, "test/e2e/clustertest")
	suspend, err := filepath.Abs("../e2e/clustertest/suspend.go")
	noError(t, err)
	dir, replace, sum := t.TempDir(), map[string]string{filepath.Join(harness, "suspend.go"): suspend}, crc32.NewIEEE()
	for _, file := range append(files, filepath.Join(harness, "process.go")) {
		source, err := os.ReadFile(file)
		noError(t, err)
		if changed := strings.NewReplacer(reworded...).Replace(stabilize(string(source))); changed != string(source) {
			replace[file] = filepath.Join(dir, filepath.Base(file))
			noError(t, os.WriteFile(replace[file], []byte(changed), 0o600))
			fmt.Fprint(sum, changed)
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	noError(t, err)
	overlay := filepath.Join(dir, "overlay.json")
	noError(t, os.WriteFile(overlay, text, 0o600))
	name := fmt.Sprintf("%s-%08x.test", filepath.Base(pkg), sum.Sum32())
	return old.source().Build(t, name, "test", "-c", "-tags=e2e", "-vet=off", "-overlay", overlay, pkg)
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
	released := []byte(stabilize(string(find(filepath.Join(old.tree, pkg)))))
	return !slices.ContainsFunc(declaration.FindAll(current, -1), func(d []byte) bool { return !bytes.Contains(released, bytes.TrimSpace(d)) })
}

// The packages with the process tests of each release.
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

// TestOldClients runs the released version's own tests of real processes against today's
// binary: its SDK, its pages and programs, and what it expects of commands and nodes.
//
// Most of these tests are the same in every release. CI therefore runs only a part of those of the newest release (see [runsInCI]).
func TestOldClients(t *testing.T) {
	t.Parallel()
	newestRelease(t, func(t *testing.T, old release) {
		t.Helper()
		for _, pkg := range []string{clientTests, nodeTests} {
			for _, name := range testsOf(t, old, pkg) {
				if slices.Contains(notForToday, name) || slices.Contains(notForToday, old.version+"/"+name) {
					continue
				}
				t.Run(name, func(t *testing.T) { // a process for each: in one they would wait in turn
					if !runsInCI(t, old, pkg, name) {
						require.Extended(t)
					}
					cmd := exec.CommandContext(t.Context(), testBinary(t, old, pkg), "-test.run=^"+name+"$")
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
	})
}
