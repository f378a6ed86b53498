//go:build e2e

package web

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

const (
	mainPane   = ".chatnode-pane:not(.chatnode-thread)"
	threadPane = ".chatnode-thread"
)

// TestReact runs the program of the React guide, in StrictMode and with the packed SDK.
func TestReact(t *testing.T) {
	t.Parallel()
	project := reactProject(t)
	runIn(t, project, "node", "--input-type=module", "--eval", readText(t, "testdata/react-server.js"))
	t.Run("budget", func(t *testing.T) { reactBudget(t, project) })
	s := startReactSite(t, project, 1, time.Hour, "--private-allow", "yes")
	for _, part := range []struct {
		name string
		run  func(*testing.T, *reactSite, *person)
	}{
		{"customization", reactCustomization}, // before ann has drafts, which would stay on the device when bob signs out
		{"features", reactFeatures},
		{"messages", reactMessages},
		{"input", reactInput},
		{"composer", reactComposer},
		{"audience", reactAudience},
		{"scrolling", func(t *testing.T, s *reactSite, ann *person) { t.Helper(); reactScrolling(t, s, ann, 250) }},
		{"unread", reactUnread},
		{"skipped", reactSkipped},
		{"concealed", reactConcealed},
		{"conversations", reactConversations},
		{"media", reactMedia},
		{"encrypted by touch", reactEncrypted},
		{"buttons and commands", reactButtons},
		{"polls", reactPolls},
		{"host page", reactHostPage},
		{"token route", reactTokenRoute},
		{"other tabs", reactOtherTabs},
		{"without parts", reactWithoutParts},
		{"site styles", reactSiteStyles},
		{"blocked code", reactBlockedCode},
		{"offline", reactOffline},
	} {
		t.Run(part.name, func(t *testing.T) {
			ann := open(chromium(t), t, "about:blank", laptop())
			part.run(t, s, ann)
			noFaults(ann)
		})
	}
	t.Run("leader crash", func(t *testing.T) {
		require.Extended(t) // CI tests the failover of the SDK, on which the components rely
		reactLeaderCrash(t, startReactSite(t, project, 3, 3*time.Second))
	})
}

func TestReactLongHistory(t *testing.T) {
	require.Extended(t)
	s := startReactSite(t, reactProject(t), 1, time.Hour)
	ann := open(chromium(t), t, "about:blank", laptop())
	reactScrolling(t, s, ann, 10_000)
	noFaults(ann)
}

func reactFeatures(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "tea", "Tea")
	sendAs(t, bob, client.Message{To: "ann", Text: "Are you coming on Friday?"})
	root := sendAs(t, bob, client.Message{Conv: "tea", Text: "bob #1"})
	ann.visit(s.url + "/guide")
	call[string](ann, "says", ".chatnode-item:has([aria-label='1 unread message'])", "bob #1")

	inPage[bool](ann, "visibility", "hidden")
	call[bool](ann, "press", ".chatnode-item", "Tea")
	inPage[[]string](ann, "stored", 1)
	bob.Typing("tea")
	call[string](ann, "says", ".chatnode-typing", "is typing")
	inPage[bool](ann, "settled")
	inPage[bool](ann, "visibility", "hidden") // the client sends any waiting read position
	sendAs(t, bob, client.Message{Conv: "tea", Text: "bob #2"})
	call[string](ann, "says", ".chatnode-item:has([aria-label='2 unread messages'])", "bob #2")
	call[bool](ann, "announces", "[aria-live=polite]", "bob #2")
	inPage[bool](ann, "visibility", "visible")
	call[bool](ann, "gone", "[aria-current] .chatnode-badge")

	inPage[string](ann, "attach", "pot.png")
	inPage[bool](ann, "post", mainPane, "ann #1")
	inPage[[]string](ann, "stored", 3)
	call[string](ann, "says", "[data-state=sent]", "Sent")
	noError(t, bob.Mark(t.Context(), wire.Mark{Conv: "tea", Read: root + 2}))
	call[string](ann, "says", "[data-state=read]", "Read")

	call[bool](ann, "press", fmt.Sprintf(`li:has([data-end="%d"]) .chatnode-message button`, root), "Reply")
	call[string](ann, "focused", "Write a reply")
	inPage[bool](ann, "post", threadPane, "Green or black?")
	call[string](ann, "says", mainPane+" button", "1 reply")
	sendAs(t, bob, client.Message{Conv: "tea", Text: "Green, please", Target: root, ThreadOnly: true})
	call[string](ann, "says", threadPane, "Green, please")
	accessible(ann)
	shots(ann, "react thread")
	call[bool](ann, "key", threadPane+" textarea", "Escape")
	call[string](ann, "focused", "2 replies")
	if sockets := inPage[int](ann, "sockets"); sockets != 1 {
		t.Errorf("the page opened %d connections, want 1", sockets)
	}

	second := ann.tab(s.url + "/guide")
	call[bool](second, "press", ".chatnode-item", "Tea")
	inPage[string](second, "photo", "[data-own]")
	accessible(second)
	shots(second, "react conversation")
	noFaults(second)
	second.resize(phone())
	call[bool](second, "press", ".chatnode-back", "")
	second.shot("react inbox phone")
}

