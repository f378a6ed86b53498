//go:build e2e

package web

import (
	_ "embed"
	"errors"
	"testing"

	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/screen.js
var screenJS string

// TestScreenStaysTrue: a page that stays open follows what happens, without a reload.
func TestScreenStaysTrue(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	tokens := map[string]string{"ann": c.Token(t, "ann"), "bob": c.Token(t, "bob"), "cas": c.Token(t, "cas")}
	online := program(t, c, "cas")
	t.Cleanup(func() { _ = online.Close() })
	for _, name := range run[[]string](ann, screenJS) {
		t.Run(name, func(t *testing.T) { call[bool](within(t, ann), "screenCase", name, tokens) })
	}
}

// blockStorage does what browsers do where a site may store nothing.
const blockStorage = `{
  const refuse = function () { throw new DOMException("The operation is insecure.", "SecurityError"); };
  for (const name of ["indexedDB", "localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get: refuse });
  window.BroadcastChannel = refuse;
  LockManager.prototype.request = async () => refuse();
}`

// TestWithoutStorage: somebody whose browser stores nothing makes an account, writes, and signs out.
func TestWithoutStorage(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	ann := open(chromium(t), t, "about:blank", laptop())
	command(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: blockStorage})
	ann.visit(c.Nodes[0].URL() + "/c/d~ann~bob")
	call[bool](ann, "register", "ann")
	call[string](ann, "says", ".list .note", "storage is blocked")
	call[bool](ann, "press", ".void button", "Say hello")
	call[string](ann, "says", ".msg[data-seq]", "👋")
	call[bool](ann, "press", ".meb", "")
	call[bool](ann, "press", ".rowb", "Sign out")
	call[bool](ann, "press", "dialog button", "Sign out")
	call[string](ann, "says", "h1", "Sign in")
}

// TestPageFailsOver: the node that served a page stays dead, and the page goes on through another one.
func TestPageFailsOver(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: []string{"--auth-registration", "open"}})
	ann := open(chromium(t), t, c.Nodes[0].URL()+"/c/d~ann~bob", laptop())
	call[bool](ann, "register", "ann")
	clustertest.Until(t, "the lazy parts", func() error {
		if !run[bool](ann, `performance.getEntriesByType("resource").some(({ name }) => name.endsWith("lazy/index.js"))`) {
			return errors.New("not fetched ahead")
		}
		return nil
	})
	c.Nodes[0].Kill(t)
	call[bool](ann, "write", "still here")
	call[[]string](ann, "sees", 1, "still here")
	call[bool](ann, "press", ".meb", "")
	call[bool](ann, "press", ".rowb", "Devices")
	call[string](ann, "says", ".cards .tag", "This device")
}
