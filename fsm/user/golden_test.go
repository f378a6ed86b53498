package user_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

// commands has every command with every field.
func commands() []fsm.Command {
	return []fsm.Command{
		user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: "phc", Flags: user.Admin},
		user.ChangeAccount{User: "ann", Was: "phc", Password: "new", Mask: user.Admin | user.Disabled, Flags: user.Disabled, Keep: "phone"},
		user.SetProfile{User: "ann", Profile: []byte("{}")},
		user.SetSetting{User: "ann", Name: "theme", Value: []byte("1")},
		user.OpenSession{User: "ann", Device: "phone", Name: "my phone", Was: "phc", Scopes: 3},
		user.RenewSession{User: "ann", Device: "phone", Epoch: 300, Generation: 2},
		user.EndSession{User: "ann", Device: "phone", Epoch: 300},
		user.SetContact{User: "ann", Contact: "bob", Name: "Bob", Remove: true},
		user.OpenSession{User: "ann", Device: "phone", Ticket: 7, Request: fsmtest.IDv4(1), Password: "new"},
		user.MakeTicket{User: "ann", Number: 7, EndsMS: 300},
		user.DeleteUser{User: "ann", Left: true},
		user.SetHandle{User: "ann", Handle: "ann@example.org", Remove: true},
		user.Touch{User: "ann", Seen: []user.Seen{{User: "ann", Minute: 29_333_334}, {User: "bob", Minute: 1}}},
		user.SetTarget{User: "ann", Device: "phone", Target: []byte("{}"), Was: []byte("[]")},
		user.Due{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 300}, {User: "bob", No: 1}}},
		user.Pushed{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 300}}},
		user.PushCursor{Index: 300},
		user.HookCursor{User: "ann", Device: "key", Conv: "tea", Seq: 300},
		user.ClaimHandle{Handle: "invite:1", User: "ann"},
		user.FreeHandle{Handle: "invite:1", User: "ann"},
	}
}

// golden has their bytes: replicas of all versions read them, so they never change.
const golden = `
e2121e0a03616e6e1210f40000000000400080000000000000011a037068632001
ea121a0a03616e6e12037068631a036e657720032802320570686f6e65
f212090a03616e6e12027b7d
fa120f0a03616e6e12057468656d651a0131
82131d0a03616e6e120570686f6e651a086d792070686f6e6522037068632803
8a13110a03616e6e120570686f6e6518ac022002
92130f0a03616e6e120570686f6e6518ac02
9a13110a03616e6e1203626f621a03426f622001
8213250a03616e6e120570686f6e6530073a10f400000000004000800000000000000142036e6577
aa130a0a03616e6e100718ac02
a213070a03616e6e1001
d213180a03616e6e120f616e6e406578616d706c652e6f72671801
b2131a0a03616e6e120a0a03616e6e10d6aefe0d12070a03626f621001
ba13140a03616e6e120570686f6e651a027b7d22025b5d
c2131d0a03616e6e120d0a03616e6e120374656118ac0212070a03626f621801
ca13140a03616e6e120d0a03616e6e120374656118ac02
d20c0308ac02
da13120a03616e6e12036b65791a0374656120ac02
82140f0a08696e766974653a311203616e6e
8a140f0a08696e766974653a311203616e6e
`