func shots(p *person, name string) {
	p.t.Helper()
	for variant, w := range map[string]window{"light": laptop(), "dark": {1280, 800, true}, "phone": phone()} {
		p.resize(w)
		inPage[bool](p, "settled")
		p.shot(name + " " + variant)
	}
	p.resize(p.window)
}

func reactInput(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "input", evil)
	sendAs(t, bob, client.Message{Conv: "input", Text: evil})
	sendAs(t, bob, client.Message{Conv: "input", Text: "[x](javascript:ran=1) **see [this](https://example.org/)** " + evil, ContentType: "text/markdown"})
	s.expired.Store(true)
	s.enter(ann, "/guide", "<img")
	call[string](ann, "says", ".chatnode-text strong a[href='https://example.org/']", "this")
	inPage[string](ann, "attach", "drawing.svg", `<svg xmlns="http://www.w3.org/2000/svg"/>`)
	call[bool](ann, "press", ".chatnode-send", "")
	call[string](ann, "says", "[data-state=sent] .chatnode-file", "drawing.svg")
	if run[bool](ann, `!!globalThis.ran || document.querySelectorAll("img, b, main script").length > 0 || document.links.length !== 1`) {
		t.Error("a message became more than text")
	}

	call[bool](ann, "fill", "textarea", "にほん")
	for _, key := range []map[string]any{{"isComposing": true}, {"keyCode": 229}} {
		call[bool](ann, "composingEnter", key)
		if run[string](ann, `document.querySelector("textarea").value`) != "にほん" {
			t.Fatalf("Enter with %v sent the message", key)
		}
	}
	call[bool](ann, "key", "textarea", "Enter", map[string]bool{"shiftKey": true})
	writer{person: ann}.expects("textarea", "e.value", "にほん\n")
	inPage[bool](ann, "post", mainPane, strings.Repeat("long ", 25_000))
	call[string](ann, "says", ".chatnode-composer [role=alert]", "too long")
	call[string](ann, "filled", "textarea")

	// The outbox sends an invalid message again under another ID. It must still appear once.
	run[any](ann, `{ const { send } = WebSocket.prototype; WebSocket.prototype.send = function (f) { send.call(this, f.replace("ab.png", "a/b")); }; } 0`)
	inPage[string](ann, "attach", "ab.png")
	inPage[bool](ann, "post", mainPane, "rejected")
	call[string](ann, "says", "[data-state=failed]", "Not sent")
	call[bool](ann, "gone", "[data-state=waiting]")
	accessible(ann)
	ann.shot("react failed")
	call[bool](ann, "press", "[data-state=failed] button", "Discard")
	call[bool](ann, "gone", "[data-state=failed]")

	call[bool](ann, "hold", `"type":"send"`)
	inPage[bool](ann, "post", mainPane, "second attempt")
	setRole(t, bob, "input", chat.Reader)
	call[string](ann, "says", ".chatnode-notice", "You cannot post")
	run[any](ann, "void person.answer()")
	call[string](ann, "says", "[data-state=failed]", "permission")
	setRole(t, bob, "input", chat.Writer)
	call[bool](ann, "press", "[data-state=failed] button", "Retry")
	call[string](ann, "says", "[data-state=sent]", "second attempt")
	call[bool](ann, "gone", "[data-state=failed], [data-state=waiting]")
	if got := inPage[string](ann, "download", "drawing.svg"); !strings.HasPrefix(got, "drawing.svg application/octet-stream <svg") {
		t.Errorf("the download is %q", got)
	}
}

func setRole(t *testing.T, owner *client.Client, conv chat.ConvID, role chat.Role) {
	t.Helper()
	_, err := owner.ChangeMembers(t.Context(), conv, chat.Change{User: "ann", Role: role})
	noError(t, err)
}

// scrolled is what the page has observed since it began to scroll in one direction.
type scrolled struct {
	Elements, Messages int
	Drift              float64
	Done               bool
}

