package presence

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func TestDoNotDisturbIsPushedOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, f, end := one(t)
		defer end()
		midnight := time.Now().Truncate(time.Hour) // UTC, on a Saturday
		watch := func(pauses bool) chan wire.Presence {
			pushed := make(chan wire.Presence, 10)
			v := f.View("u0", nil, everybody, func(list []wire.Presence) bool { pushed <- list[0]; return true })
			t.Cleanup(v.Close)
			v.Pauses.Store(pauses)
			if _, err := v.Turn("").Watch(t.Context(), []chat.UserID{"u2"}, nil); err != nil {
				t.Fatal(err)
			}
			return pushed
		}
		current, released := watch(true), watch(false)
		time.Sleep(5 * time.Second)
		for len(current) > 0 { // the first state
			<-current
			<-released
		}
		expect := func(at time.Duration, paused bool) {
			t.Helper()
			time.Sleep(at - time.Since(midnight) - time.Millisecond)
			early := len(current)
			time.Sleep(time.Second)
			if early > 0 || len(current) != 1 || (<-current).DoNotDisturb != paused {
				t.Fatalf("do not disturb did not become %v at %v", paused, at)
			}
		}
		c.pause.Store(Pause{zone: time.UTC, DoNotDisturb: chat.DoNotDisturb{
			UntilMS:  midnight.Add(90 * time.Second).UnixMilli(),
			Schedule: &chat.QuietHours{Zone: "UTC", Days: []time.Weekday{time.Saturday}, Start: "00:03", End: "00:05"},
		}})
		time.AfterFunc(time.Until(midnight.Add(20*time.Second)), func() { f.Refresh("u2") })
		expect(20*time.Second, true)
		expect(90*time.Second, false)
		expect(3*time.Minute, true)
		expect(5*time.Minute, false)
		if len(released) > 0 {
			t.Errorf("a client that did not ask received %v", <-released)
		}
	})
}
