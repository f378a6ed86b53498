//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func (w writer) administers(route, body string) {
	w.t.Helper()
	r, err := http.NewRequestWithContext(w.t.Context(), http.MethodPost, w.cluster.Nodes[0].URL()+"/v1/admin/"+route, strings.NewReader(body))
	noError(w.t, err)
	r.Header.Set("Authorization", "Bearer "+w.cluster.AdminToken(w.t))
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	noError(w.t, err)
	_ = answer.Body.Close()
	if answer.StatusCode >= http.StatusMultipleChoices {
		w.t.Fatalf("%s: %s", route, answer.Status)
	}
}

func (w writer) addsGuest() {
	w.t.Helper()
	w.administers("users", `{"user":"gil","guest":true,"password":"correct horse battery"}`)
	giveName(w.t, w.cluster, "gil", "Gil Ray")
	w.must(w.bob.ChangeMembers(w.t.Context(), w.conv, chat.Change{User: "gil", Role: chat.Writer}))
}

// addsUserGroup creates @helpdesk, whose member Otto is not in the conversation.
func (w writer) addsUserGroup() {
	w.t.Helper()
	giveName(w.t, w.cluster, "otto", "Otto Berg")
	w.administers("user-groups", `{"handle":"helpdesk","name":"Help desk","add":["ann","bob","otto"]}`)
}

// notified waits until bob has a number of unread mentions in the conversation.
func (w writer) notified(want int) {
	w.t.Helper()
	clustertest.Until(w.t, "bob's mentions", func() error {
		feed, err := w.cluster.Get(w.cluster.Nodes[0].URL()+"/v1/feed", w.cluster.Token(w.t, "bob"))
		if err == nil && !strings.Contains(string(feed), fmt.Sprintf(`"mentions":%d`, want)) {
			return fmt.Errorf("want %d mentions in %s", want, feed)
		}
		return err
	})
}

// TestAudience checks that a writer can tell who will read a message, and whom it notifies.
func TestAudience(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()})
	ann := open(chromium(t), t, c.Nodes[0].URL()+"/", laptop())
	call[bool](ann, "register", "ann")
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "project"}
	w.must(bob.Create(t.Context(), client.Conversation{
		Conv: w.conv, Kind: chat.Channel, Title: "Project", MembersMax: chat.LargeChannelMembersMax, Members: []chat.Change{{User: "ann", Role: chat.Writer}},
	}))
	w.receives("What discount can we give?")
	w.addsGuest()
	t.Run("guests", func(t *testing.T) { guestNotices(writer{within(t, ann), c, bob, w.conv}) })
	t.Run("user groups", func(t *testing.T) { groupMentions(writer{within(t, ann), c, bob, w.conv}) })
}

func guestNotices(w writer) {
	w.load("/thread/3") // entry 2 sets the member limit
	w.expects(".guest-notice", "!!e.closest('.side')", "false|true")
	w.load("")
	call[bool](w.person, "fill", talkBox, "Ten percent")
	call[bool](w.person, "press", `[aria-label="Schedule message"]`, "")
	call[string](w.person, "says", "dialog", "includes guests")
	confirm(w.person, "Cancel")
	call[bool](w.person, "fill", talkBox, "")

	w.submits(talkBox, "/dm @gil our margin")
	call[string](w.person, "says", ".guest-notice", "is a guest")
	w.expects(talkBox, "e.value", "our margin")
	w.submits(talkBox, "Hello")
	call[string](w.person, "says", ".msg[data-seq]", "Hello")
	w.clicks(".msg .bubble")
	call[bool](w.person, "press", ".acts button:last-child", "")
	call[bool](w.person, "press", ".menu button", "Forward")
	call[bool](w.person, "press", ".picks label", "Project")
	call[string](w.person, "says", "dialog .guest-notice", "includes guests")
	w.expects(".picks .guest-label", "text(e.previousElementSibling)", "Gil Ray")
	inspect(w.person, "forward to guests")

	w.visit(w.cluster.Nodes[0].URL() + "/console/channels/project")
	signInWithToken(w.person, w.cluster.AdminToken(w.t))
	w.expects(".guest-tag", "text(e.previousElementSibling)", "Gil Ray")
}

func groupMentions(w writer) {
	w.addsUserGroup()
	w.load("")
	w.clicks(talkBox)
	w.types("Ask @help")
	call[string](w.person, "says", "#offers", "Help desk")
	w.expects(".composer .left", "wholeText(e)", "")
	w.presses("Enter")
	call[string](w.person, "says", ".composer .left", "notifies 1 member")
	inspect(w.person, "a user group in a draft")
	w.presses("Enter")
	w.sent("Ask @helpdesk", "helpdesk")
	w.notified(1)
	call[string](w.person, "says", ".composer .left", "not in this conversation: Otto Berg")
	w.expects(".msg[data-seq] .at.me", "[text(e), e.title]", "@helpdesk,Help desk")
	w.clicks(".msg[data-seq] .at[data-group]")
	call[string](w.person, "says", ".person", "Otto Berg")
	inspect(w.person, "the members of a user group")
	w.presses("Escape")
	w.clicks(talkBox)
	w.presses("ArrowUp")
	w.expects(talkBox, "e.value", "Ask @helpdesk")
	w.submits(talkBox, "Ask @Helpdesk now")
	w.sent("Ask @Helpdesk now", "helpdesk")
	w.expects(talkBox, "e.value", "")

	call[bool](w.person, "fill", talkBox, "@helpdesk later")
	call[bool](w.person, "press", `[aria-label="Schedule message"]`, "")
	call[string](w.person, "says", "dialog", "Otto Berg")
	confirm(w.person, "Schedule")
	call[bool](w.person, "press", ".scheduled-link", "")
	call[bool](w.person, "press", "dialog button", "Send now")
	w.notified(2)
	confirm(w.person, "Close")
	groupIsNoPerson(w)
	encryptedGroupMention(w)
}

