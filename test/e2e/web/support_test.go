//go:build e2e

package web

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// copySupportExample returns a directory that stands for the repository after `chatnode dev` has run, and the README's commands for the shop.
func copySupportExample(t *testing.T) (dir, commands string) {
	t.Helper()
	dir, example := t.TempDir(), filepath.Join(repository, "examples", "support")
	files := map[string]string{"data/dev/auth.secret": clustertest.Secret}
	for _, name := range []string{".npmrc", "package.json", "app.py", "index.html", "agent.html", "agent.jsx"} {
		files["examples/support/"+name] = readText(t, filepath.Join(example, name))
	}
	// Every attempt of this assistant is certain to differ, which the example's own choice of words is not.
	const app, wording = "examples/support/app.py", `return f"{random.choice(`
	if !strings.Contains(files[app], wording) {
		t.Fatalf("%s no longer contains %s", app, wording)
	}
	files[app] = strings.Replace(files[app], wording, `return f"[{secrets.token_hex(4)}] {random.choice(`, 1)
	for name, content := range files {
		noError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		noError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	sdk, err := filepath.Abs(filepath.Join(repository, "client"))
	noError(t, err)
	noError(t, os.Symlink(sdk, filepath.Join(dir, "client")))
	commands, _, _ = strings.Cut(strings.Split(readText(t, filepath.Join(example, "README.md")), "```sh\n")[2], "```")
	return dir, commands
}

// startShop runs commands that end with the example's server, and waits until that listens.
func startShop(t *testing.T, dir, commands string, env []string) (kill func()) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", strings.Replace(commands, "python3 app.py", "exec python3 app.py", 1))
	cmd.Dir, cmd.Stderr, cmd.Env, cmd.WaitDelay = dir, t.Output(), append(os.Environ(), env...), 5*time.Second
	stdout, err := cmd.StdoutPipe()
	noError(t, err)
	noError(t, cmd.Start())
	kill = func() { _, _ = cmd.Process.Kill(), cmd.Wait() }
	t.Cleanup(kill)
	defer time.AfterFunc(2*clustertest.Patience, func() { _, _ = cmd.Process.Kill(), stdout.Close() }).Stop()
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "Open http") {
			return kill
		}
	}
	t.Fatalf("the shop did not start: %v", cmd.Wait())
	return nil
}

