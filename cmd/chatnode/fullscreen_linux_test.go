//go:build e2e

package main

import (
	"bytes"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// display keeps what a program writes to a terminal.
type display struct {
	mu   sync.Mutex
	text bytes.Buffer
	more chan struct{}
}

func (d *display) follow(f *os.File) {
	b := make([]byte, 4096)
	for {
		n, err := f.Read(b)
		if err != nil {
			return
		}
		d.mu.Lock()
		d.text.Write(b[:n])
		d.mu.Unlock()
		select {
		case d.more <- struct{}{}:
		default:
		}
	}
}

// await returns when a text was written, and forgets what was there up to it.
func (d *display) await(t *testing.T, want string) {
	t.Helper()
	late := time.After(clustertest.Patience)
	for {
		d.mu.Lock()
		_, after, found := strings.Cut(d.text.String(), want)
		if found {
			d.text.Reset()
			d.text.WriteString(after)
		}
		all := d.text.String()
		d.mu.Unlock()
		if found {
			return
		}
		select {
		case <-d.more:
		case <-late:
			t.Fatalf("no %q on the screen:\n%q", want, all)
		}
	}
}

// TestScreen: a user finds a conversation with something unread, answers in it, and writes
// to somebody for the first time.
func TestScreen(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 2})
	for _, args := range [][]string{
		{"send", "--create", "--member", "ann", "tea-round", "who wants tea?"},
		{"send", "--to", "ann", "good morning"},
	} {
		if _, stderr, code := talk(t, c, "bob", "", args...); code != cli.ExitOK {
			t.Fatal(stderr)
		}
	}
	person, process := terminal(t)
	defer process.Close()
	if err := unix.IoctlSetWinsize(int(process.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 100}); err != nil {
		t.Fatal(err)
	}
	d := &display{more: make(chan struct{}, 1)}
	go d.follow(person)
	a := &cli.App{
		Stdin: process, Stdout: process, Stderr: process,
		Environ: []string{"TERM=xterm-256color", "CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + c.SecretFile(), "CHATNODE_USER=ann"},
	}
	ended := make(chan int, 1)
	go func() { ended <- run(t.Context(), a, []string{"chat"}) }()
	keys := func(s string) {
		if _, err := person.WriteString(s); err != nil {
			t.Fatal(err)
		}
	}
	d.await(t, "tea-round")
	keys("tea\r")
	d.await(t, "who wants tea?")
	keys("I do, @bob\r")
	d.await(t, "I do")
	keys("\x1b[Z") // Shift+Tab does nothing
	keys("\t")
	d.await(t, "Type to search")
	keys("cas\r")
	d.await(t, "Say hello to cas")
	keys("\x1b[200~hello\tcas\r\nbye\x1b[201~\r") // pasted
	d.await(t, "hello")
	keys("\t") // and back to where he was
	d.await(t, "Type to search")
	keys("tea\r")
	d.await(t, "who wants tea?")
	if _, stderr, code := talk(t, c, "bob", "", "send", "tea-round", "coming"); code != cli.ExitOK {
		t.Fatal(stderr)
	}
	d.await(t, "coming")
	keys("/quit\r")
	select {
	case code := <-ended:
		if code != cli.ExitOK {
			t.Errorf("it ended with %d", code)
		}
	case <-time.After(clustertest.Patience):
		t.Fatal("it does not end")
	}
	for user, want := range map[string]string{"bob": "ann: I do", "cas": "ann: hello\tcas\n                | bye"} {
		conv := map[string]string{"bob": "tea-round", "cas": "d~ann~cas"}[user]
		if out, _, _ := talk(t, c, user, "", "tail", conv); !strings.Contains(out, want) {
			t.Errorf("%s sees %q, want %q", user, out, want)
		}
	}
	if out, _, _ := talk(t, c, "bob", "/mentions\n", "chat", "tea-round", "-n", "0"); strings.Contains(out, "no messages mention you") {
		t.Errorf("bob was not mentioned: %q", out)
	}
	if out, _, _ := talk(t, c, "ann", "", "chat"); !strings.Contains(out, "tea-round") {
		t.Errorf("conversations: %q", out)
	}
}

// Ann has two unread messages, and answers in line mode. That reads them only if both were printed.
func TestLineModeReadsWhatItHasPrinted(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	if _, stderr, code := talk(t, c, "bob", "first\nsecond\n", "send", "--to", "ann"); code != cli.ExitOK {
		t.Fatal(stderr)
	}
	for _, tt := range []struct{ lines, want string }{{"1", `"total_unread":2`}, {"20", `"total_unread":0`}} {
		person, process := terminal(t)
		d := &display{more: make(chan struct{}, 1)}
		go d.follow(person)
		a := &cli.App{
			Stdin: process, Stdout: process, Stderr: process,
			Environ: []string{"CHATNODE_ADDR=" + c.Nodes[0].URL(), "CHATNODE_AUTH_SECRET_FILE=" + c.SecretFile(), "CHATNODE_USER=ann"},
		}
		ended := make(chan int, 1)
		go func() { ended <- run(t.Context(), a, []string{"chat", "--to", "bob", "-n", tt.lines}) }()
		d.await(t, "second")
		if _, err := person.WriteString("an answer\n/quit\n"); err != nil {
			t.Fatal(err)
		}
		<-ended
		_ = process.Close()
		if list, err := c.Get(c.Nodes[0].URL()+"/v1/feed", c.Token(t, "ann")); err != nil || !strings.Contains(string(list), tt.want) {
			t.Errorf("with --lines %s, the list is %s (%v), want %s", tt.lines, list, err, tt.want)
		}
	}
}
