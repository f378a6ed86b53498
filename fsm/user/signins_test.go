package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestGoldenSignInHistory(t *testing.T) {
	event := user.SignInEvent{
		ID: 1, Class: user.ClassGuess, TimeMS: 3, Event: "e", Method: "m", SecondFactor: "s", Reason: "r", Address: "a", Device: "d", By: "b",
	}
	for want, c := range map[string]fsm.Command{
		"e226260a03616e6e121b0801100218032201652a016d3201733a01724201614a016452016218072001": user.RecordSignIn{User: "ann", Event: event, Epoch: 7, Browser: true},

		"ea26070a03616e6e1007": user.ExpireSignIns{User: "ann", BeforeMS: 7},
	} {
		if got := hex.EncodeToString(fsm.Encode(nil, c)); got != want {
			t.Errorf("%T = %s, want %s", c, got, want)
		}
	}
}

func TestVerifySignIns(t *testing.T) {
	l := newLog(t)
	for _, c := range []fsm.Command{
		fsm.RaiseLevel{To: fsm.Level8},
		user.Register{User: "ann", Password: hash},
		user.RecordSignIn{User: "ann", Event: user.SignInEvent{ID: 1, Event: "e"}},
		user.ExpireSignIns{User: "ann", BeforeMS: 1 << 62},
		user.RecordSignIn{User: "ann", Event: user.SignInEvent{ID: 2, Event: "e"}},
		user.RecordSignIn{User: "ann", Event: user.SignInEvent{ID: 3, Event: "e"}},
	} {
		l.do(c, chat.OK)
		if err := user.VerifySignIns(l.rows, group); err != nil {
			t.Fatalf("after %+v: %v", c, err)
		}
	}
	if err := l.rows.Delete(append(fsm.PlaceKey(group, fsm.AreaUser, "ann"), 0x52)); err != nil || user.VerifySignIns(l.rows, group) == nil {
		t.Errorf("the check overlooks a missing history, or %v", err)
	}
}