func reactScrolling(t *testing.T, s *reactSite, ann *person, messages int) {
	t.Helper()
	fill(t, s.Cluster, messages)
	s.enter(ann, "/guide", "Every order")
	inPage[bool](ann, "inView", ".chatnode-unread-marker", "New messages")
	if unread := inPage[int](ann, "unreadBelow", messages); unread < messages-20 {
		t.Errorf("opening %d unread messages left only %d unread", messages, unread)
	}
	call[bool](ann, "press", ".chatnode-latest", "")
	call[bool](ann, "gone", "[aria-current] .chatnode-badge")
	scroll := func(direction, want int) {
		t.Helper()
		var got scrolled
		for !got.Done {
			got = inPage[scrolled](ann, "scroll", direction)
		}
		t.Logf("scrolling in direction %d: %+v", direction, got)
		if got.Messages != want || got.Elements > 1600 || got.Drift > 1 {
			t.Errorf("want %d messages, at most 1600 elements and no drift", want)
		}
	}
	stays := func(cause string, change func()) {
		t.Helper()
		inPage[bool](ann, "remember")
		change()
		inPage[bool](ann, "settled")
		if drift := inPage[float64](ann, "drift"); drift > 1 {
			t.Errorf("%s moved the visible messages by %.0f pixels", cause, drift)
		}
	}
	const grow = `document.querySelector(".chatnode-message").style.paddingTop = "%dpx"` // like a photo of unknown size that loads

	scroll(-1, messages)
	const burst = 150 // enough to displace the oldest messages of a long timeline
	stays("new messages", func() {
		write(t, s.Cluster, burst)
		call[string](ann, "says", "[aria-current] .chatnode-badge", fmt.Sprint(burst))
	})
	run[any](ann, `document.querySelector(".chatnode-scroller").scrollTop = 1000`)
	inPage[bool](ann, "settled")
	stays("a growing message", func() { run[any](ann, fmt.Sprintf(grow, 300)) })
	scroll(1, messages+burst)
	call[bool](ann, "gone", "[aria-current] .chatnode-badge")

	run[any](ann, `document.querySelector(".chatnode-scroller").scrollTop = 0`)
	call[string](ann, "says", ".chatnode-latest", "Jump to latest")
	inPage[bool](ann, "post", mainPane, "That is all")
	call[string](ann, "says", "[data-state=sent]", "That is all")
	run[any](ann, fmt.Sprintf(grow, 400))
	inPage[bool](ann, "settled")
	if gap := inPage[float64](ann, "gap"); gap > 1 {
		t.Errorf("after sending, the list is %.0f pixels above its end", gap)
	}
}

func reactOffline(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	node, bob := s.Nodes[0], s.group(t, "trip", "Trip")
	s.group(t, "plans", "Plans")
	sendAs(t, bob, client.Message{Conv: "plans", Text: "A confidential plan"})
	regretted := sendAs(t, bob, client.Message{Conv: "trip", Text: "A regretted remark"})
	sendAs(t, bob, client.Message{Conv: "trip", Text: "By train?", Poll: &chat.NewPoll{Options: []string{"Yes", "No"}}})
	sendAs(t, bob, client.Message{Conv: "trip", Text: "bob #1"})
	s.enter(ann, "/guide", "Plans")
	call[bool](ann, "keeps", `"type":"message"`)
	call[bool](ann, "press", ".chatnode-item", "Trip")
	call[bool](ann, "keeps", "A regretted remark")

	node.Kill(t)
	call[string](ann, "says", "[role=status]", "Connecting")
	call[bool](ann, "press", ".chatnode-option", "Yes")
	call[string](ann, "says", ".chatnode-options:has([role=alert])", "0 votes")
	inPage[string](ann, "attach", "beach.png")
	inPage[bool](ann, "post", mainPane, "ann #1", "ann #2")
	inPage[string](ann, "attach", "blurred.png")
	inPage[bool](ann, "post", mainPane, "A mistake")
	call[bool](ann, "keeps", "beach.png", "ann #2", "blurred.png")
	call[bool](ann, "press", "li:last-child [data-own] button", "Discard")
	inPage[bool](ann, "forgot", "blurred.png")
	noFaults(ann)

	s.enter(ann, "/guide", "Trip")
	call[string](ann, "says", ".chatnode-message", "A regretted remark")
	photo := inPage[string](ann, "photo", "[data-state=waiting]")
	call[string](ann, "says", "[data-state=waiting]:has(progress)", "ann #1")
	ann.shot("react offline")
	node.Start(t)
	if got, want := inPage[[]string](ann, "stored", 3), []string{"bob #1", "ann #1", "ann #2"}; !slices.Equal(got, want) {
		t.Errorf("the page shows %q, want %q", got, want)
	}
	if inPage[string](ann, "photo", "[data-state=sent]") != photo {
		t.Error("the photo was loaded again after it was sent")
	}
	noFaults(ann)

	ann.visit("about:blank")
	_, err := bob.Erase(t.Context(), "trip", regretted)
	noError(t, err)
	setRole(t, bob, "plans", chat.NoRole)
	ann.visit(s.url + "/guide")
	inPage[bool](ann, "forgot", "A regretted remark")
	inPage[bool](ann, "forgot", "A confidential plan")
	call[bool](ann, "press", ".chatnode-item", "Trip")
	call[string](ann, "says", ".chatnode-message", "This message was deleted")
	noFaults(ann)

	setRole(t, bob, "trip", chat.NoRole)
	call[string](ann, "says", "[role=alert]", "not available")
	call[bool](ann, "gone", ".chatnode-message, textarea")
	inPage[bool](ann, "forgot", "bob #1")
	if faults := inPage[[]string](ann, "faults"); !slices.Contains(faults, "bob #1 disappeared") {
		t.Errorf("the observer missed the removal of the messages: %q", faults)
	}
}

