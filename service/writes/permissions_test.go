package writes_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func announcesPermissions(a *asker) bool {
	welcome := a.Find("welcome", func(r *wire.Reply) bool { return r.Type == wire.Welcome })
	return slices.Contains(welcome.Hello.Features, "permissions")
}

func TestPostPermission(t *testing.T) {
	const create = `"conv":"news","kind":"channel","post":"admins"`
	c := twoRooms(t)
	ann, bob := newAsker(t, c.Deps(), "ann"), newAsker(t, c.Deps(), "bob")
	if !announcesPermissions(ann) {
		t.Error("the feature is not announced")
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
