package access

import (
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
)

// A confined user sees the name of an author who is no member, but only if they can read one of that author's messages.
func TestProfilesOfAuthors(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("root", "POST", "/v1/admin/users/guest", `{"user":"gil","guest":false}`)
	app, err := w.scheme.Mint(auth.Principal{User: "shop", Roles: auth.RoleApp}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	w.must(app, "PUT", "/v1/profile", `{"name":"Teapot Market"}`)
	w.must(app, "POST", "/v1/conversations", `{"conv":"order","kind":"group","members":[{"user":"tom","role":"owner"}]}`)
	w.must(app, "POST", "/v1/conversations/order/messages", `{"text":"before"}`)
	w.must("tom", "POST", "/v1/conversations/order/members", `{"changes":[{"user":"gil","role":"writer"}]}`)
	w.confined = "gil"
	if body := w.must("gil", "GET", "/v1/users?ids=shop,tom", ""); strings.Contains(body, "Teapot") || !strings.Contains(body, "Tom Host") {
		t.Errorf("before the application has written anything that gil can read: %s", body)
	}
	w.must(app, "POST", "/v1/conversations/order/messages", `{"text":"after"}`)
	w.expect(200, "Teapot Market", "gil", "GET", "/v1/users/shop", "")
	w.expect(404, "", "gil", "POST", "/v1/conversations/d~gil~shop/messages", `{"to":"shop","text":"hello"}`)
}
