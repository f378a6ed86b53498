package account_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/clockstep"
	"github.com/chatnode/chatnode/service/account"
)

func TestCheckScheduledByAWrongClockIsDue(t *testing.T) {
	h := open(t, account.Open)
	link := user.Link{Subject: make([]byte, user.LinkNameBytes), Token: []byte("token")}
	ticket, err := h.LinkedTicket(t.Context(), "ann", "ann", link, time.Minute, time.Hour)
	if err == nil {
		_, err = h.UseTicket(t.Context(), account.Use{Ticket: ticket}, account.Device{ID: "phone", Address: "a"})
	}
	if err != nil {
		t.Fatal(err)
	}
	for want, step := range []time.Duration{0, -730 * 24 * time.Hour} {
		h.wait(step)
		got := 0
		for _, g := range h.store.Map().Holders() {
			for range h.DueChecks(t.Context(), g, time.Hour) {
				got++
			}
		}
		if got != want {
			t.Errorf("after a step of %v, %d checks are due, want %d", step, got, want)
		}
	}
}

func TestUntrustedStepSuspendsIdleSessions(t *testing.T) {
	clock := clockstep.New()
	h := open(t, account.Open, func(d *account.Deps) { d.Clock = clock })
	h.store.SetClusterClock(clock)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	grants := map[chat.UserID]account.Grant{"local": h.register("local")}
	for u, token := range map[chat.UserID]string{"unanswered": "token", "removed": "token", "tokenless": ""} {
		ticket, err := h.LinkedTicket(t.Context(), u, u, user.Link{Subject: make([]byte, user.LinkNameBytes), Token: []byte(token)}, time.Hour, time.Hour)
		must(err)
		grants[u], err = h.UseTicket(t.Context(), account.Use{Ticket: ticket}, account.Device{ID: "phone", Address: "a"})
		must(err)
	}
	refreshAll := func(want chat.Code) {
		t.Helper()
		for u, g := range grants {
			next, err := h.Refresh(t.Context(), g.Refresh)
			if err == nil {
				grants[u] = next
			}
			if code := chat.CodeOf(err); u == "removed" && code != chat.Unauthenticated || u != "removed" && code != want {
				t.Errorf("%s renews the session: %v", u, err)
			}
		}
	}

	correct := clockstep.Ahead(clock, 730*24*time.Hour)
	for u := range grants {
		l, due, err := h.BeginCheck(t.Context(), u, time.Hour)
		must(err)
		if age := clock.Since(time.UnixMilli(l.ConfirmedMS)); due && age > time.Hour {
			t.Errorf("%s counts as unconfirmed for %v", u, age)
		}
		must(h.EndCheck(t.Context(), user.EndCheck{User: u, Device: l.Device, AskedMS: l.AskedMS, Refused: u == "removed"}))
	}
	refreshAll(chat.Unavailable)
	correct()
	refreshAll(chat.OK)
	clockstep.Ahead(clock, 12*time.Hour) // a laptop has slept
	refreshAll(chat.OK)
}
