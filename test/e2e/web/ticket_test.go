//go:build e2e

package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
)

// ticketSite is an unfriendly site with the script tag. Its style sheet hides unknown and empty elements, it requires frames to opt in to
// being embedded, and it has its own launcher on the page /own. The visitor amy has a ticket with the agents dan and kim.
type ticketSite struct {
	*clustertest.Cluster

	url     string
	dan     *client.Client
	refusal atomic.Int64 // the status of the session route, if it fails; 302 leads to another origin, and 307 to a page of the site
	refused atomic.Int64 // how often it has failed
}

const ticketPage = `<!doctype html><html lang="en"><title>Shop</title><meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<style>:not(:defined), chatnode-chat:empty { display: none } :root { --chatnode-offset-y: 100px; display: grid; height: 100%% }</style>
<main><button id="help" onclick="chatnode.toggle()">Help</button><div id="inline" style="height: 300px"></div></main>
<script>
  const events = [];
  for (const name of ["ready", "open", "close", "unread"]) addEventListener("chatnode:" + name, ({ detail }) => events.push(name + (detail.count ?? "")));
</script>
<script id="tag" src="%s/embed.js" data-session="/session" data-launcher="%s" data-greeting="Welcome to <b>the</b> shop"></script>`

// startTicketSite starts the site, whose tokens last for ttl. The node sends email if smtp is not nil.
func startTicketSite(t *testing.T, ttl time.Duration, smtp *mailpit.Server) *ticketSite {
	t.Helper()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s := &ticketSite{url: strings.Replace(server.URL, "127.0.0.1", "localhost", 1)}
	s.Cluster = clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--origins", s.url, "--email-notice-delay=1s"}})
	n := s.Add(t)
	var flags []string
	if smtp != nil {
		flags = smtp.Flags(n.URL())
	}
	n.Start(t, flags...)
	s.WaitHealthy(t)
	s.dan = program(t, s.Cluster, "dan")
	t.Cleanup(func() { _ = s.dan.Close() })
	members := []chat.Change{{User: "amy", Role: chat.Writer}, {User: "kim", Role: chat.Writer}}
	_, err := s.dan.Create(t.Context(), client.Conversation{Conv: "ticket", Kind: chat.Group, Members: members})
	noError(t, err)
	secret, err := auth.NewHS256([]byte(clustertest.Secret), "")
	noError(t, err)
	mux.HandleFunc("POST /session", func(w http.ResponseWriter, _ *http.Request) {
		if status := s.refusal.Load(); status != 0 {
			s.refused.Add(1)
			w.Header().Set("Location", map[int64]string{http.StatusFound: server.URL + "/", http.StatusTemporaryRedirect: "/"}[status])
			w.WriteHeader(int(status))
			return
		}
		token, _ := secret.Mint(auth.Principal{User: "amy", Restricted: true, Confined: true, Scopes: auth.Read | auth.Send | auth.Email}, time.Now(), ttl)
		_ = json.NewEncoder(w).Encode(map[string]string{"token": token, "conv": "ticket"})
	})
	for path, launcher := range map[string]string{"/{$}": "left", "/own": "none"} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cross-Origin-Embedder-Policy", "require-corp")
			_, _ = fmt.Fprintf(w, ticketPage, n.URL(), launcher)
		})
	}
	return s
}

func (p *person) waitsFor(condition string) {
	p.t.Helper()
	run[bool](p, "person.until(() => !!("+condition+"))")
}

