package provider

import (
	"testing"

	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

func TestNotificationWebhookRetriesOnlyOutages(t *testing.T) {
	s := pushtest.New(t)
	hook, to := Hook{Client: s.Client()}, s.Hook("bot", "0123456789abcdef")
	for want, statuses := range map[push.Result][]int{push.Later: {401, 403, 404, 405, 408, 429, 500}, push.Gone: {410}, push.Rejected: {400, 413, 422}} {
		for _, status := range statuses {
			s.Fail(&pushtest.Refusal{Status: status})
			if o := hook.Send(t.Context(), &to, new(push.Notice)); o.Result != want || o.Status != status {
				t.Errorf("status %d: got %+v, want %v", status, o, want)
			}
		}
	}
}
