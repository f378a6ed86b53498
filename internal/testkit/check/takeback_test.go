package check

import "testing"

func TestFormerMemberDeletesOwnMessagesOnly(t *testing.T) {
	for author, wrong := range map[string]bool{"bob": false, "ann": true} {
		c := conv{rep: &Report{}, byID: map[string]uint64{key("bob", "x"): 4}, log: []Entry{
			{Sender: "ann", Changes: []Change{{User: "ann", Role: RoleWriter}, {User: "bob", Role: RoleWriter}}},
			{Sender: author, Message: true},
			{Sender: "ann", Changes: []Change{{User: "bob"}}},
			{Sender: "bob", Erases: 2},
		}}
		c.ops = []*Op{{Kind: Amend, User: "bob", MsgID: "x", Outcome: OK, Seq: 2}}
		c.intruders()
		c.acks()
		if c.rep.Has(Intruder) != wrong || c.rep.Has(Ack) != wrong {
			t.Errorf("bob deletes a message of %s: %v", author, c.rep)
		}
	}
}
