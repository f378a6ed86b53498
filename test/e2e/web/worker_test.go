//go:build e2e

package web

import (
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	workerIsActive = `navigator.serviceWorker.getRegistration().then((worker) => worker?.active)`
	pageIsKept     = `caches.match("/", { ignoreVary: true })`
)

// failRegistrations counts and rejects the attempts to register a service worker, until the test sets `reachable`.
const failRegistrations = `{
  const { register } = ServiceWorkerContainer.prototype;
  Object.assign(globalThis, { attempts: 0, reachable: false });
  ServiceWorkerContainer.prototype.register = function (...args) {
    attempts++;
    return reachable ? register.apply(this, args) : Promise.reject(new TypeError("Failed to fetch"));
  };
}`

// TestWorkerStartsOnEveryPage: a user who never sees the conversation list gets a service worker, even after failed attempts.
func TestWorkerStartsOnEveryPage(t *testing.T) {
	t.Parallel()
	n := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}}).Nodes[0]
	ann := open(fullChromium(t), t, "about:blank", laptop())
	command(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: failRegistrations})
	ann.visit(n.URL() + "/#settings/profile")
	call[bool](ann, "register", "ann")
	call[string](ann, "says", ".page h2", "Profile")
	ann.holds("attempts > 0")
	run[any](ann, `attempts = 0, document.dispatchEvent(new Event("visibilitychange"))`)
	ann.holds("attempts > 0")

	n.Kill(t)
	run[any](ann, "reachable = true")
	n.Start(t) // the browser reports no event, but the client connects again
	ann.holds(workerIsActive)
	ann.holds(pageIsKept)

	// The files are missing, as after a download that failed.
	run[any](ann, `caches.keys().then(([name]) => caches.delete(name)).then(() => dispatchEvent(new Event("online")))`)
	ann.holds(pageIsKept)
}

// TestPermissionFromTheBrowser: the page notices a permission that is changed in the browser's own settings, while it stays visible.
func TestPermissionFromTheBrowser(t *testing.T) {
	t.Parallel()
	ann := newSubscriberWithoutPermission(t)
	// The code that notifies starts by setting the badge.
	run[any](ann.person, `navigator.setAppBadge = async () => (globalThis.notifying ||= new Error().stack.includes("notifier.js")), true`)
	ann.permit(browser.PermissionSettingGranted)
	ann.holds("globalThis.notifying")
	run[any](ann.person, `document.hasFocus = () => false, true`)
	ann.holds(workerIsActive)
	ann.say("tea", "are you there?")
	ann.sees("tea: bob: are you there?")

	call[bool](ann.person, "press", ".meb", "")
	call[bool](ann.person, "press", ".rowb", "Notifications")
	const desktopIsOn = `person.find("label.rowb", "Desktop notifications")?.querySelector("input").checked`
	ann.holds(desktopIsOn)
	ann.permit(browser.PermissionSettingDenied)
	ann.holds(desktopIsOn + " === false")
	call[string](ann.person, "says", ".tip", "Notifications are blocked")
}
