package api

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
)

func TestPushLocaleAndSharing(t *testing.T) {
	t.Parallel()
	const path, subscription = "/v1/devices/phone/push", `{"kind":"fcm","token":"abc","locale":"de-AT"}`
	s, _ := newHouse(t)
	s.deps.PushKey = func() string { return "key" }
	_, _, token := newServer(t, nil)
	ann := newCaller(t, s, token("ann"))
	ann.do("PUT", path, subscription).want(t, 200, "")
	if got := ann.do("GET", path, "").want(t, 200, ""); got.text(t, "locale") != "de-AT" || got.body["locales"] == nil {
		t.Errorf("got %s, want the locale and the server's languages", got.raw)
	}
	ann.do("PUT", path, `{"kind":"fcm","token":"abc","locale":"de,en;q=0.8"}`).want(t, 400, chat.Invalid)

	ann.do("PUT", path, `{"kind":"fcm","token":"abc","shared":true}`).want(t, 200, "")
	if got := ann.do("GET", path, ""); got.body["shared"] == nil || got.body["accepts_shared"] == nil {
		t.Errorf("got %s, want a shared subscription", got.raw)
	}
}
