//go:build e2e

package web

import (
	"bytes"
	_ "embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/private.js
var privateJS string

// canary is in all that people write in private conversations; control is in what they write elsewhere.
const canary, control = "oolong", "rooibos"

func privateArgs() []string { return []string{"--auth-registration", "open", "--private-allow", "yes"} }

// device is a browser of any engine, in which functions of testdata/private.js run.
type device struct {
	t    *testing.T
	call func(function string, args ...any) any
	load func(url string)
	shot func(name string)
}

func (d device) do(function string, args ...any) string {
	d.t.Helper()
	return fmt.Sprint(d.call(function, args...))
}

// inChromium loads a page. Its screenshots are taken wide and narrow, light and dark; with CHATNODE_SLOW axe looks at the same.
func inChromium(p *person, url string) device {
	p.t.Helper()
	d := device{t: p.t, call: func(function string, args ...any) any {
		p.t.Helper()
		return call[any](p, function, args...)
	}}
	d.load = func(url string) {
		p.follow(url)
		equip(p)
		run[any](p, privateJS+";0")
	}
	d.shot = func(name string) {
		p.t.Helper()
		if words := d.do("nonstandardTerms"); words != "" {
			p.t.Errorf("%s: the page says %q", name, words)
		}
		if os.Getenv("CHATNODE_SLOW") != "" {
			accessible(p)
		}
		if os.Getenv("CHATNODE_TEST_SHOTS") == "" {
			return
		}
		for i, w := range []window{laptop(), {width: 1280, height: 800, dark: true}, phone(), {width: 360, height: 740, dark: true}} {
			p.resize(w)
			p.shot(fmt.Sprint("private ", name, " ", i))
		}
		p.resize(p.window)
	}
	d.load(url)
	return d
}

func newDevice(t *testing.T, url string) device {
	t.Helper()
	return inChromium(open(chromium(t), t, "about:blank", laptop()), url)
}

// registered makes an account, and waits until it can be written to privately.
func (d device) registered(user string) device {
	d.t.Helper()
	d.do("register", user)
	d.do("prepared")
	return d
}

// letsIn has the code that a new device shows typed on this one.
func (d device) letsIn(guest device) {
	d.t.Helper()
	guest.do("askToBeLetIn")
	d.do("openLetIn")
	d.do("typeCode", strings.ToLower(guest.do("codeShown")))
	d.do("says", ".readers .note", "can now read")
	guest.do("says", ".readers .set", "Link a device")
}

// keptQuiet checks that the page has told the service none of these texts since it was loaded. None may turn up in random bytes.
func (d device) keptQuiet(texts ...string) {
	d.t.Helper()
	for _, text := range texts {
		if told := d.do("told", text); told != "" {
			d.t.Errorf("the page has sent %q: %s", text, told)
		}
	}
}

// filesWith lists the files and logs of the nodes that have a text.
func filesWith(t *testing.T, c *clustertest.Cluster, text string) (found []string) {
	t.Helper()
	for _, n := range c.Nodes {
		if strings.Contains(n.Log(), text) {
			found = append(found, "the log of "+n.ID)
		}
		// A running node may delete a file meanwhile.
		_ = filepath.WalkDir(n.Dir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				if b, _ := os.ReadFile(path); bytes.Contains(b, []byte(text)) {
					found = append(found, path)
				}
			}
			return nil
		})
	}
	return found
}

func nodesHaveNoCanary(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	if found := filesWith(t, c, canary); len(found) > 0 {
		t.Errorf("what was written privately is in %q", found)
	}
	if len(filesWith(t, c, control)) == 0 {
		t.Error("what was written openly is in no file, so the search proves nothing")
	}
}

// TestPrivate: two people use a private group in all the ways that would tell the service something in an open one, and one of
// them lets in a second browser.
func TestPrivate(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()})
	url := c.Nodes[0].URL()
	ann, bob := newDevice(t, url).registered("ann"), newDevice(t, url).registered("bob")
	ann.do("planPrivate", "Tea at four", "bob")
	ann.do("says", ".privately", "not independently audited")
	ann.shot("new")
	ann.do("confirm", "Create group")
	ann.do("write", "Which oolong, @bob? Ask @oolongs or https://oolong.example/list")
	bob.do("showPrivate", "Tea at four")
	bob.do("write", "A milky oolng", "oolong, or not")
	ann.do("menu", "A milky")
	ann.do("press", ".menu button", "🎉")
	bob.do("says", ".reactions", "🎉 1")
	bob.do("choose", "A milky", "Edit")
	bob.do("write", "A milky oolong")
	bob.do("choose", "or not", "Delete for everyone")
	bob.do("confirm", "Delete")
	ann.do("says", ".msg.gone", "Message deleted")
	ann.do("choose", "A milky oolong", "Reply")
	ann.do("paste", []string{"oolong.png"})
	ann.do("write", "This oolong")
	bob.do("seesPictures", "This oolong", 1)
	bob.do("says", ".quote", "A milky oolong")
	ann.shot("open")

	bob.do("press", `.talk [aria-label="Search"]`, "")
	bob.do("fill", ".find input", "milky ool")
	bob.do("says", ".find", "1 message")
	bob.do("press", ".chips button", "Tea at four")
	bob.do("says", ".main-page .hits", "Tea at four")
	bob.shot("search")
	bob.do("fill", ".find input", "has:oolong")
	bob.do("says", ".find [role=status]", "has:link, has:file")
	bob.do("fill", ".find input", `milky oolongs in:"Tea at four" -has:link`)
	bob.do("says", ".find", "1 message")
	ann.do("write", "Unread oolong, @bob")
	bob.do("press", mentionsLink, "")
	bob.do("says", ".inbox .fresh", "Unread oolong")
	bob.do("says", ".inbox .kind", "🎉 1")
	bob.do("press", unreadLink, "")
	bob.do("says", ".unread-groups .msg", "Unread oolong")
	bob.do("menu", "Unread oolong")
	bob.do("press", `.menu [aria-label="More emoji"]`, "")
	bob.do("press", `.signs [title=":tea:"]`, "")
	bob.keptQuiet("/v1/emoji?page") // the picker has offered no custom emoji
	bob.do("fill", ".list .seek input", "unread")
	bob.do("press", ".scope-note button", "Search encrypted chats")
	bob.do("says", ".main-page .hits", "Unread oolong")

	// Drafts are uploaded in the order in which they were left, so the open one shows that the private one had its turn.
	ann.do("type", ".composer textarea", "an oolong draft")
	ann.do("goTo", "/c/d~ann~bob")
	ann.do("write", "Any "+control+"?")
	ann.do("type", ".composer textarea", "a "+control+" draft")
	ann.do("tells", control+" draft")
	ann.keptQuiet(canary, "🎉", "PNG\r\n")
	bob.keptQuiet(canary, "milky ")

	second := newDevice(t, url)
	second.do("signIn", "ann")
	second.do("says", ".conv", "Encrypted message")
	second.do("showPrivate", "Tea at four")
	second.do("says", ".locked", "Verify this device")
	second.shot("locked")
	ann.letsIn(second)
	ann.shot("devices")
	second.do("showPrivate", "Tea at four")
	second.do("reads", "Which oolong", "A milky oolong", "This oolong")
	second.do("says", ".reactions", "🎉 1")
	nodesHaveNoCanary(t, c)
}
