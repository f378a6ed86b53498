package push

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/copytest"
)

func TestNoticeCarriesEveryField(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		copytest.Message(t, copytest.Omitted{
			"Buttons Click Poll PollClosed": "they are used in the conversation; the text has the label or the options",
			copytest.Bookkeeping:            "not content",
			"OriginalTimeMS":                "an imported message notifies nobody",
			"Target Thread ThreadOnly":      "only together do they select the thread to open",
			"Mentions Everyone":             "they select the recipients",
			"Call":                          "the text says that it is a call",
			"ContentType Data Preview Forward Webhook More": "a notification is one line of plain text, in a payload of at most 4 KB",
		}, func(e *chat.Entry) any {
			m := w.service.worker.newMessage(t.Context(), "bob", &reads.FeedRow{Conv: e.Conv}, &present{Entry: *e})
			return m.localized("")
		})
	})
}

// The state of an edited message changes while the receiver is down.
func TestDeliveriesShowOnlyVisibleText(t *testing.T) {
	for _, kind := range []string{Web, Hook} {
		for _, state := range []string{"edited", "deleted", "expired", "before joining", "conversation deleted"} {
			t.Run(kind+" "+state, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					got := deliveredIn(newTestCluster(t), kind, state)
					if strings.Contains(got, "code") != (state == "edited") || strings.Contains(got, "old code") {
						t.Errorf("delivered %q", got)
					}
				})
			})
		}
	}
}

func deliveredIn(w *testCluster, kind, state string) string {
	do := func(c fsm.Command) { w.must("tea", c) }
	join := func() {
		do(conv.ChangeMembers{Conv: "tea", Actor: "ann", Device: "phone", ClientID: w.id(), Changes: []chat.Change{{User: "bob", Role: chat.Writer}}})
		w.choose("tea", "bob", chat.NotifyAll)
	}
	w.create("tea", "ann")
	if kind == Hook {
		w.hook("bob")
	} else {
		w.subscribe("bob", "phone")
	}
	w.wait(time.Minute)
	w.set(func() { w.down = true })
	seq := chat.Seq(2)
	if state != "before joining" {
		join()
		seq++
	}
	do(fsmtest.Send("tea", "ann", w.id(), "old code"))
	if state == "before joining" {
		join()
	}
	w.wait(time.Minute)
	do(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Edit, Target: seq, Text: "new code"})
	switch state {
	case "deleted":
		do(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Redact, Target: seq})
	case "expired":
		do(conv.Alter{Conv: "tea", Actor: "ann", Device: "phone", ClientID: w.id(), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: 1000}})
		do(conv.Trim{Conv: "tea", UpTo: seq})
	case "conversation deleted":
		do(conv.Delete{Conv: "tea", Actor: "ann", Device: "phone", ClientID: w.id()})
	}
	w.wait(time.Second) // an attempt that has already read the text still fails
	w.set(func() { w.down = false })
	w.wait(20 * time.Minute)
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Join(w.payloads, "\n")
}
