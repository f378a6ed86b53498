//go:build e2e

package web

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	check "github.com/chatnode/chatnode/internal/testkit/attentioncheck"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// attentionAction is something that ann does in a conversation or thread that she has just opened, and that hides a message for her.
type attentionAction struct {
	name     string
	do       func(*day)
	inThread bool
	offline  bool // she does it a second time, without a connection
	appends  bool // it adds an entry to the conversation
	unqueued bool // it has no outbox, so it may fail without a connection
}

// attentionActions lists what the web client offers. Add every new action that writes, navigates or marks.
var attentionActions = []attentionAction{
	{name: "send", offline: true, appends: true, do: func(d *day) { d.write("An answer") }},
	{name: "quote", appends: true, do: func(d *day) { d.choose("Reply"); d.write("A quote") }},
	{name: "reply", inThread: true, offline: true, appends: true, do: func(d *day) { d.write("A reply") }},
	{name: "reply also to the conversation", inThread: true, appends: true, do: func(d *day) { d.press(".also input", ""); d.write("A loud reply") }},
	{name: "mention everyone", appends: true, do: func(d *day) { d.write("@all look") }},
	{name: "attach", appends: true, do: func(d *day) { run[string](d.gadget.person, "attention.attach()"); d.write("A file") }},
	{name: "edit and delete", appends: true, do: (*day).editAndDelete},
	{name: "react", offline: true, appends: true, unqueued: true, do: (*day).react},
	{name: "pin", appends: true, do: func(d *day) { d.choose("Pin") }},
	{name: "create a poll", appends: true, do: (*day).createPoll},
	{name: "vote", appends: true, do: func(d *day) { d.goTo(d.room.poll); d.press(".option", "Green") }},
	{name: "press a button", appends: true, do: func(d *day) { d.goTo(d.room.poll + 1); d.press(".msg button", "Go ahead") }},
	{name: "forward", appends: true, do: (*day).forward},
	{name: "schedule", appends: true, do: (*day).schedule},
	{name: "schedule a reply", inThread: true, appends: true, do: (*day).schedule},
	{name: "save", do: func(d *day) { d.choose("Save") }},
	{name: "mark as unread", do: func(d *day) { d.choose("Mark as unread") }},
	{name: "mark as read", offline: true, do: (*day).markAsRead},
	{name: "mark one item of the inbox", do: (*day).markItem},
	{name: "mute", do: (*day).mute},
	{name: "go to the end", offline: true, do: func(d *day) { call[bool](d.gadget.person, "newest") }},
	{name: "follow a link to the latest message", do: func(d *day) { d.goTo(d.head()) }},
	{name: "read on", do: (*day).readOn},
	{name: "read a thread", inThread: true, do: (*day).readOn},
	{name: "browse the pages", do: (*day).browse},
	{name: "reload", do: (*day).reload},
}

// attentionStep is an action, with or without a connection.
type attentionStep struct {
	attentionAction
	cut bool
}

func (s attentionStep) String() string {
	if s.cut {
		return s.name + " offline"
	}
	return s.name
}

func shuffledSteps(t *testing.T, seed uint64) (steps []attentionStep) {
	t.Helper()
	for _, action := range attentionActions {
		steps = append(steps, attentionStep{action, false})
		if action.offline {
			steps = append(steps, attentionStep{action, true})
		}
	}
	wanted, err := regexp.Compile(*attentionSteps)
	noError(t, err)
	steps = slices.DeleteFunc(steps, func(s attentionStep) bool { return !wanted.MatchString(s.String()) })
	if len(steps) == 0 {
		t.Fatal("-attention-steps matches no step")
	}
	rand.New(rand.NewPCG(seed, days)).Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	return steps
}

