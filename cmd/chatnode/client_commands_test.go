//go:build e2e

package main

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var waitNote = regexp.MustCompile(`(?m)^chatnode: (cannot reach a node at .* yet; retrying|no response yet; still trying).*\n`)

// withoutWaitNotes leaves out what a command says only when the machine is slow.
func withoutWaitNotes(said string) string { return waitNote.ReplaceAllString(said, "") }

// talk runs one command line as a person and gives what it wrote.
func talk(t *testing.T, c *clustertest.Cluster, user, stdin string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	a := &cli.App{
		Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &errs,
		Environ: []string{"CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + c.SecretFile(), "CHATNODE_USER=" + user},
	}
	code = run(t.Context(), a, append(args, "--timeout", clustertest.Patience.String()))
	return out.String(), withoutWaitNotes(errs.String()), code
}

// The commands for people against a real node, in the order of a first try.
func TestClientCommands(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	steps := []struct {
		name   string
		user   string
		stdin  string
		args   []string
		code   int
		stdout []string // in this order
		stderr string
	}{
		{name: "send creates", user: "ann", args: []string{"send", "room", "hello", "--create", "--member", "bob"}, stdout: []string{"2\n"}},
		{name: "send lines", user: "bob", stdin: "one\n\ntwo שלום\n", args: []string{"send", "room"}, stdout: []string{"3\n", "4\n"}},
		{name: "send to a user", user: "ann", args: []string{"send", "--to", "bob", "only you"}, stdout: []string{"2\n"}},
		{
			name: "send to a mistyped name", user: "ann", args: []string{"send", "--to", "bbo", "hi"},
			stdout: []string{"2\n"}, stderr: "no user named bbo has signed in",
		},
		{name: "tail", user: "ann", args: []string{"tail", "room", "-n", "2"}, stdout: []string{"bob: one", "bob: two שלום"}},
		{name: "tail from", user: "ann", args: []string{"tail", "room", "--from", "1", "--json"}, stdout: []string{`{"seq":1,`, `"type":"created"`, `{"seq":4,`}},
		{
			name: "chat", user: "ann", stdin: "from the terminal\n//slash\n/who\n/add cas\n/verify\n/nonsense\n/remove\n/help\n/quit\nnever sent\n",
			args:   []string{"chat", "room"},
			stdout: []string{"connected as ann", "members: ann, bob", "unchanged", "unknown command /nonsense", "specify a user ID", "/quit"},
		},
		{name: "what chat left", user: "cas", args: []string{"tail", "room", "-n", "3"},
			stdout: []string{"ann: from the terminal", "ann: /slash", "* ann added cas (writer)"}},
		{name: "people of others' conversations", user: "eve", args: []string{"workspace", "people", "ann"}, stdout: []string{"no users found"}},
		{name: "add a free name", user: "ann", stdin: "/add dora\n/members dora\n/quit\n", args: []string{"chat", "invites"},
			stdout: []string{"have no account yet and were only invited: dora", "dora, invited as writer"}},
		{name: "conversations", user: "cas", args: []string{"chat"}, stdout: []string{"CONVERSATION", "room", " 0 "}},
		{name: "unread", user: "bob", args: []string{"chat"}, stdout: []string{"room", " 3 ", "d~ann~bob", " 1 ", "ann\n"}},
		{
			name: "chat changes messages", user: "ann", args: []string{"chat", "room"},
			stdin:  "/edit from my terminal\n/react #3 👍\n/reply yes, one\n/delete #2\n/edit\n/react #1 👍\n/quit\n",
			stdout: []string{"missing text", "the message does not exist"},
		},
		{name: "what became of them", user: "bob", args: []string{"tail", "room", "-n", "4"}, stdout: []string{
			": from my terminal", "* ann reacted to #3: 👍", "ann (to #4): yes, one", "* ann deleted #2",
		}},
		{name: "create under its noun", user: "ann", args: []string{"conversation", "create", "lobby", "--public"}, stdout: []string{"lobby\n"}},
		{name: "join a channel", user: "eve", args: []string{"conversation", "join", "lobby"}},
		{name: "browse", user: "eve", args: []string{"conversation", "browse"}, stdout: []string{"JOINED"}},
		{name: "a command as a search", user: "eve", args: []string{"conversation", "browse", "create", "x"}, stderr: "did you mean conversation create?"},
		{name: "stranger", user: "eve", args: []string{"tail", "room"}, code: cli.ExitFailure, stderr: "not_found"},
		{name: "no conversation", user: "ann", args: []string{"send"}, code: cli.ExitUsage, stderr: "specify a conversation"},
		{name: "no UUID", user: "ann", args: []string{"send", "room", "x", "--id", "7"}, code: cli.ExitUsage, stderr: "--id"},
		{name: "refused line", user: "eve", stdin: "x\n", args: []string{"send", "room"}, code: cli.ExitFailure, stderr: "line 1"},
	}
	for _, s := range steps { // in order: each builds on those before
		stdout, stderr, code := talk(t, c, s.user, s.stdin, s.args...)
		if code != s.code || !strings.Contains(stderr, s.stderr) {
			t.Fatalf("%s: exit code %d, want %d; stderr %q, want %q in it", s.name, code, s.code, stderr, s.stderr)
		}
		rest := stdout
		for _, want := range s.stdout {
			_, after, ok := strings.Cut(rest, want)
			if !ok {
				t.Fatalf("%s: no %q (in this order) in:\n%s", s.name, want, stdout)
			}
			rest = after
		}
		if strings.Contains(stdout, "never sent") {
			t.Errorf("%s: a line after /quit was sent", s.name)
		}
	}
	followed(t, c)
	mentioning(t, c)
}

// followed lets tail --follow print what is appended while it runs.
func followed(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	r, w := io.Pipe()
	a := &cli.App{
		Stdin: strings.NewReader(""), Stdout: w, Stderr: io.Discard,
		Environ: []string{"CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + c.SecretFile(), "CHATNODE_USER=ann"},
	}
	ended := make(chan int, 1)
	go func() { ended <- run(t.Context(), a, []string{"tail", "room", "-f", "-n", "1"}) }()
	lines := bufio.NewScanner(r)
	if !lines.Scan() { // it follows from here on
		t.Fatal("tail --follow printed nothing")
	}
	if _, stderr, code := talk(t, c, "bob", "", "send", "room", "live"); code != cli.ExitOK {
		t.Fatalf("send: %s", stderr)
	}
	if !lines.Scan() || !strings.Contains(lines.Text(), "bob: live") {
		t.Errorf("tail --follow printed %q", lines.Text())
	}
	_ = r.Close() // as when the reader of a pipe goes away
	if _, stderr, code := talk(t, c, "bob", "", "send", "room", "once more"); code != cli.ExitOK {
		t.Fatalf("send: %s", stderr)
	}
	if code := <-ended; code != cli.ExitFailure {
		t.Errorf("tail --follow ended with %d after its output broke", code)
	}
}
