//go:build e2e

package clients

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// checklistClient implements the WebSocket reference's checklist and nothing else. The SDKs do more, so they cannot show that it is sufficient.
const checklistClient = "testdata/checklist.py"

// python returns an interpreter that has the module. It prefers the virtual environment from scripts/install-test-deps.sh.
func python(t *testing.T, module string) string {
	t.Helper()
	installed := filepath.Join(must(os.UserCacheDir())(t), "chatnode/python/bin/python")
	for _, name := range []string{installed, "python3"} {
		if exec.CommandContext(t.Context(), name, "-c", "import "+module).Run() == nil {
			return name
		}
	}
	require.Missing(t, "Python with the module "+module)
	return ""
}

// pythonClient is the checklist client, running as the user ann in the conversation tea.
type pythonClient struct {
	program
	input io.Writer
	sent  []string
}

func startPython(t *testing.T, tokenCommand string, urls ...string) *pythonClient {
	t.Helper()
	args := append([]string{checklistClient, "--token-command", tokenCommand, "--keepalive", "2", "tea"}, urls...)
	p, cmd := new(pythonClient), exec.CommandContext(t.Context(), python(t, "websockets"), args...)
	cmd.Stdout, cmd.Stderr, cmd.Env = p, p, []string{"PATH=" + os.Getenv("PATH"), "PYTHONUTF8=1"}
	p.input = must(cmd.StdinPipe())(t)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Wait()
		if t.Failed() {
			t.Logf("the client printed:\n%s", &p.out)
		}
	})
	return p
}

// send enters n messages at once.
func (p *pythonClient) send(t *testing.T, n int) {
	t.Helper()
	for range n {
		p.sent = append(p.sent, fmt.Sprint("чай ", len(p.sent)))
	}
	must(fmt.Fprintln(p.input, strings.Join(p.sent[len(p.sent)-n:], "\n")))(t)
}

var printedMessage = regexp.MustCompile(`(?m)^\d+ ann "(.*)"$`)

// receivesAll waits for the last message, and checks that the client has printed every message once and in order.
func (p *pythonClient) receivesAll(t *testing.T) {
	t.Helper()
	p.prints(t, fmt.Sprintf("%q\n", p.sent[len(p.sent)-1]))
	p.mu.Lock()
	defer p.mu.Unlock()
	var got []string
	for _, m := range printedMessage.FindAllStringSubmatch(p.out.String(), -1) {
		got = append(got, m[1])
	}
	if diff := cmp.Diff(p.sent, got); diff != "" {
		t.Fatalf("messages (-sent +received):\n%s", diff)
	}
}

// startTea starts a cluster with the conversation tea in Raft group 1.
func startTea(t *testing.T, cfg clustertest.Config) *clustertest.Cluster {
	t.Helper()
	cfg.Groups = 1
	c := clustertest.Start(t, cfg)
	must(dial(t, c, "ann", c.Addrs()...).Create(within(t), client.Conversation{Conv: "tea"}))(t)
	return c
}

// tokens returns a shell command whose first run prints a token with the given expiry time. Further runs execute the command `later`.
func tokens(t *testing.T, expired time.Time, later string) string {
	t.Helper()
	scheme := must(auth.NewHS256([]byte(clustertest.Secret), ""))(t)
	first := must(scheme.Mint(auth.Principal{User: "ann"}, expired.Add(-time.Hour), time.Hour))(t)
	return fmt.Sprintf("if mkdir %q 2>/dev/null; then echo %s; else %s; fi", filepath.Join(t.TempDir(), "used"), first, later)
}

