//go:build e2e

package web

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func slow(t *testing.T) {
	t.Helper()
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: it takes several browsers; CHATNODE_SLOW=1 runs it")
	}
}

// circle is ann and bob in a private group, in which she has written.
type circle struct {
	t        *testing.T
	url      string
	ann, bob device
}

// TestPrivatePanels goes through all that the page asks and tells about private conversations.
func TestPrivatePanels(t *testing.T) {
	slow(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()})
	url := c.Nodes[0].URL()
	s := circle{t, url, newDevice(t, url).registered("ann"), newDevice(t, url).registered("bob")}
	s.bob.load(url)
	s.bob.do("says", ".list", "No conversations yet")
	s.bob.do("tells", "/v1/settings") // what follows the list is loaded
	s.bob.keptQuiet("/private/")

	s.ann.do("planPrivate", "Tea at four", "bob", "dan")
	s.ann.do("press", "dialog button", "Create group")
	s.ann.do("says", "dialog .note", "dan must sign in once")
	s.ann.do("press", `dialog [aria-label="Remove dan"]`, "")
	s.ann.do("confirm", "Create group")
	s.ann.do("write", "Which oolong?")
	s.bob.do("showPrivate", "Tea at four")
	s.filesAndThreads()
	s.forwards()
	s.directly()
	s.wrongCodes()
	s.startingAnew()
	nodesHaveNoCanary(t, c)
}

func (s circle) filesAndThreads() {
	s.ann.do("drop", ".talk", []string{"oolong.pdf", "oolong.webm"}, 200_000)
	s.ann.do("write", "On oolong")
	s.bob.do("says", "button.paper", "200 kB")
	s.bob.do("pressLabel", "Video", ".log")
	s.bob.do("plays", "video")
	s.bob.do("pressLabel", "Close", ".viewer")
	s.ann.do("paste", []string{"a.jpg", "bb.jpg", "c.png", "dd.png", "eee.png", "tall.png"}) // too many for previews
	s.ann.do("write", "Six oolongs")
	s.bob.do("seesPictures", "Six oolongs", 6)
	s.bob.do("choose", "Which oolong?", "Reply in thread")
	s.bob.do("writeIn", ".side", "An oolong for @ann")
	s.ann.do("says", ".replies", "1 reply")
	s.ann.do("press", ".who", "")
	s.ann.do("says", ".side .calm", "encryption can't be turned off")
	s.ann.shot("details")
	s.ann.do("press", ".side .rowb", "Media and files")
	s.ann.do("seesImage", ".squares img")
	s.ann.keptQuiet(canary, "%PDF-1.7", "\x10JFIF")
}

func (s circle) forwards() {
	s.ann.do("showPrivate", "Tea at four")
	s.ann.do("paste", []string{"cup.png"})
	s.ann.do("write", "Tell all: "+control)
	s.ann.do("seesPictures", control, 1)
	s.ann.do("choose", control, "Forward")
	s.ann.do("press", ".picks label", "Saved messages")
	s.ann.do("says", "dialog .note", "The server will be able to read it")
	s.ann.shot("forward")
	s.ann.keptQuiet(control)
	s.ann.do("confirm", "Send anyway")
	s.ann.do("press", ".told a", "Open")
	s.ann.do("says", ".who", "Saved messages")
	s.ann.do("seesPictures", control, 1)
}

func (s circle) directly() {
	s.ann.do("planPrivate", "", "bob")
	s.ann.do("confirm", "Start encrypted chat")
	s.ann.do("write", "Between us: oolong")
	s.bob.do("showPrivate", "Between us")
	s.bob.do("reads", "Between us")
	s.ann.do("press", ".who", "")
	s.ann.do("press", ".personal summary", "bob")
	s.bob.do("goTo", "/#settings/devices")
	s.bob.do("press", ".personal summary", "Safety number")
	if his, hers := s.bob.do("says", ".personal .spelled", ""), s.ann.do("says", ".personal .spelled", ""); his != hers {
		s.t.Errorf("bob's code is %q, and ann sees %q", his, hers)
	}
	s.ann.shot("direct")
}

