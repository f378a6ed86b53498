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
		"e22b170a016112120a01401201691a01662001280232016d3803": user.SetApproval{
			User: "a", Approval: user.Approval{Address: "@", Identity: "i", From: "f", Replace: true, SinceMS: 2, Missed: "m", Miss: user.MissConflict},
		},
		"ea2b050a01611001": user.SetExempt{User: "a", Exempt: true},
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

// An approval of feature level 8 is still there after the upgrade. An update of an approval must not bring back one that was withdrawn.
func TestApprovalAfterTheUpgrade(t *testing.T) {
	l := linkableAnn(t)
	l.do(linkAnn("", "staff:a@b"), chat.OK)
	l.do(fsm.RaiseLevel{To: fsm.Level9}, chat.OK)
	known := l.account("ann")
	missed := known.Approved()
	missed.Missed, missed.Miss = "staff:1", user.MissUnverified
	l.do(user.SetApproval{User: "ann", Approval: missed}, chat.OK)
	if known = l.account("ann"); known.Approved() != missed || missed.Address != "staff:a@b" {
		t.Errorf("the approval is %+v, want %+v", known.Approved(), missed)
	}
	l.do(user.SetApproval{User: "ann"}, chat.OK)
	l.do(user.SetApproval{User: "ann", Approval: missed}, chat.Conflict)
	l.do(linkAnn("staff:1", "staff:a@b"), chat.Conflict)
	l.do(linkAnn("staff:1", "staff:1"), chat.Conflict)
}

// A restore goes back to each step of an account's history. The account must then have the link and the password of each later step.
func TestRestoreRepeatsLinksAndTheirUndoing(t *testing.T) {
	approve := func(identity, from chat.UserID) fsm.Command {
		return user.SetApproval{User: "ann", Approval: user.Approval{Identity: identity, From: from}}
	}
	unlink := func(identity chat.UserID) fsm.Command { return user.UnlinkIdentity{User: "ann", Identity: identity} }
	released := []fsm.Command{
		linkAnn("staff:wrong", ""), unlink("staff:wrong"), user.ChangeAccount{User: "ann", Password: "second"}, linkAnn("staff:right", ""),
	}
	moves := []fsm.Command{
		approve("staff:typo", ""), approve("staff:1", ""), linkAnn("staff:1", "staff:1"), user.SetExempt{User: "ann", Exempt: true},
		approve("corp:1", "staff:1"), linkAnn("corp:1", "corp:1"), approve("corp:2", "corp:1"), linkAnn("corp:2", "corp:2"),
		unlink("corp:2"), unlink("staff:1"),
	}
	for level, history := range map[fsm.Level][]fsm.Command{fsm.Level8: released, fsm.Level9: moves} {
		after := func(n int) *log {
			l := linkableAnn(t)
			l.do(fsm.RaiseLevel{To: level}, chat.OK)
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
				approved := got.Approval.Exists() && got.Approval.Identity != want.Approval.Identity
				revived := approved || got.Exempt && !want.Exempt
				if err != nil || revived || waysIn(&got.Account) != waysIn(&want.Account) {
					t.Errorf("level %d: restoring step %d of %d gives %+v (%v), want %+v", level, point, end, got, err, want)
				}
			}
		}
	}
}

// After the restore point, SCIM has added the identity to an approval. The restored account must still await its address.
func TestRestoreKeepsAnApprovalThatHasProgressed(t *testing.T) {
	then, later := linkableAnn(t), linkableAnn(t)
	for l, identity := range map[*log]chat.UserID{then: "", later: "staff:1"} {
		l.do(fsm.RaiseLevel{To: fsm.Level9}, chat.OK)
		l.do(user.SetApproval{User: "ann", Approval: user.Approval{Address: "staff:a@b", Identity: identity}}, chat.OK)
	}
	c := user.Comparison{Then: then.rows, Later: later.rows, ThenGroup: group, LaterGroup: group, Slots: new(shard.SlotSet)}
	c.Slots.Add(shard.SlotOf("ann"))
	c.Repeat = func(what string, cmd fsm.Command) error {
		t.Errorf("the restore revokes %s with %T", what, cmd)
		return nil
	}
	if err := c.Accounts(); err != nil {
		t.Fatal(err)
	}
}

func waysIn(a *user.Account) [4]string {
	return [4]string{a.Password, a.Linked.Password, string(a.Linked.Identity), string(a.Linked.Former)}
}
