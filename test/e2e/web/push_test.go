//go:build e2e

package web

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/backgroundservice"
	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/subscription.js
var subscriptionJS string

// subscriber is ann, in a group and a channel with bob.
type subscriber struct {
	*person
	c       *clustertest.Cluster
	n       *clustertest.Node
	service *pushtest.Server
	events  chan string // the notifications that her browser shows
	posts   int
}

// newSubscriber allows notifications, opens their settings, and waits until the page can show them.
func newSubscriber(t *testing.T, args ...string) *subscriber {
	t.Helper()
	s := newSubscriberWithoutPermission(t, args...)
	s.permit(browser.PermissionSettingGranted)
	call[bool](s.person, "press", ".meb", "")
	call[bool](s.person, "press", ".rowb", "Notifications")
	call[string](s.person, "says", "label.rowb", "Desktop notifications") // so the code that notifies is running
	s.holds(workerIsActive)
	return s
}

func newSubscriberWithoutPermission(t *testing.T, args ...string) *subscriber {
	t.Helper()
	s := &subscriber{service: pushtest.New(t), events: make(chan string, 100)}
	s.c = clustertest.New(t, clustertest.Config{Groups: 1, Args: append(args, "--auth-registration", "open", "--push-allow", "127.0.0.1")})
	s.n = s.c.Add(t)
	s.n.Setenv("SSL_CERT_FILE", s.service.CertFile(t))
	s.n.Start(t)
	s.c.WaitHealthy(t)
	s.person = open(fullChromium(t), t, s.n.URL()+"/", laptop())
	call[bool](s.person, "register", "ann")
	s.create("tea", "group")
	s.create("ops", "channel")
	run[any](s.person, s.subscription("page"))
	s.record()
	return s
}

func (s *subscriber) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// subscription is the script that gives a page or a worker a subscription at the test's service.
func (s *subscriber) subscription(name string) string {
	given, err := json.Marshal(s.service.Subscribe(s.t, name, ""))
	s.must(nil, err)
	return subscriptionJS + "(" + string(given) + "), true"
}

// permit changes the permission in the browser, and waits until the change has reached the page.
func (s *subscriber) permit(setting browser.PermissionSetting) {
	s.t.Helper()
	tab := ask(s.person, target.GetTargetInfo, target.GetTargetInfoParams{})
	s.must(chromedp.CallBrowser(s.ctx, browser.SetPermission, browser.SetPermissionParams{
		Permission: &browser.PermissionDescriptor{Name: "notifications"}, Setting: setting, Origin: run[string](s.person, "location.origin"),
		BrowserContextID: tab.TargetInfo.BrowserContextID,
	}))
	s.holds(fmt.Sprintf("Notification.permission === %q", setting))
}

// record follows the browser's notifications. To ask the page would not do: when Chromium is asked for them, it
// forgets one that is just about to appear.
func (s *subscriber) record() {
	s.must(nil, chromedp.Listen(s.ctx, func(ev any) {
		e, ok := ev.(*backgroundservice.EventBackgroundServiceEventReceived)
		if !ok || e.BackgroundServiceEvent.EventName != "Notification displayed" {
			return
		}
		said := map[string]string{}
		for _, m := range e.BackgroundServiceEvent.EventMetadata {
			said[m.Key] = m.Value
		}
		s.events <- said["Title"] + ": " + said["Body"]
	}))
	const service = backgroundservice.ServiceNameNotifications
	command(s.person, backgroundservice.StartObserving, backgroundservice.StartObservingParams{Service: service})
	command(s.person, backgroundservice.SetRecording, backgroundservice.SetRecordingParams{ShouldRecord: true, Service: service})
}

// next waits for the next notification.
func (s *subscriber) next() string {
	ctx, cancel := context.WithTimeout(s.t.Context(), clustertest.Patience)
	defer cancel()
	select {
	case got := <-s.events:
		return got
	case <-ctx.Done():
		return "nothing"
	}
}

// sees checks the next notification.
func (s *subscriber) sees(want string) {
	s.t.Helper()
	if got := s.next(); got != want {
		s.t.Fatalf("the browser shows %q, want %q", got, want)
	}
}

func (s *subscriber) post(user, path string, body map[string]any) {
	s.posts++
	post(s.t, s.c, s.n, user, path, id(s.posts), body)
}

func (s *subscriber) create(conv, kind string) {
	members := []map[string]string{{"user": "bob", "role": "owner"}, {"user": "ann", "role": "writer"}}
	s.post("bob", "/v1/conversations", map[string]any{"conv": conv, "kind": kind, "title": conv, "members": members})
	call[string](s.person, "says", ".conv", conv)
}

func (s *subscriber) say(conv, text string, mentions ...string) {
	s.post("bob", "/v1/conversations/"+conv+"/messages", map[string]any{"text": text, "mentions": append([]string{}, mentions...)})
}

func (s *subscriber) readElsewhere(conv string, seq int) {
	s.post("ann", "/v1/marks", map[string]any{"marks": []any{map[string]any{"conv": conv, "read": seq}}})
}

// holds waits for a condition in the page.
func (p *person) holds(condition string) {
	p.t.Helper()
	clustertest.Until(p.t, condition, func() error {
		if !run[bool](p, "Promise.resolve("+condition+").then(Boolean)") {
			return errors.New("it does not hold")
		}
		return nil
	})
}

