package access

import (
	"net/http"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/node/admin"
)

func TestBlockedErasureNamesTheConversation(t *testing.T) {
	t.Parallel()
	c := start(t)
	for _, request := range [][2]string{
		{"import/half-done", `{"source":"irc","entries":[{"type":"create","time":1,"sender":"eve","kind":"group","members":[{"user":"eve","role":"owner"}]}]}`},
		{"users/delete", `{"user":"eve","erase":true}`},
	} {
		if status := c.statusOf(t, withScope(t, "admin"), "POST", "/v1/admin/"+request[0], request[1], nil); status != http.StatusOK {
			t.Fatalf("%s returns %d", request[0], status)
		}
	}
	for scope, named := range map[string]bool{"admin": true, "admin:app": true, "admin:read": false} {
		var got admin.UsersAnswer
		c.statusOf(t, withScope(t, scope), "GET", "/v1/admin/users?user=eve", "", &got)
		if len(got.Users) != 1 || slices.Contains(got.Users[0].ErasurePending, "half-done") != named {
			t.Errorf("the scope %s receives %+v", scope, got)
		}
	}
}