func reactCustomization(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "arabic", "شاي")
	root := sendAs(t, bob, client.Message{Conv: "arabic", Text: "هل إبريق الشاي متوفر؟"})
	for range 2 {
		sendAs(t, bob, client.Message{Conv: "arabic", Text: "نعم", Target: root, ThreadOnly: true})
	}
	s.enter(ann, "/custom", "شاي")
	call[string](ann, "says", ".chatnode-message:has(.replaced) button", "ردان") // the dual
	call[string](ann, "says", ".chatnode-day", "٢٠")
	inPage[bool](ann, "post", mainPane, "نعم، تفضل.", "English stays left to right!")
	call[string](ann, "says", "[data-state=sent]", "English")
	accessible(ann)
	shots(ann, "react rtl")
	call[bool](ann, "gone", ".chatnode-chat:dir(ltr), .chatnode-users") // the locale sets the direction, and the members are turned off

	call[bool](ann, "press", "button", "Be ann") // renders again with a new token function
	call[string](ann, "says", "[data-own]", "English")
	if sockets := inPage[int](ann, "sockets"); sockets != 1 {
		t.Errorf("the page opened %d connections, want 1", sockets)
	}
	call[bool](ann, "press", "button", "Write to cat")
	call[string](ann, "says", ".chatnode-notice", "لا توجد رسائل")
	inPage[string](ann, "attach", "hello.png")
	inPage[bool](ann, "post", mainPane, "A first message")
	call[string](ann, "says", "[data-state=sent]:has(img)", "A first message")
	call[string](ann, "says", "[aria-current]", "cat")

	call[bool](ann, "press", "button", "Be bob")
	call[bool](ann, "press", ".chatnode-item", "شاي")
	call[string](ann, "says", "[data-own]", "إبريق")
	call[bool](ann, "keeps", "إبريق")
	call[bool](ann, "press", "button", "Sign out")
	call[bool](ann, "gone", ".chatnode-message, .chatnode-item, textarea")
	call[bool](ann, "keepsNothing")
}

// reactLeaderCrash has two tabs of one user write while their tokens expire and the leader is killed.
func reactLeaderCrash(t *testing.T, s *reactSite) {
	t.Helper()
	bob := s.group(t, "crash", "Crash")
	first := open(chromium(t), t, "about:blank", laptop())
	tabs := map[string]*person{"first": first, "second": first.tab("about:blank")}
	sendAs(t, bob, client.Message{Conv: "crash", Text: "bob #0"})
	for _, tab := range tabs {
		s.enter(tab, "/guide", "Crash")
		inPage[[]string](tab, "stored", 1)
	}
	expired := time.Now().Add(3 * time.Second)
	issued := s.tokens.Load()
	const rounds = 8
	for round := 1; round <= rounds; round++ {
		for name, tab := range tabs {
			inPage[bool](tab, "post", mainPane, fmt.Sprintf("%s #%d", name, round))
		}
		if round == rounds/2 {
			clustertest.Until(t, "the tabs have outlived their first tokens", func() error {
				if renewed := s.tokens.Load() - issued; renewed < 2 || time.Now().Before(expired) {
					return fmt.Errorf("%d renewals", renewed)
				}
				return nil
			})
			if sockets := inPage[int](first, "sockets"); sockets != 1 {
				t.Errorf("renewing the token took %d connections, want 1", sockets)
			}
			leader := s.Leader(t, 1)
			inPage[bool](first, "post", mainPane, "last #1")
			leader.Kill(t)
		}
	}
	sendAs(t, bob, client.Message{Conv: "crash", Text: "bob #1"})
	const total = 2*rounds + 3
	a, b := inPage[[]string](first, "stored", total), inPage[[]string](tabs["second"], "stored", total)
	if len(a) != total || !slices.Equal(a, b) {
		t.Errorf("the tabs show %q and %q, want the same %d messages", a, b, total)
	}
	for _, tab := range tabs {
		noFaults(tab)
	}
}
