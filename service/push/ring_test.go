package push

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
)

func (w *testCluster) call(c chat.ConvID, from chat.UserID) {
	w.Helper()
	w.must(string(c), conv.JoinCall{Conv: c, User: from, Device: "phone", ClientID: w.id()})
}

// lifetimes records the lifetime of the latest notice of each conversation.
type lifetimes struct {
	*testCluster
	latest map[chat.ConvID]time.Duration
}

func (l lifetimes) Send(ctx context.Context, t *Target, n *Notice) Outcome {
	l.set(func() { l.latest[n.Conv] = n.Lifetime })
	return l.testCluster.Send(ctx, t, n)
}

func (l lifetimes) of(c chat.ConvID) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.latest[c]
}

// Bob is at his laptop, and has unread messages in two conversations when a call starts in one of them. Only the call is notified at once.
func TestRingingCallIsNotifiedAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		sent := lifetimes{w, map[chat.ConvID]time.Duration{}}
		w.stop()
		w.change = func(d *Deps) { d.Sender = sent }
		w.start()
		w.create("tea", "ann", "bob")
		w.create("cake", "ann", "bob")
		w.subscribe("bob", "phone")
		w.set(func() { w.active["bob"] = []chat.DeviceID{"laptop"} })
		w.wait(2 * time.Minute)
		w.say("cake", "ann")
		w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "hello", Mentions: []chat.UserID{"bob"}})
		w.wait(10 * time.Second)
		w.heard(map[string][]chat.Seq{})

		w.call("tea", "ann")
		w.wait(time.Second) // the scanner may be in its pause
		w.heard(map[string][]chat.Seq{"bob tea": {3}})

		w.say("tea", "ann") // a message during the ringing waits as usual
		w.wait(10 * time.Second)
		w.heard(map[string][]chat.Seq{})
		if got := sent.of("tea"); got > chat.CallRingTime || got < chat.CallRingTime-2*time.Second {
			t.Errorf("the call's notice lives for %v, want the rest of %v", got, chat.CallRingTime)
		}
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob cake": {2}, "bob tea": {2}}) // the ring has not covered the mention
		if sent.of("tea") != 0 || sent.of("cake") != 0 {
			t.Errorf("the notices of messages have the lifetimes %v and %v, want the default", sent.of("tea"), sent.of("cake"))
		}
	})
}

// Bob's phone may be offline and lose the ring. What the ring came before, or the call itself, must follow with the usual lifetime.
func TestRingIsFollowedByALastingNotification(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before func(w *testCluster)
		during func(w *testCluster)
		want   chat.Seq
	}{
		"the missed call": {before: func(w *testCluster) { w.say("tea", "ann") }, want: 3},
		"an earlier mention": {want: 2, before: func(w *testCluster) {
			w.must("tea", conv.Append{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Text: "hello", Mentions: []chat.UserID{"bob"}})
		}},
		"after a restart": {want: 3, before: func(w *testCluster) { w.say("tea", "ann") }, during: func(w *testCluster) {
			w.stop()
			w.wait(chat.CallRingTime)
			w.start()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestCluster(t)
				sent := lifetimes{w, map[chat.ConvID]time.Duration{}}
				w.stop()
				w.change = func(d *Deps) { d.Sender = sent }
				w.start()
				w.create("tea", "ann", "bob")
				w.subscribe("bob", "phone")
				w.wait(2 * time.Minute)
				c.before(w)
				w.call("tea", "ann")
				w.wait(10 * time.Second)
				w.heard(map[string][]chat.Seq{"bob tea": {3}})
				if sent.of("tea") == 0 {
					t.Error("the first notice is no ring")
				}
				if c.during != nil {
					c.during(w)
				}
				w.wait(5 * time.Minute)
				w.heard(map[string][]chat.Seq{"bob tea": {c.want}})
				if sent.of("tea") != 0 {
					t.Errorf("the second notice lives for %v, want the default", sent.of("tea"))
				}
			})
		})
	}
}

func TestRingingRespectsMutesBlocksAndDoNotDisturb(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		members := []chat.UserID{"bob", "muter", "blocker", "sleeper"}
		w.create("tea", "ann", members...)
		direct := chat.DirectID("ann", "blocker")
		w.write(direct, "blocker", conv.Append{Direct: "ann"})
		for _, u := range members {
			w.subscribe(u, "phone")
		}
		later := time.Now().Add(time.Hour).UnixMilli()
		w.must("tea", conv.SetMark{Conv: "tea", User: "muter", Device: "phone", Mute: true, MutedUntilMS: later})
		w.must(string(direct), conv.SetMark{Conv: direct, User: "blocker", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
		w.must("sleeper", user.SetAvailability{User: "sleeper", Name: user.DoNotDisturbRow, Value: fmt.Sprintf(`{"until_ms":%d}`, later)})
		w.wait(time.Minute)

		w.call("tea", "ann")
		w.wait(time.Second)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
		w.wait(2 * time.Minute)
		w.heard(map[string][]chat.Seq{"bob tea": {2}}) // the missed call
	})
}