// TestTicket takes a visitor from the greeting through a choice and a hand-over to the notice of closing.
func TestTicket(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startTicketSite(t, time.Hour, nil)
	page := open(browser, t, s.url+"/", laptop())
	amy := page.openChat()
	call[string](amy, "says", ".greeting", "Welcome to <b>the</b> shop")
	page.shot("ticket greeting")
	call[bool](amy, "fill", talkBox, "/poll Which?")
	call[bool](amy, "key", talkBox, "Enter")
	call[string](amy, "says", ".command-failure", "/poll")
	call[bool](amy, "fill", talkBox, "")
	choices := []chat.Button{{Label: "Refund", Value: "refund", Style: "primary"}, {Label: "Exchange", Value: "exchange"}}
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "An old offer", Buttons: []chat.Button{{Label: "Outdated", Value: "old"}}})
	offer := sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "What would you like?", Buttons: choices})
	call[bool](amy, "key", ".choices .main", "Enter")
	call[string](amy, "says", ".choices [aria-disabled]", "Outdated")
	call[string](amy, "says", ".mine[data-seq]", "Refund")
	call[string](amy, "says", ".choices [aria-disabled]:has(svg):focus", "Refund")
	call[bool](amy, "gone", ".quote, .replies, .choices small")
	accessibleFrame(amy)

	page.reload()
	amy = page.chatFrame()
	call[string](amy, "says", ".choices [aria-disabled]:has(svg)", "Refund")
	page.shot("ticket choice")
	run[any](amy, `document.querySelector(".choices .main").focus()`)
	_, err := s.dan.EditMessage(t.Context(), "ticket", offer, client.Revision{Text: "A refund it is", Buttons: []chat.Button{}})
	noError(t, err)
	call[string](amy, "says", ".msg:focus", "A refund it is")

	// A thread that the desk begins is reachable, but the visitor's reply there is an ordinary message too.
	sendAs(t, s.dan, client.Message{Conv: "ticket", Target: offer, ThreadOnly: true, Text: "Which order?"})
	call[bool](amy, "press", ".replies", "")
	call[bool](amy, "writeIn", ".side", "Order 4711")
	call[bool](amy, "press", ".side .bar .tool", "")
	call[string](amy, "says", ".talk .mine[data-seq]", "Order 4711")

	_, err = s.dan.ChangeMembers(t.Context(), "ticket", chat.Change{User: "kim", Role: chat.NoRole})
	noError(t, err)
	_, err = s.dan.Alter(t.Context(), "ticket", client.Changes{Data: `{"status":"closed"}`})
	noError(t, err)
	call[string](amy, "says", ".ticket-notice", "has been closed")
	call[bool](amy, "gone", ".system, .choices button:not([aria-disabled])")
	accessibleFrame(amy)
	page.shot("ticket closed")

	// With a title and no status, it is a group chat.
	_, err = s.dan.Alter(t.Context(), "ticket", client.Changes{Title: new("Book club"), Data: `{"status":null}`})
	noError(t, err)
	page.reload()
	call[string](page.chatFrame(), "says", ".system", "removed")
}

// TestAgentRepliesReachTheVisitor has ann answer her own message in its thread, which the visitor bob does not follow.
func TestAgentRepliesReachTheVisitor(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "ticket"}
	w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Kind: chat.Group, Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
	w.must(bob.Alter(t.Context(), w.conv, client.Changes{Data: `{"status":"open"}`}))
	phone := program(t, c, "ann")
	defer func() { _ = phone.Close() }()
	w.load(fmt.Sprint("/thread/", sendAs(t, phone, client.Message{Conv: w.conv, Text: "Let me look"})))
	call[bool](ann, "gone", ".also")
	call[bool](ann, "writeIn", ".side", "It arrives tomorrow")
	call[string](ann, "says", ".talk .mine[data-seq]", "It arrives tomorrow")
}

