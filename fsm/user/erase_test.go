package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestEraseAccount(t *testing.T) {
	l := newLog(t)
	want := func(u chat.UserID, state user.Erasure, leaving bool) {
		t.Helper()
		known, err := user.ReadAccount(l.Store, group, u)
		if err != nil || known.Flags != user.Deleted || known.Erasure != state {
			t.Fatalf("the account of %s = %+v, %v, want it deleted with the erasure state %d", u, known, err, state)
		}
		pending, err := user.PendingErasures(l.Store, group, "", 10)
		if err != nil || (len(pending) == 1) != (state == user.Erasing) || len(pending) == 1 && (pending[0].User != u || pending[0].Leaving != leaving) {
			t.Fatalf("the pending erasures of %s = %+v, %v", u, pending, err)
		}
	}
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.do(user.Register{User: "ann"}, chat.OK)
	l.do(user.Register{User: "deleted"}, chat.OK)
	l.do(user.DeleteUser{User: "deleted"}, chat.OK)
	l.do(user.EraseAccount{User: "deleted", Done: true}, chat.OK)
	want("deleted", 0, false)

	for _, u := range []chat.UserID{"ann", "deleted", "Without|Account"} {
		l.do(user.EraseAccount{User: u}, chat.OK)
		want(u, user.Erasing, true)
		l.do(user.DeleteUser{User: u, Left: true}, chat.OK)
		want(u, user.Erasing, false)
		l.do(user.EraseAccount{User: u, Done: true}, chat.OK)
		l.do(user.EraseAccount{User: u}, chat.OK) // a late retry
		want(u, user.Erased, false)
	}
}

func TestGoldenEraseAccount(t *testing.T) {
	for want, got := range map[string][]byte{
		"da16050a01751001": fsm.Encode(nil, user.EraseAccount{User: "u", Done: true}),
		"0a01751008a00102": fsm.Write(nil, user.Account{User: "u", Flags: user.Deleted, Erasure: user.Erased}),
	} {
		if hex.EncodeToString(got) != want {
			t.Errorf("encoding = %x, want %s", got, want)
		}
	}
}
