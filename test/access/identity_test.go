package access

import (
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
)

func TestCredentialsGainNothing(t *testing.T) {
	t.Parallel()
	c := start(t)
	operator := withScope(t, "admin")
	call := func(want int, token, method, path, body string) (got struct {
		Key, Device string
		Registers   bool
	},
	) {
		t.Helper()
		if status := c.statusOf(t, token, method, path, body, &got); status != want {
			t.Fatalf("%s %s %s returns %d, want %d", method, path, body, status, want)
		}
		return got
	}
	call(http.StatusCreated, operator, "POST", "/v1/admin/users", `{"user":"ann","password":"correct horse","admin":false}`)
	call(http.StatusCreated, operator, "POST", "/v1/admin/users", `{"user":"boss","ticket":true,"admin":true}`)

	restricted := c.restrictedTo(auth.Read | auth.Send | auth.Manage)
	for conv, tt := range map[string]struct {
		send      func(t *testing.T, user, conv, id string, v *verb) answer
		by        string
		registers bool
	}{
		"account":           {c.request, "ann", true},
		"only-tokens":       {c.request, "1017", false},
		"restricted":        {restricted.request, "ann", false},
		"restricted-socket": {restricted.ask, "ann", false},
	} {
		c.must(t, tt.by, conv, creating(`"kind":"group"`))
		const code = "a-code-of-16-characters"
		invite := verbs["invite"]
		invite.fields = `{"code":"` + code + `"}`
		if got := tt.send(t, tt.by, conv, newID(), &invite); got.outcome != "ok" {
			t.Fatalf("%s: %s", conv, got.raw)
		}
		if got := call(http.StatusOK, "", "POST", "/v1/invitation", `{"join":"`+conv+"/"+code+`"}`); got.Registers != tt.registers {
			t.Errorf("%s: the link creates accounts = %v", conv, got.Registers)
		}
		c.expect(t, "ok", "bob", "POST", "/v1/conversations/"+conv+"/accept", invite.fields)
	}

	full := call(http.StatusCreated, operator, "POST", "/v1/admin/users", `{"user":"robot","bot":true}`).Key
	scoped := call(http.StatusCreated, operator, "POST", "/v1/admin/users", `{"user":"robot","bot":true,"scopes":["manage"]}`).Key
	call(http.StatusForbidden, scoped, "DELETE", "/v1/sessions/"+call(http.StatusOK, full, "GET", "/v1/me", "").Device, "")
	call(http.StatusOK, scoped, "DELETE", "/v1/sessions/"+call(http.StatusOK, scoped, "GET", "/v1/me", "").Device, "")

	restrictedAdmin, err := c.scheme.Mint(auth.Principal{User: "op", Admin: true, Restricted: true, Scopes: auth.Manage}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	call(http.StatusOK, operator, "POST", "/v1/admin/users/disable", `{"user":"ann","disabled":true}`)
	for _, token := range []string{c.token(t, appUser), restrictedAdmin} {
		call(http.StatusForbidden, token, "POST", "/v1/admin/users/disable", `{"user":"ann"}`)
		call(http.StatusForbidden, token, "POST", "/v1/admin/users/delete", `{"user":"boss"}`)
	}

	const batch = `{"source":"irc","last":true,"entries":[{"type":"create","time":1,"sender":"bob","kind":"group"},
		{"type":"message","time":2,"sender":"ann","text":"confidential"}]}`
	call(http.StatusOK, operator, "POST", "/v1/admin/import/before", batch)
	call(http.StatusOK, operator, "POST", "/v1/admin/users/delete", `{"user":"ann","erase":true}`)
	call(http.StatusOK, operator, "POST", "/v1/admin/import/before", batch) // a retry
	call(http.StatusBadRequest, operator, "POST", "/v1/admin/import/after", batch)
	const edit = `,"source":"irc","extend":true,"entries":[{"type":"edit","time":1,"sender":"ann","target":2,"text":"revived"}]}`
	call(http.StatusOK, operator, "POST", "/v1/admin/import/before", `{"after":1`+edit) // a retry
	call(http.StatusBadRequest, operator, "POST", "/v1/admin/import/before", `{"after":2`+edit)
}
