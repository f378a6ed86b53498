package account_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard"
)

type viewAt struct {
	fsm.Reader
	index uint64
}

func (v viewAt) Index() uint64 { return v.index }

func (v viewAt) Covers(index uint64) bool { return index <= v.index }

func TestRevokedUsersSincePosition(t *testing.T) {
	var revocations account.Revocations
	const group = 1
	rows, users := fsmtest.NewStore(), user.New().Track(revocations.Record(group))
	l := fsmtest.Log{Machine: fsm.New(group, users), Store: rows}
	var q user.RevokedQuery
	want := func(what string, viewIndex uint64, complete bool, users ...uint64) {
		t.Helper()
		req, _ := q.Request()
		b, err := revocations.Answer(nil, viewAt{rows, viewIndex}, group, req)
		if err != nil {
			t.Fatal(err)
		}
		got, err := q.Decode(b)
		if err != nil || got.Complete != complete || !slices.Equal(got.Users, users) {
			t.Errorf("%s: %+v, %v, want complete %v and the users %v", what, got, err, complete, users)
		}
		q.Since = got.Position
	}
	want("the first query", l.Index, false)
	want("an idle replica", l.Index, true)
	l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
	want("the first batch", l.Index, false)
	l.Must(t, fsmtest.Epoch, user.SetActive{User: "ann", Stamp: 1})
	want("while the revocation is not visible", l.Index-1, true)
	want("after the revocation", l.Index, true, shard.Hash("ann"))
	want("once more", l.Index, true)
	l.Must(t, fsmtest.Epoch, user.Register{User: "bob"})
	q.Since.Record++
	want("a position from another replica or cluster", l.Index, false)
	for range user.RevokedMax + 1 {
		l.Must(t, fsmtest.Epoch, user.SetActive{User: "ann", Stamp: 1})
	}
	want("after an overflow", l.Index, false)
	if err := users.SlotsChanged(&fsm.Tx{W: rows, Group: group, Index: l.Index + 1}, fsm.SlotChange{Step: fsm.Activated, Slots: new(shard.SlotSet)}); err != nil {
		t.Fatal(err)
	}
	want("while new slots are not visible", l.Index, false)
	l.Index++
	want("after slots have arrived", l.Index, false)
	l.Machine.Reset()
	want("after a snapshot", l.Index, false)
}
