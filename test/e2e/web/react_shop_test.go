//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// tokenRoute describes how the site answers requests for tokens. Its zero fields keep the usual behavior.
type tokenRoute struct {
	status int
	user   chat.UserID
	life   time.Duration
}

// renewsSoon is the life of a token that the client renews within seconds.
const renewsSoon = 3 * time.Second

// answerTokens sets how the token route responds, for the rest of the test.
func (s *reactSite) answerTokens(t *testing.T, route tokenRoute) {
	t.Helper()
	s.route.Store(&route)
	t.Cleanup(func() { s.route.Store(&tokenRoute{}) })
}

// keepsMention fails unless the server counts one unread mention for the user in a conversation.
func (s *reactSite) keepsMention(t *testing.T, user string, conv chat.ConvID) {
	t.Helper()
	feed, err := s.Get(s.Nodes[0].URL()+"/v1/feed?convs="+string(conv), s.Token(t, user))
	noError(t, err)
	if !strings.Contains(string(feed), `"mentions":1`) {
		t.Errorf("the mention is no longer unread: %s", feed)
	}
}

// reactTokenRoute checks that the chat outlasts an outage of the site, but leaves the screen when the site no longer has its user.
func reactTokenRoute(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const secret = "Your card ends in 4242"
	sendAs(t, s.group(t, "card", "Payment"), client.Message{Conv: "card", Text: secret})
	s.answerTokens(t, tokenRoute{status: http.StatusBadGateway})
	ann.visit(s.url + "/shop")
	call[string](ann, "says", "[role=status]", "Connecting")
	s.answerTokens(t, tokenRoute{life: renewsSoon})
	call[bool](ann, "press", ".chatnode-item", "Payment")
	call[string](ann, "says", ".chatnode-message", secret)

	for _, route := range []tokenRoute{{status: http.StatusUnauthorized}, {user: "cat"}} {
		s.answerTokens(t, route)
		call[string](ann, "says", ".chatnode-messages [role=alert]", "Sign in again")
		call[string](ann, "says", "#badge", "No conversations")
		call[bool](ann, "gone", ".chatnode-message, .chatnode-item, .chatnode-header h2, textarea")
		s.answerTokens(t, tokenRoute{life: renewsSoon})
		call[string](ann, "says", ".chatnode-message", secret)
	}
}

// reactOtherTabs signs out in one tab. That closes the chat in the user's other tab, but not in that of another user.
func reactOtherTabs(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "tabs", "Tabs")
	sendAs(t, bob, client.Message{Conv: "tabs", Text: "For your eyes only"})
	ann.visit(s.url + "/host")
	call[bool](ann, "press", "button", "Sign in")
	call[string](ann, "says", "#badge", "Has conversations")
	ofBob := ann.tab(s.url + "/custom")
	call[bool](ofBob, "press", "button", "Be bob")
	call[bool](ofBob, "press", ".chatnode-item", "Tabs")

	leaving := ann.tab(s.url + "/custom")
	call[bool](leaving, "press", "button", "Sign out")
	call[bool](ann, "contains", "#badge", "No conversations")
	call[bool](ann, "contains", ".chatnode-inbox", "Sign in again")
	sendAs(t, bob, client.Message{Conv: "tabs", Text: "Still here"})
	call[bool](ofBob, "contains", ".chatnode-message", "Still here")
}

// reactWithoutParts checks that nothing gets lost in an application that omits the message list, or threads.
func reactWithoutParts(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "quick", "Quick")
	root := sendAs(t, bob, client.Message{Conv: "quick", Text: "@ann, are you there?", Mentions: []chat.UserID{"ann"}})
	ann.visit(s.url + "/shop#composer")
	inPage[bool](ann, "post", "main", "One more thing")
	writer{person: ann, cluster: s.Cluster, bob: bob, conv: "quick"}.sent("One more thing")
	s.keepsMention(t, "ann", "quick")

	const replySign = "[aria-current] [aria-label='New replies in a thread']"
	sendAs(t, bob, client.Message{Conv: "quick", Text: "It has shipped", Target: root, ThreadOnly: true})
	s.enter(ann, "/shop", "Quick")
	call[string](ann, "says", replySign, "")
	call[bool](ann, "press", ".chatnode-unread-links button", "New replies")
	call[string](ann, "says", threadPane, "It has shipped")
	call[bool](ann, "gone", replySign)
}

// reactSiteStyles checks that a site's rules for elements change neither the kit's layout nor the color of its texts.
func reactSiteStyles(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "styles", "Styles")
	root := sendAs(t, bob, client.Message{Conv: "styles", Text: "Which size?", Mentions: []chat.UserID{"ann"}})
	sendAs(t, bob, client.Message{Conv: "styles", Text: "Large", Target: root, ThreadOnly: true})
	s.enter(ann, "/shop", "Styles")
	call[bool](ann, "press", ".chatnode-unread-links button", "New replies")
	call[string](ann, "says", threadPane, "Large")
	call[bool](ann, "gone", ".chatnode-unread-links, [aria-current] .chatnode-badge")
	changed := run[[]string](ann, fmt.Sprintf(`(() => {
		const parts = [...document.querySelectorAll(%q)];
		const lookOf = (part) => JSON.stringify([part.getBoundingClientRect(), getComputedStyle(part).color]);
		const styled = parts.map(lookOf);
		document.querySelector("#shop").disabled = true;
		return parts.filter((part, i) => lookOf(part) !== styled[i]).map((part) => part.cloneNode().outerHTML);
	})()`, ".chatnode-inbox, .chatnode-item, .chatnode-pane, .chatnode-text, .chatnode-icon, textarea, [data-end]"))
	if len(changed) > 0 {
		t.Errorf("the site's rules change:\n%s", strings.Join(changed, "\n"))
	}
}
