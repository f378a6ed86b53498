package push

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// town creates the channel "town", in which every step-th member has a subscription. It returns those members.
func (w *testCluster) town(members, step int) (subscribed []chat.UserID) {
	c := fsmtest.Group("town", "ann", w.id())
	c.Kind = chat.Channel
	w.must("town", c)
	var all []chat.Change
	for i := range members {
		u := chat.UserID(fmt.Sprintf("m%05d", i))
		all = append(all, chat.Change{User: u, Role: chat.Writer})
		if i%step == 0 {
			w.subscribe(u, "phone")
			subscribed = append(subscribed, u)
		}
	}
	for changes := range slices.Chunk(all, chat.MembersPerCommand) {
		w.must("town", conv.ChangeMembers{Conv: "town", Actor: "ann", Device: "phone", ClientID: w.id(), Changes: changes})
	}
	w.wait(time.Minute)
	return subscribed
}

func (w *testCluster) announce(everyone chat.Everyone, mentions ...chat.UserID) {
	m := fsmtest.Send("town", "ann", w.id(), "hello")
	m.Everyone, m.Mentions = everyone, mentions
	w.must("town", m)
}

// notified returns how many of the users have been notified about a conversation.
func (w *testCluster) notified(id chat.ConvID, users ...chat.UserID) (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, u := range users {
		n += min(len(w.told[fmt.Sprintf("%s %s", u, id)]), 1)
	}
	return n
}

func (w *testCluster) wantNotified(id chat.ConvID, users ...chat.UserID) {
	w.Helper()
	if n := w.notified(id, users...); n != len(users) {
		w.Errorf("%d of %d users were notified about %s", n, len(users), id)
	}
}

func TestUrgentOvertakesBulk(t *testing.T) {
	t.Parallel()
	for _, obstacle := range []string{"rate limit", "election", "slow service", "slow sweep"} {
		t.Run(obstacle, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestCluster(t)
				users := w.town(40, 1)
				w.stop()
				w.perSecond = 3
				switch obstacle {
				case "slow service":
					w.perSecond = 100
					w.answers = func(*Target, chat.ConvID) Outcome { time.Sleep(1500 * time.Millisecond); return Outcome{} }
				case "slow sweep":
					w.sweepDelay.Store(int64(20 * time.Second))
				}
				w.start()
				w.announce(chat.EveryoneAll)
				w.wait(readTime + 2*scanPause)
				waiting := slices.DeleteFunc(slices.Clone(users), func(u chat.UserID) bool { return w.notified("town", u) > 0 })
				friend, mentioned := waiting[len(waiting)-1], waiting[len(waiting)-2]
				w.create("tea", "ann", friend)
				w.say("tea", "ann")
				w.announce("", mentioned)
				w.wait(scanPause)
				if obstacle == "election" {
					w.stop()
					w.start()
				}
				w.wait(readTime + 2*time.Second)
				w.wantNotified("tea", friend)
				w.wantNotified("town", mentioned)
				if w.notified("town", users...) > 25 {
					t.Error("there was no backlog to overtake")
				}
				w.wait(time.Minute)
				w.wantNotified("town", users...)
			})
		})
	}
}

func TestBulkKeepsItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(Config{}, Deps{}, byPush, 1000)
		for i := range 200 {
			w.due(1, 0, chat.UserID(fmt.Sprint("user", i)), i < 100)
		}
		time.Sleep(readTime)
		for i := range 200 {
			if task, _ := w.next(); task.bulk != (i%5 == 4 || i >= 125) {
				t.Fatalf("task %d: bulk = %v", i, task.bulk)
			}
		}
	})
}

func TestSweepLosesNobody(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for _, event := range []string{"election", "group without leader", "continuous messages"} {
		t.Run(event, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTestCluster(t)
				users, g := w.town(2*pageRows+1, pageRows/10), w.m.GroupOfKey("town")
				w.sweepDelay.Store(int64(2 * cursorInterval))
				w.set(func() { w.failing[3-g] = event == "group without leader" })
				w.announce(chat.EveryoneAll)
				index := w.view(g).Index()
				wantCursor := func(passed bool) {
					if cursor, err := user.ReadPushCursor(w.view(g), uint32(g)); err != nil || cursor >= index != passed {
						t.Errorf("the cursor is %d, %v; want it to have passed %d: %v", cursor, err, index, passed)
					}
				}
				w.wait(3 * cursorInterval)
				wantCursor(false)
				if n := w.notified("town", users...); n == 0 || n == len(users) {
					t.Fatalf("%d users were notified after the first page", n)
				}
				switch event {
				case "election":
					w.stop()
					w.start()
				case "group without leader":
					w.wait(time.Minute)
					wantCursor(false)
					w.wantNotified("town", slices.DeleteFunc(slices.Clone(users), func(u chat.UserID) bool { return w.m.GroupOfKey(string(u)) != g })...)
					w.set(func() { clear(w.failing) })
				}
				for range 15 {
					if event == "continuous messages" {
						w.announce(chat.EveryoneAll)
					}
					w.wait(cursorInterval)
				}
				w.wantNotified("town", users...)
				wantCursor(true)
			})
		})
	}
}

func TestMentionAddedByEdit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		users := w.town(2, 1)
		w.announce(chat.EveryoneHere) // 3
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{})
		edit := conv.Act{Conv: "town", Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Edit, Target: 3, Text: "you"}
		w.must("town", conv.Revise{Act: edit, Mentions: users[:1]})
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"m00000 town": {3}})
	})
}
