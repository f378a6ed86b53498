//go:build e2e

package web

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// scene is two people at one node: ann on a laptop, bob on a phone that is dark.
type scene struct {
	url      string
	ann, bob *person
}

// shot keeps a picture of the page, where somebody wants to look at them.
func (p *person) shot(name string) {
	p.t.Helper()
	saveShot(p.t, name, func() []byte { return ask(p, page.CaptureScreenshot, page.CaptureScreenshotParams{}).Data })
}

func saveShot(t *testing.T, name string, take func() []byte) {
	t.Helper()
	dir := os.Getenv("CHATNODE_TEST_SHOTS")
	if dir == "" {
		return
	}
	if err := os.WriteFile(filepath.Join(dir, strings.ReplaceAll(name, " ", "-")+".png"), take(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestFeatures: two people use everything that the client can do with a conversation, from its
// beginning to its deletion. Each sees what the other one does. Notifications have TestNoticeOfAMessage.
func TestFeatures(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 2, Args: []string{"--auth-registration", "open"}})
	url := c.Nodes[0].URL()
	dark := phone()
	dark.dark = true
	ann, bob := open(browser, t, url+"/", laptop()), open(browser, t, url+"/", dark)
	call[bool](ann, "register", "ann")
	call[bool](bob, "register", "bob")
	for _, step := range []struct {
		name string
		run  func(scene)
	}{
		{"begin", begin}, {"react and answer", answer}, {"edit and delete", change}, {"thread", thread}, {"pin", pin}, {"mention", mention},
		{"search", search}, {"go to a date", goToDate}, {"later page", laterPage}, {"members", members},
		{"keyboard", keyboard}, {"slow mode", slowMode}, {"delete all", deleteAll},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			s := scene{url, within(t, ann), within(t, bob)}
			step.run(s)
			s.ann.shot(step.name + " ann")
			s.bob.shot(step.name + " bob")
		}) {
			return // the others build on it
		}
	}
}

func begin(s scene) {
	call[bool](s.ann, "press", `[aria-label="New conversation"]`, "")
	call[bool](s.ann, "press", "dialog .seg button", "Group")
	accessible(s.ann)
	call[bool](s.ann, "fill", "#title", "Tea at four")
	call[bool](s.ann, "fill", "#people", "bob")
	call[bool](s.ann, "press", ".found button", "bob")
	s.ann.shot("new group")
	call[bool](s.ann, "press", "dialog .btn.main", "Create group")
	call[string](s.ann, "says", ".who", "Tea at four")
	call[bool](s.ann, "write", "Which tea?", "And who has a kettle?")
	call[bool](s.bob, "open", "Tea at four")
	call[bool](s.bob, "write", "Senha", "or not")
	call[[]string](s.ann, "sees", 4, "")
}

func answer(s scene) {
	call[bool](s.ann, "menu", "Senha")
	accessible(s.ann)
	s.ann.shot("menu")
	call[bool](s.ann, "press", ".menu button", "👍")
	call[string](s.bob, "says", ".reactions", "👍 1")
	call[bool](s.ann, "choose", "Senha", "Reply")
	call[bool](s.ann, "press", `.composer [aria-label="Emoji"]`, "")
	accessible(s.ann)
	s.ann.shot("emoji")
	call[bool](s.ann, "press", ".signs:first-of-type button", "🎉")
	call[bool](s.ann, "write", "Good choice")
	call[string](s.bob, "says", ".quote", "Senha")
}

func change(s scene) {
	call[bool](s.bob, "choose", "Senha", "Edit")
	call[bool](s.bob, "write", "Sencha")
	call[string](s.ann, "says", ".msg.edited", "Sencha")
	call[string](s.ann, "says", ".quote", "Sencha")
	call[bool](s.bob, "choose", "or not", "Delete for everyone")
	accessible(s.bob)
	s.bob.shot("delete")
	call[bool](s.bob, "press", "dialog .btn.stop", "Delete")
	call[string](s.ann, "says", ".msg.gone", "Message deleted")
}

func thread(s scene) {
	call[bool](s.ann, "choose", "who has a kettle?", "Reply in thread")
	call[string](s.ann, "says", ".side .msg", "who has a kettle?")
	call[bool](s.ann, "writeIn", ".side", "An electric one")
	call[string](s.bob, "says", ".replies", "1 reply")
	call[bool](s.bob, "choose", "who has a kettle?", "Reply in thread")
	call[string](s.bob, "says", ".side .msg", "An electric one")
	call[bool](s.bob, "writeIn", ".side", "I have")
	call[string](s.ann, "says", ".side .msg", "I have")
	call[string](s.ann, "says", ".replies", "2 replies")
	accessible(s.ann)
	s.ann.shot("in a thread ann")
	s.bob.shot("in a thread bob")
	call[bool](s.bob, "press", ".side .back", "")
	writer{person: s.ann}.expects(`.conv .badge[aria-label*="thread"]`, "e.ariaLabel", "") // the reply counts as read only after a moment in view
}

func pin(s scene) {
	call[bool](s.ann, "choose", "Which tea?", "Pin")
	call[bool](s.ann, "press", `[aria-label="Pinned messages"]`, "")
	call[string](s.ann, "says", ".hits", "Which tea?")
	accessible(s.ann)
	call[string](s.bob, "says", ".msg.pinned", "Which tea?")
}

