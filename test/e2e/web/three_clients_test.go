//go:build e2e

package web

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// trio is a conversation in which each user has another client.
type trio struct {
	*reactSite

	web, react, native *person // eve, ann and kim
}

// TestThreeClients has the web client and the programs of the React and React Native guides in one conversation.
func TestThreeClients(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	project := nativeProject(t)
	s := trio{reactSite: startReactSite(t, project, 3, time.Hour, "--auth-registration", "open")}
	s.serveNative(t, project)
	s.web = open(chromium(t), t, s.Nodes[0].URL(), laptop())
	call[bool](s.web, "register", "eve")
	for user, name := range map[string]string{"ann": "Ann Lee", "bob": "Bob Okafor", "kim": "Kim Park"} {
		giveName(t, s.Cluster, user, name)
	}
	bob := s.group(t, "tea", "Tea")
	_, err := bob.ChangeMembers(t.Context(), "tea", chat.Change{User: "eve", Role: chat.Writer}, chat.Change{User: "kim", Role: chat.Writer})
	noError(t, err)
	s.react, s.native = open(chromium(t), t, "about:blank", laptop()), open(chromium(t), t, "about:blank", phone())
	s.load()

	s.messages(t)
	s.threadAndPhotos()
	tap(s.native, "Back")
	accessible(s.native)
	nativeConfig(t, s.native)
	noFaults(s.native)
	s.native.visit(s.url + "/native")
	tap(s.native, "Tea")

	s.write(1)
	leader := s.Leader(t, 1)
	s.write(2)
	leader.Kill(t)
	s.write(3)
	s.agree(t, 3)

	s.waitUntilCached()
	for _, n := range s.Nodes {
		if n != leader {
			n.Kill(t)
		}
	}
	s.reloadOffline()
	for _, n := range s.Nodes {
		n.Launch(t)
	}
	s.agree(t, 4)
	for _, p := range []*person{s.web, s.react, s.native} {
		accessible(p)
	}
	noFaults(s.react)
	noFaults(s.native)
}

func (s trio) load() {
	s.web.visit(s.Nodes[0].URL() + "/c/tea")
	run[any](s.web, `setInterval(() => dispatchEvent(new Event("wheel")), 1000)`) // the page marks messages as read only while it has input
	s.enter(s.react, "/guide", "Tea")
	s.native.visit(s.url + "/native")
	tap(s.native, "Tea")
}

// allShow waits until every client shows a text. The selectors are those of the web client and of the React components.
func (s trio) allShow(text, web, react string) {
	s.web.t.Helper()
	call[string](s.web, "says", web, text)
	call[string](s.react, "says", react, text)
	shows(s.native, text)
}

func (s trio) messages(t *testing.T) {
	t.Helper()
	shows(s.native, "Bob Okafor added")
	inPage[bool](s.native, "send", evil)
	s.allShow(evil, ".msg", ".chatnode-text")
	hold(s.native, evil, "Delete", "Delete")
	s.allShow("deleted", ".msg.gone", ".chatnode-deleted")

	call[bool](s.web, "write", "Which tea for **Friday**?\n\n- Sencha\n- Assam")
	s.allShow("Which tea for Friday?", ".msg", ".chatnode-text")
	if got, want := inPage[string](s.native, "longPress", "Which tea"), "More emoji, Quote, Reply in thread, Copy text, Report"; got != want {
		t.Errorf("the menu offers %q, want %q", got, want)
	}
	accessible(s.native)
	s.native.shot("native menu")
	tap(s.native, "More emoji")
	inPage[bool](s.native, "enter", "teapot")
	tap(s.native, "teapot")
	call[bool](s.react, "press", ".chatnode-reaction", "🫖 1")
	call[bool](s.web, "press", ".reactions button", "🫖 2")
	call[string](s.react, "says", ".chatnode-reaction", "🫖 3")
	call[string](s.native, "says", "[aria-pressed=true][aria-label='🫖 3']", "")

	hold(s.native, "Which tea", "Quote")
	call[string](s.native, "focused", "Write a message")
	inPage[bool](s.native, "enter", "Sencha for me and @An")
	tap(s.native, "Ann Lee", "Send")
	s.allShow("@Ann Lee", ".msg:has(.quote) .at", ".chatnode-message:has(.chatnode-quote) .chatnode-mention[data-me]")
	shows(s.native, "Read by 2")
	hold(s.native, "Sencha for me", "Edit")
	inPage[bool](s.native, "enter", "Assam for me and @An")
	tap(s.native, "Ann Lee", "Save")
	s.allShow("Assam for me", ".msg.edited", ".chatnode-text")
}

