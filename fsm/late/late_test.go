package late

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
)

// A command that no decoder knows would go unprotected.
func TestEveryProtectedCommandHasADecoder(t *testing.T) {
	for tag := range fsm.Tag(1 << 12) {
		knows := func(decode func([]byte) (fsm.Command, error)) bool {
			_, err := decode(fsmtest.Wrap(tag, nil))
			return chat.CodeOf(err) != chat.UnknownType
		}
		if tag.Lateness().Retries != 0 && !slices.ContainsFunc(decoders, knows) {
			t.Errorf("command %d has no rule in its state machine, or that machine is missing from decoders", tag)
		}
	}
}

func protect(t *testing.T, c fsm.Command, key Key) Protection {
	t.Helper()
	p, ok := Protect(fsm.Encode(nil, c), key)
	if !ok {
		t.Errorf("%T is not protected", c)
	}
	return p
}

func TestSubjects(t *testing.T) {
	id := fsmtest.IDv4(1)
	edit := conv.Act{Conv: "room", Type: chat.Edit, Target: 2}
	node := shard.Node{ID: "n1", Client: "host:1", Peer: "host:2", State: shard.Active}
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
		{"an edit and the removal of a preview", edit, conv.SetPreview{Conv: "room", Target: 2}, true},
		{"a role and a new key", fsmtest.Change("room", "ann", id, chat.Admin, "bob"), conv.Key{Conv: "room", Changes: []chat.Change{{User: "bob"}}}, true},
		{"joining and moving", meta.JoinNode{Node: node}, meta.UpdateNode{Node: node}, true},
		{"a slot move and the abort of all", meta.BeginMove{}, meta.AbortMove{}, true},
		// A record outlives the deletion of its user, and a hash would confirm a guess.
		{"two email addresses", user.SetHandle{User: "ann", Handle: "a@example.org"}, user.SetHandle{User: "ann", Handle: "b@example.org"}, true},
		{"their claims", user.ClaimHandle{User: "ann", Handle: "a@example.org"}, user.FreeHandle{User: "ann", Handle: "b@example.org"}, true},
		{"two contacts", user.SetContact{User: "ann", Contact: "bob"}, user.SetContact{User: "ann", Contact: "eve"}, true},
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
	key := Key{Caller: "ann", ID: fsmtest.IDv4(1)}
	set := user.SetSetting{User: "ann", Name: "theme", Value: []byte("dark")}
	skip := func(to changes.Offset) fsm.Command {
		return webhook.Resume{Name: "crm", SkipTo: slices.Repeat([]changes.Offset{to}, shard.Slots)}
	}
	audited := func(id string) fsm.Command { return meta.Audited(meta.Record{ID: id}, meta.PauseMoves{}) }
	tests := []struct {
		name  string
		a, b  fsm.Command
		other Key
		same  bool
	}{
		{"a retry", set, set, key, true},
		{"another key", set, set, Key{Caller: "ann", ID: fsmtest.IDv4(2)}, false},
		{"another caller", set, set, Key{Caller: "bob", ID: key.ID}, false},
		{"the key reused for another change", set, user.SetSetting{User: "ann", Name: "theme"}, key, false},
		{"a password with a new salt", user.ChangeAccount{User: "ann", Password: "$1"}, user.ChangeAccount{User: "ann", Password: "$2"}, key, true},
		{"a backlog that has grown", skip(1), skip(2), key, true},
		{"a new audit record", audited("1"), audited("2"), key, true},
	}
	for _, tt := range tests {
		if a, b := protect(t, tt.a, key).ID, protect(t, tt.b, tt.other).ID; a == (fsm.Digest{}) || (a == b) != tt.same {
			t.Errorf("%s: the IDs are %x and %x, want equal = %v", tt.name, a, b, tt.same)
		}
	}
}

func TestContentIdentifiesARequest(t *testing.T) {
	id := func(content, profile string) fsm.Digest {
		return protect(t, user.SetProfile{User: "ann", Profile: []byte(profile)}, Key{Caller: "ann", ID: fsmtest.IDv4(1), Content: content}).ID
	}
	if id("a", "old") != id("a", "new") || id("a", "old") == id("b", "old") {
		t.Error("the ID must follow the content of the request, and not its command")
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