// take plays a step on a random device, in a random conversation.
func (d *day) take(step attentionStep) {
	d.Helper()
	room, thread := d.rooms[d.rand.IntN(len(d.rooms))], chat.Seq(0)
	if step.inThread {
		thread = room.root
	}
	if !d.ledger.Hides(string(room.id), uint64(thread)) {
		d.burst(room, thread)
		d.awaitPageAlerts()
	}
	run[bool](d.gadget.person, "attention.attend(false)")
	d.gadget, d.room, d.thread = d.gadgets[d.rand.IntN(len(d.gadgets))], room, thread
	d.Logf("%s, in %s on the %s", step, room.id, d.gadget.name)
	run[bool](d.gadget.person, "attention.attend(true)")
	d.open()

	head := d.head()
	if step.cut {
		d.doOffline(step.do)
	} else {
		step.do(d)
	}
	if step.appends && (!step.cut || !step.unqueued) {
		d.awaitOwnEntry(head)
	}
	d.dwell()
}

// doOffline has ann act without a connection and leave the conversation. Bob writes there before she is back.
func (d *day) doOffline(action func(*day)) {
	d.gadget.line.set(false)
	action(d)
	d.dwell()
	d.gadget.navigate("/c/lounge")
	d.burst(d.room, d.thread)
	d.gadget.line.set(true)
	run[bool](d.gadget.person, `dispatchEvent(new Event("online"))`)
	d.awaitPageAlerts()
}

func (d *day) open() {
	d.gadget.navigate("/c/lounge")
	path := "/c/" + string(d.room.id)
	if d.thread != 0 {
		path += fmt.Sprint("/thread/", d.thread)
	}
	d.gadget.navigate(path)
	call[string](d.gadget.person, "says", d.part()+" .msg", "")
	d.dwell()
}

// part selects the conversation or the thread.
func (d *day) part() string {
	if d.thread != 0 {
		return ".side"
	}
	return ".talk"
}

func (d *day) dwell()                      { run[bool](d.gadget.person, "attention.dwell()") }
func (d *day) write(text string)           { call[bool](d.gadget.person, "writeIn", d.part(), text) }
func (d *day) press(selector, text string) { call[bool](d.gadget.person, "press", selector, text) }
func (d *day) goTo(seq chat.Seq)           { d.gadget.navigate(fmt.Sprintf("/c/%s/%d", d.room.id, seq)) }

// choose takes an entry from the menu of a message that is on the screen.
func (d *day) choose(entry string) {
	call[bool](d.gadget.person, "choose", run[string](d.gadget.person, "attention.visible()")+"\n", entry)
}

func (d *day) history() []chat.Entry {
	page, err := d.bob.History(d.Context(), client.Query{Conv: d.room.id})
	d.must(nil, err)
	return page.Entries
}

func (d *day) head() chat.Seq {
	entries := d.history()
	return entries[len(entries)-1].Seq
}

func (d *day) awaitOwnEntry(after chat.Seq) {
	d.Helper()
	clustertest.Until(d.T, "ann's entry", func() error {
		if !slices.ContainsFunc(d.history(), func(e chat.Entry) bool { return e.Seq > after && e.Sender == "ann" }) {
			return fmt.Errorf("there is none after %d", after)
		}
		return nil
	})
}

func (d *day) editAndDelete() {
	text := fmt.Sprint("A mistake after ", d.head())
	d.write(text)
	call[bool](d.gadget.person, "choose", text, "Edit")
	d.write(text + ", corrected")
	call[bool](d.gadget.person, "choose", text+", corrected", "Delete for everyone")
	d.press("dialog button", "Delete")
}

func (d *day) react() {
	call[bool](d.gadget.person, "menu", run[string](d.gadget.person, "attention.visible()")+"\n")
	d.press(".menu button", "👍")
}

func (d *day) createPoll() {
	d.write("/poll When?")
	call[bool](d.gadget.person, "fill", "#poll-option-0", "Now")
	call[bool](d.gadget.person, "fill", "#poll-option-1", "Later")
	d.press("dialog button", "Send")
}

func (d *day) forward() {
	d.gadget.navigate("/c/lounge")
	call[bool](d.gadget.person, "choose", "Worth forwarding", "Forward")
	d.press(".picks label", d.title())
	d.press("dialog .btn.main", "")
}

func (d *day) title() string {
	if d.room.kind == chat.Direct {
		return "bob"
	}
	return string(d.room.id)
}

// schedule sends the request of the web client's dialog, which cannot choose a time that is less than a minute away.
func (d *day) schedule() {
	item := chat.Scheduled{Kind: chat.ScheduledMessage, Conv: d.room.id, Text: "Scheduled", Target: d.thread, ThreadOnly: d.thread != 0}
	item.DueMS = time.Now().UnixMilli()
	d.must(d.tablet.Schedule(d.Context(), item))
}

