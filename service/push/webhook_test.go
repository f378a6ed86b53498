package push

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/wire"
)

// The endpoint has a size limit, and also fails on one short message. Only that message holds back its conversation.
func TestHookNarrowsFailures(t *testing.T) {
	t.Parallel()
	for status, result := range map[int]Result{0: Later, 400: Rejected, 413: Rejected, 500: Rejected} {
		synctest.Test(t, func(t *testing.T) {
			w := newTestCluster(t)
			var references atomic.Int32
			w.receiver = func(body []byte) Outcome {
				var page wire.Reply
				if err := page.Body(wire.Page, string(body)); err != nil {
					t.Errorf("the SDK cannot parse %.200s: %v", body, err)
				} else if len(body) > 80_000 || page.Conv == "bad" && page.Entries[len(page.Entries)-1].Seq >= 3 {
					return Outcome{Result: result, Status: status, Err: errors.New("failed")}
				}
				references.Add(int32(bytes.Count(body, []byte(`"type":"reference"`))))
				return Outcome{}
			}
			w.create("bad", "ann", "bot")
			w.create("long", "ann", "bot")
			for _, size := range []int{50_000, 50_000, 90_000, 1} {
				w.say("bad", "ann")
				w.must("long", fsmtest.Send("long", "ann", w.id(), strings.Repeat("x", size)))
			}
			w.hook("bot")
			w.wait(10 * time.Minute)
			w.create("tea", "ann", "bot")
			w.wait(10 * time.Minute)
			w.set(func() {
				if got := fmt.Sprint(w.posted); got != "map[bad:[1 2] long:[1 2 3 4 5] tea:[1]]" || references.Load() != 1 {
					t.Errorf("status %d: the endpoint got %s with %d references", status, got, references.Load())
				}
			})
		})
	}
}

// A former member can still read a public channel, but a guest must not.
func TestHookStopsAtRemovalFromPublicChannel(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		channel := fsmtest.Group("tea", "ann", w.id(), chat.Change{User: "gil", Role: chat.Writer})
		channel.Kind = chat.Channel
		w.must("tea", channel)
		w.must("tea", conv.Alter{Conv: "tea", Actor: "ann", Device: "d", ClientID: w.id(), Fields: chat.AlterOpen, Settings: chat.Settings{Open: true}})
		w.set(func() { w.down = true })
		w.hook("gil")
		w.must("tea", fsmtest.Change("tea", "ann", w.id(), chat.NoRole, "gil"))
		w.say("tea", "ann")
		w.set(func() { w.down = false })
		w.wait(10 * time.Minute)
		w.set(func() {
			if got := fmt.Sprint(w.posted); got != "map[tea:[1 2 3]]" || !strings.Contains(w.payloads[len(w.payloads)-1], `"head":3`) {
				t.Errorf("the endpoint got %s in %s", got, w.payloads)
			}
		})
	})
}
