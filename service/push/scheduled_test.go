package push

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestReminderWaitsForItsProviderAndForDoNotDisturb(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		notify := func(when string, want bool) {
			t.Helper()
			reminder := &chat.Scheduled{Kind: chat.ScheduledReminder, Conv: "tea", Target: 2, Text: "Buy tea"}
			if done, err := w.service.NotifyScheduled(t.Context(), w.m.GroupOfKey("bob"), "bob", reminder); done != want || err != nil {
				t.Errorf("%s: done is %v, %v", when, done, err)
			}
		}
		notify("without a subscription", true)
		w.subscribe("bob", "phone")
		w.set(func() { w.down = true })
		notify("while the provider is down", false)
		w.set(func() { w.down = false })
		pause := fmt.Sprintf(`{"until_ms":%d}`, time.Now().Add(time.Hour).UnixMilli())
		w.must("bob", user.SetAvailability{User: "bob", Name: user.DoNotDisturbRow, Value: pause})
		notify("during do not disturb", false)
		w.wait(2 * time.Hour)
		notify("afterwards", true)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
		if !slices.Equal(w.payloads, []string{"Buy tea"}) {
			t.Errorf("the notifications have the texts %q", w.payloads)
		}
	})
}