func (s circle) wrongCodes() {
	s.ann.do("showPrivate", "Tea at four")
	s.ann.do("press", ".tips button", "Show recovery code")
	code := s.ann.do("recoveryCode")
	s.ann.shot("recovery code")
	s.ann.do("confirm", "I have saved it")
	s.ann.do("gone", ".talk .tips")

	second := newDevice(s.t, s.url)
	second.do("signIn", "ann")
	second.do("showPrivate", "Tea at four")
	second.do("press", ".locked button", "Verify with another device")
	second.shot("square")
	s.ann.do("openLetIn")
	shown := second.do("codeShown")
	second.shot("code")
	s.ann.do("fill", "#code", "000")
	s.ann.shot("let in")
	s.ann.do("typeCode", map[bool]string{true: "111 111", false: "000 000"}[shown == "000 000"])
	s.ann.do("says", "dialog .note", "Incorrect code")
	s.ann.do("confirm", "Cancel")
	second.do("says", ".locked .note", "was not linked")
	second.do("press", ".locked button", "Back")
	second.do("recover", code[:10])
	second.do("says", ".field.wrong", "Check the code for typos")
	second.shot("recovery")
	second.do("press", ".locked button", "Back")
	second.do("recover", " "+strings.ToLower(strings.ReplaceAll(code, "-", " "))+" ")
	second.do("reads", "Which oolong?")

	s.ann.do("showPrivate", "Tea at four")
	s.ann.do("says", ".list .tip", "was linked with your recovery code")
	s.ann.shot("news")
	s.ann.do("press", ".list .tip button", "That was not me")
	s.ann.do("confirm", "Remove devices")
	second.do("says", ".locked", "This device was removed")
}

// startingAnew: bob signs out of his only device, and has no code.
func (s circle) startingAnew() {
	s.bob.do("press", ".rowb", "Sign out")
	s.bob.do("says", "dialog .note", "You have no recovery code")
	s.bob.shot("sign out")
	s.bob.do("confirm", "Sign out")
	s.bob.do("signIn", "bob")
	s.bob.do("showPrivate", "Tea at four")
	s.bob.do("press", ".locked button", "Can't verify?")
	s.bob.shot("anew")
	s.bob.do("confirm", "Reset encryption keys")
	s.bob.do("says", ".tips", "once another member approves you")
	s.bob.do("says", ".unreadable", "can't be decrypted")
	s.bob.shot("outside")
	s.ann.do("says", ".talk .tips", "reset their encryption keys")
	s.ann.shot("question")
	s.ann.do("press", ".tips button", "Approve")
	s.ann.shot("really")
	s.ann.do("confirm", "Yes, approve")
	s.bob.do("reads", "Which oolong?")
	s.bob.do("write", "Back for oolong")
	s.ann.do("reads", "Back for oolong")
}

// TestPrivateNotice: the service worker shows the text of a push in which the node has none.
func TestPrivateNotice(t *testing.T) {
	slow(t)
	s := newSubscriber(t, "--private-allow", "yes")
	run[any](s.person, filesJS+privateJS+";0")
	call[bool](s.person, "prepared")
	call[bool](s.person, "press", "label.rowb", "Push notifications")
	s.holds(switchIsOn)
	plainWorker := s.worker("/sw.js")
	s.visit(s.n.URL() + "/console")

	cy := newDevice(t, s.n.URL()).registered("cy")
	cy.do("planPrivate", "Tea at four", "ann")
	cy.do("confirm", "Create group")
	cy.do("write", "Any oolong?")
	notice := s.service.Await(t, "of the message", func(d pushtest.Delivery) bool { return strings.HasPrefix(string(d.Notice.Conv), "d~~") })
	if strings.Contains(string(notice.Payload), canary) {
		t.Errorf("the notice has the text: %s", notice.Payload)
	}
	push := fmt.Sprintf(`fire(new PushEvent("push", { data: %q }))`, notice.Payload)
	plainWorker(push)
	s.sees("Tea at four: cy: New message")

	inChromium(s.person, s.n.URL()).do("worker", "?private")
	s.visit(s.n.URL() + "/console")
	decryptingWorker := s.worker("/sw.js?private")
	decryptingWorker(push)
	s.sees("Tea at four: cy: Any oolong?")

	s.switchLanguage(s.n.URL()+"/", "zh")
	s.cachesCatalogs("zh.json") // so the page has stored the language for the worker
	s.visit(s.n.URL() + "/console")
	decryptingWorker(push)
	s.sees("Tea at four: cy：Any oolong?")
}