func (d *day) inRoom(m *check.Message) bool { return m.Conv == string(d.room.id) }

func (d *day) markAsRead() {
	d.ledger.MarkedRead(d.inRoom)
	d.gadget.navigate("/c/lounge")
	call[bool](d.gadget.person, "showList")
	call[bool](d.gadget.person, "rightClick", fmt.Sprintf(`.conv[href="/c/%s"]`, d.room.id), "")
	d.press(".menu button", "Mark as read")
}

// markItem marks the first item of the inbox as read. That covers its thread, or the earlier messages that are not items themselves.
func (d *day) markItem() {
	d.burst(d.rooms[0], 0) // the current conversation may be a direct one, whose mentions have no check mark
	d.awaitPageAlerts()
	d.gadget.navigate("/#mentions")
	key := run[string](d.gadget.person, `person.until(() => document.querySelector(".inbox .fresh:has(.mark-item)")?.dataset.item)`)
	first := "[data-item='" + key + "']"
	item := d.ledger.Named(messageName.FindString(call[string](d.gadget.person, "says", first+" .excerpt", "")))
	d.ledger.MarkedRead(func(m *check.Message) bool {
		precedes := m.Seq < item.Seq && m.Kind != check.Mention
		covered := item.Thread != 0 || m.Seq == item.Seq || precedes
		return m.Conv == item.Conv && m.Thread == item.Thread && covered
	})
	d.press(first+" .mark-item", "")
}

// awaitCounts waits until the server's counts of the current conversation satisfy a condition.
func (d *day) awaitCounts(what string, ok func(check.Counts) bool) {
	d.Helper()
	clustertest.Until(d.T, what, func() error {
		if rows, _ := d.readRows(); !ok(rows[string(d.room.id)].Counts) {
			return fmt.Errorf("the row is %+v", rows[string(d.room.id)])
		}
		return nil
	})
}

// mute silences the conversation during a burst, which ann then marks as read.
func (d *day) mute() {
	setMuted := func(command string, muted bool) {
		d.open()
		d.write(command)
		d.room.muted = muted
		d.awaitMute()
		d.gadget.navigate("/c/lounge")
	}
	setMuted("/mute", true)
	d.burst(d.room, 0)
	d.checkRows()
	d.markAsRead()
	d.awaitCounts("marking as read", func(c check.Counts) bool { return c == check.Counts{} })
	setMuted("/unmute", false)
}

func (d *day) awaitMute() {
	d.Helper()
	clustertest.Until(d.T, "the mute", func() error {
		if row := d.serverRows()[d.room.id]; (row.MutedUntilMS != 0) != d.room.muted {
			return fmt.Errorf("the row is %+v", row)
		}
		return nil
	})
}

// readOn scrolls through the unread messages, after which none may be left.
func (d *day) readOn() {
	d.awaitCounts("reading to the end", func(c check.Counts) bool {
		if run[bool](d.gadget.person, `!!person.find("`+d.part()+` .stage .jumpup")`) {
			d.press(d.part()+" .stage .jumpup button:first-child", "")
		}
		d.dwell()
		run[bool](d.gadget.person, "attention.scroll()")
		if d.thread != 0 {
			return c.Threads == 0
		}
		return c.Unread == 0
	})
}

// browse looks at the pages that list unread messages, which marks nothing.
func (d *day) browse() {
	for _, path := range []string{"/#unread", "/#threads", "/#mentions"} {
		d.gadget.navigate(path)
		call[string](d.gadget.person, "says", ".main-page", "")
		d.dwell()
	}
}

func (d *day) reload() {
	d.awaitAlerts("push", addressed...) // the new page is active at first, which would delay them
	run[bool](d.gadget.person, "attention.attend(false)")
	d.observe() // the page forgets what it has shown
	d.gadget.reload()
	run[bool](d.gadget.person, "attention.attend(true)")
	call[string](d.gadget.person, "says", ".talk .msg", "")
	d.dwell()
	d.gadget.settleIn()
}
