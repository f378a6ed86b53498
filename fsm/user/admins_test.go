package user_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestIndexOfAdministrators(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	for _, step := range []struct {
		do   fsm.Command
		want string
	}{
		{user.Register{User: "ann", Flags: user.Admin}, "[ann]"},
		{user.Register{User: "bob"}, "[ann]"},
		{fsm.RaiseLevel{To: fsm.Level5}, "[ann]"},
		{fsm.RaiseLevel{To: fsm.Level6}, "[ann]"},
		{user.ChangeAccount{User: "bob", Mask: user.Admin, Flags: user.Admin}, "[ann bob]"},
		{user.Register{User: "cy", Flags: user.Admin}, "[ann bob cy]"},
		{user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled}, "[bob cy]"},
		{user.ChangeAccount{User: "ann", Mask: user.Disabled}, "[ann bob cy]"},
		{user.ChangeAccount{User: "bob", Mask: user.Admin | user.Roles, Flags: user.MayOperate}, "[ann cy]"},
		{user.DeleteUser{User: "cy"}, "[ann]"},
	} {
		l.do(step.do, chat.OK)
		req, _ := user.AdminsQuery{}.Request()
		b, errAnswer := user.Answer(nil, l.rows, group, req)
		got, err := user.AdminsQuery{}.Decode(b)
		if errAnswer != nil || err != nil || fmt.Sprint(got) != step.want {
			t.Fatalf("after %+v, the administrators are %v (%v, %v), want %s", step.do, got, errAnswer, err, step.want)
		}
		if err := user.VerifyAdmins(l.rows, group); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.rows.Delete(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), "Hann"...)); err != nil || user.VerifyAdmins(l.rows, group) == nil {
		t.Errorf("a missing row of the index is not detected: %v", err)
	}
}
