package push

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestDoNotDisturb(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob", "cy")
		w.subscribe("bob", "phone")
		w.subscribe("cy", "phone")
		w.wait(time.Minute)
		pause := fmt.Sprintf(`{"until_ms":%d}`, time.Now().Add(time.Hour).UnixMilli())
		w.must("bob", user.SetAvailability{User: "bob", Name: user.DoNotDisturbRow, Value: pause})

		w.write("tea", "ann", conv.Append{Mentions: []chat.UserID{"bob"}})
		w.wait(2 * time.Hour) // nothing is sent when the pause ends
		w.heard(map[string][]chat.Seq{"cy tea": {2}})
		w.write("tea", "ann", conv.Append{})
		w.heard(map[string][]chat.Seq{"bob tea": {3}, "cy tea": {3}})
	})
}

func TestSubscriptionFromTheFutureIsNotified(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		w.create("tea", "ann", "bob")
		w.clockOff.Store(730 * 24 * time.Hour.Milliseconds())
		w.subscribe("bob", "phone")
		w.clockOff.Store(0)
		w.wait(time.Minute)
		w.write("tea", "ann", conv.Append{})
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
	})
}