func TestGoldenCommands(t *testing.T) {
	want := strings.Fields(golden)
	var got []string
	tags := map[fsm.Tag]bool{}
	for _, c := range commands() {
		tags[c.Tag()] = true
		b := fsm.Encode(nil, c)
		got = append(got, hex.EncodeToString(b))
		back, err := user.Decode(b)
		if diff := cmp.Diff(c, back); err != nil || diff != "" {
			t.Errorf("Decode = %v (-want +got):\n%s", err, diff)
		}
		if key, keyed, err := fsm.KeyOf(b); err != nil || keyed != (c.Tag() >= fsm.TagRegister) || key != "ann" && key != "invite:1" && keyed {
			t.Errorf("%T: the key is %q, %v", c, key, err)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("commands (-want +got):\n%s", diff)
	}
	for tag := fsm.TagRegister; tag <= fsm.TagFreeHandle; tag++ {
		if fsm.LevelOf(tag) != 0 && !tags[tag] {
			t.Errorf("tag %d has no golden bytes", tag)
		}
	}
}

// goldenRows is the state that some commands leave: keys without the group, and values
// without checksum.
const goldenRows = `
060b41beba40346ebe49915e0d7d4b402e01=0a03616e6e100118d0aff1c2b1342210f40000000000400080000000000000012a03706863300238014001
060b41beba40346ebe49915e0d7d4b402e02=7b7d
060b41beba40346ebe49915e0d7d4b402e037468656d65=31
060b41beba40346ebe49915e0d7d4b402e046c6170746f70=1002180120c0def1c2b13428c0def1c2b1343a10f4000000000040008000000000000001
060b41beba40346ebe49915e0d7d4b402e0470686f6e65=0a086d792070686f6e65100118012088c7f1c2b1342888c7f1c2b134
060b41beba40346ebe49915e0d7d4b402e05626f62=0a03426f6210d8d6f1c2b134
060b41beba40346ebe49915e0d7d4b402e06=08ac02
060b41beba40346ebe49915e0d7d4b402e0770686f6e65=0a027b7d10e0fdf1c2b134
060b41beba40346ebe49915e0d7d4b402e080000000000000008=08e0f4f4c2b134
07437bc08f9fc064b015a574b161139900=0a08696e766974653a311203616e6e
080b41beba40346ebe49915e0d7d4b402e=0a03616e6e120e10e0fdf1c2b13420e0fdf1c2b13412120a0374656110ac0218ab0220c885f2c2b134
`

func TestGoldenRows(t *testing.T) {
	l := newLog(t)
	for _, c := range []fsm.Command{
		user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: "phc", Flags: user.Admin},
		user.SetProfile{User: "ann", Profile: []byte("{}")},
		user.SetSetting{User: "ann", Name: "theme", Value: []byte("1")},
		user.OpenSession{User: "ann", Device: "phone", Name: "my phone", Was: "phc"},
		user.MakeTicket{User: "ann", Number: 7, EndsMS: fsmtest.Epoch + 60*second},
		user.SetContact{User: "ann", Contact: "bob", Name: "Bob"},
		user.OpenSession{User: "ann", Device: "laptop", Ticket: 7, Request: fsmtest.IDv4(1)},
		user.MakeTicket{User: "ann", Number: 8, EndsMS: fsmtest.Epoch + 60*second},
		user.ClaimHandle{Handle: "invite:1", User: "ann"},
		user.Touch{User: "ann", Seen: []user.Seen{{User: "ann", Minute: 300}, {User: "ann", Minute: 299}}},
		user.SetTarget{User: "ann", Device: "phone", Target: []byte("{}")},
		user.Due{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 300}}},
		user.Pushed{User: "ann", News: []user.News{{User: "ann", Conv: "tea", No: 299}}},
	} {
		l.do(c, chat.OK)
	}
	var got []string
	err := l.rows.Scan(fsm.AppendPrefix(nil, group, fsm.AreaUser), fsm.AppendPrefix(nil, group, fsm.AreaEnd), false, func(k, v []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(k, v)
		got = append(got, fmt.Sprintf("%x=%x", k[fsm.GroupBytes:], val))
		return true, err
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Fields(goldenRows), got); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func FuzzDecode(f *testing.F) {
	for _, c := range commands() {
		f.Add(fsm.Encode(nil, c))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := user.Decode(b)
		if err != nil {
			return
		}
		if again := fsm.Encode(nil, c); string(again) != string(b) {
			t.Errorf("%x became %x", b, again)
		}
		l := newLog(t)
		if _, err := l.Apply(l.nowMS, c); err != nil {
			t.Errorf("%+v halts the group: %v", c, err)
		}
	})
}

func FuzzAnswer(f *testing.F) {
	l := newLog(f)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: hash}, chat.OK)
	l.open("ann", "phone")
	for _, q := range []interface{ Request() ([]byte, error) }{
		user.AccountQuery{User: "ann"}, user.ProfileQuery{User: "ann"}, user.SettingsQuery{User: "ann"}, user.ContactsQuery{User: "ann", After: "bob"},
		user.AccountsQuery{After: "ann"}, user.LeavingQuery{}, user.HandleQuery{Handle: "invite:1"}, user.HandlesQuery{User: "ann"},
		user.LiveQuery{Sessions: []user.SessionID{{User: "ann", Device: "phone", Epoch: 1}}},
	} {
		b, err := q.Request()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := user.Answer(nil, l.rows, group, b); err != nil && chat.CodeOf(err) != chat.Invalid {
			t.Errorf("the answer to %x is %v", b, err)
		}
	})
}
