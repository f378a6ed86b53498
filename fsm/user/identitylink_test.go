package user_test

import (
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

func TestIdentityLinkBytes(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"c225100a016112016418012201692a01403001": user.LinkIdentity{
			SessionID: user.SessionID{User: "a", Device: "d", Epoch: 1}, Identity: "i", Awaits: "@", Replace: true,
		},
		"ca25060a0161120169": user.UnlinkIdentity{User: "a", Identity: "i"},
	} {
		b := fsm.Encode(nil, c)
		if back, err := user.Decode(b); err != nil || hex.EncodeToString(b) != want || !reflect.DeepEqual(back, c) {
			t.Errorf("%T is %x and decodes to %+v (%v), want %s", c, b, back, err, want)
		}
	}
}

func linkAnn(identity chat.UserID, awaits string) user.LinkIdentity {
	return user.LinkIdentity{SessionID: user.SessionID{User: "ann"}, Identity: identity, Awaits: awaits}
}

func linkableAnn(t *testing.T) *log {
	t.Helper()
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level8}, chat.OK)
	l.do(user.Register{User: "ann", Password: hash}, chat.OK)
	return l
}

func TestLinkNeedsACurrentApprovalOrSignIn(t *testing.T) {
	l := linkableAnn(t)
	l.do(user.OpenSession{User: "ann", Device: "d", Was: hash}, chat.OK)
	l.do(linkAnn("", "staff:a@b"), chat.OK)
	l.do(linkAnn("other:1", "other:a@b"), chat.Conflict)
	l.nowMS += user.ApprovalLifeMS + 1
	l.do(linkAnn("staff:1", "staff:a@b"), chat.Conflict)
	l.do(user.LinkIdentity{SessionID: user.SessionID{User: "ann", Device: "d", Epoch: 1}, Identity: "staff:1"}, user.NotRecent().Code)

	l.do(linkAnn("staff:1", ""), chat.OK)
	l.do(linkAnn("staff:2", ""), chat.Conflict)
	signIn := user.MakeLinkedTicket{MakeTicket: user.MakeTicket{User: "ann", Number: 1, EndsMS: 1}, Link: user.Link{Subject: linkName("1")}, Identity: "staff:1"}
	l.do(signIn, chat.OK)
	l.do(user.UnlinkIdentity{User: "ann", Identity: "staff:1"}, chat.OK)
	l.do(signIn, chat.Forbidden)
}

func TestRestoreRepeatsLinksAndTheirUndoing(t *testing.T) {
	history := []fsm.Command{
		linkAnn("staff:wrong", ""), user.UnlinkIdentity{User: "ann", Identity: "staff:wrong"}, user.ChangeAccount{User: "ann", Password: "second"},
		linkAnn("staff:right", ""),
	}
	after := func(n int) *log {
		l := linkableAnn(t)
		for _, c := range history[:n] {
			l.do(c, chat.OK)
		}
		return l
	}
	for end := range len(history) + 1 {
		for point := range end {
			then, later := after(point), after(end)
			c := user.Comparison{Then: then.rows.Clone(), Later: later.rows, ThenGroup: group, LaterGroup: group, Slots: new(shard.SlotSet)}
			c.Slots.Add(shard.SlotOf("ann"))
			c.Repeat = func(_ string, cmd fsm.Command) error { then.do(cmd, chat.OK); return nil }
			err := c.Accounts()
			got, want := then.account("ann"), later.account("ann")
			if err != nil || got.Password != want.Password || got.Linked.Identity != want.Linked.Identity || got.Linked.Password != want.Linked.Password {
				t.Errorf("restoring step %d of %d gives %+v (%v), want %+v", point, end, got, err, want)
			}
		}
	}
}
