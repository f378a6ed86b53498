package push

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

func (w *testCluster) hook(u chat.UserID) {
	w.must(string(u), user.SetTarget{User: u, Device: "key", Target: []byte(`{"kind":"hook","endpoint":"https://bot.example.org/","secret":"0123456789abcdef"}`)})
}

// TestQuietHook: a hook that had nothing to take for days is not given up at its first failure.
func TestQuietHook(t *testing.T) {
	require.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bot")
		w.hook("bot")
		w.wait(80 * time.Hour)
		w.set(func() { w.down = true })
		w.say("tea", "ann")
		w.wait(10 * time.Minute)
		w.set(func() { w.down = false })
		w.wait(2 * time.Minute)
		w.mu.Lock()
		defer w.mu.Unlock()
		if got := w.posted["tea"]; len(got) == 0 || got[len(got)-1] != 2 {
			t.Errorf("the hook got %v, want the message 2", got)
		}
	})
}

// TestShortFailure: who is to be told of many conversations does not wait longer than others after a
// failure.
func TestShortFailure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.subscribe("bob", "phone")
		want := map[string][]chat.Seq{}
		for i := range 10 {
			id := chat.ConvID(fmt.Sprint("c", i))
			w.create(id, "ann", "bob")
			want["bob "+string(id)] = []chat.Seq{2}
		}
		w.wait(time.Minute)
		w.set(func() { w.down = true })
		for i := range 10 {
			w.say(chat.ConvID(fmt.Sprint("c", i)), "ann")
		}
		w.wait(10 * time.Second)
		w.set(func() { w.down = false })
		w.wait(time.Minute)
		w.heard(want)
	})
}

// TestFirstNewsFails: the first message after somebody has turned notices on has no note of its own. It
// is not lost when the service is down.
func TestFirstNewsFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.wait(time.Minute)
		w.subscribe("bob", "phone")
		w.wait(10 * time.Millisecond)
		w.set(func() { w.down = true })
		w.say("tea", "ann")
		w.wait(3 * subscribedTTL)
		w.set(func() { w.down = false })
		w.wait(10 * time.Minute)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
	})
}

// TestBusyHook: where messages come fast, several are read and posted together.
func TestBusyHook(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.hook("bob")
		w.wait(10 * time.Second)
		w.set(func() { w.tries = 0 })
		for range 100 {
			w.say("tea", "ann")
			w.wait(10 * time.Millisecond)
		}
		w.wait(time.Second)
		w.set(func() {
			if got := len(w.posted["tea"]); got < 100 || w.tries > 11 {
				t.Errorf("%d entries came in %d requests", got, w.tries)
			}
		})
	})
}

// TestHookAndBrowser: who has both hears once of his first message, too.
func TestHookAndBrowser(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.create("soup", "ann", "bob")
		w.wait(time.Minute)
		w.subscribe("bob", "phone")
		w.hook("bob")
		w.wait(10 * time.Millisecond)
		w.say("tea", "ann")
		w.wait(3 * subscribedTTL)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
		w.say("soup", "ann")
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob soup": {2}})
	})
}

// TestFirstNewsOfChannel: who has just turned notices on hears of a channel only when he is mentioned.
func TestFirstNewsOfChannel(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		channel := fsmtest.Group("all", "ann", w.id(), chat.Change{User: "bob", Role: chat.Reader})
		channel.Kind = chat.Channel
		w.must("all", channel)
		w.wait(time.Minute)
		w.subscribe("bob", "phone")
		w.wait(10 * time.Millisecond)
		w.say("all", "ann")
		w.wait(3 * subscribedTTL)
		w.heard(map[string][]chat.Seq{})
		m := fsmtest.Send("all", "ann", w.id(), "@bob")
		m.Mentions = []chat.UserID{"bob"}
		w.must("all", m)
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"bob all": {3}})
	})
}
