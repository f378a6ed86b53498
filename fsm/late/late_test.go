package late

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestEveryCommandIsClassified(t *testing.T) {
	for tag := range fsm.Tag(1 << 12) {
		if r := rules[tag]; fsm.LevelOf(tag) != 0 && r.plan == nil && r.inside == nil && r.safe == "" {
			t.Errorf("command %d is missing from the table in fsm/late/rules.go: decide whether a late copy of it can undo a later change", tag)
		}
	}
}

func protect(t *testing.T, c fsm.Command, key Key) Protection {
	t.Helper()
	p, ok := Protect(fsm.Encode(nil, c), key)
	if !ok {
		t.Fatalf("%T is not protected", c)
	}
	return p
}

func TestSubjects(t *testing.T) {
	id := fsmtest.IDv4(1)
	edit := conv.Act{Conv: "room", Type: chat.Edit, Target: 2}
	listed := conv.AlterWithPermissions{Alter: conv.Alter{Conv: "room"}, Options: conv.Options{Listing: conv.Listed}}
	tests := []struct {
		name string
		a, b fsm.Command
		same bool
	}{
		{"enabling and SCIM", user.ChangeAccount{User: "ann", Mask: user.Disabled}, user.SetActive{User: "ann"}, true},
		{"two accounts", user.ChangeAccount{User: "ann"}, user.ChangeAccount{User: "bob"}, false},
		{"two settings", user.SetSetting{User: "ann", Name: "a"}, user.SetSetting{User: "ann", Name: "b"}, false},
		{"a profile and its picture", user.SetProfile{User: "ann"}, user.SetPicture{User: "ann"}, true},
		{"both forms of settings", conv.Alter{Conv: "room"}, conv.AsApp("room", listed), true},
		{"a role and a ban", fsmtest.Change("room", "ann", id, chat.Admin, "bob"), conv.Restrict{Conv: "room", User: "bob"}, true},
		{"two members' marks", conv.SetMark{Conv: "room", User: "ann"}, conv.SetMark{Conv: "room", User: "bob"}, false},
		{"both forms of marks", conv.SetMark{Conv: "room", User: "ann"}, conv.SetNotify{SetMark: conv.SetMark{Conv: "room", User: "ann"}}, true},
		{"both forms of edits", edit, conv.Revise{Act: edit}, true},
		{"audited or not", meta.PauseMoves{}, meta.Audited(meta.Record{ID: "1"}, meta.PauseMoves{}), true},
	}
	for _, tt := range tests {
		a, b := protect(t, tt.a, Key{}).Subjects, protect(t, tt.b, Key{}).Subjects
		if len(a) != 1 || slices.Equal(a, b) != tt.same {
			t.Errorf("%s: the subjects are %x and %x, want equal = %v", tt.name, a, b, tt.same)
		}
	}
}

func TestRequestIDs(t *testing.T) {
	key := Key{"ann", fsmtest.IDv4(1)}
	set := user.SetSetting{User: "ann", Name: "theme", Value: []byte("dark")}
	audited := func(id string) fsm.Command { return meta.Audited(meta.Record{ID: id}, meta.PauseMoves{}) }
	tests := []struct {
		name  string
		a, b  fsm.Command
		other Key
		same  bool
	}{
		{"a retry", set, set, key, true},
		{"another key", set, set, Key{"ann", fsmtest.IDv4(2)}, false},
		{"another caller", set, set, Key{"bob", key.ID}, false},
		{"the key reused for another change", set, user.SetSetting{User: "ann", Name: "theme"}, key, false},
		{"a password with a new salt", user.ChangeAccount{User: "ann", Password: "$1"}, user.ChangeAccount{User: "ann", Password: "$2"}, key, true},
		{"a new audit record", audited("1"), audited("2"), key, true},
	}
	for _, tt := range tests {
		if a, b := protect(t, tt.a, key).ID, protect(t, tt.b, tt.other).ID; a == (fsm.Digest{}) || (a == b) != tt.same {
			t.Errorf("%s: the IDs are %x and %x, want equal = %v", tt.name, a, b, tt.same)
		}
	}
}

func TestAppendsCostNothing(t *testing.T) {
	cmd := fsm.Encode(nil, fsmtest.Send("room", "ann", fsmtest.IDv4(1), "text"))
	allocs := testing.AllocsPerRun(10, func() {
		if _, ok := Protect(cmd, Key{}); ok {
			t.Error("an append is wrapped")
		}
	})
	if allocs != 0 {
		t.Errorf("classifying an append allocates %v times", allocs)
	}
}
