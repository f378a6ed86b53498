//go:build e2e

package web

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// visitor is a person in a browser that WebDriver controls. Clicks and keys are the browser's own.
type visitor struct {
	t      *testing.T
	driver webDriver
}

func drive[T any](v visitor, c driverCommand, params object) T {
	v.t.Helper()
	var value T
	if err := v.driver.call(c, params, &value); err != nil {
		v.t.Fatalf("%s %.200v: %v", c.name, params, err)
	}
	return value
}

// evaluate runs a script in a task of the page. WebKit leaves the microtasks of a WebDriver script pending until the page's next callback.
// If that belongs to a ResizeObserver, the page redraws in the middle of a frame, which real input does not cause.
//
// WebDriver runs one command at a time, so the command returns early whenever the driver requests input, and the next one resumes it.
func evaluate[T any](v visitor, body string) T {
	v.t.Helper()
	const step = `return new Promise((start) => setTimeout(start)).then(() => new Promise((done, fail) => {
		window.requestInput = (inputs) => done({ inputs: JSON.parse(inputs) });
		%s;
		window.evaluation.then((value) => done({ value }), fail);
	}))`
	deadline := time.Now().Add(clustertest.Patience)
	for next := "window.evaluation = (async () => {" + body + "\n})()"; ; next = "driver.inputSent()" {
		var result struct {
			Inputs []browsertest.Input
			Value  T
		}
		err := v.driver.script(fmt.Sprintf(step, next), &result)
		if err == nil && time.Now().After(deadline) {
			err = context.DeadlineExceeded
		}
		if err != nil {
			var obstacle string
			_ = v.driver.script("return driver.obstacle", &obstacle)
			v.t.Fatalf("%.200s: %v\n%s", body, err, obstacle)
		}
		if result.Inputs == nil {
			return result.Value
		}
		v.send(result.Inputs...)
	}
}

func (v visitor) await(expression string) {
	v.t.Helper()
	evaluate[any](v, "return "+expression)
}

func (v visitor) visit(url string) {
	v.t.Helper()
	drive[any](v, navigate, object{"url": url})
	v.attach()
}

// attach adds the driver, testdata/person.js and testdata/checks.js to a new document.
func (v visitor) attach() {
	v.t.Helper()
	evaluate[any](v, "const globalThis = window;"+browsertest.Driver(v.t)+personJS+checksJS) // Firefox gives each script a global object of its own
}

func (v visitor) click(selector, text string) {
	v.t.Helper()
	v.await(fmt.Sprintf("person.press(%q, %q)", selector, text))
}

// check runs a function of testdata/checks.js.
func (v visitor) check(name string) {
	v.t.Helper()
	for _, fault := range evaluate[[]string](v, "return checks."+name+"()") {
		v.t.Errorf("%s: %s", name, fault)
	}
}

func (v visitor) shot(name string) {
	v.t.Helper()
	saveShot(v.t, v.t.Name()+" "+name, func() []byte { return drive[[]byte](v, takeScreenshot, object{"full": false}) })
}

func TestFirefox(t *testing.T) {
	t.Parallel()
	tour(visitor{t, firefox(t)})
}

func TestWebKit(t *testing.T) {
	t.Parallel()
	tour(visitor{t, webKit(t)})
}

// firstSteps has ann, who has no account, follow a link into a group and write there.
func firstSteps(v visitor, c *clustertest.Cluster) {
	link := invitationLink(v.t, c, "ida", "tasting", "Winter tasting", 1)
	v.visit("about:blank")
	v.visit(link)
	v.await(`person.says(".by", "invited you")`)
	v.shot("invitation")
	v.click("#name", "")
	v.keys("Ann" + tabKey + tabKey + "correct horse" + enter)
	v.await(`person.says(".system", "You joined")`)
	v.click(".composer textarea", "")
	v.keys("hello" + enter)
	v.await(`person.sees(1, "hello")`)
}

// tour goes through what engines do differently: first steps, menus, dialogs, scrolling, and the console.
func tour(v visitor) {
	c := clustertest.Start(v.t, clustertest.Config{Groups: 1, Args: []string{"--auth-inviters", "everyone"}})
	drive[any](v, setWindowRect, object{"width": 1000, "height": 700})
	v.visit(c.Nodes[0].URL())
	v.await(`person.says("h1", "Sign in")`)
	v.check("colours")
	v.shot("sign in")
	firstSteps(v, c)
	// The users who write to ann have only tokens.
	if _, stderr, code := clustertest.Run(v.t, "user", "add", "ann", "--adopt", "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(v.t)); code != 0 {
		v.t.Fatal(stderr)
	}
	fill(v.t, c, 500)
	v.click(".conv", "Every order")
	v.await(`person.sees(1, "order")`)
	v.click(".composer textarea", "")
	v.keys("tea" + enter)
	v.await(`person.sees(1, "tea")`)
	v.check("loadingStyles")
	v.check("longDraft")
	v.shot("long draft")
	v.check("history")
	v.await(`person.newest()`)

	v.await(`person.hover(".mine .bubble", "tea")`)
	v.click(`.acts [aria-label="More"]`, "")
	v.check("menu")
	v.shot("menu")
	v.click(".menu button", "👍")
	v.await(`person.says(".reactions", "👍")`)
	v.await(`person.hover(".list .bar")`)
	v.await(`person.gone(".acts")`)

	v.click(`[aria-label="New conversation"]`, "")
	v.await(`person.says("dialog[open]", "Group")`)
	v.shot("dialog")
	v.keys(escape)
	v.await(`person.gone("dialog")`)
	v.sendsAPhoto()
	v.check("errors")

	v.await(fmt.Sprintf(`sessionStorage.setItem("chatnode console token", %q)`, c.AdminToken(v.t)))
	v.visit(c.Nodes[0].URL() + "/console")
	v.await(`person.says(".verdict", "Healthy")`)
	v.shot("console")
	usesTheScriptTag(v)
}

// usesTheScriptTag opens the chat on another site, and writes in its frame, which must have the focus.
func usesTheScriptTag(v visitor) {
	s := startEmbeddingSite(v.t)
	launcherSays := func(label string) {
		v.await(fmt.Sprintf(`person.until(() => %s("button").ariaLabel === %q)`, inWidget, label))
	}
	v.visit(s.url)
	launcherSays("Open chat")
	v.await(inWidget + `("button").focus()`)
	v.keys(enter)
	launcherSays("Close chat")
	clustertest.Until(v.t, "the message has arrived", func() error {
		v.keys("hello" + enter) // the frame may not show the conversation yet
		body, err := s.Get(s.Nodes[0].URL()+"/v1/conversations/help/messages", s.Token(v.t, "dan"))
		if err == nil && !bytes.Contains(body, []byte("hello")) {
			err = fmt.Errorf("the conversation has %s", body)
		}
		return err
	})
	v.shot("script tag")
}
