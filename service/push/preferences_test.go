package push

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

// write sends a message that differs from a plain one as m says, and waits for the notices.
func (w *testCluster) write(c chat.ConvID, from chat.UserID, m conv.Append) {
	w.Helper()
	m.Conv, m.Sender, m.Device, m.ClientID, m.Text = c, from, "phone", w.id(), "hello"
	w.must(string(c), m)
	w.wait(time.Minute)
}

func (w *testCluster) choose(c chat.ConvID, u chat.UserID, notify chat.Notify) {
	w.must(string(c), conv.SetNotify{SetMark: conv.SetMark{Conv: c, User: u}, Notify: notify})
}

// TestChoicesOfNotices: bob wants all, cy only mentions by a choice, dee by the rule for groups, and eve nothing.
func TestChoicesOfNotices(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob", "cy", "dee", "eve")
		for _, u := range []chat.UserID{"bob", "cy", "eve"} {
			w.subscribe(u, "phone")
		}
		w.must("dee", user.SetTarget{User: "dee", Device: "key", Target: []byte(`{"kind":"hook","endpoint":"https://example.org/","notices":true}`)})
		w.choose("tea", "bob", chat.NotifyAll)
		w.choose("tea", "cy", chat.NotifyMentions)
		w.choose("tea", "eve", chat.NotifyNone)
		for u, rule := range map[chat.UserID]string{"bob": `"none"`, "dee": `"mentions"`} {
			w.must(string(u), user.SetSetting{User: u, Name: chat.NotifySetting, Value: []byte(rule)})
		}
		w.wait(time.Minute)

		w.write("tea", "ann", conv.Append{})
		w.write("tea", "ann", conv.Append{Everyone: chat.EveryoneHere})
		w.heard(map[string][]chat.Seq{"bob tea": {2, 3}})
		w.write("tea", "ann", conv.Append{Mentions: []chat.UserID{"dee", "eve"}})
		w.write("tea", "ann", conv.Append{Everyone: chat.EveryoneAll})
		w.write("tea", "ann", conv.Append{})
		w.heard(map[string][]chat.Seq{"bob tea": {4, 5, 6}, "cy tea": {5}, "dee tea": {4, 5}})
		w.set(func() {
			if w.badges["bob"] != 5 || w.badges["cy"] != 1 || w.badges["dee"] != 2 || len(w.posted) > 0 {
				t.Errorf("the badges are %v and entries posted are %v, want 5, 1 and 2, and none", w.badges, w.posted)
			}
		})

		w.must("tea", conv.SetMark{Conv: "tea", User: "cy", Mute: true, MutedUntilMS: time.Now().Add(time.Hour).UnixMilli()})
		w.write("tea", "ann", conv.Append{Mentions: []chat.UserID{"cy"}})
		w.wait(time.Hour)
		w.write("tea", "ann", conv.Append{})
		w.write("tea", "ann", conv.Append{Mentions: []chat.UserID{"cy"}})
		w.heard(map[string][]chat.Seq{"bob tea": {7, 8, 9}, "cy tea": {9}})
	})
}

// TestBlockedSenderDoesNotNotify: bob wants all messages and cy only mentions. Both have blocked ann, whom dee has not.
func TestBlockedSenderDoesNotNotify(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob", "cy", "dee")
		for _, u := range []chat.UserID{"bob", "cy"} {
			w.subscribe(u, "phone")
			direct := chat.DirectID("ann", u)
			w.must(string(direct), conv.SetMark{Conv: direct, User: u, Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
		}
		w.choose("tea", "cy", chat.NotifyMentions)
		w.wait(time.Minute)

		w.write("tea", "ann", conv.Append{Mentions: []chat.UserID{"bob", "cy"}})
		w.write("tea", "ann", conv.Append{Everyone: chat.EveryoneAll})
		w.write("tea", "dee", conv.Append{Mentions: []chat.UserID{"cy"}})
		w.heard(map[string][]chat.Seq{"bob tea": {4}, "cy tea": {4}})
		w.set(func() {
			if w.badges["cy"] != 1 {
				t.Errorf("the badge of cy is %d, want 1", w.badges["cy"])
			}
		})
	})
}

// After a plain message has been recorded for bob, and just before it is due, something makes the notification unwanted.
func TestLastMomentChangeStopsANotification(t *testing.T) {
	t.Parallel()
	direct := chat.DirectID("ann", "bob")
	for name, change := range map[string]func(*testCluster){
		"read": func(w *testCluster) { w.read("tea", "bob") },
		"deleted": func(w *testCluster) {
			w.must("tea", conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Redact, Target: 2})
		},
		"blocked": func(w *testCluster) {
			w.must(string(direct), conv.SetMark{Conv: direct, User: "bob", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestCluster(t)
				w.create("tea", "ann", "bob", "cy")
				w.subscribe("bob", "phone")
				w.wait(time.Minute)
				w.say("tea", "ann")
				w.wait(readTime - time.Millisecond)
				change(w)
				w.wait(time.Minute)
				w.heard(map[string][]chat.Seq{})
			})
		})
	}
}

