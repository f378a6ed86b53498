//go:build e2e

package examples

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/manual"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	codeBlock = manual.CodeBlock
	declared  = regexp.MustCompile(`(?m)^(\w+(?:, \w+)*) :=`)
)

// example is a code block of a page.
type example struct {
	name     string // the page and the block's position among those returned, such as docs-guides-timeline-2
	language string
	code     string
}

// examples returns the code blocks of the guides and READMEs that are in one of the languages.
func examples(t *testing.T, languages ...string) (found []example) {
	t.Helper()
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/guides/*.md", "client/*/README.md", "examples/*/README.md"} {
		pages, err := fs.Glob(os.DirFS(root), pattern)
		check(t, err)
		for _, page := range pages {
			name, n := strings.ReplaceAll(strings.TrimSuffix(page, ".md"), "/", "-"), 0
			for _, m := range codeBlock.FindAllStringSubmatch(read(t, filepath.Join(root, page)), -1) {
				if slices.Contains([]string{"golang", "javascript", "typescript"}, m[1]) {
					t.Errorf("%s: a block marked %s is not tested; mark it go, js or ts", page, m[1])
				}
				if slices.Contains(languages, m[1]) {
					n++
					found = append(found, example{name: fmt.Sprintf("%s-%d", name, n), language: m[1], code: m[2]})
				}
			}
		}
	}
	return found
}

func TestGoInGuides(t *testing.T) {
	dir, address := t.TempDir(), clustertest.Addr(t)
	for _, e := range examples(t, "go") {
		if !strings.HasPrefix(e.code, "package ") {
			e.code = read(t, "testdata/fragment.go") + asFunction(e.code)
		}
		write(t, filepath.Join(dir, e.name, "example.go"), strings.ReplaceAll(e.code, "127.0.0.1:7400", address))
	}
	buildModule(t, dir, "./...")
	run(t, dir, "go", "build", "-o", "bin/", "./...") // with -o, only the programs are built
	run(t, dir, "go", "vet", "./docs-guides-go-sdk-1", "./docs-guides-webhooks-and-bots-1")

	cli := startDev(t, dir, address)
	t.Setenv("TOKEN", cli("token", "ann"))
	expect(t, start(t, filepath.Join(dir, "bin/docs-guides-go-sdk-1")), "ann hello from Go")

	cli("account", "profile", "--data", `{"team":"support"}`, "--user", "ann")
	if profile := cli("account", "profile", "ann"); !strings.Contains(profile, "support") {
		t.Errorf("--user did not select the profile to change: %s", profile)
	}

	t.Setenv("NODE", "http://"+address)
	t.Setenv("KEY", cli("user", "add", "pingbot", "--bot"))
	cli("conversation", "create", "ops", "--member", "pingbot", "--user", "ann")
	bot := start(t, filepath.Join(dir, "bin/docs-guides-webhooks-and-bots-1"))
	clustertest.Until(t, "the bot replies", func() error {
		cli("send", "ops", "ping", "--user", "ann") // repeated, because the bot ignores messages from before it subscribed
		if !strings.Contains(cli("tail", "ops", "--from", "1", "--user", "ann"), "pong") {
			return fmt.Errorf("no reply; the bot printed %q", bot.Output())
		}
		return nil
	})
}

// asFunction wraps statements in a function that uses the variables that they declare.
func asFunction(code string) string {
	var uses strings.Builder
	for _, m := range declared.FindAllStringSubmatch(code, -1) {
		for name := range strings.SplitSeq(m[1], ", ") {
			if name != "_" {
				fmt.Fprintln(&uses, "_ =", name)
			}
		}
	}
	return "func _() error {\n" + code + uses.String() + "return nil\n}\n"
}

func TestJavaScriptInGuides(t *testing.T) {
	dir, address, filter := installPackages(t), clustertest.Addr(t), clustertest.Addr(t)
	host, port, _ := strings.Cut(filter, ":")
	ports := strings.NewReplacer("127.0.0.1:7400", address, `8080, "127.0.0.1"`, fmt.Sprintf("%s, %q", port, host))
	for _, e := range examples(t, "js", "jsx", "ts", "tsx") {
		write(t, filepath.Join(dir, "src", e.name+"."+e.language), ports.Replace(e.code))
	}
	run(t, dir, "npm", "run", "build")

	secret := filepath.Join(dir, "before-send.secret")
	write(t, secret, "whsec_"+base64.StdEncoding.EncodeToString(make([]byte, 32)))
	cli := startDev(t, dir, address, "--before-send-url", "http://"+filter, "--before-send-secret-file", secret)
	t.Setenv("NODE", "http://"+address)
	t.Setenv("TOKEN", cli("token", "ann"))
	t.Setenv("CHATNODE_AUTH_SECRET", read(t, filepath.Join(dir, "data/auth.secret")))
	t.Chdir(dir)
	node := func(file string) *launch.Process { return start(t, "node", file) }
	node("out/docs-guides-before-send-webhook-1.js") // the SDK retries messages until this endpoint listens
	expect(t, node("out/client-ts-README-1.js"), "Is there tea?")
	expect(t, node("out/docs-guides-timeline-1.js"), "ann Is there tea?")
	expect(t, node("run.js"), "All examples ran.")
}

// installPackages returns a new project that has the SDK, the TypeScript compiler, and the packages that the examples import.
func installPackages(t *testing.T) string {
	t.Helper()
	require.Program(t, "node")
	require.Program(t, "npm")
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/project")))
	run(t, dir, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund")
	sdk := filepath.Join(dir, "node_modules/@chatnode/client")
	check(t, os.CopyFS(filepath.Join(sdk, "dist"), os.DirFS(root+"/client/ts/dist")))
	write(t, filepath.Join(sdk, "package.json"), read(t, root+"/client/ts/package.json"))
	return dir
}

// startDev starts a development node, and returns a function that runs a chatnode command against it.
func startDev(t *testing.T, dir, address string, flags ...string) (cli func(args ...string) string) {
	t.Helper()
	binary, data := clustertest.Binary(t), filepath.Join(dir, "data")
	dev := []string{"dev", "--data-dir", data, "--listen-client", address, "--listen-peer", clustertest.Addr(t)}
	expect(t, start(t, binary, append(dev, flags...)...), "ready client=")
	return func(args ...string) string { return run(t, dir, binary, append(args, "--data-dir", data)...) }
}

// start runs a program until the end of the test.
func start(t *testing.T, path string, args ...string) *launch.Process {
	t.Helper()
	p := &launch.Process{Name: fmt.Sprint(path, args), Path: path, Args: args, Log: filepath.Join(t.TempDir(), "log")}
	check(t, p.Start())
	t.Cleanup(p.Kill)
	return p
}

// expect waits until the program has printed the text.
func expect(t *testing.T, p *launch.Process, text string) {
	t.Helper()
	clustertest.Until(t, p.Name+" prints "+text, func() error {
		running, output := p.Running(), string(p.Output())
		if strings.Contains(output, text) {
			return nil
		}
		if !running {
			t.Fatalf("%s exited without printing %q:\n%s", p.Name, text, output)
		}
		return fmt.Errorf("it printed:\n%s", output)
	})
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	return string(text)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte(text), 0o600))
}
