package push

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
)

func TestStoppedWebhookIsPushed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		users := w.town(2, 1)
		w.must("town", conv.CreateWebhook{Conv: "town", Actor: "ann", Hash: chat.Hash{1}, Name: "Alerts"})
		w.must("town", conv.Retire{Conv: "town", User: "ann", Notify: users[:1]})
		w.wait(time.Minute)
		w.heard(map[string][]chat.Seq{"m00000 town": {4}})
	})
}

func TestStoppedWebhookIsEmailed(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.must("tea", conv.CreateWebhook{Conv: "tea", Actor: "ann", Hash: chat.Hash{1}, Name: "Alerts"})
		w.must("tea", conv.Retire{Conv: "tea", User: "ann", Notify: []chat.UserID{"bob"}})
		w.expect(noticeTime, "bob> "+conv.WebhookStopNotice)
	})
}
