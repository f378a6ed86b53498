package writes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

func announcesPermissions(a *asker) bool {
	welcome := a.Find("welcome", func(r *wire.Reply) bool { return r.Type == wire.Welcome })
	return slices.Contains(welcome.Hello.Features, "permissions")
}

func TestPostPermission(t *testing.T) {
	const create = `"conv":"news","kind":"channel","post":"admins"`
	c := twoRooms(t, fsm.Level3)
	ann := newAsker(t, c.Deps(), "ann")
	if r := ann.want(chat.Invalid, 1, "create", create); !strings.Contains(r.Message, "feature level 4") || announcesPermissions(ann) {
		t.Errorf("at level 3, the feature is announced or the error is %q", r.Message)
	}

	c.Must(t, fsm.RaiseLevel{To: fsm.Level4})
	ann, bob := newAsker(t, c.Deps(), "ann"), newAsker(t, c.Deps(), "bob")
	if !announcesPermissions(ann) {
		t.Error("at level 4, the feature is not announced")
	}
	ann.want(chat.Invalid, 1, "create", `"kind":"direct","to":"bob","post":"admins"`)
	ann.want(chat.OK, 2, "create", create)
	ann.want(chat.OK, 3, "members", `"conv":"news","changes":[{"user":"bob","role":"writer"}]`)
	bob.want(chat.Forbidden, 1, "send", `"conv":"news","text":"hello"`)
	if got := bob.want(chat.OK, 0, "info", `"conv":"news"`).Info.Permissions.Post; got != chat.PermitAdmins {
		t.Errorf("info has post %q, want admins", got)
	}
	ann.want(chat.Invalid, 4, "alter", `"conv":"news","post":"everyone"`)
	ann.want(chat.OK, 5, "alter", `"conv":"news","post":"members"`)
	bob.want(chat.OK, 2, "send", `"conv":"news","text":"hello"`)
}
