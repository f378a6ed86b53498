//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestThreadsAndChoices: ann is in the group tea and the channel ops. bob, a program, writes there.
func TestThreadsAndChoices(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	writer{person: ann.person, cluster: ann.c}.chooseList()
	bob := program(t, ann.c, "bob")
	defer func() { _ = bob.Close() }()
	for _, part := range []struct {
		name string
		run  func(*subscriber, func(client.Message) chat.Seq)
	}{
		{"choices", choices}, {"everyone", everyone}, {"answers stay in the thread", answersStay}, {"a long thread", longThread},
		{"nothing is lost", nothingIsLost},
	} {
		ok := t.Run(part.name, func(t *testing.T) {
			s := *ann
			s.person = within(t, ann.person)
			part.run(&s, func(m client.Message) chat.Seq {
				t.Helper()
				if m.Conv == "" {
					m.Conv = "tea"
				}
				ack, err := bob.Send(t.Context(), m)
				s.must(nil, err)
				return ack.Seq
			})
		})
		if !ok {
			break
		}
	}
}

func (s *subscriber) titled(prefix string) {
	s.t.Helper()
	s.holds(fmt.Sprintf("document.title.replace(/[a-z]+$/, '') === %q", prefix))
}

// rowMenu takes entries of the menu of a conversation's row, one after the other.
func (s *subscriber) rowMenu(conv string, entries ...string) {
	s.t.Helper()
	call[bool](s.person, "rightClick", ".conv", conv)
	for _, entry := range entries {
		call[bool](s.person, "press", ".menu button", entry)
	}
}

// choices: the rule for groups, a group's own choice and a mute decide what a tab in the background shows, and what its title counts.
func choices(ann *subscriber, say func(client.Message) chat.Seq) {
	call[bool](ann.person, "press", `[aria-label="Group notifications"] button`, "Mentions")
	call[string](ann.person, "says", `[aria-label="Group notifications"] [aria-pressed=true]`, "Mentions")
	accessible(ann.person)
	ann.shot("notify-settings")
	run[any](ann.person, `history.pushState(null, "", "/"), dispatchEvent(new PopStateEvent("popstate")), document.hasFocus = () => false, true`)

	first := say(client.Message{Text: "nothing for ann"})
	call[bool](ann.person, "announces", `.conv.fresh[href="/c/tea"]:not(:has(.badge))`, "1 unread")
	ann.titled("")
	bob := program(ann.t, ann.c, "bob")
	defer func() { _ = bob.Close() }()
	ann.must(bob.EditWithMentions(ann.t.Context(), "tea", first, "for @ann after all", []chat.UserID{"ann"}))
	ann.sees("tea: bob: for @ann after all")
	ann.must(bob.EditWithMentions(ann.t.Context(), "tea", first, "nothing for ann", nil))
	ann.titled("")
	say(client.Message{Text: "@ann tea?", Mentions: []chat.UserID{"ann"}})
	ann.sees("tea: bob: @ann tea?")
	ann.titled("(1) ")
	say(client.Message{Text: "@here quick", Everyone: chat.EveryoneHere})
	ann.sees("tea: bob: @here quick")

	ann.rowMenu("tea", "Notifications…")
	call[string](ann.person, "says", ".menu [aria-checked=true]", "Mentions and replies")
	accessible(ann.person)
	ann.shot("notify-row")
	call[bool](ann.person, "press", ".menu button", "All messages")
	ann.titled("(3) ")
	say(client.Message{Text: "now for all"})
	ann.sees("tea: bob: now for all")
	phone := program(ann.t, ann.c, "ann")
	defer func() { _ = phone.Close() }()
	say(client.Message{Text: "before her own"}) // a scheduled message leaves it unread, and replaces it in the row
	ann.must(phone.Schedule(ann.t.Context(), chat.Scheduled{Kind: chat.ScheduledMessage, Conv: "tea", Text: "hers", DueMS: time.Now().UnixMilli()}))
	ann.sees("tea: bob: before her own")

	ann.rowMenu("tea", "Mute…", "Mute until tomorrow")
	ann.titled("")
	say(client.Message{Text: "@ann unheard", Mentions: []chat.UserID{"ann"}})
	say(client.Message{Conv: "ops", Text: "@all down", Everyone: chat.EveryoneAll})
	ann.sees("ops: bob: @all down")

	run[any](ann.person, `delete document.hasFocus`)
	ann.visit(ann.n.URL() + "/c/tea/info")
	if said := call[string](ann.person, "says", ".side .rowb", "Muted until"); !strings.Contains(said, "8:00") {
		ann.t.Errorf("the details say %q, want a mute until 08:00", said)
	}
	call[bool](ann.person, "press", ".side .rowb", "Notifications")
	ann.shot("notify-details")
	call[bool](ann.person, "press", ".menu button", "Use default")
	call[string](ann.person, "says", ".side .rowb", "Mentions and replies")
}

// everyone: the box offers @all where ann may use it, and says what it will do.
func everyone(ann *subscriber, _ func(client.Message) chat.Seq) {
	ann.visit(ann.n.URL() + "/c/ops")
	run[any](ann.person, `setInterval(() => dispatchEvent(new Event("wheel")), 1000)`) // the page reads only while somebody is there
	call[string](ann.person, "says", ".msg .at.me", "@all")
	call[bool](ann.person, "fill", talkBox, "@all me too")
	call[string](ann.person, "says", ".composer .left", "Only admins")
	call[bool](ann.person, "write", "@all me too")
	call[[]string](ann.person, "sees", 1, "@all me too")
	ann.holds(`!document.querySelector(".msg.mine .at")`)

	call[bool](ann.person, "open", "tea")
	call[string](ann.person, "says", ".msg", "unheard")
	call[bool](ann.person, "press", ".talk textarea")
	call[bool](ann.person, "fill", talkBox, "@al")
	call[string](ann.person, "says", "#offers li", "All members")
	ann.shot("notify-offer")
	call[bool](ann.person, "press", "#offers li", "@all")
	call[string](ann.person, "says", ".composer .left", "Notifies all 2 members.")
	call[bool](ann.person, "write", "@all who has a kettle?")
	call[string](ann.person, "says", ".msg.mine[data-seq] .at", "@all")
}