// TestSupportExample follows the example's README, and kills the leader and the assistant in the middle of an answer. The visitor and
// the agents use only the keyboard.
func TestSupportExample(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	for _, tool := range []string{"bash", "npm", "python3"} {
		require.Program(t, tool)
	}
	browser := fullChromium(t)
	_, port, _ := net.SplitHostPort(clustertest.Addr(t))
	site := "http://localhost:" + port
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: []string{"--origins", site, "--limits-guest-writes", "5"}})
	leader, bin := c.Leader(t, 1), t.TempDir()
	nodes := []string{leader.URL()} // the first one also serves the chat
	for _, n := range slices.DeleteFunc(slices.Clone(c.Nodes), func(n *clustertest.Node) bool { return n == leader }) {
		nodes = append(nodes, n.URL())
	}
	noError(t, os.Symlink(clustertest.Binary(t), filepath.Join(bin, "chatnode")))
	env := []string{
		"PATH=" + bin + ":" + os.Getenv("PATH"), "NODES=" + strings.Join(nodes, ","), "PORT=" + port,
		"npm_config_prefer_offline=true", "npm_config_audit=false",
	}
	dir, commands := copySupportExample(t)
	killShop := startShop(t, dir, strings.ReplaceAll(commands, "--data-dir data/dev", "--auth-secret-file data/dev/auth.secret --addr "+leader.Client), env)

	page := open(browser, t, site+"/?name=Ann", laptop())
	ann := page.openChat()
	call[bool](ann, "write", "Where is my parcel?")
	call[string](ann, "says", ".msg .name", "Bot")
	call[string](ann, "says", ".msg", "] ")
	leader.Kill(t)
	killShop()
	call[bool](ann, "write", "/hours")
	restartShop := func() (kill func()) {
		const restart = ". ../../data/python/bin/activate; python3 app.py"
		return startShop(t, filepath.Join(dir, "examples/support"), restart, append(env, "CHATNODE_AUTH_SECRET="+clustertest.Secret))
	}
	killShop = restartShop()
	call[string](ann, "says", ".msg:has(.choices)", "tracking link by email.")
	call[string](ann, "says", ".msg:has(.choices)", "on weekdays.")
	leader.Start(t)
	page.shot("script-tag")
	ann.tabTo(".choices button:not([aria-disabled])", true)
	call[bool](ann, "key", "", "Enter")
	call[string](ann, "says", ".system", "added Sam")
	call[bool](ann, "write", "Thank you")
	call[string](ann, "says", ".mine[data-seq]", "Thank you")
	page.waitsFor("chatnode.state().unread === 0")
	call[bool](ann, "key", "", "Escape")

	agent := func(user, text, button string) {
		p := open(browser, t, site+"/agent?user="+user, laptop())
		call[string](p, "says", ".chatnode-item:has(.chatnode-badge)", "Ann")
		p.tabTo(".chatnode-item", false)
		call[bool](p, "key", "", "Enter")
		call[string](p, "says", ".chatnode-message", "Where is my parcel?")
		p.tabTo("textarea", false)
		run[any](p, fmt.Sprintf("driver.type(%q)", text))
		call[bool](p, "key", "", "Enter")
		call[string](p, "says", "[data-own][data-state=sent]", text)
		p.shot("support-desk " + user)
		accessible(p)
		p.tabTo(button, true)
		call[bool](p, "key", "", "Enter")
		call[bool](p, "gone", ".chatnode-item")
		p.close()
	}
	agent("sam", "Hello Ann, Kim will look for it.", ".chatnode-buttons button:first-of-type")
	agent("kim", "It arrives tomorrow.", ".chatnode-buttons button:last-of-type")
	page.reload()
	page.launcherSays("Open chat, 2 unread")
	ann = page.openChat()
	call[string](ann, "says", ".msg", "It arrives tomorrow.")
	conv := run[string](page, `fetch("/visit", { method: "POST" }).then((response) => response.json()).then(({ conv }) => conv)`)
	killShop() // so that a change of the topic comes between the message and its handling
	call[bool](ann, "write", "One more question")
	call[string](ann, "says", ".mine[data-seq]", "One more question")
	kim := program(t, c, "kim")
	defer func() { _ = kim.Close() }()
	_, err := kim.Alter(t.Context(), chat.ConvID(conv), client.Changes{Topic: new("A late parcel")})
	noError(t, err)
	restartShop()
	call[string](open(browser, t, site+"/agent?user=kim", laptop()), "says", ".chatnode-item:has(.chatnode-badge)", "One more question") // the ticket has reopened

	want := []string{
		"Where is my parcel?", "@assistant /hours", "Parcels leave us within two working days. You get a tracking link by email.",
		"We answer from 9:00 to 17:00 on weekdays.", "Talk to a person", "A colleague will answer here.", "Hello Ann, Kim will look for it.",
		"Thank you", "It arrives tomorrow.", "One more question",
	}
	got := ticketTexts(t, c, conv)
	slices.Sort(want) // the crash decides whether the second question or the first answer comes first
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the ticket (-want +got):\n%s", diff)
	}
}

// tabTo presses Tab, or Shift+Tab, until an element that matches the selector has the focus.
func (p *person) tabTo(selector string, backward bool) {
	p.t.Helper()
	for range 40 {
		if run[bool](p, fmt.Sprintf("document.activeElement.matches(%q)", selector)) {
			return
		}
		call[bool](p, "key", "", "Tab", map[string]bool{"shiftKey": backward})
	}
	p.t.Fatalf("the keyboard does not reach %s", selector)
}

// opening matches the words with which the assistant begins an answer.
var opening = regexp.MustCompile(`^\[\w+\] [^.]+\. `)

// ticketTexts returns the current texts of a visitor's conversation, sorted and without the assistant's openings.
func ticketTexts(t *testing.T, c *clustertest.Cluster, conv string) (texts []string) {
	t.Helper()
	body, err := c.Get(fmt.Sprintf("%s/v1/conversations/%s/entries?after=0&current=true", c.Nodes[0].URL(), conv), c.Token(t, conv))
	noError(t, err)
	var page struct{ Messages []struct{ Text string } }
	noError(t, json.Unmarshal(body, &page))
	for _, message := range page.Messages {
		texts = append(texts, opening.ReplaceAllString(message.Text, ""))
	}
	slices.Sort(texts)
	return texts
}