// TestPythonClient checks that the client checklist of the WebSocket reference is sufficient. In each phase, the client has more messages
// than it may have in flight.
func TestPythonClient(t *testing.T) {
	t.Parallel()
	c := startTea(t, clustertest.Config{Nodes: 3})
	var network relay
	leader := c.Leader(t, 1)
	var urls []string
	for _, n := range c.Nodes {
		if n != leader {
			urls = append(urls, network.to(t, n))
		}
	}
	urls = append(urls, network.to(t, leader)) // each phase moves the client to the next node, so it loses its own node in the last one
	mint := fmt.Sprintf("%q token ann --ttl 2s --auth-secret-file %q", clustertest.Binary(t), c.SecretFile())
	p := startPython(t, tokens(t, time.Now().Add(-time.Hour), mint), urls...)

	p.send(t, 100)
	p.receivesAll(t)
	network.sees(t, `"code":"unauthenticated"`, 1)
	clustertest.Until(t, "two renewals on one connection", func() error {
		if _, most := network.count(`"type":"welcome"`); most < 3 {
			return errors.New("the client has not renewed its token")
		}
		return nil
	})

	network.mute()
	p.send(t, 100)
	p.prints(t, "disconnected: TimeoutError") // the server would close the connection too, but only after the token's expiry
	p.receivesAll(t)

	acks, _ := network.count(`"type":"ack"`)
	leader = c.Leader(t, 1)
	network.mute()
	p.send(t, 100)
	network.sees(t, `"type":"ack"`, acks+1)
	leader.Kill(t)
	p.receivesAll(t)

	network.sees(t, `"dup":true`, 1)
	if busy, _ := network.count(`"code":"busy"`); busy > 0 {
		t.Errorf("%d requests failed with busy", busy)
	}
	info := must(dial(t, c, "ann", c.Addrs()...).Info(within(t), "tea"))(t)
	if want := chat.Seq(len(p.sent) + 1); info.Head != want {
		t.Errorf("the conversation has %d entries, want %d", info.Head, want)
	}
}

// TestPythonClientAfterErrors mixes temporary errors with messages that can never be sent.
func TestPythonClientAfterErrors(t *testing.T) {
	t.Parallel()
	c := startTea(t, clustertest.Config{Args: []string{"--limits-writes", "5"}})
	var network relay
	p := startPython(t, "echo "+c.Token(t, "ann"), network.to(t, c.Nodes[0]))
	for _, rejected := range []string{strings.Repeat("x", 600<<10), strings.Repeat("x", 100_000), ""} {
		must(fmt.Fprintln(p.input, rejected))(t)
		p.send(t, 8)
	}
	p.receivesAll(t)
	for range 50 { // whether a message is in flight behind a rejected one depends on when the client reads its input
		if n, _ := network.count("predecessor_missing"); n > 0 {
			break
		}
		p.send(t, 1)
		must(fmt.Fprintln(p.input))(t)
		p.send(t, 2)
		p.receivesAll(t)
	}
	p.prints(t, "not sent: too_large", "not sent: too_large", "not sent: invalid")
	network.sees(t, `"code":"rate_limited"`, 1)
	network.sees(t, `"code":"predecessor_missing"`, 1)
}

func TestPythonClientStopsAfterTwoRejectedTokens(t *testing.T) {
	t.Parallel()
	var network relay
	url := network.to(t, clustertest.Start(t, clustertest.Config{Groups: 1}).Nodes[0])
	startPython(t, "echo wrong", url).prints(t, "stopped: unauthenticated")
	if rejected, _ := network.count(`"type":"bye"`); rejected > 2 {
		t.Errorf("the client tried %d times", rejected)
	}
}

// TestPythonClientAfterExpiryAndRestore lets the server close a connection whose token cannot be renewed, and then restores a backup.
func TestPythonClientAfterExpiryAndRestore(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	c := startTea(t, clustertest.Config{})
	var network relay
	n, token := c.Nodes[0], filepath.Join(t.TempDir(), "token")
	p := startPython(t, tokens(t, time.Now().Add(-15*time.Second), fmt.Sprintf("cat %q", token)), network.to(t, n))
	p.send(t, 1)
	p.receivesAll(t)
	p.prints(t, "cannot renew the token", "disconnected: ChatError('unauthenticated")
	p.send(t, 100)
	if err := os.WriteFile(token, []byte(c.Token(t, "ann")), 0o600); err != nil {
		t.Fatal(err)
	}
	p.receivesAll(t)

	backup := c.Backup(t)
	p.send(t, 2)
	p.receivesAll(t)
	n.Restore(t, backup, func() {
		other := dial(t, c, "ann", n.URL())
		for i := range 3 {
			must(other.Send(within(t), client.Message{Conv: "tea", Text: fmt.Sprint("new ", i)}))(t)
		}
	})
	p.send(t, 1)
	p.prints(t, "lost the entries after 102", `103 ann "new 0"`, `105 ann "new 2"`, `106 ann "чай 103"`)
}

func TestPythonClientTypes(t *testing.T) {
	t.Parallel()
	python(t, "websockets")
	args := []string{"-m", "mypy", "--strict", "--cache-dir", os.DevNull, checklistClient}
	if out, err := exec.CommandContext(t.Context(), python(t, "mypy"), args...).CombinedOutput(); err != nil {
		t.Errorf("mypy: %v\n%s", err, out)
	}
}
