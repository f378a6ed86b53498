package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestGoldenSCIMGroups(t *testing.T) {
	const id = "f4000000000040008000000000000001"
	one := fsmtest.IDv4(1)
	for want, c := range map[string]fsm.Command{
		"92174b0a01721210" + id + "18032001280132016e38014201654a120a10" + id + "52120a10" + id: user.ChangeGroup{
			Roster: "r", ID: one, Stamp: 3, Create: true, Delete: true, Name: "n", SetsExternalID: true, ExternalID: "e",
			Remove: []chat.ClientID{one}, Add: []chat.ClientID{one},
		},
		"9a171a0a01721210" + id + "1a01632001": user.MapGroup{Roster: "r", Group: one, Conv: "c", Remove: true},
		"a217120a0172120163180320022a06080110021803": user.EndSync{
			Roster: "r", Conv: "c", Version: 3, Outcome: user.SyncConvGone, Skipped: user.Skipped{Banned: 1, OverLimit: 2, LastOwner: 3},
		},
	} {
		b := fsm.Encode(nil, c)
		if back, err := user.Decode(b); hex.EncodeToString(b) != want || err != nil || !cmp.Equal(back, c) {
			t.Errorf("%T is %x, and decoded %+v, %v", c, b, back, err)
		}
	}
}

// TestVerifyGroupsFindsEveryMissingRow deletes each row that a mapped SCIM group adds.
func TestVerifyGroupsFindsEveryMissingRow(t *testing.T) {
	l, member, id := newLog(t), fsmtest.IDv4(1), fsmtest.IDv4(2)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.do(user.SetRecord{Roster: "r", Record: user.Record{ID: member, Key: "ann", Standing: user.Standing{User: "ann"}}}, chat.OK)
	before := l.rows.Clone()
	l.do(user.ChangeGroup{Roster: "r", ID: id, Create: true, Name: "eng", Add: []chat.ClientID{member}}, chat.OK)
	l.do(user.MapGroup{Roster: "r", Group: id, Conv: "room"}, chat.OK)
	if err := user.VerifyGroups(l.rows, group); err != nil {
		t.Fatal(err)
	}
	found := 0
	err := l.rows.Scan(fsm.AppendPrefix(nil, group, fsm.AreaRoster), fsm.AppendPrefix(nil, group, fsm.AreaEnd), false, func(key, _ []byte) (bool, error) {
		damaged := l.rows.Clone()
		if _, existed, _ := before.Get(key); !existed && damaged.Delete(key) == nil && user.VerifyGroups(damaged, group) != nil {
			found++
		}
		return true, nil
	})
	if want := l.rows.Len() - before.Len(); err != nil || found != want || want == 0 {
		t.Errorf("found %d of %d missing rows, %v", found, want, err)
	}
}