func TestNoticesOfThreads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		channel := fsmtest.Group("news", "ann", w.id(), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "cy", Role: chat.Writer})
		channel.Kind = chat.Channel
		w.must("news", channel)
		for _, u := range []chat.UserID{"ann", "bob", "cy"} {
			w.subscribe(u, "phone")
		}
		w.choose("news", "cy", chat.NotifyAll)
		w.wait(time.Minute)
		w.write("news", "ann", conv.Append{})
		w.write("news", "bob", conv.Append{Target: 2, ThreadOnly: true})
		w.heard(map[string][]chat.Seq{"cy news": {2}, "ann news": {3}})

		// The conversation is read before the notice leaves, but the thread is not.
		w.must("news", conv.Append{Conv: "news", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "yes", Target: 2, ThreadOnly: true})
		w.read("news", "bob")
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob news": {4}})

		w.must("news", conv.Follow{Conv: "news", User: "ann", Target: 2, Stop: true})
		w.write("news", "bob", conv.Append{Target: 2, ThreadOnly: true})
		w.write("news", "ann", conv.Append{Target: 2})
		w.heard(map[string][]chat.Seq{"bob news": {6}, "cy news": {6}})

		// The newest entry is a thread-only answer, and cy is told of the message before it.
		w.say("news", "ann")
		w.write("news", "ann", conv.Append{Target: 2, ThreadOnly: true})
		w.heard(map[string][]chat.Seq{"bob news": {8}, "cy news": {7}})
	})
}

// TestAddedMemberIsNotified: ann asks long before bob and cy are added, and only bob starts with her question unread.
func TestAddedMemberIsNotified(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		ticket := fsmtest.Group("ticket", "ann", w.id())
		ticket.Policy = chat.AllHistory
		w.must("ticket", ticket)
		w.subscribe("bob", "phone")
		w.subscribe("cy", "phone")
		w.write("ticket", "ann", conv.Append{})

		for _, u := range []chat.UserID{"bob", "cy"} {
			add := fsmtest.Change("ticket", "ann", w.id(), chat.Writer, u)
			add.Unread = u == "bob"
			w.must("ticket", add)
		}
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob ticket": {2}})
	})
}

// TestOwnMessagesHideNoMention: bob is mentioned, and writes with @all before the notice leaves, without reading.
func TestOwnMessagesHideNoMention(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.subscribe("bob", "phone")
		w.choose("tea", "bob", chat.NotifyMentions)
		w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "first", Mentions: []chat.UserID{"bob"}})
		for range 2 {
			w.write("tea", "bob", conv.Append{Everyone: chat.EveryoneAll, KeepUnread: true})
		}
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
	})
}

// TestReadThreadMentionHidesNoOther: bob is mentioned in a channel and then in a thread, and reads only the thread before the notice leaves.
func TestReadThreadMentionHidesNoOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, bob := newTestCluster(t), []chat.UserID{"bob"}
		w.create("tea", "ann", "bob")
		w.subscribe("bob", "phone")
		w.choose("tea", "bob", chat.NotifyMentions)
		w.write("tea", "ann", conv.Append{})

		w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "first", Mentions: bob})
		w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "second", Mentions: bob, Target: 2, ThreadOnly: true})
		w.must("tea", conv.MarkThread{Conv: "tea", User: "bob", Target: 2, Read: 4})
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob tea": {3}})
	})
}

// TestExtendedImportDoesNotNotify: bob wants all messages, and cy only mentions. Both have unread messages when the import continues.
func TestExtendedImportDoesNotNotify(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, cy := newTestCluster(t), []chat.UserID{"cy"}
		members := []chat.Change{{User: "ann", Role: chat.Owner}, {User: "bob", Role: chat.Writer}, {User: "cy", Role: chat.Writer}}
		w.must("old", conv.Import{Conv: "old", Source: "s", Last: true, Entries: []conv.ImportEntry{
			{Op: conv.ImportCreate, TimeMS: 1, Sender: "ann", Kind: chat.Group, Changes: members},
			{Op: conv.ImportMessage, TimeMS: 1, Sender: "cy", Text: "question"},
		}})
		extend := func(after chat.Seq) {
			e := conv.ImportEntry{Op: conv.ImportMessage, TimeMS: 1, Sender: "ann", Text: "imported"}
			entries := slices.Repeat([]conv.ImportEntry{e}, 300)
			entries[0].Mentions, entries[1].Mentions, entries[1].Target, entries[1].ThreadOnly = cy, cy, 2, true
			w.must("old", conv.Import{Conv: "old", Source: "s", After: after, Extend: true, Entries: entries})
			w.wait(time.Minute)
		}
		w.subscribe("bob", "phone")
		w.subscribe("cy", "phone")
		w.choose("old", "cy", chat.NotifyMentions)
		w.wait(time.Minute)

		w.must("old", conv.Append{Conv: "old", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "just before", Mentions: cy})
		extend(2)
		w.heard(map[string][]chat.Seq{"bob old": {3}, "cy old": {3}})
		extend(303)
		w.write("old", "ann", conv.Append{Mentions: cy})
		w.heard(map[string][]chat.Seq{"bob old": {604}, "cy old": {604}})
	})
}
