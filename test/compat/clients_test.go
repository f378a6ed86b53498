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
	"v0.4.0/TestUpgrade",
	"v0.4.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.4.0/TestKeptTextIsNoticed",
	"v0.5.0/TestUpgrade",
	"v0.5.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.5.0/TestKeptTextIsNoticed",
	"v0.6.0/TestUpgrade",
	"v0.6.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.6.0/TestKeptTextIsNoticed",
	"v0.7.0/TestUpgrade",
	"v0.7.0/TestNewClustersBeginAtTheNewestLevel",
	"v0.7.0/TestKeptTextIsNoticed",

	// These only type-check the released example.
	"v0.6.0/TestPythonClientTypes",
	"v0.7.0/TestPythonClientTypes",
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

// stabilized applies the fixes for races in released tests that this tree's copies have. They change no assertion.
var stabilized = strings.NewReplacer(`	p.prints(t, "not sent: too_large", "not sent: too_large", "not sent: invalid")`,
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
	defer n.awaitSuspension(tb, s)`)

// testBinary builds the tests of a package of the release, with the replacements in [reworded] and [stabilized].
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
		if changed := strings.NewReplacer(reworded...).Replace(stabilized.Replace(string(source))); changed != string(source) {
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
	released := []byte(stabilized.Replace(string(find(filepath.Join(old.tree, pkg)))))
	return !slices.ContainsFunc(declaration.FindAll(current, -1), func(d []byte) bool { return !bytes.Contains(released, bytes.TrimSpace(d)) })
}

// unchanged reports whether a file of this tree is as released.
func unchanged(old release, path string) bool {
	released, releasedErr := os.ReadFile(filepath.Join(old.tree, path))
	current, err := os.ReadFile(filepath.Join("../..", path))
	return releasedErr == nil && err == nil && bytes.Equal(released, current)
}

// TestOldClients runs the released version's own tests of real processes against today's
// binary: its SDK, its pages and programs, and what it expects of commands and nodes.
//
// Most of these tests are the same in every release. CI therefore runs only those of the newest
// release, and omits its tests of nodes and of the Python example while this tree has them unchanged or simulated.
func TestOldClients(t *testing.T) {
	t.Parallel()
	const clients, nodes = "./test/e2e/clients", "./test/e2e/node"
	newestRelease(t, func(t *testing.T, old release) {
		t.Helper()
		for _, pkg := range []string{clients, nodes} {
			binary := testBinary(t, old, pkg)
			tests := func(t *testing.T, flag string) string {
				t.Helper()
				cmd := exec.CommandContext(t.Context(), binary, flag)
				cmd.Dir = filepath.Join(old.tree, pkg)
				// The old tests pass their environment on to nodes, which warn about unknown CHATNODE_ variables.
				cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
					return strings.HasPrefix(v, require.Env+"=") || strings.HasPrefix(v, require.ExtendedEnv+"=")
				})
				cmd.Env = append(cmd.Env, clustertest.BinEnv+"="+clustertest.Binary(t))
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
					samePython := strings.HasPrefix(name, "TestPython") && unchanged(old, "examples/python/client.py")
					if (pkg == nodes || samePython) && repeated(t, old, pkg, name) {
						require.Extended(t)
					}
					t.Parallel()
					tests(t, "-test.run=^"+name+"$")
				})
			}
		}
	})
}