// TestPrivateSignOut: who signs out of their only browser is told what they would lose, and each of two ways keeps it.
func TestPrivateSignOut(t *testing.T) {
	slow(t)
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()}).Nodes[0].URL()
	ann, bob := newDevice(t, url), newDevice(t, url).registered("bob")
	ann.do("failStorage", 2)
	ann.registered("ann")
	ann.load(url + "/#settings")
	ann.do("press", ".rowb", "Sign out")
	ann.do("says", "dialog .note", "you will have to reset them")
	ann.do("press", "dialog label", "Keep this device linked")
	ann.shot("sign out unused")
	ann.do("confirm", "Sign out")

	bob.do("planPrivate", "", "ann")
	bob.do("confirm", "Start encrypted chat")
	bob.do("write", "Any oolong?")
	ann.do("signIn", "ann")
	ann.do("showPrivate", "Any oolong?")
	ann.do("says", `[data-history="verified"]`, "")
	ann.do("press", ".who", "")
	ann.do("press", ".side .rowb", "Verify history")
	ann.do("says", ".side .note", "Verified on this device")
	ann.shot("history")

	ann.do("goTo", "/#settings")
	ann.do("press", ".rowb", "Sign out")
	ann.do("says", "dialog .note", "Only this device can read")
	ann.shot("sign out only")
	ann.do("press", "dialog button", "Create recovery code")
	code := ann.do("recoveryCode")
	ann.do("press", "dialog dialog button", "I have saved it")
	ann.do("gone", "dialog dialog")
	ann.do("gone", "dialog .note")
	ann.do("confirm", "Sign out")
	ann.do("signIn", "ann")
	ann.do("showPrivate", "Encrypted message")
	ann.do("recover", code)
	ann.do("reads", "Any oolong?")
}

// TestPrivateUnderAnotherName: a page does not go on as bob when the service takes ann for him: in a welcome, a renewal or a sign-in.
func TestPrivateUnderAnotherName(t *testing.T) {
	slow(t)
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()}).Nodes[0].URL()
	ann, bob := newDevice(t, url).registered("ann"), newDevice(t, url).registered("bob")
	bob.load(url + "/healthz")
	his, _ := bob.call("signedIn").(map[string]any)
	reloadWith := func(changes map[string]any) {
		ann.load(url + "/healthz")
		ann.do("signedIn", changes)
		ann.load(url + "/c/d~~ann~bob")
	}
	reloadWith(map[string]any{"token": his["token"]})
	ann.do("says", ".now", "signed in as a different user")
	ann.shot("another name")

	reloadWith(map[string]any{"refresh_token": his["refresh_token"], "expires_ms": 0})
	ann.do("says", "h1", "Sign in")

	ann.do("signInsAreOf", "bob")
	ann.do("fill", "#user", "Ann")
	ann.do("fill", "#password", "correct horse")
	ann.do("press", "form .btn.main", "")
	ann.do("says", "form", "signed you in to a different account")
	ann.load(url)
	ann.do("signIn", "Ann")
	ann.do("goTo", "/#settings/devices")
	ann.do("says", ".readers .set", "Link a device")
}
