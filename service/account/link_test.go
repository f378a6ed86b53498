package account_test

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

func TestCheckScheduledByAWrongClockIsDue(t *testing.T) {
	h := open(t, account.Open)
	link := user.Link{Subject: make([]byte, user.LinkNameBytes), Token: []byte("token")}
	ticket, err := h.LinkedTicket(t.Context(), "ann", link, time.Minute, time.Hour)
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
