package user_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// notedUsers is a [user.RevocationRecord] that holds the revocations of one command.
type notedUsers struct {
	user.RevocationRecord
	users     []uint64
	forgotten bool
}

func (n *notedUsers) Forget(uint64) { n.forgotten = true }

func (n *notedUsers) Add(_, hash uint64) { n.users = append(n.users, hash) }

// expectRevocations returns a function to call after a command, which fails the test if the command revoked a credential without
// recording it. [log.next] calls it, so all tests of this package check that the record is complete.
func (l *log) expectRevocations(c fsm.Command) (check func()) {
	field := reflect.Indirect(reflect.ValueOf(c)).FieldByName("User")
	if !field.IsValid() {
		return func() {}
	}
	u := chat.UserID(field.String())
	before, _ := user.ReadAccount(l.rows, group, u)
	l.noted = notedUsers{}
	return func() {
		after, _ := user.ReadAccount(l.rows, group, u)
		ended := slices.ContainsFunc(before.Sessions, func(old user.Session) bool {
			return !slices.ContainsFunc(after.Sessions, func(s user.Session) bool { return s.Device == old.Device && s.Epoch == old.Epoch })
		})
		blocked := after.Flags&(user.Disabled|user.Deleted) != 0
		converted := (after.Flags^before.Flags)&user.Guest != 0
		relinked := after.Linked.Identity != before.Linked.Identity || after.AsksFactorAfterSSO() != before.AsksFactorAfterSSO()
		noted, byAccount := slices.Contains(l.noted.users, shard.Hash(string(u))), blocked || converted || relinked
		if noted != ended && (ended || !byAccount) {
			l.t.Errorf("%T%+v ended a session: %v, but recorded a revocation: %v", c, c, ended, noted)
		}
		if after.Flags&^before.Flags&(user.Disabled|user.Deleted) != 0 && !noted {
			l.t.Errorf("%T%+v disabled or deleted the account, but did not record it", c, c)
		}
	}
}

func TestOnlyAReturningSlotStartsANewRecord(t *testing.T) {
	var record notedUsers
	m := user.New().Track(&record)
	for i, tt := range []struct {
		level  fsm.Level
		step   fsm.Step
		slot   shard.Slot
		forget bool
	}{
		{fsm.Level5, fsm.Released, 1, false},
		{fsm.Level5, fsm.Activated, 2, false},
		{fsm.Level5, fsm.Activated, 1, true},
		{fsm.Level4, fsm.Activated, 3, true},
	} {
		record.forgotten = false
		slots := shard.SlotSetOf(tt.slot)
		err := m.SlotsChanged(&fsm.Tx{W: fsmtest.NewStore(), Group: group, Level: tt.level}, fsm.SlotChange{Step: tt.step, Slots: &slots})
		if err != nil || record.forgotten != tt.forget {
			t.Errorf("step %d: %v, new record: %v", i, err, record.forgotten)
		}
	}
}

func TestDisabledUserCannotSubscribeAtLevel4(t *testing.T) {
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level3}, chat.OK)
	l.do(user.Register{User: "ann"}, chat.OK)
	l.do(user.ChangeAccount{User: "ann", Mask: user.Disabled, Flags: user.Disabled}, chat.OK)
	l.do(user.SetTarget{User: "ann", Device: "old", Target: []byte("{}")}, chat.OK) // level 3 is frozen
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.do(user.SetTarget{User: "ann", Device: "new", Target: []byte("{}")}, chat.Forbidden)
	l.do(user.SetTarget{User: "ann", Device: "old"}, chat.OK)
}