// TestSiteControlsTheChat uses the site's own launcher, and navigates as Turbo does to a page with an inline chat and back.
func TestSiteControlsTheChat(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startTicketSite(t, time.Hour, nil)
	page := open(browser, t, s.url+"/", laptop())
	page.waitsFor(`(({ left, bottom }) => left === 20 && bottom === innerHeight - 100)(` + inWidget + `("button").getBoundingClientRect())`)
	page.waitsFor(`document.body.offsetHeight > innerHeight - 20`) // the launcher takes no row of the site's grid

	page.visit(s.url + "/own")
	call[bool](page, "key", "#help", "Enter")
	amy := page.chatFrame()
	call[string](amy, "focused", "Message to Chat")
	page.waitsFor(`!` + inWidget + `("button").checkVisibility()`)
	call[bool](amy, "key", talkBox, "Escape")
	page.waitsFor(`document.activeElement.id === "help"`)
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "Hello"})
	page.waitsFor(`events.join() === "ready,open,close,unread1" && chatnode.state().unread === 1`)

	run[any](page, `const again = Object.assign(document.createElement("script"), { src: tag.src });
		Object.assign(again.dataset, { session: "/session", target: "#inline" });
		document.body.append(again)`)
	page.waitsFor(`document.querySelector("#inline chatnode-chat") && chatnode.state().open`)
	run[any](page, `inline.remove(); chatnode.open()`)
	page.waitsFor(inWidget + `("iframe").checkVisibility()`)
}

// TestScriptTagOutlastsOutagesButNotASignOut fails the site's route and the node in turn, and then signs out in two ways.
func TestScriptTagOutlastsOutagesButNotASignOut(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startTicketSite(t, 6*time.Second, nil)
	page := open(browser, t, s.url+"/", laptop())
	call[bool](page.openChat(), "key", talkBox, "Escape")
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "Your card ends in 4242"})
	s.refusal.Store(http.StatusBadGateway)
	page.reload()
	page.waitsFor(inWidget + `("button.ready")`)
	clustertest.Until(t, "the route has failed", func() error {
		if s.refused.Load() == 0 {
			return errors.New("no request yet")
		}
		return nil
	})
	s.refusal.Store(0)
	page.launcherSays("Open chat, 1 unread")

	s.Nodes[0].Kill(t)
	page.reload() // the browser has the script
	run[any](page, "chatnode.open()")
	page.waitsFor(inWidget + `("p").checkVisibility()`)
	page.shot("ticket outage")
	s.Nodes[0].Start(t)
	s.WaitHealthy(t)
	run[any](page, "chatnode.close()")
	call[string](page.openChat(), "says", ".msg", "4242")

	other := page.tab(s.url + "/")
	run[any](other, "chatnode.reset()")
	page.waitsFor(`!` + inWidget + `("iframe")`)

	call[string](page.openChat(), "says", ".msg", "4242")
	run[any](page, `addEventListener("message", ({ data }) => events.push(data.type))`)
	s.refusal.Store(http.StatusUnauthorized)
	page.waitsFor(`events.includes("reloading")`)
	call[string](page.chatFrame(), "says", "[role=alert]", "not available")
}

// TestRedirectOfTheSessionRouteIsASignOut covers the redirects whose page the script cannot read.
func TestRedirectOfTheSessionRouteIsASignOut(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startTicketSite(t, 6*time.Second, nil)
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "Your card ends in 4242"})
	for _, status := range []int64{http.StatusFound, http.StatusTemporaryRedirect} {
		s.refusal.Store(0)
		page := open(browser, t, s.url+"/", laptop())
		call[string](page.openChat(), "says", ".msg", "4242")
		run[any](page, `addEventListener("message", ({ data }) => events.push(data.type))`)
		s.refusal.Store(status)
		page.waitsFor(`events.includes("reloading")`)
		call[string](page.chatFrame(), "says", "[role=alert]", "not available")
		page.close()
	}
}