func (s trio) threadAndPhotos() {
	hold(s.native, "Which tea", "Reply in thread")
	inPage[bool](s.native, "send", "With milk?")
	call[bool](s.react, "press", mainPane+" button", "2 replies") // the quote is one of them
	inPage[bool](s.react, "post", threadPane, "With lemon")
	call[bool](s.web, "choose", "Which tea", "Reply in thread")
	call[bool](s.web, "writeIn", ".side", "With both")
	for _, reply := range []string{"With milk?", "With lemon", "With both"} {
		s.allShow(reply, ".side .msg", threadPane)
	}
	call[bool](s.react, "key", threadPane+" textarea", "Escape")
	call[bool](s.native, "gone", "[aria-label='New replies']")
	tap(s.native, "Back")

	tap(s.native, "Attach files", "Send")
	call[string](s.native, "says", "[data-testid=chatnode-message]:has([aria-label='IMG_1.jpg'])", "Read by")
	inPage[string](s.react, "photo", mainPane)
	call[string](s.web, "says", ".msg img", "")
	inPage[bool](s.react, "post", mainPane, "Thanks, @kim!")
	s.allShow("Thanks, @Kim Park!", ".msg", ".chatnode-text")
	call[string](s.react, "says", mainPane+" li:last-child", "Read by 2")
	s.native.shot("native light")
	s.native.resize(window{width: 360, height: 740, dark: true})
	inPage[bool](s.native, "settled")
	s.native.shot("native dark")
	s.native.resize(phone())
	inPage[string](s.react, "attach", "pot.png")
	inPage[bool](s.react, "post", mainPane, "My pot")
	inPage[string](s.native, "photo", "[aria-label='pot.png']")
	tap(s.native, "pot.png")
	inPage[string](s.native, "photo", "[role=dialog]")
	accessible(s.native)
	s.native.shot("native viewer")
	tap(s.native, "Close")
}

func (s trio) write(round int) {
	call[bool](s.web, "write", fmt.Sprint("eve #", round))
	inPage[bool](s.react, "post", mainPane, fmt.Sprint("ann #", round))
	inPage[bool](s.native, "send", fmt.Sprint("kim #", round))
}

// agree checks that all clients show the messages of all rounds once, and in the same order.
func (s trio) agree(t *testing.T, rounds int) {
	t.Helper()
	want := inPage[[]string](s.react, "stored", 3*rounds)
	if len(want) != 3*rounds || len(slices.Compact(slices.Sorted(slices.Values(want)))) != len(want) {
		t.Fatalf("the React components show %q, want %d different messages", want, 3*rounds)
	}
	const script = `person.same = (selector, want) => person.until(() =>
		[...document.querySelectorAll(selector)].map(driver.visibleText).filter((text) => /^\w+ #\d$/.test(text)).join() === want.join()); 0`
	for selector, p := range map[string]*person{".talk .msg .text": s.web, "[data-testid=chatnode-text]": s.native} {
		run[any](p, script)
		call[bool](p, "same", selector, want)
	}
	inPage[bool](s.native, "lacks", "Sending")
}

func (s trio) waitUntilCached() {
	last := []any{"eve #3", "ann #3", "kim #3"}
	for _, p := range []*person{s.web, s.react} {
		call[bool](p, "keepsTogether", last...)
	}
	inPage[bool](s.native, "stores", last...)
	run[any](s.web, `person.pageIsCached = () => person.until(async () => !!(await caches.match("/", { ignoreVary: true }))); 0`)
	call[bool](s.web, "pageIsCached")
}

// reloadOffline checks that messages, unsent messages and drafts survive a reload while no node is running.
func (s trio) reloadOffline() {
	shows(s.native, "Connecting")
	s.write(4)
	inPage[bool](s.native, "enter", "A draft")
	call[bool](s.web, "keepsTogether", "eve #4", `"id"`)
	call[bool](s.react, "keepsTogether", "ann #4", `"id"`)
	inPage[bool](s.native, "stores", "kim #4", `"id"`)
	inPage[bool](s.native, "stores", "A draft")
	noFaults(s.react)
	noFaults(s.native)

	s.load()
	for _, text := range []string{"eve #3", "ann #3", "kim #3", "Assam for me and @Ann Lee", "🫖", "4 replies"} {
		s.allShow(text, ".msg", ".chatnode-message")
	}
	call[string](s.web, "says", ".msg", "eve #4")
	call[string](s.react, "says", "[data-state=waiting]", "ann #4")
	shows(s.native, "kim #4", "Sending", "Connecting")
	call[string](s.native, "says", "textarea", "A draft")
	s.native.shot("native offline")
}
