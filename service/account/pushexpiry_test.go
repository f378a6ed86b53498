package account_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/push"
)

const twoMonths = 60 * 24 * time.Hour

func (h *house) registerPush(device chat.DeviceID, kind string, epoch uint64) {
	h.t.Helper()
	to := &push.Target{Kind: kind, Token: string(device)}
	if err := h.SetPushTarget(h.t.Context(), auth.Principal{User: "amy", Epoch: epoch}, device, to); err != nil {
		h.t.Fatal(err)
	}
}

func (h *house) wantStates(want string) []push.Subscription {
	h.t.Helper()
	all, err := h.Subscriptions(h.t.Context(), "amy")
	states := make(map[chat.DeviceID]push.State)
	for _, s := range all {
		states[s.Device] = s.State
	}
	if got := fmt.Sprint(states); got != want || err != nil {
		h.t.Fatalf("the subscriptions are %s, %v, want %s", got, err, want)
	}
	return all
}

// A subscription without a session expires unless its device registers or reads it again. Webhooks and those of sessions do not.
func TestSubscriptionsOfTokensExpire(t *testing.T) {
	h := open(t, account.Open)
	session := h.holds("the session", h.register("amy").Token, chat.OK)
	for _, device := range []chat.DeviceID{"forgotten", "read", "registered"} {
		h.registerPush(device, push.FCM, 0)
	}
	h.registerPush("session", push.FCM, session.Epoch)
	h.registerPush("webhook", push.Hook, 0)
	h.wait(twoMonths)
	before := h.wantStates("map[forgotten:active read:active registered:active session:active webhook:active]")
	h.registerPush("registered", push.FCM, 0)
	if to, err := h.ActivePushTarget(t.Context(), "amy", "read"); to == nil {
		t.Fatal(err)
	}
	h.wait(twoMonths)
	if to, err := h.ActivePushTarget(t.Context(), "amy", "forgotten"); to != nil || err != nil {
		t.Errorf("the device of an expired subscription is told %+v, %v", to, err)
	}
	after := h.wantStates("map[forgotten:expired read:active registered:active session:active webhook:active]")
	if before[2].SetMS != after[2].SetMS {
		t.Error("a renewal has replaced the subscription, which discards its pending notifications")
	}
	h.registerPush("forgotten", push.FCM, 0)
	h.wantStates("map[forgotten:active read:active registered:active session:active webhook:active]")
}

// Expired subscriptions give way to a new device when the user has reached the limit.
func TestExpiredSubscriptionsMakeRoom(t *testing.T) {
	h := open(t, account.Open)
	for i := range user.TargetsMax {
		h.registerPush(chat.DeviceID(fmt.Sprint("old", i)), push.FCM, 0)
	}
	h.wait(2 * twoMonths)
	h.registerPush("new", push.FCM, 0)
	h.wantStates("map[new:active]")
}

// A visitor's address is paused when the auth secret is replaced, until the visitor confirms it again.
func TestVisitorAddressEndsWithSecret(t *testing.T) {
	m := openMailing(t)
	m.openTicket("visitor")
	m.want(chat.OK, m.confirmAsVisitor(m.visitorLink("visitor", annAddress)))
	m.wantVisitorAddress("visitor", annAddress)
	secret, _ := auth.NewHS256([]byte("the secret that replaces a leaked one"), "")
	m.deps.Secret = func() *auth.HS256 { return secret }
	m.stop()
	m.Service = account.New(m.deps)
	m.start()
	m.wantVisitorAddress("visitor", "")
	m.want(chat.OK, m.confirmAsVisitor(m.visitorLink("visitor", annAddress)))
	m.wantVisitorAddress("visitor", annAddress)
}
