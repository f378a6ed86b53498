package user_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestAvailability(t *testing.T) {
	set := user.SetAvailability{User: "ann", Name: user.DoNotDisturbRow, Value: "{}"}
	if got, want := hex.EncodeToString(fsm.Encode(nil, set)), "b2180c0a03616e6e1201641a027b7d"; got != want {
		t.Errorf("the command is encoded as %s, want %s", got, want)
	}
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	for _, step := range []struct {
		cmd  fsm.Command
		code chat.Code
		want string
	}{
		{set, chat.OK, "{}"},
		{user.SetAvailability{User: "ann", Name: user.StatusRow}, chat.OK, "{}"},
		{user.SetAvailability{User: "ann", Name: "x", Value: "1"}, chat.Invalid, "{}"},
		{user.SetAvailability{User: "ann", Name: set.Name, Value: strings.Repeat("1", 1025)}, chat.Invalid, "{}"},
		{user.SetAvailability{User: "ann", Name: set.Name}, chat.OK, ""},
		{set, chat.OK, "{}"},
		{user.DeleteUser{User: "ann"}, chat.OK, ""},
	} {
		l.do(step.cmd, step.code)
		if got, err := user.ReadDoNotDisturb(l.rows, group, "ann"); err != nil || string(got) != step.want {
			t.Errorf("after %+v, the settings are %q, %v; want %q", step.cmd, got, err, step.want)
		}
	}
}
