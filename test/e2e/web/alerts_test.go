//go:build e2e

package web

import (
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// alerted is ann, who has allowed notifications, with bob, who writes to the channel ops unless a message names another conversation.
type alerted struct {
	*subscriber
	bob *client.Client
}

// TestAlerts checks that each message that is meant for ann alerts her once, unless she is looking at it.
func TestAlerts(t *testing.T) {
	t.Parallel()
	ann := newSubscriber(t)
	bob := program(t, ann.c, "bob")
	defer func() { _ = bob.Close() }()
	run[any](ann.person, `document.hasFocus = () => true, true`)
	for _, part := range []struct {
		name string
		run  func(alerted)
	}{
		{"threads", alertsOfThreads}, {"scrolled away", alertsWhileScrolledAway}, {"many conversations", alertsOfManyConversations},
		{"also pushed", alertsThatArePushed}, {"sound", alertSounds},
	} {
		ok := t.Run(part.name, func(t *testing.T) {
			s := *ann
			s.person = within(t, ann.person)
			part.run(alerted{&s, bob})
		})
		if !ok {
			break
		}
	}
}

func (a alerted) send(m client.Message) chat.Seq {
	a.t.Helper()
	if m.Conv == "" {
		m.Conv = "ops"
	}
	ack, err := a.bob.Send(a.t.Context(), m)
	a.must(nil, err)
	return ack.Seq
}

// mention mentions ann in the thread of root, or in the main timeline if that is 0.
func (a alerted) mention(text string, root chat.Seq) chat.Seq {
	a.t.Helper()
	return a.send(client.Message{Text: text, Mentions: []chat.UserID{"ann"}, Target: root, ThreadOnly: root != 0})
}

// isQuiet checks that no alert precedes that of a new message in the group tea.
func (a alerted) isQuiet() {
	a.t.Helper()
	a.send(client.Message{Conv: "tea", Text: "anything else?"})
	a.sees("tea: bob: anything else?")
}

// navigate changes the address without loading the page again.
func (a alerted) navigate(address string) {
	run[any](a.person, fmt.Sprintf(`history.pushState(null, "", %q), dispatchEvent(new PopStateEvent("popstate")), true`, address))
}

func alertsOfThreads(ann alerted) {
	first, second := ann.send(client.Message{Text: "first root"}), ann.send(client.Message{Text: "second root"})
	ann.navigate("/c/ops")
	call[string](ann.person, "says", ".talk .msg", "second root")
	ann.mention("on her screen", 0)
	ann.mention("in a closed thread", first)
	ann.sees("ops: bob: in a closed thread")

	ann.navigate(fmt.Sprint("/c/ops/thread/", first))
	call[string](ann.person, "says", ".side .msg", "in a closed thread")
	ann.mention("in the other thread", second)
	ann.mention("in the open thread", first)
	ann.sees("ops: bob: in the other thread")
	ann.isQuiet()

	ann.resize(window{width: 360, height: 740})
	ann.mention("behind the thread", 0)
	ann.mention("in the thread that covers it", first)
	ann.sees("ops: bob: behind the thread")
	ann.send(client.Message{Text: "in both places", Target: first})
	ann.isQuiet()
	ann.resize(laptop())
}

func alertsWhileScrolledAway(ann alerted) {
	ann.navigate("/#unread")
	first := ann.send(client.Message{Text: "where she reads"})
	for i := range 60 {
		ann.send(client.Message{Text: fmt.Sprint("chatter ", i)})
	}
	ann.navigate(fmt.Sprint("/c/ops/", first))
	call[string](ann.person, "says", ".talk .msg", "where she reads")
	call[string](ann.person, "says", ".talk .jump", "")
	ann.mention("far below", 0)
	ann.sees("ops: bob: far below")
}

func alertsOfManyConversations(ann alerted) {
	ann.navigate("/#unread")
	const senders = 7
	for i := range senders {
		ann.post(fmt.Sprint("user", i), "/v1/conversations", map[string]any{"kind": "direct", "to": "ann"})
	}
	for i := range senders {
		user := fmt.Sprint("user", i)
		ann.post(user, "/v1/conversations/d~ann~"+user+"/messages", map[string]any{"text": "hello"})
	}
	missing := map[string]bool{}
	for i := range senders {
		missing[fmt.Sprintf("user%d: hello", i)] = true
	}
	for range senders {
		delete(missing, ann.next())
	}
	if len(missing) > 0 {
		ann.t.Errorf("these alerts are missing: %v", missing)
	}
}

// alertsThatArePushed: a hidden tab gets each message twice, and either copy can be the first.
func alertsThatArePushed(ann alerted) {
	inWorker := ann.worker("/sw.js")
	push := func(seq chat.Seq, timeMS int64, text string, silent bool) {
		notice := fmt.Sprintf(`{"user":"ann","conv":"ops","seq":%d,"time":%d,"title":"ops","text":%q,"unread":1}`, seq, timeMS, text)
		inWorker(fmt.Sprintf(`registration.getNotifications().then((all) => all.forEach((one) => one.close()))
			.then(() => fire(new PushEvent("push", { data: %q })))
			.then(() => { if (!!self.lastOptions.silent !== %t) throw new Error("the push has the wrong sound"); })`, notice, silent))
		ann.sees("ops: " + text)
	}
	inWorker(`registration.showNotification = ((show) => (title, options) => show(title, self.lastOptions = options))(
		registration.showNotification.bind(registration)), true`)
	before := time.Now().Add(-time.Minute).UnixMilli()
	seq := ann.mention("the tab is first", 0)
	ann.sees("ops: bob: the tab is first")
	push(seq, before, "pushed later", true)

	push(seq+1, time.Now().Add(time.Hour).UnixMilli(), "pushed first", false)
	ann.mention("the tab is late", 0)
	ann.isQuiet()
}

// alertSounds: the sound is on until ann turns it off, and her choice survives a reload.
func alertSounds(ann alerted) {
	const sound = `person.find("label.rowb", "Sound")?.querySelector("input").checked`
	ann.navigate("/#settings/notifications")
	ann.holds(sound)
	call[bool](ann.person, "press", "label.rowb", "Sound")
	ann.holds(sound + " === false")
	run[any](ann.person, `ServiceWorkerRegistration.prototype.showNotification = async (_, options) => void (self.lastOptions = options), true`)
	ann.send(client.Message{Conv: "tea", Text: "hush"})
	ann.holds("self.lastOptions?.silent")
	ann.visit(ann.n.URL() + "/")
	ann.navigate("/#settings/notifications")
	ann.holds(sound + " === false")
}
