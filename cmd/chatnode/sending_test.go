//go:build e2e

package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var tellsID = regexp.MustCompile(`--id ([0-9a-f-]{36})`)

// TestSendsAreRepeatedSafely: without a quorum nobody knows what becomes of a message. The
// id that is printed then brings it into the log once, however often it is given back; so
// it is with all lines of an input.
func TestSendsAreRepeatedSafely(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	talk(t, c, "ann", "", "send", "room", "first", "--create")
	// The quorum is away for one command at a time, because the node soon rejects connections.
	pauseQuorum := func() (resume func()) {
		for _, n := range c.Nodes[1:] {
			n.Signal(t, syscall.SIGSTOP)
			clustertest.Until(t, n.ID+" stands still", func() error { // its threads go on until one of them takes the signal
				_, err := syscall.Wait4(n.PID(), nil, syscall.WUNTRACED, nil)
				return err
			})
		}
		return func() {
			for _, n := range c.Nodes[1:] {
				n.Signal(t, syscall.SIGCONT)
			}
			c.WaitHealthy(t)
		}
	}
	a := &cli.App{Environ: []string{"CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + c.SecretFile(), "CHATNODE_USER=ann"}}
	runs := []struct {
		name, stdin string
		args        []string
		messages    int
		errs        bytes.Buffer
	}{
		{name: "a text", args: []string{"send", "room", "once"}, messages: 1},
		{name: "lines", stdin: "one\n\ntwo\n", args: []string{"send", "room"}, messages: 2},
	}
	for i := range runs {
		r := &runs[i]
		clustertest.Until(t, r.name+" without a quorum gets an id to repeat it with", func() error {
			defer pauseQuorum()()
			r.errs.Reset()
			a.Stdin, a.Stdout, a.Stderr = strings.NewReader(r.stdin), io.Discard, &r.errs
			if code := run(t.Context(), a, append(r.args, "--timeout", "1s")); code != cli.ExitFailure {
				t.Fatalf("%s without a quorum: code %d, %q", r.name, code, r.errs.String())
			}
			if !tellsID.MatchString(r.errs.String()) { // on a busy machine the second is over before anything is sent
				return errors.New(r.errs.String())
			}
			return nil
		})
	}
	var seqs []string // which of the first attempts have got into the log is open
	for i := range runs {
		r := &runs[i]
		args := append(r.args, "--id", tellsID.FindStringSubmatch(r.errs.String())[1])
		first, stderr, code := talk(t, c, "ann", r.stdin, args...)
		if code != cli.ExitOK || len(strings.Fields(first)) != r.messages {
			t.Errorf("%s repeated: code %d, %q, %s; want %d seqs", r.name, code, first, stderr, r.messages)
		}
		if again, stderr, code := talk(t, c, "ann", r.stdin, args...); code != cli.ExitOK || again != first {
			t.Errorf("%s repeated again: code %d, %q, %s; want %q", r.name, code, again, stderr, first)
		}
		seqs = append(seqs, strings.Fields(first)...)
	}
	slices.Sort(seqs)
	if !slices.Equal(seqs, []string{"3", "4", "5"}) {
		t.Errorf("the messages have the seqs %v, want 3 to 5", seqs)
	}
}

// TestMembersAreNotPassedOver: whoever is named is a member afterwards, or it is said that
// he is not; the message goes out all the same, and nobody's role changes.
func TestMembersAreNotPassedOver(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	annToken := runWith(t, nil, cli.ExitOK, "", "token", "ann", "--auth-secret-file", c.SecretFile())
	steps := []struct {
		user   string
		args   []string
		code   int
		stdout string
		stderr string
	}{
		{user: "ann", args: []string{"send", "room", "1", "--create"}, stdout: "2\n"},
		{user: "ann", args: []string{"send", "room", "2", "--create", "--member", "bob"}, stdout: "4\n", stderr: "no user named bob"}, // 3 adds him
		{user: "ann", args: []string{"send", "room", "3", "--create", "--member", "bob,ann"}, stdout: "5\n", stderr: "no user named bob"},
		{user: "bob", args: []string{"send", "room", "4", "--create", "--member", "ann"}, stdout: "6\n"},
		{user: "bob", args: []string{"send", "room", "5", "--create", "--member", "cas"}, code: cli.ExitFailure, stderr: "cas not added"},
		{user: "ann", args: []string{"send", "room", "6", "--member", "cas"}, stdout: "8\n", stderr: "no user named cas"},
		{user: "ann", args: []string{"send", "--to", "bob", "7", "--member", "cas"}, code: cli.ExitFailure, stderr: "cas not added"},
		{user: "eve", args: []string{"send", "room", "8", "--create", "--member", "cas"}, code: cli.ExitFailure, stderr: "ask a member to add you"},
		{user: "ann", args: []string{"send", "room", "x", "--member", "dan,no one"}, code: cli.ExitFailure, stderr: "dan, no one not added"},
		{user: "ann", args: []string{"send", "room", "", "--member", "dan"}, code: cli.ExitFailure, stderr: "empty"},
		{user: "dan", args: []string{"send", "room", "x"}, code: cli.ExitFailure, stderr: "not a member"},
		{user: "eve", args: []string{"send", "none", "--create", "--file", "missing.txt"}, code: cli.ExitFailure, stderr: "does not exist"},
		{user: "ann", args: []string{"send", "room", "x", "--token", annToken, "--user", "bob"}, code: cli.ExitFailure, stderr: "token belongs to"},
		{user: "ann", args: []string{"account", "profile", "--token", annToken, "--user", "bob"}, code: cli.ExitFailure, stderr: "token belongs to"},
		{user: "eve", args: []string{"send", "none", "9"}, code: cli.ExitFailure, stderr: "--create"},
	}
	for _, s := range steps { // in order: each builds on those before
		stdout, stderr, code := talk(t, c, s.user, "", s.args...)
		if code != s.code || stdout != s.stdout || !strings.Contains(stderr, s.stderr) || (stderr == "") != (s.stderr == "") {
			t.Errorf("%s: %q: code %d, %q, %q; want %d, %q, %q", s.user, s.args, code, stdout, stderr, s.code, s.stdout, s.stderr)
		}
	}
	// An owner whom another one adds again stays an owner.
	talk(t, c, "ann", "/add ann bob\n/add\n/quit\n", "chat", "room")
	if stdout, _, _ := talk(t, c, "ann", "", "tail", "room", "-n", "1"); !strings.Contains(stdout, "ann: 6") {
		t.Errorf("after /add of members the newest entry is %q", stdout)
	}
}

// TestWrongClockOfTheMachine: whoever has a wrong clock writes and reads on, also on a new
// connection, for which a token is made.
func TestWrongClockOfTheMachine(t *testing.T) {
	if missing := fault.Need(fault.Clocks); missing != "" || !clock.Supported {
		t.Skip("SKIPPED: needs linux on amd64 and ", missing)
	}
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	talk(t, c, "ann", "", "send", "room", "first", "--create")
	for _, by := range []time.Duration{-8 * 24 * time.Hour, 48 * time.Hour} {
		t.Run(fmt.Sprint("off by ", by), func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), clustertest.Binary(t), "send", "room", "--user", "ann", "--timeout", clustertest.Patience.String(),
				"--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())
			in, err := cmd.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			out, err := cmd.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			var errs bytes.Buffer
			cmd.Stderr = &errs
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			acks := bufio.NewScanner(out)
			say := func(text string) {
				if _, err := io.WriteString(in, text+"\n"); err != nil || !acks.Scan() {
					t.Errorf("%q got no seq: %v, %v", text, err, acks.Err())
				}
			}
			say("with the right clock")
			if err := clock.Jump(cmd.Process.Pid, by); err != nil {
				t.Fatal(err)
			}
			say("with a wrong one")
			c.Nodes[0].Stop(t)
			c.Nodes[0].Start(t)
			say("on a new connection")
			_ = in.Close()
			if err := cmd.Wait(); err != nil {
				t.Errorf("send ended with %v: %s", err, errs.String())
			}
		})
	}
}