// TestCopyOfTheScript runs the script from the site's own origin, first with a node that is not a URL.
func TestCopyOfTheScript(t *testing.T) {
	t.Parallel()
	browser, s := fullChromium(t), startTicketSite(t, time.Hour, nil)
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "Hello"})
	page := open(browser, t, s.url+"/", laptop())
	run[any](page, `console.error = (...parts) => events.push(parts.join(" "));
		document.querySelector("chatnode-chat").remove();
		globalThis.addCopy = async (node) => {
			const copy = Object.assign(document.createElement("script"), { src: URL.createObjectURL(await (await fetch(tag.src)).blob()) });
			Object.assign(copy.dataset, { session: "/session", node });
			document.body.append(copy);
		};
		addCopy("localhost:7400")`)
	page.waitsFor(`events.some((event) => event.includes("must be a URL"))`)
	run[any](page, fmt.Sprintf("addCopy(%q)", s.Nodes[0].URL()))
	page.waitsFor(`document.querySelector("chatnode-chat")`)
	call[string](page.openChat(), "says", ".msg", "Hello")
}

// TestVisitorConfirmsInTheLanguageOfTheChat mistypes the address in a German chat, and opens the link twice in an English browser, with
// the tracking parameter that some mail providers add.
func TestVisitorConfirmsInTheLanguageOfTheChat(t *testing.T) {
	t.Parallel()
	browser, smtp := fullChromium(t), mailpit.Start(t)
	s := startTicketSite(t, time.Hour, smtp)
	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "Hallo"})
	page := open(browser, t, s.url+"/", laptop())
	run[any](page, `document.documentElement.lang = "de"; chatnode.open()`)
	amy := page.chatFrame()
	call[bool](amy, "press", ".ticket-notice button", "")
	call[bool](amy, "fill", "#visitor-email", "amy@example")
	call[bool](amy, "key", "#visitor-email", "Enter")
	call[string](amy, "says", "dialog [role=alert]", "gültige E-Mail-Adresse")
	call[bool](amy, "fill", "#visitor-email", " Amy@Example.org ")
	call[bool](amy, "key", "#visitor-email", "Enter")

	link := strings.Replace(smtp.Next(t, "amy@example.org").Links[0], "#", "&utm_source=mail#", 1)
	for range 2 {
		mail := open(browser, t, link, phone())
		call[string](mail, "says", "h1", "Antworten per E-Mail erhalten?")
		mail.replaceDocument(`person.press("button")`)
		call[string](mail, "says", "h1", "Deine Adresse ist bestätigt")
	}
}

// TestVisitorGetsTheAnswerByEmail confirms the address on another device, leaves, and unsubscribes.
func TestVisitorGetsTheAnswerByEmail(t *testing.T) {
	t.Parallel()
	const address = "amy@example.org"
	browser, smtp := fullChromium(t), mailpit.Start(t)
	s := startTicketSite(t, time.Hour, smtp)
	page := open(browser, t, s.url+"/?secret=1", laptop())
	amy := page.openChat()
	call[bool](amy, "write", "Where is my parcel?")
	call[bool](amy, "press", ".ticket-notice button", "Get answers by email")
	call[bool](amy, "fill", "#visitor-email", address)
	accessibleFrame(amy)
	page.shot("ticket email")
	call[bool](amy, "key", "#visitor-email", "Enter")
	call[string](amy, "says", ".ticket-notice", "Open the link that we sent to "+address)

	mail := open(browser, t, smtp.Next(t, address).Links[0], phone())
	accessible(mail)
	mail.replaceDocument(`person.press("button")`)
	call[string](mail, "says", "h1", "Your address is verified")
	page.reload()
	call[string](page.chatFrame(), "says", ".ticket-notice", "Answers that you miss go to "+address)
	page.shot("ticket confirmed")
	page.visit("about:blank")

	sendAs(t, s.dan, client.Message{Conv: "ticket", Text: "It arrives tomorrow."})
	notice := smtp.Next(t, address)
	if !strings.Contains(notice.Text, "It arrives tomorrow.") || notice.Links[0] != s.url+"/" {
		t.Errorf("the email lacks the answer or the link to the site:\n%s", notice.Text)
	}
	mail.visit(notice.Links[len(notice.Links)-1])
	mail.replaceDocument(`person.press("button")`)
	call[string](mail, "says", "p", "You will no longer get answers by email")
}
