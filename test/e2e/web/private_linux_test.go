//go:build e2e

package web

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// inEngine loads a page in a browser that WebDriver controls.
func inEngine(v visitor, url string) device {
	v.t.Helper()
	d := device{t: v.t, shot: v.shot}
	d.call = func(function string, args ...any) any {
		v.t.Helper()
		list, _ := json.Marshal(append([]any{}, args...))
		return evaluate[any](v, fmt.Sprintf("return person.%s(...%s)", function, list))
	}
	d.load = func(url string) {
		v.visit("about:blank")
		v.visit(url)
		evaluate[any](v, "const globalThis = window;"+filesJS+privateJS)
	}
	drive[any](v, setWindowRect, object{"width": 1000, "height": 700})
	d.load(url)
	return d
}

// shell is the terminal of a user, on a machine of its own.
type shell struct {
	t          *testing.T
	c          *clustertest.Cluster
	user, home string
}

func (s shell) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), clustertest.Binary(s.t), append(args, "--timeout", clustertest.Patience.String())...)
	cmd.Env = []string{"HOME=" + s.home, "CHATNODE_ADDR=" + s.c.Nodes[0].URL(), "CHATNODE_TOKEN=" + s.c.Token(s.t, s.user)}
	return cmd
}

func (s shell) run(args ...string) string {
	s.t.Helper()
	out, err := s.command(args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: chatnode %v: %v\n%s", s.user, args, err, out)
	}
	return string(out)
}

// talk runs a command beside something that reads what it prints, or types into it.
func (s shell) talk(beside func(screen *bufio.Reader, keyboard io.Writer), args ...string) {
	s.t.Helper()
	var stderr bytes.Buffer
	cmd := s.command(args...)
	cmd.Stderr = &stderr
	keyboard, _ := cmd.StdinPipe() // these fail only after Start
	screen, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	beside(bufio.NewReader(screen), keyboard)
	if err := cmd.Wait(); err != nil {
		s.t.Fatalf("%s: chatnode %v: %v\n%s", s.user, args, err, &stderr)
	}
}

func (s shell) joins(host device) {
	s.t.Helper()
	s.talk(func(screen *bufio.Reader, _ io.Writer) {
		host.do("openLetIn")
		line, _ := screen.ReadString('\n')
		host.do("typeCode", strings.TrimSpace(strings.TrimPrefix(line, "Enter this code on your other device:")))
		host.do("says", ".readers .note", "can now read")
	}, "account", "device", "join")
}

func (s shell) letsIn(guest device) {
	s.t.Helper()
	guest.do("askToBeLetIn")
	s.talk(func(_ *bufio.Reader, keyboard io.Writer) { fmt.Fprintln(keyboard, guest.do("codeShown")) }, "account", "device", "approve")
	guest.do("says", ".readers .set", "Link a device")
}

// party is all devices that read a private group, and all that they have written.
type party struct {
	t        *testing.T
	conv     string
	browsers []device
	shells   []shell
	written  []any
}

// round has every device write, and then read everything.
func (p *party) round(when string) {
	p.t.Helper()
	next := func() string {
		p.written = append(p.written, fmt.Sprintf("%s %d, %s", canary, len(p.written), when))
		return p.written[len(p.written)-1].(string)
	}
	for _, d := range p.browsers {
		d.do("goTo", "/c/"+p.conv)
		d.do("write", next())
	}
	for _, s := range p.shells {
		s.run("send", p.conv, next())
	}
	for _, d := range p.browsers {
		d.do("reads", p.written...)
	}
	for _, s := range p.shells {
		out := s.run("tail", p.conv, "--from", "1")
		for _, text := range p.written {
			if !strings.Contains(out, text.(string)) {
				p.t.Fatalf("the terminal of %s does not read %q:\n%s", s.user, text, out)
			}
		}
	}
	p.t.Logf("%s: %d devices have read %d messages", when, len(p.browsers)+len(p.shells), len(p.written))
}

// TestPrivateEverywhere: two people with a terminal, a Chromium and a Firefox each read all messages, whatever happens meanwhile.
func TestPrivateEverywhere(t *testing.T) {
	slow(t)
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: privateArgs()})
	url := c.Nodes[0].URL()
	on := func(user string) shell { return shell{t, c, user, t.TempDir()} }
	inFirefox := func(user string) device {
		d := inEngine(visitor{t, firefox(t)}, url)
		d.do("signIn", user)
		return d
	}
	ann, bob := newDevice(t, url).registered("ann"), newDevice(t, url).registered("bob")
	annShell, bobShell, cy := on("ann"), on("bob"), on("cy")
	annShell.joins(ann)
	ann.do("goTo", "/")
	ann.do("planPrivate", "Tea at four", "bob")
	ann.do("confirm", "Create group")
	p := &party{t: t, conv: ann.do("shownID"), browsers: []device{ann, bob}, shells: []shell{annShell}}
	p.round("at first")

	annFox, bobFox := inFirefox("ann"), inFirefox("bob")
	annShell.letsIn(annFox)
	bob.letsIn(bobFox)
	bobShell.joins(bobFox)
	cy.run("account", "device")
	ann.do("addMember", "cy")
	p.browsers, p.shells = []device{ann, annFox, bob, bobFox}, []shell{annShell, bobShell, cy}
	p.round("with more devices and a member")
	annFox.shot("private")

	c.Nodes[1].Kill(t)
	ann.do("removeMember", "cy")
	annFox.do("removeDevice", "Chrome")
	p.browsers, p.shells = p.browsers[1:], p.shells[:2]
	p.round("without a node, a member and a device")
	ann.do("says", ".locked", "This device was removed")
	if out := cy.run("tail", p.conv, "--from", "1"); strings.Contains(out, "without a node") {
		t.Errorf("a former member reads on:\n%s", out)
	}
	c.Nodes[1].Start(t)
	c.WaitHealthy(t)

	code := strings.Fields(bobShell.run("account", "device", "recovery"))
	bob.load(url + "/healthz")
	bob.do("loseStorage")
	bob.load(url + "/c/" + p.conv)
	bob.do("signIn", "bob")
	bob.do("recover", code[len(code)-1])
	annFox.letsIn(ann)
	p.browsers = append(p.browsers, ann)
	for i, group := range []string{"1", "2"} { // it may be in the first one already
		out, errs, exit := clustertest.Run(t, "groups", "move", p.conv, group, "--wait", "--addr", url, "--token", c.AdminToken(t))
		t.Log(strings.TrimSpace(out + errs))
		if exit != 0 && i > 0 {
			t.Fatal("the conversation did not move")
		}
	}
	p.round("after lost storage and a move")
	annShell.run("send", "open", control, "--create")
	nodesHaveNoCanary(t, c)
}

// TestPrivateInWebKit: Safari's engine makes keys, keeps them over a reload, and reads and is read.
func TestPrivateInWebKit(t *testing.T) {
	slow(t)
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()}).Nodes[0].URL()
	ann, bob := inEngine(visitor{t, webKit(t)}, url).registered("ann"), newDevice(t, url).registered("bob")
	ann.do("planPrivate", "Tea at four", "bob")
	ann.do("confirm", "Create group")
	ann.do("paste", []string{"cup.png"})
	ann.do("write", "Any oolong?")
	bob.do("showPrivate", "Tea at four")
	bob.do("seesPictures", "Any oolong?", 1)
	ann.load(url + "/healthz")
	bob.do("write", "A milky oolong")
	ann.load(url)
	ann.do("showPrivate", "Tea at four")
	ann.do("reads", "A milky oolong")
	ann.do("seesPictures", "Any oolong?", 1)
	ann.shot("private")
}
