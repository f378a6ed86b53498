//go:build e2e

package typescript

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const source = "../../../client/ts"

// commandTimeout only ends a command that hangs. The largest suite takes over six minutes on a slow and busy machine.
const commandTimeout = 20 * time.Minute

// passedTest matches the line that Node.js prints for a test that has passed.
var passedTest = regexp.MustCompile(`(?m)^ *✔ .*\n`)

// The modules that are checked in are those that the compiler makes of the source, and they
// hold against a cluster of which the tests kill nodes.
func TestSDK(t *testing.T) {
	dir := install(t)
	t.Run("compiled", func(t *testing.T) { sameModules(t, dir) })
	t.Run("nodes", func(t *testing.T) { againstNodes(t, dir) })
	t.Run("with Go", func(t *testing.T) { withGo(t, dir) })
}

// install copies the SDK with the files that it is generated from, and gets its tools from npm.
func install(t *testing.T) string {
	t.Helper()
	for _, tool := range []string{"node", "npm", "oathtool"} {
		require.Program(t, tool)
	}
	dir := filepath.Join(t.TempDir(), "client/ts")
	for _, name := range []string{
		"src", "test", "scripts", "css", "locales", "package.json", "package-lock.json", ".npmrc", "tsconfig.json",
		"../testdata", "../../web/locales", "../../internal/content/emoji",
	} {
		copyTree(t, filepath.Join(source, name), filepath.Join(dir, name))
	}
	const attempts = 3 // the registry is elsewhere
	for attempt := 1; ; attempt++ {
		out, err := run(t, dir, nil, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund")
		if err == nil {
			return dir
		}
		if attempt == attempts {
			t.Fatalf("npm ci: %v\n%s", err, out)
		}
	}
}

func copyTree(t *testing.T, from, to string) {
	t.Helper()
	info, err := os.Stat(from)
	if err == nil && info.IsDir() {
		err = os.CopyFS(to, os.DirFS(from))
	} else if err == nil {
		var data []byte
		if data, err = os.ReadFile(from); err == nil {
			err = os.WriteFile(to, data, 0o600)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

func run(t *testing.T, dir string, env []string, name string, args ...string) (string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = dir, append(os.Environ(), env...), time.Second
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func sameModules(t *testing.T, dir string) {
	t.Helper()
	if out, err := run(t, dir, nil, "npm", "run", "build"); err != nil {
		t.Fatalf("the source does not compile: %v\n%s", err, out)
	}
	if _, err := run(t, source, nil, "cmp", "react.css", filepath.Join(dir, "react.css")); err != nil {
		t.Error("client/ts/react.css is not what the source gives: run make sdk")
	}
	built, checkedIn := modules(t, filepath.Join(dir, "dist")), modules(t, filepath.Join(source, "dist"))
	for name, text := range built {
		if checkedIn[name] != text {
			t.Errorf("client/ts/dist/%s is not what the source gives: run make sdk", name)
		}
	}
	for name := range checkedIn {
		if _, ok := built[name]; !ok {
			t.Errorf("client/ts/dist/%s has no source: run make sdk", name)
		}
	}
}

func modules(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		all[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// againstNodes runs the tests of the SDK, which ask a control server for tokens and kills.
func againstNodes(t *testing.T, dir string) {
	t.Helper()
	args := []string{"--auth-registration", "open", "--private-allow", "yes", "--calls-listen", "127.0.0.1:0"}
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: args})
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	env := []string{
		"CHATNODE_VECTORS=" + filepath.Join(root, "sealed/testdata/vectors.json"),
		"CHATNODE_SEARCH_VECTORS=" + filepath.Join(root, "client/testdata/search.json"),
		"CHATNODE_REACTION_VECTORS=" + filepath.Join(root, "client/testdata/reactions.json"),
		"CHATNODE_URLS=" + strings.Join(c.Addrs(), ","),
		"CHATNODE_CONTROL=" + control(t, c),
		"CHATNODE_AUTH_SECRET=" + clustertest.Secret,
		"NODE_EXTRA_CA_CERTS=", // the process of every test file would parse these certificates, and none uses TLS
	}
	scripts := []string{"test", "test-sealed"}
	if os.Getenv("CHATNODE_SLOW") != "" {
		scripts = append(scripts, "drills")
	}
	for _, script := range scripts {
		out, err := run(t, dir, env, "npm", "run", script)
		if err != nil {
			t.Errorf("npm run %s: %v\n%s", script, err, passedTest.ReplaceAllString(out, ""))
			continue
		}
		t.Log(out)
	}
}
