package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestProfileData(t *testing.T) {
	set := user.SetProfileData{User: "ann", Data: `{"a":1}`}
	if got, want := hex.EncodeToString(fsm.Encode(nil, set)), "f2160e0a03616e6e12077b2261223a317d"; got != want {
		t.Errorf("the command is encoded as %s, want %s", got, want)
	}
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	for _, step := range []struct {
		cmd  fsm.Command
		code chat.Code
		want chat.Data
	}{
		{set, chat.OK, set.Data},
		{user.SetProfile{User: "ann", Profile: []byte(`{"name":"Ann"}`)}, chat.OK, set.Data},
		{user.SetProfile{User: "ann"}, chat.OK, set.Data},
		{user.SetProfileData{User: "ann", Data: "[]"}, chat.Invalid, set.Data},
		{user.SetProfileData{User: "ann", Data: chat.EmptyData}, chat.OK, ""},
		{set, chat.OK, set.Data},
		{user.DeleteUser{User: "ann"}, chat.OK, ""},
		{set, chat.NotFound, ""},
	} {
		l.do(step.cmd, step.code)
		q := user.ProfileDataQuery{Users: []chat.UserID{"ann", "bob"}}
		req, err := q.Request()
		if err != nil {
			t.Fatal(err)
		}
		answer, err := user.Answer(nil, l.rows, group, req)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := q.Decode(answer); err != nil || got["ann"] != step.want || got["bob"] != "" {
			t.Errorf("after %+v, the data is %v, %v; want %q", step.cmd, got, err, step.want)
		}
	}
}
