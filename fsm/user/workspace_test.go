package user_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestWorkspace(t *testing.T) {
	both := user.SetWorkspace{Workspace: user.Workspace{Name: "A", Logo: []byte("x")}, SetName: true, SetLogo: true}
	if got, want := hex.EncodeToString(fsm.Encode(nil, both)), "f21f150a09776f726b73706163651201411a017820012801"; got != want {
		t.Errorf("the command is %s, want %s", got, want)
	}
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level6}, chat.OK)
	expect := func(name, logo string) {
		t.Helper()
		req, _ := user.WorkspaceQuery{}.Request()
		b, err := user.Answer(nil, l.Store, group, req)
		if err != nil {
			t.Fatal(err)
		}
		if w, err := (user.WorkspaceQuery{}).Decode(b); err != nil || w.Name != name || string(w.Logo) != logo {
			t.Errorf("got %q, %q, %v, want %q, %q", w.Name, w.Logo, err, name, logo)
		}
	}
	rename := func(name string) fsm.Command {
		return user.SetWorkspace{Workspace: user.Workspace{Name: name}, SetName: true}
	}
	expect("", "")
	l.do(both, chat.OK)
	l.do(rename(" Acme\u202e "), chat.OK)
	expect("Acme", "x")
	l.do(rename(strings.Repeat("é", user.WorkspaceNameRunesMax+1)), chat.TooLarge)
	l.do(user.SetWorkspace{Workspace: user.Workspace{Logo: make([]byte, user.WorkspaceLogoBytesMax+1)}, SetLogo: true}, chat.TooLarge)
	l.do(user.SetWorkspace{SetLogo: true}, chat.OK)
	expect("Acme", "")
	l.do(rename(""), chat.OK)
	expect("", "")
}