// worker gives a function that runs scripts in the service worker.
func (s *subscriber) worker(path string) func(script string) {
	profile := ask(s.person, target.GetTargetInfo, target.GetTargetInfoParams{}).TargetInfo.BrowserContextID
	all, err := chromedp.Targets(s.ctx)
	at := slices.IndexFunc(all, func(i *target.Info) bool { return i.URL == s.n.URL()+path && i.BrowserContextID == profile })
	if err != nil || at < 0 {
		s.t.Fatalf("the service worker is none of %d targets: %v", len(all), err)
	}
	ctx, cancel := chromedp.NewContext(s.ctx, chromedp.WithTargetID(all[at].TargetID))
	s.t.Cleanup(cancel)
	inWorker := func(script string) {
		s.must(chromedp.Run(ctx, chromedp.Evaluate[any](script, chromedp.EvalAwaitPromise)))
	}
	// Events of a script cannot extend the worker's life, so the script waits itself.
	inWorker(`self.fire = (event) => new Promise((waitUntil) => dispatchEvent(Object.assign(event, { waitUntil }))), true`)
	return inWorker
}

const switchIsOn = `document.querySelector("input.switch").checked`

// TestPushedNotifications: ann turns notifications on and leaves the page. What bob writes reaches her browser
// through a push service, although it loses its subscription twice.
func TestPushedNotifications(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	call[bool](ann.person, "press", "label.rowb", "Push notifications")
	ann.holds(switchIsOn)
	ann.shot("notifications")
	run[bool](ann.person, `subscription.taken = null, document.dispatchEvent(new Event("visibilitychange"))`)
	ann.holds("subscription.made === 2")
	inWorker := ann.worker("/sw.js")
	deliver := func(data []byte) { inWorker(fmt.Sprintf(`fire(new PushEvent("push", { data: %q }))`, data)) }
	ann.visit(ann.n.URL() + "/console")
	inWorker(ann.subscription("worker"))
	inWorker(`fire(new Event("pushsubscriptionchange"))`)

	ann.say("tea", "are you there?")
	notice := ann.service.Await(t, "of the message", func(d pushtest.Delivery) bool { return d.Path == "/worker" })
	deliver(notice.Payload)
	ann.sees("tea: bob: are you there?")
	ann.readElsewhere("tea", 2)
	deliver(ann.service.Await(t, "of its reading", func(d pushtest.Delivery) bool { return d.Notice.Read }).Payload)
	ann.sees("tea: Already read")
	ann.holds(noNotifications)

	command(ann.person, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: ann.subscription("page")})
	ann.visit(ann.n.URL() + "/")
	call[string](ann.person, "says", ".conv", "tea")
	ann.tab(ann.n.URL() + "/console") // the newest window
	inWorker(`fire(Object.assign(new Event("notificationclick"), { notification: { data: { path: "/c/tea" }, close() {} } })).catch(() => {})`)
	call[string](ann.person, "says", ".msg", "are you there?")

	// Safari's rule: each push shows something, even of the chat in front, even a broken one.
	deliver(notice.Payload)
	ann.sees("tea: bob: are you there?")
	ann.holds(noNotifications)
	deliver([]byte("{"))
	ann.sees("chatnode: New message")
}

const noNotifications = `navigator.serviceWorker.ready.then((worker) => worker.getNotifications()).then((all) => !all.length)`

// TestNotificationsWithoutPush: the switch stays off and says why, and a tab in the background notifies anyway.
func TestNotificationsWithoutPush(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	fails := func(script, reason string) {
		t.Helper()
		run[any](ann.person, script+", true")
		call[bool](ann.person, "press", "label.rowb", "Push notifications")
		call[string](ann.person, "says", ".tip", reason)
		ann.holds("!" + switchIsOn)
	}
	ann.permit(browser.PermissionSettingDenied)
	fails("0", "Notifications are blocked")
	ann.permit(browser.PermissionSettingGranted)
	fails(`subscription.failure = "Registration failed - permission denied"`, "Private windows")
	fails(`subscription.failure = "Registration failed - push service error"`, "reach the push service")
	ann.shot("notifications-unreachable")
	fails(`delete self.PushManager, Object.defineProperty(navigator, "userAgent", { value: "iPhone" })`, "Home Screen")
	ann.shot("notifications-iphone")

	// The page stays silent when sound takes half a second to start, so it gets a context that runs already.
	const running = `(async (audio) => {
		await audio.resume();
		audio.suspend = () => {};
		self.AudioContext = function () { return audio; };
	})(new AudioContext())`
	ask(ann.person, runtime.Evaluate, runtime.EvaluateParams{Expression: running, UserGesture: new(true), AwaitPromise: new(true)})
	run[any](ann.person, `self.tones = 0, OscillatorNode.prototype.connect = (to) => (tones++, to), true`)
	call[bool](ann.person, "press", "label.rowb:has(:checked)", "Sound")
	call[bool](ann.person, "press", "label.rowb:not(:has(:checked))", "Sound")
	ann.holds("tones === 2")
	run[any](ann.person, `document.hasFocus = () => false, performance.now = Date.now, true`)
	ann.say("ops", "good morning")
	ann.say("tea", "are you there?")
	ann.sees("tea: bob: are you there?")
	ann.holds("tones === 4")
	ann.readElsewhere("tea", 2)
	ann.holds(noNotifications)

	// A second tab adds no notifications.
	second := ann.tab(ann.n.URL() + "/healthz")
	script := ann.subscription("page") + ", document.hasFocus = () => false"
	command(second, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	second.visit(ann.n.URL() + "/")
	call[string](second, "says", ".conv", "tea")
	ann.say("ops", "@ann the database is down", "ann")
	ann.say("ops", "pizza?")
	ann.sees("ops: bob: @ann the database is down")
	ann.say("ops", "or pasta?")
	ann.say("tea", "hello?")
	ann.sees("tea: bob: hello?")
	call[bool](ann.person, "press", ".rowb", "Sign out")
	ann.holds(noNotifications)
}