func (s *subscriber) seqOf(text string) chat.Seq {
	s.t.Helper()
	return run[chat.Seq](s.person, fmt.Sprintf(`person.until(() => Number(person.find(".msg[data-seq]", %q)?.dataset.seq))`, text))
}

const threadBadge = `.conv [aria-label="New replies in a thread"]`

func answersStay(ann *subscriber, say func(client.Message) chat.Seq) {
	root := ann.seqOf("who has a kettle?")
	first := say(client.Message{Text: "An electric one", Target: root, ThreadOnly: true})
	call[string](ann.person, "says", ".replies", "1 reply")
	call[string](ann.person, "says", threadBadge, "")
	call[string](ann.person, "says", ".jumpup", "New replies")
	ann.holds(`!driver.all(".talk .msg, .conv", "An electric one").length`)
	ann.titled("(1) ")

	call[bool](ann.person, "press", mentionsLink, "")
	call[string](ann.person, "says", ".hits", "@all down")
	if hit := call[string](ann.person, "says", ".inbox-group", "An electric one"); !strings.Contains(hit, "tea") {
		ann.t.Errorf("the answer is listed as %q, without its conversation", hit)
	}
	accessible(ann.person)
	ann.shot("notify-mentions")
	call[bool](ann.person, "press", ".hits button", "An electric one")
	call[string](ann.person, "says", ".side .msg", "An electric one")
	call[string](ann.person, "says", ".side .unread", "1 new")
	call[bool](ann.person, "gone", threadBadge)

	call[bool](ann.person, "writeIn", ".side", "Bring it")
	call[bool](ann.person, "press", ".also input", "")
	call[bool](ann.person, "writeIn", ".side", "Tea at five")
	call[string](ann.person, "says", ".side .system", "Also sent to tea")
	ann.holds(`!driver.all(".talk .msg", "Bring it").length && !document.querySelector(".also input").checked`)
	ann.visit(fmt.Sprintf("%s/c/tea/thread/%d", ann.n.URL(), root)) // beside its conversation instead of the mentions
	call[string](ann.person, "says", ".talk .msg[data-seq]", "Tea at five")
	call[string](ann.person, "says", ".replies", "3 replies")
	accessible(ann.person)
	ann.shot("notify-thread")
	ann.resize(window{width: 360, height: 740, dark: true})
	ann.shot("notify-thread-phone")
	ann.resize(laptop())

	call[bool](ann.person, "choose", "Bring it", "Delete for everyone")
	call[bool](ann.person, "press", "dialog button", "Delete")
	call[string](ann.person, "says", ".replies", "2 replies")

	call[bool](ann.person, "press", ".also button", "Following")
	ann.holds(`driver.visibleText(document.querySelector(".also button")).trim() === "Follow"`)
	call[bool](ann.person, "press", ".side .shut", "")
	say(client.Message{Text: "Not for ann", Target: root, ThreadOnly: true})
	say(client.Message{Text: "The end"})
	call[string](ann.person, "says", ".conv", "The end")
	ann.holds(fmt.Sprintf(`!document.querySelector(%q) && !driver.all(".talk .msg", "deleted").length`, threadBadge))

	ann.visit(fmt.Sprintf("%s/c/tea/%d", ann.n.URL(), first))
	call[string](ann.person, "says", ".side .msg", "An electric one")
	ann.holds(fmt.Sprintf(`location.pathname === "/c/tea/thread/%d"`, first))
}

// longThread: several pages of answers leave the conversation as it is, and "Mark as read" reads threads, too.
func longThread(ann *subscriber, say func(client.Message) chat.Seq) {
	root := ann.seqOf("The end")
	ann.visit(ann.n.URL() + "/")
	bob := program(ann.t, ann.c, "bob")
	defer func() { _ = bob.Close() }()
	const answers = 300
	for i := range answers - 1 {
		m := client.Message{Conv: "tea", Text: fmt.Sprint("answer ", i), Target: root, ThreadOnly: true}
		ann.must(nil, bob.SendAsync(ann.t.Context(), m, func(chat.Ack, error) {}))
	}
	ann.must(bob.Send(ann.t.Context(), client.Message{Conv: "tea", Text: "@ann look", Target: root, ThreadOnly: true, Mentions: []chat.UserID{"ann"}}))
	call[string](ann.person, "says", threadBadge, "")
	call[string](ann.person, "says", ".conv", "The end")
	call[bool](ann.person, "open", "tea")
	call[string](ann.person, "says", ".replies", fmt.Sprint(answers, " replies"))
	ann.holds(`!driver.all(".talk .msg", "answer ").length`)
	ann.rowMenu("tea", "Mark as read")
	call[bool](ann.person, "gone", threadBadge)

	say(client.Message{Text: "needle in a thread", Target: root, ThreadOnly: true})
	call[bool](ann.person, "fill", ".seek input", "needle")
	call[bool](ann.person, "press", ".hits button", "needle")
	call[string](ann.person, "says", ".side .msg", "needle in a thread")
}
