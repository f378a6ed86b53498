package user_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestWhoEnablesADisabledAccount(t *testing.T) {
	for _, tt := range []struct {
		level                 fsm.Level // when the account is disabled
		disabledBy, enabledBy string
	}{
		{fsm.Level5, "app", "app operator"},
		{fsm.Level5, "import", "app import operator"},
		{fsm.Level5, "provider", "provider operator"},
		{fsm.Level5, "operator", "operator"},
		{fsm.Level5, "provider app", "operator"},
		{fsm.Level5, "app provider", "operator"},
		{fsm.Level5, "import operator", "operator"},
		{fsm.Level4, "import", "app import operator"},
		{fsm.Level4, "provider", "provider operator"},
		{fsm.Level4, "operator", "app operator"}, // the application used the same command
	} {
		for _, enabler := range []string{"app", "import", "provider", "operator"} {
			l := newLog(t)
			decide := func(by string, flags user.Flags) {
				l.do(map[string]fsm.Command{
					"app":      user.SetDisabled{User: "ann", By: user.ByApplication, Disabled: flags != 0},
					"import":   user.SetDisabled{User: "ann", By: user.ByImport, Disabled: flags != 0},
					"provider": user.SetActive{User: "ann", Active: flags == 0},
					"operator": user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: flags},
				}[by], chat.OK)
			}
			l.do(fsm.RaiseLevel{To: tt.level}, chat.OK)
			others, imported := strings.CutPrefix(tt.disabledBy, "import")
			l.do(user.ImportAccount{User: "ann", Origin: "U1", Disabled: imported}, chat.OK)
			for by := range strings.FieldsSeq(others) {
				decide(by, user.Disabled)
			}
			l.next(fsm.RaiseLevel{To: fsm.Level5})
			decide(enabler, 0)
			if enabled := l.account("ann").Flags == 0; enabled != strings.Contains(tt.enabledBy, enabler) {
				t.Errorf("%+v: enabled by %s = %v", tt, enabler, enabled)
			}
		}
	}
}

func TestPasswordTicketKeepsSSOTickets(t *testing.T) {
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level5}, chat.OK)
	ticket := func(n uint64) user.MakeTicket {
		return user.MakeTicket{User: "ann", Number: n, EndsMS: l.nowMS + 60*second}
	}
	for n := uint64(1); n < 4; n += 2 {
		l.do(ticket(n), chat.OK)
		l.do(user.MakeLinkedTicket{MakeTicket: ticket(n + 1), EveryMS: checkEveryMS, Link: user.Link{Subject: linkName("ann")}}, chat.OK)
	}
	for n, want := range map[uint64]chat.Code{1: chat.Unauthenticated, 2: chat.OK, 3: chat.OK, 4: chat.OK} {
		l.do(user.OpenSession{User: "ann", Device: "d", Ticket: n}, want)
	}
}

func TestGoldenSetDisabled(t *testing.T) {
	c := user.SetDisabled{User: "a", By: user.ByImport, Disabled: true}
	if got, want := hex.EncodeToString(fsm.Encode(nil, c)), "ba18070a016110041801"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
}
