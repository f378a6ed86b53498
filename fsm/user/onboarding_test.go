package user_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestOnboardingQueue(t *testing.T) {
	l := newLog(t)
	wantQueued := func(want ...chat.UserID) {
		t.Helper()
		accounts, err := user.ReadOnboarding(l.Store, group, "", 100, func(chat.UserID) bool { return false })
		var got []chat.UserID
		for _, a := range accounts {
			got = append(got, a.User)
			l.do(user.Onboarded{User: a.User}, chat.OK)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("queued = %v, %v, want %v", got, err, want)
		}
	}
	l.do(user.Register{User: "old", Request: fsmtest.IDv4(1), Password: "phc"}, chat.OK)
	wantQueued() // below feature level 4

	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	register := user.Register{User: "ann", Request: fsmtest.IDv4(2), Password: "phc"}
	identity := user.SetIdentity{User: "corp:7", Identity: user.Identity{Known: true}}
	l.do(register, chat.OK)
	l.do(identity, chat.OK)
	l.do(user.Register{User: "placeholder"}, chat.OK)
	l.do(user.Register{User: "robot", Flags: user.Bot}, chat.OK)
	l.do(user.OpenSession{User: "robot", Device: "key"}, chat.OK)
	wantQueued("ann", "corp:7")

	l.do(register, chat.OK)
	l.do(identity, chat.OK)
	wantQueued()

	l.do(user.ChangeAccount{User: "placeholder", Password: "phc"}, chat.OK)
	l.do(user.OpenSession{User: "placeholder", Device: "phone", Was: "phc"}, chat.OK)
	wantQueued("placeholder")
	l.do(user.OpenSession{User: "placeholder", Device: "laptop", Was: "phc"}, chat.OK)
	wantQueued()
}

func TestGoldenOnboarded(t *testing.T) {
	if got, want := hex.EncodeToString(fsm.Encode(nil, user.Onboarded{User: "ann"})), "fa16050a03616e6e"; got != want {
		t.Errorf("command = %s, want %s", got, want)
	}
}
