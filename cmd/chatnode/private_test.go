//go:build e2e

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// machine is a terminal of a user, with a directory of its own.
type machine struct {
	*testing.T
	c    *clustertest.Cluster
	user string
	dir  string
}

func (m *machine) start(stdin io.Reader, stdout io.Writer, args ...string) (stderr string, code int) {
	var errs bytes.Buffer
	a := &cli.App{Stdin: stdin, Stdout: stdout, Stderr: &errs, Environ: []string{
		"CHATNODE_ADDR=" + m.c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + m.c.SecretFile(), "CHATNODE_USER=" + m.user, "XDG_CONFIG_HOME=" + m.dir,
	}}
	code = run(m.Context(), a, append(args, "--timeout", clustertest.Patience.String()))
	return errs.String(), code
}

// run wants an exit code, and words in what the command wrote. It gives the standard output.
func (m *machine) run(code int, words, stdin string, args ...string) string {
	m.Helper()
	var out bytes.Buffer
	stderr, got := m.start(strings.NewReader(stdin), &out, args...)
	if all := out.String() + stderr; got != code || !strings.Contains(all, words) {
		m.Fatalf("%s: chatnode %s exited with status %d, want %d and %q:\n%s", m.user, strings.Join(args, " "), got, code, words, all)
	}
	return out.String()
}

func (m *machine) ok(words string, args ...string) string {
	m.Helper()
	return m.run(cli.ExitOK, words, "", args...)
}

// letIn types what another machine shows, after a change. It gives the exit codes of both.
func (m *machine) letIn(guest *machine, change func(string) string) (host, joined int) {
	screen, shows := io.Pipe()
	keyboard, types := io.Pipe()
	var wg sync.WaitGroup
	wg.Go(func() {
		_, joined = guest.start(strings.NewReader(""), shows, "account", "device", "join")
		shows.Close()
	})
	wg.Go(func() {
		defer types.Close()
		for lines := bufio.NewScanner(screen); lines.Scan(); {
			if code, ok := strings.CutPrefix(lines.Text(), "Enter this code on your other device: "); ok {
				fmt.Fprintln(types, change(code))
			}
		}
	})
	_, host = m.start(keyboard, io.Discard, "account", "device", "approve")
	keyboard.Close()
	wg.Wait()
	return host, joined
}

// TestPrivateConversations follows two people through their devices, on real nodes of which one is killed meanwhile. What
// they wrote in private must be nowhere on the nodes, and what they wrote in the open must be found there.
func TestPrivateConversations(t *testing.T) {
	t.Parallel()
	const canary, control = "Qz7canaryXw9", "Jk4controlVb2"
	notices := pushtest.New(t)
	c := clustertest.New(t, clustertest.Config{Groups: 2, Args: []string{"--private-allow", "yes", "--push-allow", "127.0.0.1", "--log-level", "debug"}})
	for range 3 {
		n := c.Add(t)
		n.Setenv("SSL_CERT_FILE", notices.CertFile(t))
		n.Start(t)
	}
	c.WaitHealthy(t)
	on := func(user string) *machine { return &machine{t, c, user, t.TempDir()} }
	ann, bob, cas := on("ann"), on("bob"), on("cas")
	ann.run(cli.ExitFailure, "bob cannot join", "", "conversation", "create", "plans", "--encrypted", "--member", "bob")
	bob.ok("(this device)", "account", "device")
	cas.ok("(this device)", "account", "device", "list")
	ann.ok("has not been independently audited", "conversation", "create", "plans", "--encrypted", "--member", "bob,cas")
	ann.run(cli.ExitFailure, "add --encrypted", "", "chat", "plans")
	ann.run(cli.ExitFailure, "add --encrypted", "", "send", "plans", canary)

	watchNotices(t, c, notices, "cas")
	file := filepath.Join(t.TempDir(), canary+".txt")
	if err := os.WriteFile(file, []byte(canary), 0o600); err != nil {
		t.Fatal(err)
	}
	ann.ok("3", "send", "--encrypted", "plans", "one "+canary+" https://example.org/"+canary)
	ann.ok("", "send", "open", control, "--create", "--member", "cas")
	notices.Await(t, "a sealed notice", func(d pushtest.Delivery) bool { return d.Notice.Sealed != nil && d.Notice.Text == "" })
	notices.Await(t, "an open notice", func(d pushtest.Delivery) bool { return d.Notice.Text == control })
	ann.ok("", "send", "d~~plans", "--file", file)
	ann.ok("", "send", "--encrypted", "--to", "bob", "direct "+canary)
	bob.run(cli.ExitOK, "#3", "two\n/edit two "+canary+"\n/react #3 👍\n/search "+canary+"\n/quit\n", "chat", "--encrypted", "plans")
	bob.ok("d~~ann~bob", "chat")
	bob.run(cli.ExitOK, "Members who can read it: ann, bob, cas.", "/encryption\n/quit\n", "chat", "--encrypted", "plans")
	bob.run(cli.ExitOK, "Members who can read it: ann, bob, cas.", "/encryption\n/quit\n", "chat", "--encrypted", "plans")

	c.Nodes[1].Kill(t)
	ann.run(cli.ExitOK, "members: ann, bob\n", "/remove cas\nthree "+canary+"\n/who\n/quit\n", "chat", "--encrypted", "plans")
	if out := cas.ok("ann removed cas", "tail", "--encrypted", "plans"); strings.Contains(out, canary) {
		t.Errorf("a former member still reads messages:\n%s", out)
	}
	report(ann, on("judge"), canary)
	changeDevices(ann, bob, on, canary)

	c.Nodes[1].Start(t)
	c.WaitHealthy(t)
	if got := placesOf(t, c, notices, canary); len(got) > 0 {
		t.Errorf("a private text is in %v", got)
	}
	if got := fmt.Sprint(placesOf(t, c, notices, control)); !strings.Contains(got, "file") || !strings.Contains(got, "notice") {
		t.Errorf("the open text is only in %v, so the search proves nothing", got)
	}
}

