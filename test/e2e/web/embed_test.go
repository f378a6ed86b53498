//go:build e2e

package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// inWidget starts an expression for an element that the script tag has added.
const inWidget = `document.querySelector("chatnode-chat")?.shadowRoot.querySelector`

func (p *person) launcherSays(label string) {
	p.t.Helper()
	run[bool](p, fmt.Sprintf(`person.until(() => %s("button").ariaLabel.startsWith(%q))`, inWidget, label))
}

// openChat presses the launcher with the keyboard, and returns the same person inside the frame.
func (p *person) openChat() *person {
	p.t.Helper()
	run[any](p, `person.until(() => `+inWidget+`("button")).then((button) => button.focus()).then(() => driver.key("Enter"))`)
	return p.chatFrame()
}

// chatFrame returns the same person inside the script tag's frame, which runs in another process because it belongs to another site.
func (p *person) chatFrame() *person {
	p.t.Helper()
	run[bool](p, `person.until(() => !!`+inWidget+`("button.ready"))`)
	address := run[string](p, inWidget+`("iframe").src`)
	var id target.ID
	clustertest.Until(p.t, "the browser lists the frame", func() error {
		targets, err := chromedp.Targets(p.ctx)
		if i := slices.IndexFunc(targets, func(info *target.Info) bool { return info.Type == "iframe" && info.URL == address }); i >= 0 {
			id = targets[i].TargetID
			return nil
		}
		return errors.Join(err, errors.New("not yet"))
	})
	ctx, cancel := browsertest.NewTab(p.ctx, p.t, chromedp.WithTargetID(id), chromedp.WithDetachOnCancel())
	frame := &person{p.t, ctx, cancel, p.window}
	frame.attach()
	return frame
}

// accessibleFrame runs axe inside the frame, whose size and theme come from the site.
func accessibleFrame(frame *person) {
	frame.t.Helper()
	run[any](frame, axe(frame.t)+";0")
	if found := call[[]string](frame, "violations"); len(found) > 0 {
		frame.t.Errorf("the frame:\n%s", strings.Join(found, "\n"))
	}
}

// embeddingSite is a site with a strict Content Security Policy and the script tag, on which bob is signed in and talks to dan.
type embeddingSite struct {
	*clustertest.Cluster

	url    string
	tokens atomic.Int64 // issued so far
}

func startEmbeddingSite(t *testing.T) *embeddingSite {
	t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s := &embeddingSite{url: strings.Replace(server.URL, "127.0.0.1", "localhost", 1)}
	s.Cluster = clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open", "--origins", s.url}})
	node, token, dan := s.Nodes[0].URL(), s.Token(t, "bob"), program(t, s.Cluster, "dan")
	defer func() { _ = dan.Close() }()
	_, err := dan.Create(t.Context(), client.Conversation{Conv: "help", Kind: chat.Group, Members: []chat.Change{{User: "bob", Role: chat.Writer}}})
	noError(t, err)
	mux.HandleFunc("POST /session", func(w http.ResponseWriter, _ *http.Request) {
		s.tokens.Add(1)
		_ = json.NewEncoder(w).Encode(map[string]string{"token": token, "conv": "help"})
	})
	for path, page := range map[string]struct{ html, script, frames string }{
		"/{$}":         {`lang="en"`, "", node},
		"/inline":      {`lang="ar" dir="rtl"`, `data-target="main" data-theme="dark" data-color="gold"`, node},
		"/unreachable": {`lang="en"`, "", "'none'"},
	} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Security-Policy", "default-src 'self' data:; style-src-attr 'unsafe-inline'; script-src "+node+"; frame-src "+page.frames)
			_, _ = fmt.Fprintf(w, `<!doctype html><html %s><title>Shop</title><meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
				<main style="height: 500px"></main><script src="%s/embed.js" data-session="/session" %s></script>`, page.html, node, page.script)
		})
	}
	return s
}

