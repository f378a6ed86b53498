package access

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/node/admin"
)

// withScope signs a token as an operator's own program would.
func withScope(t *testing.T, scope string) string {
	t.Helper()
	claims := jwt.MapClaims{"sub": "op", "exp": time.Now().Add(time.Hour).Unix(), "scope": scope}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(secret))
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// statusOf makes a request, and decodes the answer unless into is nil.
func (c *cluster) statusOf(t *testing.T, token, method, path, body string, into any) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, c.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := c.http.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if into != nil {
		if err := json.NewDecoder(res.Body).Decode(into); err != nil {
			t.Fatalf("%s %s: %v", method, path, err)
		}
	}
	return res.StatusCode
}

// TestRolesOfRoutes tries every route of the operators with every scope. A route that is not in the table must
// refuse all roles. The bodies are empty, so a route that lets the caller in changes nothing.
func TestRolesOfRoutes(t *testing.T) {
	t.Parallel()
	c := start(t)
	open := map[string]auth.Roles{
		"GET audit": auth.RoleRead, "GET certs": auth.RoleRead, "GET join-tokens": auth.RoleRead,
		"GET status": auth.RoleRead, "GET series": auth.RoleRead, "GET events": auth.RoleRead,
		"GET users/sessions": auth.RoleRead, "GET files": auth.RoleRead, "GET two-factor": auth.RoleRead, "GET two-factor/preview": auth.RoleRead,
		"POST transfer": auth.RoleOperate, "POST remove": auth.RoleOperate, "POST upgrade": auth.RoleOperate, "POST drain": auth.RoleOperate,
		"GET channels": auth.RoleRead | auth.RoleApp, "GET scim/groups": auth.RoleRead | auth.RoleApp,

		"GET debug": auth.RoleOperate, "POST email/test": auth.RoleOperate,
		"GET changes": auth.RoleRead | auth.RoleApp, "GET webhooks": auth.RoleRead,
		"GET backup": auth.RoleBackup, "GET backup/file": auth.RoleBackup, "GET backup/:group": auth.RoleBackup,
		"GET backup/log/:group": auth.RoleBackup, "POST backup/progress": auth.RoleBackup, "POST backup/:group": auth.RoleBackup,

		"GET reports": auth.RoleApp, "POST reports/resolve": auth.RoleApp,
	}
	for _, route := range []string{
		"GET users/import", "POST emoji", "POST emoji/remove", "POST user-groups", "PATCH user-groups/:handle", "DELETE user-groups/:handle",
		"GET conversations", "POST users/disable", "POST users/delete", "POST users/guest", "POST channels/default", "POST channels/listed",
		"POST scim/map", "POST scim/unmap", "POST users/import", "POST import/:conv", "PUT import/:conv/files/:file", "GET import", "GET import/:conv",
	} {
		open[route] = auth.RoleApp
	}
	open["GET users"], open["GET conversations/:conv"] = auth.RoleRead|auth.RoleApp, auth.RoleRead|auth.RoleApp
	open["GET user-groups"], open["GET user-groups/:handle"] = auth.RoleRead|auth.RoleApp, auth.RoleRead|auth.RoleApp
	for _, verb := range []string{"add", "balance", "cancel", "isolate", "move", "pause", "prefer-zone", "release", "resume"} {
		open["POST groups/"+verb] = auth.RoleOperate
	}
	routes := []string{"GET files"} // served by package api
	for _, r := range admin.Routes(admin.Deps{}) {
		if path, ok := strings.CutPrefix(r.Path, "/v1/admin/"); ok && path != "observe" { // which takes a password instead
			routes = append(routes, r.Methods[0]+" "+path)
		}
	}
	for scope, has := range map[string]auth.Roles{
		"":                           0,
		"admin:root":                 0,
		"openid admin:read":          0,
		"admin admin:read":           0,
		"admin:app":                  auth.RoleApp,
		"admin:read":                 auth.RoleRead,
		"admin:operate":              auth.RoleRead | auth.RoleOperate,
		"admin:backup":               auth.RoleRead | auth.RoleBackup,
		"admin:backup admin:operate": auth.RoleRead | auth.RoleOperate | auth.RoleBackup,
	} {
		token := withScope(t, scope)
		for _, route := range routes {
			method, path, _ := strings.Cut(route, " ")
			status := c.statusOf(t, token, method, "/v1/admin/"+path, "", nil)
			if want := has&open[route] != 0; want != (status != http.StatusForbidden) || status == http.StatusUnauthorized {
				t.Errorf("%s with the scope %q answers %d; allowed: %v", route, scope, status, want)
			}
		}
	}
}

func TestRolesOfAccounts(t *testing.T) {
	t.Parallel()
	c := start(t)
	const ann = `{"user":"ann","password":"a long enough password"`
	signIn := func() string {
		var grant struct {
			Token string `json:"token"`
		}
		status := c.statusOf(t, "", "POST", "/v1/login", ann+"}", &grant)
		if grant.Token == "" {
			t.Fatalf("the sign-in answers %d", status)
		}
		return grant.Token
	}
	want := func(status int, token, method, path, body string) {
		t.Helper()
		if got := c.statusOf(t, token, method, "/v1/admin/"+path, body, nil); got != status {
			t.Fatalf("%s %s %s answers %d, want %d", method, path, body, got, status)
		}
	}
	full := withScope(t, "admin")
	want(201, full, "POST", "users", ann+"}")                                     // the first one is an administrator
	want(201, full, "POST", "users", `{"user":"cas","ticket":true,"admin":true}`) // so that ann is not the last one
	former := signIn()
	want(400, full, "POST", "users/admin", `{"user":"ann","roles":["root"]}`)
	want(400, full, "POST", "users/admin", `{"user":"ann","roles":["read"],"admin":true}`)
	want(400, full, "POST", "users", `{"user":"bob","ticket":true,"roles":["read"]}`)
	want(200, full, "POST", "users/admin", `{"user":"ann","roles":["operate"]}`)
	want(401, former, "GET", "users", "")

	token := signIn()
	var all admin.UsersAnswer
	c.statusOf(t, token, "GET", "/v1/admin/users", "", &all)
	if !slices.ContainsFunc(all.Users, func(u admin.UserAnswer) bool { return !u.Admin && slices.Equal(u.Roles, []string{"operate"}) }) {
		t.Errorf("the list is %+v, want ann with her role", all)
	}
	want(200, token, "POST", "drain", `{"off":true}`)
	want(403, token, "GET", "backup", "")
	want(403, token, "POST", "users/admin", `{"user":"ann","admin":true}`)

	want(200, full, "POST", "users/admin", `{"user":"ann"}`)
	want(401, token, "GET", "status", "")
	want(403, signIn(), "GET", "status", "")
}
