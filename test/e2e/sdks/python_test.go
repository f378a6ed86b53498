//go:build e2e

package sdks

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/manual"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const pythonGuide = repoRoot + "/docs/guides/python-sdk.md"

// pythonNoCaches keeps Python from writing into the checkout.
const pythonNoCaches = "PYTHONDONTWRITEBYTECODE=1"

func pythonCheck(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// pythonSource returns the absolute path of a file in the repository.
func pythonSource(t *testing.T, path string) string {
	t.Helper()
	absolute, err := filepath.Abs(filepath.Join(repoRoot, path))
	pythonCheck(t, err)
	return absolute
}

// pythonTools returns the interpreter of the virtual environment from scripts/install-test-deps.sh.
func pythonTools(t *testing.T) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	pythonCheck(t, err)
	bin := filepath.Join(cache, "chatnode/python/bin")
	if _, err := exec.LookPath(filepath.Join(bin, "ruff")); err != nil {
		require.Missing(t, "Python with the packages of scripts/requirements.txt")
	}
	return filepath.Join(bin, "python")
}

// pythonInstall runs a script in a directory that has a copy of the SDK in client/python, and a new virtual environment in venv. For speed, that
// environment has no pip of its own.
func pythonInstall(tools, sdk, dir, script string) error {
	const prelude = `mkdir -p client/python; cp -R "$SDK/pyproject.toml" "$SDK/README.md" "$SDK/src" "$SDK/conformance" client/python
		"$TOOLS" -m venv --without-pip venv
		pip() { "$TOOLS" -m pip --python venv/bin/python --disable-pip-version-check "$@"; }
	`
	_, err := run(dir, []string{"TOOLS=" + tools, "SDK=" + sdk}, "bash", "-ec", prelude+script)
	return err
}

var pythonWheel struct {
	once sync.Once
	err  error
}

// pythonInstalled returns an interpreter that has only the SDK's wheel and its dependencies.
func pythonInstalled(t *testing.T) string {
	t.Helper()
	tools, sdk, dir := pythonTools(t), pythonSource(t, "client/python"), workDir(t, "python")
	pythonWheel.once.Do(func() {
		pythonWheel.err = pythonInstall(tools, sdk, dir, "pip wheel --no-deps ./client/python; pip install chatnode-*.whl; rm -r client/python/src")
	})
	pythonCheck(t, pythonWheel.err)
	return filepath.Join(dir, "venv/bin/python")
}

func pythonAdapters(t *testing.T) map[string]string {
	t.Helper()
	adapter := fmt.Sprintf("%q %q", pythonInstalled(t), filepath.Join(workDir(t, "python"), "client/python/conformance/adapter.py"))
	return map[string]string{"python-async": adapter, "python-sync": adapter + " --sync"}
}

// pythonSnippets writes the Python code of the manual to files. The blocks of a page become one program, because they continue each other.
func pythonSnippets(t *testing.T) (files []string) {
	t.Helper()
	pages, err := filepath.Glob(repoRoot + "/docs/*/*.md")
	pythonCheck(t, err)
	dir := t.TempDir()
	for _, page := range pages {
		text, err := os.ReadFile(page)
		pythonCheck(t, err)
		var code strings.Builder
		for _, block := range manual.CodeBlock.FindAllStringSubmatch(string(text), -1) {
			if block[1] == "python" {
				code.WriteString(block[2])
			}
		}
		if code.Len() > 0 {
			file := filepath.Join(dir, strings.ReplaceAll(strings.TrimSuffix(filepath.Base(page), ".md"), "-", "_")+".py")
			pythonCheck(t, os.WriteFile(file, []byte(code.String()), 0o600))
			files = append(files, file)
		}
	}
	return files
}

// TestPythonLinters checks the SDK and the examples, and the types in the manual's snippets.
func TestPythonLinters(t *testing.T) {
	t.Parallel()
	python := pythonTools(t)
	sources := []string{"src", "conformance", "../../examples/python", "../../examples/support/app.py", "../../bench/pythonsdk.py"}
	const tests, fuzzerHooks = "tests", "../../test/described/testdata/schemathesis"
	for _, command := range [][]string{
		{python, "-m", "ruff", "check", "--no-cache", "--config", "pyproject.toml", tests, fuzzerHooks},
		{python, "-m", "ruff", "format", "--no-cache", "--config", "pyproject.toml", "--diff", tests, fuzzerHooks},
		append([]string{python, "-m", "mypy", "--cache-dir", os.DevNull}, pythonSnippets(t)...),
	} {
		if _, err := run(pythonSource(t, "client/python"), []string{pythonNoCaches}, append(command, sources...)...); err != nil {
			t.Error(err)
		}
	}
}