func mention(s scene) {
	call[bool](s.ann, "press", mentionsLink, "")
	call[string](s.ann, "says", ".main-page", "No new mentions or replies")
	call[bool](s.bob, "write", "@ann, **who** else comes?")
	call[string](s.ann, "says", ".hits", "@ann, who else comes?")
	call[bool](s.bob, "write", "@ann, or only us?")
	call[string](s.ann, "says", ".hits", "or only us?")
	accessible(s.ann)
	call[string](s.ann, "pressAndSee", ".hits button", "who else comes?", ".msg.lit .at.me", "@ann")
	call[string](s.ann, "pressAndSee", ".to-page", "", ".hits :focus", "who else comes?")
	if hits := run[int](s.ann, `document.querySelectorAll(".hits li").length`); hits != 2 {
		s.ann.t.Errorf("ann sees %d mentions, want 2", hits)
	}
	s.ann.shot("mentions")
	call[string](s.ann, "pressAndSee", ".hits button", "or only us?", ".msg.lit", "or only us?")
	call[bool](s.bob, "write", "@ann, well?")
	call[bool](s.ann, "hears", "bob: @ann, well?")
}

func search(s scene) {
	call[bool](s.ann, "fill", ".list .seek input", "sencha")
	call[string](s.ann, "says", ".finder .hits", "Sencha")
	accessible(s.ann)
	s.ann.shot("finder")
	call[bool](s.ann, "fill", ".list .seek input", "")
	call[bool](s.ann, "press", `.talk [aria-label="Search"]`, "")
	call[bool](s.ann, "fill", ".find input", "sencha")
	call[string](s.ann, "says", ".find", "1 message")
	accessible(s.ann)
	call[string](s.ann, "pressAndSee", ".main-page .hits button", "Sencha", ".msg.lit", "Sencha")
}

func goToDate(s scene) {
	call[bool](s.ann, "press", ".day button", "Today")
	accessible(s.ann)
	s.ann.shot("date")
	call[string](s.ann, "pressAndSee", "dialog .btn.main", "Go", ".lit", "You created")
	call[bool](s.ann, "gone", "dialog")
}

// laterPage: who comes later sees what was done to the messages.
func laterPage(s scene) {
	s.ann.visit(s.url + run[string](s.ann, `location.pathname.split("/").slice(0, 3).join("/")`))
	for selector, text := range map[string]string{
		".reactions": "👍 1", ".quote": "Sencha", ".msg.gone": "Message deleted", ".msg.edited": "Sencha", ".replies": "2 replies", ".msg.pinned": "Which tea?",
	} {
		call[string](s.ann, "says", selector, text)
	}
}

func members(s scene) {
	call[bool](s.ann, "press", ".who", "Tea at four")
	call[string](s.ann, "says", ".side .members", "bob")
	accessible(s.ann)
	call[bool](s.ann, "press", ".side .rowb", "bob")
	call[string](s.ann, "says", ".person .rowb small", "Member")
	call[bool](s.ann, "press", ".person .rowb", "Change role")
	call[string](s.ann, "says", ".menu [aria-pressed=false]", "Admin")
	accessible(s.ann)
	s.ann.shot("member")
	call[bool](s.ann, "key", ".menu", "Escape")
	call[bool](s.ann, "press", ".side .rowb", "Invite links")
	call[bool](s.ann, "press", "dialog button", "Create link")
	call[string](s.ann, "says", "dialog", "For up to")
	accessible(s.ann)
	s.ann.shot("invitation")
	call[bool](s.ann, "press", "dialog button", "Done")
	call[bool](s.ann, "gone", "dialog")
}

func slowMode(s scene) {
	call[bool](s.ann, "press", ".who", "Tea at four")
	call[bool](s.ann, "press", ".hero button", "Settings")
	call[bool](s.ann, "pick", "#slow", "10000")
	accessible(s.ann)
	s.ann.shot("settings of a conversation")
	call[bool](s.ann, "press", "dialog .btn.main", "Save")
	call[string](s.ann, "says", ".hero", "Slow mode: 10 seconds")
	call[string](s.bob, "says", ".system", "ann turned on slow mode")
	call[bool](s.bob, "press", `[placeholder="Slow mode: 10 seconds"]`, "")
	call[bool](s.bob, "write", "I bring", "a kettle")
	call[string](s.bob, "says", ".now", "Slow mode. 1 message is waiting to be sent.")
	s.bob.shot("slow mode waits")
	call[bool](s.ann, "write", "Good", "See you") // an admin does not wait
	call[[]string](s.ann, "sees", 1, "a kettle")
	call[[]string](s.bob, "sees", 1, "See you")
}

func deleteAll(s scene) {
	call[bool](s.ann, "press", ".side .rowb", "Delete group")
	accessible(s.ann)
	s.ann.shot("delete group")
	call[bool](s.ann, "press", "dialog .btn.stop", "Delete for everyone")
	call[string](s.ann, "says", ".talk", "Start a conversation")
	call[string](s.bob, "says", ".closed", "This conversation was deleted.")
	call[bool](s.bob, "gone", ".log") // and its texts with it, for who is still there
}