// report has ann export the conversation, and show one message to somebody who is no member.
func report(ann, judge *machine, canary string) {
	t, file := ann.T, filepath.Join(ann.TempDir(), "report.jsonl")
	all := ann.ok(`"clear":{"text":"three `+canary, "export", "encrypted", "plans", "-", "--json")
	edited := regexp.MustCompile(`"seq":(\d+),.*"clear":\{"text":"two"`).FindStringSubmatch(all)[1]
	ann.run(cli.ExitFailure, "#2 is not a message", "", "export", "report", "plans", file, "2")
	ann.ok("signed by their authors: 2;", "export", "report", "plans", file, edited)
	if b, err := os.ReadFile(file); err != nil || strings.Count(string(b), canary) != 1 || !strings.Contains(string(b), "two "+canary) {
		t.Errorf("the report should have a message with its edit, and no other: %s, %v", b, err)
	}
	judge.ok("add --compare", "export", "verify", file)
	judge.ok("match the server's: 3; not compared because you have no access: 1", "export", "verify", file, "--compare")
	// The users in this file do not exist on the server, as if its creator had invented them.
	judge.run(cli.ExitFailure, "the history of d~ann", "", "export", "verify", "../../export/testdata/report.jsonl", "--compare")
	ann.ok("match the server's: 4;", "export", "verify", file, "--compare")
}

