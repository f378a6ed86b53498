package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestImportAccountNeverTakesOverAnAccount(t *testing.T) {
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: "phc"}, chat.OK)
	l.do(user.ImportAccount{User: "ann", Origin: "U1"}, chat.Exists)

	bob := user.ImportAccount{User: "bob", Origin: "U2", Profile: []byte("{}")}
	l.do(bob, chat.OK)
	l.do(bob, chat.OK)
	l.do(user.ImportAccount{User: "bob", Origin: "U3"}, chat.Exists)
	l.do(user.Register{User: "bob", Request: fsmtest.IDv4(2), Password: "phc"}, chat.Exists)
	l.do(user.ImportAccount{User: "cy"}, chat.Invalid)
}

func TestGoldenImportAccount(t *testing.T) {
	c := user.ImportAccount{User: "ann", Origin: "U1", Profile: []byte("{}"), Disabled: true}
	if got, want := hex.EncodeToString(fsm.Encode(nil, c)), "8a180f0a03616e6e120255311a027b7d2001"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
}
