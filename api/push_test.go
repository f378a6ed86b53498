package api

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func TestPushOptionsFollowTheLevel(t *testing.T) {
	t.Parallel()
	const path, subscription = "/v1/devices/phone/push", `{"kind":"fcm","token":"abc","locale":"de-AT"}`
	s, _ := newHouse(t)
	s.deps.PushKey = func() string { return "key" }
	_, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	subscribeAt := func(level fsm.Level) answer {
		t.Helper()
		if _, err := s.deps.Backend.(*log).log.Apply(fsmtest.Epoch, fsm.RaiseLevel{To: level}); err != nil {
			t.Fatal(err)
		}
		ann.do("PUT", path, subscription).want(t, 200, "")
		return ann.do("GET", path, "").want(t, 200, "")
	}

	if got := subscribeAt(fsm.Level3); got.text(t, "kind") != "fcm" || got.body["locale"] != nil || got.body["locales"] != nil {
		t.Errorf("level 3: got %s, want a subscription without a locale", got.raw)
	}
	if got := subscribeAt(fsm.Level4); got.text(t, "locale") != "de-AT" || got.body["locales"] == nil {
		t.Errorf("level 4: got %s, want the locale and the server's languages", got.raw)
	}
	ann.do("PUT", path, `{"kind":"fcm","token":"abc","locale":"de,en;q=0.8"}`).want(t, 400, chat.Invalid)

	for _, level := range []fsm.Level{fsm.Level7, fsm.Level8} {
		subscribeAt(level)
		ann.do("PUT", path, `{"kind":"fcm","token":"abc","shared":true}`)
		got, want := ann.do("GET", path, ""), level == fsm.Level8
		if (got.body["shared"] != nil) != want || (got.body["accepts_shared"] != nil) != want {
			t.Errorf("level %d: got %s, want shared = %v", level, got.raw, want)
		}
	}
}