// changeDevices lets devices of bob in and out, and has him lose them all.
func changeDevices(ann, bob *machine, on func(user string) *machine, canary string) {
	t, laptop := bob.T, on("bob")
	readsAll := func(m *machine) {
		t.Helper()
		out := m.ok("one "+canary, "tail", "--encrypted", "plans", "--from", "1")
		for _, want := range []string{"two " + canary, "three " + canary, "👍", canary + ".txt"} {
			if !strings.Contains(out, want) || strings.Contains(out, "cannot be decrypted") {
				t.Fatalf("%q is missing, or something cannot be read:\n%s", want, out)
			}
		}
	}
	laptop.run(cli.ExitFailure, "chatnode account device join", "", "tail", "--encrypted", "plans")
	if host, joined := bob.letIn(laptop, func(string) string { return "nonsense" }); host != cli.ExitFailure || joined != cli.ExitFailure {
		t.Fatalf("with a wrong code they end with %d and %d", host, joined)
	}
	if host, joined := bob.letIn(laptop, strings.ToLower); host != cli.ExitOK || joined != cli.ExitOK {
		t.Fatalf("with the right code they end with %d and %d", host, joined)
	}
	readsAll(laptop)
	laptop.ok("direct "+canary, "tail", "d~~ann~bob")
	saved := strings.TrimSpace(laptop.ok("", "conversation", "files", "--encrypted", "plans", "--save", t.TempDir()))
	if b, err := os.ReadFile(saved); string(b) != canary {
		t.Errorf("the file is %q, %v", b, err)
	}

	code, phone := laptop.ok("shown only once", "account", "device", "recovery"), on("bob")
	bob.ok("A recovery code can now read", "account", "device")
	phone.run(cli.ExitFailure, "7 groups", "1234", "account", "device", "recover")
	phone.run(cli.ExitOK, "is linked", "\ufeff"+strings.TrimSpace(code)+"\r\n", "account", "device", "recover")
	own := regexp.MustCompile(`(?m)^(\w+) .*this device`).FindStringSubmatch(laptop.ok("", "account", "device"))[1]
	laptop.run(cli.ExitFailure, "not one of your other", "", "account", "device", "remove", own)
	phone.ok("cannot decrypt new messages", "account", "device", "remove", own)
	laptop.run(cli.ExitFailure, "chatnode account device join", "", "send", "--encrypted", "plans", "still here")
	readsAll(phone)
	if theirs, his := ann.ok("", "account", "device", "safety-number", "bob"), phone.ok("", "account", "device", "safety-number"); theirs != his {
		t.Errorf("ann finds %q for bob, and he %q", theirs, his)
	}

	fresh := on("bob")
	fresh.run(cli.ExitFailure, "nothing was changed", "no\n", "account", "device", "reset-keys")
	fresh.run(cli.ExitOK, "only device", "yes\n", "account", "device", "reset-keys")
	fresh.ok("cannot be decrypted on this device", "tail", "--encrypted", "plans")
	fresh.ok(`"unreadable":true`, "tail", "--encrypted", "plans", "--json")
	phone.ok("Your keys were reset from another device", "account", "device")
	ann.run(cli.ExitOK, "reset their keys", "/approve bob\n/quit\n", "chat", "--encrypted", "plans")
	readsAll(fresh)
	fresh.ok("", "send", "--encrypted", "plans", "back "+canary)
	ann.ok("bob: back "+canary, "tail", "--encrypted", "plans", "-n", "1")

	dirs, _ := filepath.Glob(filepath.Join(fresh.dir, "chatnode", "devices", "*"))
	if runtime.GOOS != "windows" {
		if err := os.Chmod(dirs[0], 0o755); err != nil {
			t.Fatal(err)
		}
		fresh.run(cli.ExitFailure, "chmod 700", "", "tail", "--encrypted", "plans")
		fresh.run(cli.ExitFailure, "add --encrypted", "", "send", "plans", canary, "--create")
	}
	fresh.run(cli.ExitOK, "The keys were deleted", "yes\n", "account", "device", "forget")
	fresh.run(cli.ExitFailure, "chatnode account device join", "", "tail", "--encrypted", "plans")
}

// watchNotices has a browser of a user told of messages.
func watchNotices(t *testing.T, c *clustertest.Cluster, s *pushtest.Server, user string) {
	t.Helper()
	const path = "/v1/devices/laptop/push"
	api := &adminclient.Client{Base: c.Nodes[0].URL(), Token: client.StaticToken(c.Token(t, user))}
	var known struct{ Key string }
	clustertest.Until(t, "the key for notices", func() error { return api.Get(t.Context(), path, &known) })
	target := s.Subscribe(t, user, known.Key)
	target.Site = ""
	clustertest.Until(t, "a target", func() error { return api.Do(t.Context(), http.MethodPut, path, target, &struct{}{}) })
}

// placesOf finds a text in the files, logs and metrics of the nodes, and in notices.
func placesOf(t *testing.T, c *clustertest.Cluster, notices *pushtest.Server, text string) (places []string) {
	t.Helper()
	look := func(place string, b []byte) {
		if bytes.Contains(bytes.ToLower(b), bytes.ToLower([]byte(text))) { // an index has small letters
			places = append(places, place)
		}
	}
	for _, n := range c.Nodes {
		metrics, err := c.Get(n.URL()+"/metrics", c.AdminToken(t))
		look("metrics", metrics)
		look("log", []byte(n.Log()))
		err = cmp.Or(err, filepath.WalkDir(n.Dir, func(path string, _ fs.DirEntry, _ error) error {
			b, _ := os.ReadFile(path) // it may be a directory, or gone by now
			look("file "+path, append(b, path...))
			return nil
		}))
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, d := range notices.Journal() {
		look("notice", d.Payload)
	}
	return places
}
