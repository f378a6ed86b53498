//go:build e2e

package web

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const repository = "../../.."

func runIn(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	cmd.WaitDelay = 5 * time.Second // a child of npm can keep the pipes open after npm is killed
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, args, cmp.Or(ctx.Err(), err), out)
	}
	return strings.TrimSpace(string(out))
}

// packedSDK returns the tarball that npm pack creates.
func packedSDK(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	return filepath.Join(dir, runIn(t, filepath.Join(repository, "client", "ts"), "npm", "pack", "--silent", "--pack-destination", dir))
}

// gitSDK returns the URL of a git repository with the files that npm takes from this repository, as they are in the working tree.
func gitSDK(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	noError(t, os.CopyFS(filepath.Join(dir, "client/ts/dist"), os.DirFS(filepath.Join(repository, "client/ts/dist"))))
	for _, name := range []string{"package.json", "client/ts/package.json", "client/ts/react.css", ".gitignore"} {
		content, err := os.ReadFile(filepath.Join(repository, name))
		noError(t, err)
		noError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	runIn(t, dir, "git", "init", "--quiet")
	runIn(t, dir, "git", "add", ".")
	tree := runIn(t, dir, "git", "write-tree")
	commit := runIn(t, dir, "git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit-tree", "-m", "SDK", tree)
	runIn(t, dir, "git", "update-ref", "HEAD", commit)
	return "git+file://" + dir
}

// installMarketplace copies the example out of the repository, installs the SDK from the given source, and imports every entry point.
func installMarketplace(t *testing.T, sdk string) string {
	t.Helper()
	dir, example := t.TempDir(), filepath.Join(repository, "examples", "marketplace")
	noError(t, os.CopyFS(filepath.Join(dir, "public"), os.DirFS(filepath.Join(example, "public"))))
	for _, name := range []string{"package.json", "server.js", "inquiries.js"} {
		content, err := os.ReadFile(filepath.Join(example, name))
		noError(t, err)
		noError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	runIn(t, dir, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "@chatnode/client@"+sdk)
	var manifest struct{ Exports map[string]any }
	content, err := os.ReadFile(filepath.Join(repository, "client", "ts", "package.json"))
	noError(t, err)
	noError(t, json.Unmarshal(content, &manifest))
	var imports strings.Builder
	for entry := range manifest.Exports {
		if filepath.Ext(entry) != ".css" && entry != "./react-native" && entry != "./expo" { // Node.js cannot import React Native
			fmt.Fprintf(&imports, "import %q;", "@chatnode/client"+entry[1:])
		}
	}
	runIn(t, dir, "node", "--input-type=module", "--eval", imports.String())
	return dir
}

// startMarketplace starts the example's server and waits until it listens. If the server exits instead, the test fails immediately.
func startMarketplace(t *testing.T, dir string, env ...string) (kill func()) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "node", "server.js")
	cmd.Dir, cmd.Stderr, cmd.Env = dir, t.Output(), append(os.Environ(), env...)
	stdout, err := cmd.StdoutPipe()
	noError(t, err)
	noError(t, cmd.Start())
	kill = func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
	t.Cleanup(kill)
	watchdog := time.AfterFunc(clustertest.Patience, func() { _ = cmd.Process.Kill() })
	defer watchdog.Stop()
	if _, err := bufio.NewReader(stdout).ReadString('\n'); err != nil {
		t.Fatalf("the example's server did not start to listen: %v", cmd.Wait())
	}
	return kill
}

// TestMarketplaceExample runs the example with the SDK from npm pack, kills it, and continues with the SDK from a git URL.
func TestMarketplaceExample(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	for _, tool := range []string{"node", "npm", "git"} {
		require.Program(t, tool)
	}
	browser, scratch, address := chromium(t), t.TempDir(), clustertest.Addr(t)
	site, secret := "http://"+address, "whsec_"+base64.StdEncoding.EncodeToString([]byte(clustertest.Secret))
	noError(t, os.WriteFile(filepath.Join(scratch, "secret"), []byte(secret), 0o600))
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{
		"--origins", site, "--before-send-url", site + "/webhooks/before-send", "--before-send-secret-file", filepath.Join(scratch, "secret"),
	}})
	_, port, _ := net.SplitHostPort(address)
	start := func(dir string) (kill func()) {
		return startMarketplace(t, dir, "CHATNODE_URL="+c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET="+clustertest.Secret, "BEFORE_SEND_SECRET="+secret,
			"STATE_FILE="+filepath.Join(scratch, "state.json"), "PORT="+port)
	}
	counted := func(want string) {
		clustertest.Until(t, "the change stream has delivered every message once", func() error {
			got, err := c.Get(site+"/api/inquiries", "")
			if err == nil && strings.TrimSpace(string(got)) != want {
				err = fmt.Errorf("the counts are %s, want %s", got, want)
			}
			return err
		})
	}
	send := func(p *person, text string) {
		call[bool](p, "fill", "textarea", text)
		call[bool](p, "press", ".chatnode-send", "")
	}

	kill := start(installMarketplace(t, packedSDK(t)))
	counted(`{}`)
	ann := open(browser, t, site+"/?as=ann", laptop())
	call[string](ann, "says", "h1", "€45")
	send(ann, "Is the <b>teapot</b> still available?")
	call[string](ann, "says", "[data-own]", "<b>teapot</b>")
	counted(`{"listing-17-ann":1}`)
	kill()

	start(installMarketplace(t, gitSDK(t)))
	counted(`{"listing-17-ann":1}`)
	sam := open(browser, t, site+"/?as=sam&buyer=ann", phone())
	call[string](sam, "says", ".chatnode-message", "still available?")
	send(sam, "Yes, you can pick it up on Friday.")
	call[string](ann, "says", ".chatnode-message", "on Friday")
	send(ann, "Call me on +49 151 2345 6789")
	call[string](ann, "says", ".chatnode-error", "Please do not share phone numbers")
	counted(`{"listing-17-ann":2}`)
	accessible(ann)
	ann.shot("marketplace")

	token := run[string](ann, `fetch("/api/token?as=ann", { method: "POST" }).then((r) => r.json()).then((body) => body.token)`)
	restricted, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(token), client.DefaultConfig())
	noError(t, err)
	defer func() { _ = restricted.Close() }()
	if _, err := restricted.Create(t.Context(), client.Conversation{Conv: "own", Kind: chat.Group}); chat.CodeOf(err) != chat.Forbidden {
		t.Errorf("creating a conversation with the page's token: got %v, want forbidden", err)
	}
}
