package user_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestFutureTimesAreRepairedAtLevel5(t *testing.T) {
	const twoYearsMS = 730 * 24 * 3600 * second
	l := newLinkLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.nowMS += twoYearsMS
	l.signIn("ann", "phone", "token")
	l.signIn("ann", "tablet", "")
	l.do(user.SetTarget{User: "ann", Device: "phone", Target: []byte("{}")}, chat.OK)
	l.do(user.EraseAccount{User: "bob"}, chat.OK)
	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		l.do(user.MakeTicket{User: "cy", Number: uint64(level), EndsMS: l.nowMS + user.TicketLifeMaxMS}, chat.OK)
	}
	l.nowMS -= twoYearsMS

	for _, level := range []fsm.Level{fsm.Level4, fsm.Level5} {
		check := func(what string, repaired bool, err error) {
			t.Helper()
			if err != nil || repaired != (level == fsm.Level5) {
				t.Errorf("level %d: %s is repaired: %t, %v", level, what, repaired, err)
			}
		}
		l.do(fsm.RaiseLevel{To: level}, chat.OK)
		used := l.next(user.OpenSession{User: "cy", Device: "phone", Ticket: uint64(level)})
		check("the ticket", used.Refused(), nil)
		check("the SSO check", l.beginCheck("ann").Device == "phone", nil)
		renewed := l.renew("ann", l.account("ann").Sessions[0], chat.OK)
		check("the session", renewed.RenewedMS == l.nowMS, nil)

		l.do(user.SetTarget{User: "ann", Device: "phone", Target: []byte{'0' + byte(level)}}, chat.OK)
		due, err := user.ReadDue(l.Store, group, "ann")
		check("the push state", len(due) == 1 && due[0].TimeMS == l.nowMS, err)

		l.do(user.EraseAccount{User: "bob"}, chat.OK)
		pending, err := user.PendingErasures(l.Store, group, "", 1)
		check("the grace period", len(pending) == 1 && pending[0].RequestedMS == l.nowMS, err)
	}
	l.nowMS += user.UncheckedMS
	l.beginCheck("ann")
	l.wantDevices("ann", "phone")
}

func TestCheckKeepsOnlySuspendedSessions(t *testing.T) {
	for name, tt := range map[string]struct {
		level            fsm.Level
		passedMS, stepMS int64
		kept             int
	}{
		"suspended":                  {fsm.Level5, 0, user.IdleMS, 1},
		"at level 4":                 {fsm.Level4, 0, user.IdleMS, 0},
		"unconfirmed by both times":  {fsm.Level5, 2 * user.UncheckedMS, user.IdleMS, 0},
		"unconfirmed, but renewable": {fsm.Level5, 0, user.UncheckedMS, 0},
	} {
		l := newLinkLog(t)
		l.do(fsm.RaiseLevel{To: tt.level}, chat.OK)
		l.signIn("ann", "phone", "")
		l.nowMS += tt.passedMS + tt.stepMS
		l.do(user.BeginCheck{User: "ann", EveryMS: checkEveryMS, ExpiryMS: l.nowMS - tt.stepMS}, chat.OK)
		if got := len(l.account("ann").Sessions); got != tt.kept {
			t.Errorf("%s: %d sessions remain, want %d", name, got, tt.kept)
		}
	}
}