func TestPythonOwnTests(t *testing.T) {
	t.Parallel()
	python, sdk := pythonTools(t), pythonSource(t, "client/python")
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}})
	env := []string{pythonNoCaches, "PYTHONPATH=" + sdk + "/src", "CHATNODE_URL=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET=" + clustertest.Secret}
	_, err := run(sdk, env, python, "-m", "pytest", "-q", "-p", "no:cacheprovider")
	pythonCheck(t, err)
}

// TestPythonInstallsFromGit runs the guide's command in a repository that has only the SDK. The wheel's installation tests the dependencies.
func TestPythonInstallsFromGit(t *testing.T) {
	t.Parallel()
	require.Program(t, "git")
	_, install, _ := strings.Cut(manual.Blocks(t, pythonGuide, "## Install", 1)[0], "\n")
	pythonCheck(t, pythonInstall(pythonTools(t), pythonSource(t, "client/python"), t.TempDir(), `
		git init -q; git add client; git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm SDK
		`+strings.TrimSpace(install)+` --no-deps
		ls venv/lib/python*/site-packages/chatnode/{py.typed,models.py}`))
}

// TestPythonExamples runs the guide's bot with the installed SDK, and talks to it through the terminal chat. The bot must answer each ping
// once, also after it was killed, and after a restore has reused the sequence numbers that it has seen.
func TestPythonExamples(t *testing.T) {
	t.Parallel()
	python, dir := pythonInstalled(t), t.TempDir()
	example := manual.Blocks(t, pythonGuide, "## Write a bot", 1)[0]
	if lines := strings.Count(example, "\n"); lines > 20 {
		t.Errorf("the guide's example has %d lines", lines)
	}
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	node := c.Nodes[0]
	cli := func(args ...string) string {
		out, err := run(dir, nil, append([]string{clustertest.Binary(t)}, append(args, "--auth-secret-file", c.SecretFile(), "--addr", node.Client)...)...)
		pythonCheck(t, err)
		return out
	}
	start := func(name, script string, env ...string) *launch.Process {
		p := &launch.Process{Name: name, Path: "bash", Args: []string{"-ec", `cd "$DIR"; ` + script}, Log: filepath.Join(dir, name+".log")}
		p.Env = append(env, "DIR="+dir, "PYTHON="+python, "NODE="+node.URL(), "PATH="+os.Getenv("PATH"))
		pythonCheck(t, p.Start())
		t.Cleanup(p.Kill)
		return p
	}
	write := func(conv, text string) { cli("send", conv, text, "--user", "ann") }
	count := func(conv, text string) int {
		return strings.Count(cli("tail", conv, "--from", "1", "--user", "ann"), text)
	}
	for _, conv := range []string{"lobby", "ops"} {
		cli("conversation", "create", conv, "--member", "pingbot", "--user", "ann")
	}

	// Unlike an API key, this token survives the restore.
	bot := start("bot", `exec "$PYTHON" -c "$CODE"`, "CODE="+example, "KEY="+c.Token(t, "pingbot"))
	clustertest.Until(t, "the bot replies", func() error {
		write("lobby", "ping") // repeated, because the first run begins at the present
		if count("lobby", "pong") == 0 {
			return fmt.Errorf("no reply; the bot printed %q", bot.Output())
		}
		return nil
	})
	answered := func(want int) {
		clustertest.Until(t, "the bot replies to each ping", func() error {
			if got := count("ops", "pong"); got != want {
				return fmt.Errorf("%d replies, want %d; the bot printed %q", got, want, bot.Output())
			}
			return nil
		})
	}
	backup := c.Backup(t)

	bot.Kill()
	chat := start("chat", `exec "$PYTHON" "$CHAT" ops < <(printf 'ping\nping\nping\n'; tail -f /dev/null --pid $$)`,
		"CHAT="+pythonSource(t, "examples/python/chat.py"), "TOKEN="+c.Token(t, "ann"))
	shows := func(text string) {
		clustertest.Until(t, "the chat shows "+text, func() error {
			if output := string(chat.Output()); strings.Count(output, text) != 3 {
				return fmt.Errorf("it printed %q", output)
			}
			return nil
		})
	}
	shows(" ann: ping")
	pythonCheck(t, bot.Start())
	shows(" pingbot: pong")
	answered(3)
	chat.Kill()

	node.Restore(t, backup, func() { write("ops", "ping") })
	answered(1)
}