func TestScriptTag(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startEmbeddingSite(t)
	node, dan := s.Nodes[0].URL(), program(t, s.Cluster, "dan")
	defer func() { _ = dan.Close() }()
	ann := open(browser, t, node+"/", laptop()) // the web client, in the same browser
	call[bool](ann, "register", "ann")
	page := ann.tab(s.url + "/")

	page.launcherSays("Open chat")
	if loaded := call[[]string](page, "loaded"); len(loaded) != 1 || s.tokens.Load() != 0 {
		t.Errorf("before the chat is opened, the page has loaded %q and %d tokens", loaded, s.tokens.Load())
	}
	bob := page.openChat()
	call[string](bob, "focused", "Message to Chat")
	call[string](bob, "says", ".void", "How can we help?")
	if run[bool](bob, `!!person.find(".day, .system")`) {
		t.Error("an empty chat shows when it was created")
	}
	call[bool](bob, "write", "Is anyone there?")
	call[string](bob, "says", ".mine", "Is anyone there?")
	if cookie := run[string](bob, `document.cookie = "a=b; SameSite=None; Secure"; document.cookie`); cookie != "" || s.tokens.Load() != 1 {
		t.Errorf("the frame has the cookies %q and has asked for %d tokens, want blocked cookies and one token", cookie, s.tokens.Load())
	}
	accessibleFrame(bob)
	call[bool](bob, "fill", talkBox, "A draft")
	// A web client on the site's own domain announces a sign-out like this. The draft must outlast it.
	run[bool](bob, `new BroadcastChannel("chatnode").postMessage({ user: "bob", forgotten: true, left: true }), true`)
	call[bool](bob, "key", talkBox, "Escape")
	page.launcherSays("Open chat")
	sendAs(t, dan, client.Message{Conv: "help", Text: "Yes, how can I help?"})
	page.launcherSays("Open chat, 1 unread")

	page.resize(phone())
	page.reload()
	page.launcherSays("Open chat, 1 unread")
	bob = page.openChat()
	call[string](bob, "says", ".msg", "how can I help?")
	call[string](bob, "holds", "A draft")
	if size := run[string](bob, "`${innerWidth}x${innerHeight}`"); size != "360x740" {
		t.Errorf("the frame's size on a phone is %s", size)
	}
	page.shot("script-tag phone")

	run[any](bob, `parent.postMessage({ type: "reloading" }, "*")`) // if the reload fails, the launcher must close the frame
	run[bool](page, `person.until(() => `+inWidget+`("button").checkVisibility())`)

	page.visit(s.url + "/inline")
	bob = page.chatFrame()
	call[string](bob, "says", `[lang="ar"][dir="rtl"] .msg`, "how can I help?")
	if focus := run[string](page, "document.activeElement.localName"); focus != "body" {
		t.Errorf("the chat has moved the site's focus to %s", focus)
	}
	accessibleFrame(bob)
	page.shot("script-tag inline")
	call[bool](bob, "fill", talkBox, "Thanks")
	run[any](page, `document.body.style.height = "3000px"; scrollTo(0, 2000)`)
	run[bool](bob, "person.until(() => !document.hasFocus())") // so it marks nothing as read

	page.visit(s.url + "/unreachable")
	run[any](page, "chatnode.open()")
	if top := run[string](page, inWidget+`("button").getRootNode().elementFromPoint(312, 712).localName`); top != "button" {
		t.Errorf("a frame that does not load covers the launcher on a phone: the pointer hits %s", top)
	}

	page.visit(strings.Replace(s.url, "localhost", "other.localhost", 1) + "/")
	refused := page.openChat()
	call[string](refused, "says", "[role=alert]", "may not show this chat. An operator can add it to the origins setting")
	accessibleFrame(refused)
	page.shot("script-tag refused")

	ann.reload()
	call[string](ann, "says", ".list", "ann")
	if text := run[string](ann, "driver.wholeText(document.body)"); strings.Contains(text, "how can I help?") {
		t.Errorf("the web client shows the site's conversation: %s", text)
	}
}
