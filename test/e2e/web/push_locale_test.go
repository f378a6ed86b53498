//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// switchLanguage loads the page at url in another language, as the language picker does.
func (p *person) switchLanguage(url, language string) {
	p.t.Helper()
	run[any](p, fmt.Sprintf(`localStorage["chatnode look"] = JSON.stringify({ language: %q })`, language))
	p.visit(url)
	call[string](p, "says", "html[lang="+language+"] .list", "")
}

// cachesCatalogs waits until the service worker has cached the page with exactly these catalogs.
func (p *person) cachesCatalogs(want ...string) {
	p.t.Helper()
	run[any](p, appJS)
	clustertest.Until(p.t, "the service worker has cached the catalogs", func() error {
		if got := call[[]string](p, "cachedCatalogs"); !slices.Equal(got, want) {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// hasLocale waits until the server has stored the locale in ann's subscription.
func (s *subscriber) hasLocale(device, want string) {
	s.t.Helper()
	clustertest.Until(s.t, "the subscription has the locale "+want, func() error {
		var got struct{ Locale string }
		body, err := s.c.Get(s.n.URL()+"/v1/devices/"+device+"/push", s.c.Token(s.t, "ann"))
		if err == nil && (json.Unmarshal(body, &got) != nil || got.Locale != want) {
			return fmt.Errorf("got %s", body)
		}
		return err
	})
}

// TestNotificationsFollowTheLanguage checks the text that the server, the service worker and a background tab write.
func TestNotificationsFollowTheLanguage(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	ann := newSubscriber(t)
	call[bool](ann.person, "press", "label.rowb", "Push notifications")
	ann.holds(switchIsOn)
	run[any](ann.person, appJS)
	device := call[string](ann.person, "deviceID")
	ann.hasLocale(device, "en")

	command(ann.person, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: ann.subscription("page")})
	ann.switchLanguage(ann.n.URL()+"/", "de")
	ann.hasLocale(device, "de")
	inWorker := ann.worker("/sw.js")
	deliver := func(data []byte) { inWorker(fmt.Sprintf(`fire(new PushEvent("push", { data: %q }))`, data)) }
	sendTwoFiles := func(conv string) {
		file := chat.Attachment{Name: "plan.pdf", URL: "https://files.example.org/plan.pdf"}
		ann.post("bob", "/v1/conversations/"+conv+"/messages", map[string]any{"attachments": []chat.Attachment{file, file}})
	}

	ann.visit(ann.n.URL() + "/healthz")
	sendTwoFiles("tea")
	deliver(ann.service.Await(t, "of the files", func(d pushtest.Delivery) bool { return d.Notice.Conv == "tea" }).Payload)
	ann.sees("tea: bob: 2 Dateien")
	deliver([]byte(`{"user":"ann","conv":"ops","seq":4,"title":"ops","from":"bob","unread":3}`)) // as with push.preview disabled
	ann.sees("ops: bob: 3 neue Nachrichten")

	// The running worker switches, too.
	ann.switchLanguage(ann.n.URL()+"/", "zh")
	ann.hasLocale(device, "zh")
	deliver([]byte("{}"))
	ann.sees("chatnode: 新消息")

	ann.create("lunch", "group")
	run[any](ann.person, `document.hasFocus = () => false, true`)
	sendTwoFiles("lunch")
	ann.sees("lunch: bob：2 个文件")
}

// TestOfflineInTheUsersLanguage also checks that a device downloads no catalog of another language.
func TestOfflineInTheUsersLanguage(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	g := newGateway(t, c)
	ann := open(fullChromium(t), t, g.URL, laptop())
	call[bool](ann, "register", "ann")
	post(t, c, c.Nodes[0], "bob", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "ann", "text": "Tea at four?"})
	call[bool](ann, "open", "bob")
	ann.keeps(g.version)
	ann.cachesCatalogs()

	ann.switchLanguage(g.URL, "de")
	ann.cachesCatalogs("de.json")
	ann.switchLanguage(g.URL, "ar")
	ann.cachesCatalogs("ar.json")

	// After an upgrade, the new worker caches its own version of the catalog.
	g.upgraded.Store(true)
	ann.follow(g.URL)
	ann.keeps(nextVersion)
	ann.cachesCatalogs("ar.json")

	command(ann, network.ClearBrowserCache, struct{}{})
	g.down.Store(true)
	ann.follow(g.URL + "/c/d~ann~bob/info")
	call[string](ann, "says", "html[lang=ar][dir=rtl] .side", "الإشعارات")

	g.catalogs.Range(func(name, _ any) bool {
		if name != "de.json" && name != "ar.json" {
			t.Errorf("the browser downloaded the catalog %s", name)
		}
		return true
	})
}