// groupIsNoPerson checks the lists of people after the Unread page, which does not know the members, has requested a profile for a handle.
// A message stores only the handle, so "helpline", which nothing has, is what remains of a deleted user group.
func groupIsNoPerson(w writer) {
	w.visit("about:blank")
	sendAs(w.t, w.bob, client.Message{Conv: w.conv, Text: "@helpdesk, @helpline and @helper", Mentions: []chat.UserID{"helpdesk", "helpline", "helper"}})
	giveName(w.t, w.cluster, "helper", "Helper")
	w.visit(w.cluster.Nodes[0].URL() + "/#unread")
	call[string](w.person, "says", ".at[data-group]", "@helpdesk")
	w.expects(".at", `wholeText(e).includes("helpline") ? "marked" : ""`, "|")
	offersOnlyHelper := func(list string) {
		w.t.Helper()
		w.expects(list, `wholeText(e).match(/Helper|helpdesk|helpline/g)?.join()`, "Helper")
	}
	const finder = ".list .seek input"
	call[bool](w.person, "fill", finder, "help")
	offersOnlyHelper(".finder .found")
	call[bool](w.person, "fill", finder, "from:help")
	offersOnlyHelper(".finder .values")
	call[bool](w.person, "fill", finder, "")

	w.visit(w.cluster.Nodes[0].URL() + "/#search")
	offersOnlyHelper("select[aria-label=From]")
	w.load("")
	for _, command := range []string{"/dm @help", "/invite @help"} {
		call[bool](w.person, "fill", talkBox, command)
		offersOnlyHelper("#offers")
	}
	call[bool](w.person, "fill", talkBox, "")
	call[bool](w.person, "choose", "@helpline", "Forward")
	call[bool](w.person, "fill", "dialog [type=search]", "help")
	offersOnlyHelper(".picks")
	confirm(w.person, "Cancel")
}

// encryptedGroupMention checks that the server learns the handle, but no other word.
func encryptedGroupMention(w writer) {
	w.submits(talkBox, "/dm")
	call[bool](w.person, "press", "dialog .seg button", "Group")
	call[bool](w.person, "fill", "#title", "Secrets")
	call[bool](w.person, "press", "#private", "")
	confirm(w.person, "Create group")
	w.expects(talkBox, "e.ariaLabel", "Message to Secrets")
	w.submits(talkBox, "@helpdesk @"+canary+" now")
	w.expects(".msg[data-seq] .at.me", "text(e)", "@helpdesk")
	call[string](w.person, "says", ".composer .left", "Otto Berg")
	conv := strings.TrimPrefix(run[string](w.person, "location.pathname"), "/c/")
	stored, err := w.cluster.Get(w.cluster.Nodes[0].URL()+"/v1/conversations/"+conv+"/entries?after=0", w.cluster.Token(w.t, "ann"))
	if err != nil || !strings.Contains(string(stored), "helpdesk") || strings.Contains(string(stored), canary) {
		w.t.Errorf("the server has %s, %v", stored, err)
	}
}

func reactAudience(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	w := writer{person: ann, cluster: s.Cluster, bob: s.group(t, "audience", "Audience"), conv: "audience"}
	w.addsUserGroup()
	w.receives("Who can help?")
	s.enter(ann, "/guide", "Audience")
	w.addsGuest()
	call[string](ann, "says", ".chatnode-hints", "includes guests")
	w.clicks(reactBox)
	w.types("Ask @help")
	w.expects("[role=option]", "text(e)", "@helpdesk Help desk")
	w.presses("Enter")
	call[string](ann, "says", ".chatnode-hints", "notifies 1 member")
	w.presses("Enter")
	w.sent("Ask @helpdesk", "helpdesk")
	call[string](ann, "says", ".chatnode-hints", "Otto Berg")
	w.expects("[data-group=helpdesk][data-me]", "text(e)", "@helpdesk")
	accessible(ann)
	shots(ann, "react user group")

	// The handle is no person, and a long message does not hide it, although the user groups arrive after the message.
	long := strings.Repeat("A line of the log\n", 60) + "What now, @helpdesk?"
	sendAs(t, w.bob, client.Message{Conv: w.conv, Text: long, Mentions: []chat.UserID{"helpdesk"}})
	call[bool](ann, "press", "[aria-label='New conversation']", "")
	call[bool](ann, "fill", "dialog [role=combobox]", "helpdesk")
	call[string](ann, "says", "dialog [role=status]", "No results")
	s.enter(ann, "/shop", "Audience")
	call[string](ann, "says", ".chatnode-expand", "Show less")
}
