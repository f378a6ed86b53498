package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
)

// appUser is the user whose tokens have the application role.
const appUser = "backend"

// unlikeAnOwner lists where the application gets another response than an owner. It has no membership, and so no personal state.
var unlikeAnOwner = map[string]string{
	"edit": "forbidden", "no preview": "forbidden", "invite": "forbidden", "leave": "not_member", "hand over": "invalid",
	"answers": "not_found", "following 6": "not_found", "follow 6": "not_found", "unfollow 6": "not_found", "read threads": "not_found",
	"reacted": "not_found", "read reacted": "not_found", "see 6": "not_found",
	"only mentions": "not_found", "pin": "not_found", "mute": "not_found", "join": "not_found", "accept": "ok", "accept a guess": "not_found",
}

// restrictedTo returns a view of the cluster whose tokens have only the given permissions.
func (c *cluster) restrictedTo(can auth.Scopes) *cluster {
	restricted := *c
	restricted.can = &can
	return &restricted
}

// expect makes an HTTP request as a user, checks its outcome, and returns the response.
func (c *cluster) expect(t *testing.T, want, user, method, path, body string) string {
	t.Helper()
	if body == "" {
		body = "{}"
	}
	got := c.request(t, user, "", newID(), &verb{method: method, path: path, fields: body})
	if got.outcome != want {
		t.Fatalf("%s %s %s as %s: got %s, want %s: %s", method, path, body, user, got.outcome, want, got.raw)
	}
	return got.raw
}

func TestServerSideControl(t *testing.T) {
	t.Parallel()
	c := start(t)
	for name, test := range map[string]func(*testing.T, *cluster){
		"the application in a group": applicationInAGroup, "ownerless conversations": ownerlessConversations,
		"the application in direct conversations": applicationInDirectConversations, "users": applicationManagesUsers, "console token": consoleToken,
		"permissions of conversation routes": permissionsOfConversationRoutes, "permissions of other routes": permissionsOfOtherRoutes,
		"the permission direct": permissionDirect, "reports": reports,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, c)
		})
	}
}

func applicationInAGroup(t *testing.T, c *cluster) {
	t.Helper()
	group := kinds()[0]
	_, rows := parse(t, group.table)
	for _, r := range rows {
		if r.want["app"] = unlikeAnOwner[r.verb]; r.want["app"] == "" {
			r.want["app"] = r.want["owner"]
		}
	}
	for transport := range transports {
		c.tryAll(t, &group, rows, "app", appUser, transport)
	}
}

func ownerlessConversations(t *testing.T, c *cluster) {
	t.Helper()
	const order = "/v1/conversations/order-1"
	c.expect(t, "ok", appUser, "POST", "/v1/conversations",
		`{"conv":"order-1","kind":"group","members":[{"user":"sam","role":"writer"},{"user":"bea","role":"writer"}]}`)
	c.expect(t, "ok", appUser, "POST", order+"/messages", `{"text":"shipped"}`)
	c.expect(t, "ok", appUser, "PATCH", order+"/messages/2", `{"text":"delivered"}`)
	if info := c.expect(t, "ok", "bea", "GET", order, ""); strings.Contains(info, appUser) || !strings.Contains(info, `"member_count":2`) {
		t.Errorf("the application has become a member: %s", info)
	}
	if page := c.expect(t, "1-3", "bea", "GET", order+"/entries", ""); strings.Count(page, `"device":"!app"`) != 3 {
		t.Errorf("the application's entries do not have its device: %s", page)
	}
	if found := c.expect(t, "ok", appUser, "GET", "/v1/search", `{"q":"delivered","conv":"order-1"}`); !strings.Contains(found, `"seq":2`) {
		t.Errorf("the application's search does not find the message: %s", found)
	}
	c.expect(t, "ok", "bea", "POST", order+"/members", `{"changes":[{"user":"bea","role":"none"}]}`)

	var listed []chat.ConvID
	for page, more := "", true; more; more = page != "" {
		var got admin.ConversationsAnswer
		if status := c.statusOf(t, c.token(t, appUser), "GET", "/v1/admin/conversations?limit=50&page="+page, "", &got); status != http.StatusOK {
			t.Fatalf("listing conversations returns status %d", status)
		}
		for _, conv := range got.Conversations {
			listed = append(listed, conv.Conv)
		}
		page = got.Page
	}
	if !slices.Contains(listed, "order-1") {
		t.Errorf("the list of all conversations is %v", listed)
	}
	c.expect(t, "invalid", appUser, "GET", "/v1/admin/conversations", `{"page":"nonsense"}`)
	c.expect(t, "invalid", appUser, "GET", "/v1/admin/conversations", `{"limit":501}`)
}

func applicationInDirectConversations(t *testing.T, c *cluster) {
	t.Helper()
	const direct = "/v1/conversations/d~dan~dot"
	c.expect(t, "ok", "dan", "POST", direct+"/messages", `{"to":"dot","text":"rude"}`)
	c.expect(t, "ok", "dot", "PATCH", "/v1/feed/d~dan~dot", `{"blocked":true}`)
	c.expect(t, "ok", appUser, "POST", direct+"/messages", `{"text":"a warning","target":2}`)
	c.expect(t, "ok", appUser, "DELETE", direct+"/messages/2", "")
	c.expect(t, "1-4", appUser, "GET", direct+"/entries", "")
	c.expect(t, "invalid", appUser, "DELETE", direct, "")
	c.expect(t, "forbidden", appUser, "POST", "/v1/conversations/d~dan/erase", `{"user":"dan"}`) // a key log
}

func applicationManagesUsers(t *testing.T, c *cluster) {
	t.Helper()
	for _, change := range [][2]string{{"users", `{"user":"boss","ticket":true,"admin":true}`}, {"users", `{"user":"oncall","ticket":true,"admin":false}`},
		{"users/admin", `{"user":"oncall","roles":["read"]}`}} {
		if status := c.statusOf(t, withScope(t, "admin"), "POST", "/v1/admin/"+change[0], change[1], nil); status >= 300 {
			t.Fatalf("%v returns status %d", change, status)
		}
	}
	if status := c.statusOf(t, withScope(t, "admin"), "POST", "/v1/admin/users/admin", `{"user":"oncall","roles":["app"]}`, nil); status != 400 {
		t.Errorf("assigning the application role to an account returns status %d, want 400", status)
	}
	for _, user := range []string{"boss", "oncall", appUser} {
		c.expect(t, "forbidden", appUser, "POST", "/v1/admin/users/disable", `{"user":"`+user+`","disabled":true}`)
		c.expect(t, "forbidden", appUser, "POST", "/v1/admin/users/delete", `{"user":"`+user+`","erase":true}`)
	}
	c.expect(t, "forbidden", appUser, "GET", "/v1/admin/status", "")
	c.restrictedTo(auth.Read).expect(t, "forbidden", appUser, "POST", "/v1/admin/users/delete", `{"user":"Buyer:1"}`)
	c.expect(t, "ok", appUser, "POST", "/v1/admin/users/disable", `{"user":"Buyer:1","disabled":true}`)
	c.expect(t, "ok", appUser, "POST", "/v1/admin/users/delete", `{"user":"Buyer:2"}`) // a user without an account
	for _, user := range []string{"Buyer:1", "Buyer:2"} {
		c.expect(t, "unauthenticated", user, "GET", "/v1/feed", "")
	}
}

func consoleToken(t *testing.T, c *cluster) {
	t.Helper()
	const account = `{"user":"chief","password":"a long enough password"`
	var grant, app struct{ Token string }
	c.statusOf(t, withScope(t, "admin"), "POST", "/v1/admin/users", account+`,"admin":true}`, nil)
	c.statusOf(t, "", "POST", "/v1/login", account+"}", &grant)
	c.statusOf(t, grant.Token, "POST", "/v1/admin/app-token", "", &app)
	room := "/v1/conversations/" + c.room(t, &kinds()[0])
	if own, asApp := c.statusOf(t, grant.Token, "GET", room, "", nil), c.statusOf(t, app.Token, "GET", room, "", nil); own != 404 || asApp != 200 {
		t.Errorf("reading another user's group returns status %d with the session's token and %d with the exchanged token, want 404 and 200", own, asApp)
	}
	var audit json.RawMessage
	c.statusOf(t, grant.Token, "GET", "/v1/admin/audit", "", &audit)
	if !strings.Contains(string(audit), `"app-token"`) {
		t.Errorf("the exchange is not in the audit log: %s", audit)
	}
	c.statusOf(t, grant.Token, "POST", "/v1/logout", "", nil)
	if status := c.statusOf(t, app.Token, "GET", room, "", nil); status != http.StatusUnauthorized {
		t.Errorf("after signing out, the exchanged token gets status %d, want 401", status)
	}
}

// permissionsFor returns the permissions that a verb requires.
func permissionsFor(name string, v *verb) auth.Scopes {
	personal := regexp.MustCompile(`/follow$|/seen$|/report$|/(answers|reacted)/read$|^/v1/feed/|^/v1/marks$`)
	switch {
	case name == "forward 6":
		return auth.Send | auth.Read
	case name == "add a webhook": // its URL can send messages
		return auth.Manage | auth.Send
	case strings.HasSuffix(v.path, "/incoming"), v.method == "GET" && strings.HasSuffix(v.path, "/invitations"):
		return auth.Manage
	case v.method == "GET", v.frame == "subscribe", personal.MatchString(v.path):
		return auth.Read
	case name == "upload", strings.Contains(v.path, "/messages") && !strings.HasSuffix(v.path, "/pin"):
		return auth.Send
	}
	return auth.Manage
}

const missingPermission = "chatnode_can"

// permissionsOfConversationRoutes tries every verb with no permission, with all but each one, and with only those that it requires. The
// conversation does not exist, so that a permitted request changes nothing.
func permissionsOfConversationRoutes(t *testing.T, c *cluster) {
	t.Helper()
	const all = auth.Read | auth.Send | auth.Manage | auth.Direct | auth.Profile
	for name, v := range verbs {
		need := permissionsFor(name, &v)
		for _, can := range []auth.Scopes{0, need, all &^ auth.Read, all &^ auth.Send, all &^ auth.Manage} {
			for transport, ask := range transports {
				if v.path == "" && transport == "http" || v.frame == "" && transport == "ws" {
					continue
				}
				got := ask(c.restrictedTo(can), t, "ann", "missing", newID(), &v)
				if refused := got.outcome == "forbidden" && strings.Contains(got.raw, missingPermission); refused != (can&need != need) {
					t.Errorf("%s over %s with the permissions %05b requires %05b, but gets %s", name, transport, can, need, got.raw)
				}
			}
		}
	}
}

// permissionsOfOtherRoutes checks that a token without permissions can use no route that needs a token, and that no restricted token can
// obtain an unrestricted sign-in.
func permissionsOfOtherRoutes(t *testing.T, c *cluster) {
	t.Helper()
	var doc struct{ Paths map[string]map[string]any }
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	nothing := c.restrictedTo(0).token(t, "nobody")
	for path, operations := range doc.Paths {
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "1")
		for method := range operations {
			method = strings.ToUpper(method)
			if path == "/v1/me" || path == "/v1/logout" || c.statusOf(t, "", method, path, "", nil) != http.StatusUnauthorized {
				continue
			}
			if status := c.statusOf(t, nothing, method, path, "", nil); status != http.StatusForbidden {
				t.Errorf("%s %s returns status %d for a token without permissions, want 403", method, path, status)
			}
		}
	}
	admin, err := c.scheme.Mint(auth.Principal{User: "op", Admin: true, Restricted: true, Scopes: auth.Read | auth.Manage}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if status := c.statusOf(t, admin, "POST", "/v1/admin/users", `{"user":"escaped","admin":true}`, nil); status != http.StatusForbidden {
		t.Errorf("creating an administrator with a restricted token returns status %d, want 403", status)
	}
	most, profile := c.restrictedTo(auth.Read|auth.Send|auth.Manage|auth.Direct), c.restrictedTo(auth.Profile)
	most.expect(t, "forbidden", "pat", "PUT", "/v1/profile", `{"name":"Pat"}`)
	profile.expect(t, "ok", "pat", "PUT", "/v1/profile", `{"name":"Pat"}`)
	profile.expect(t, "forbidden", "pat", "PUT", "/v1/devices/phone/push", `{"kind":"hook","endpoint":"https://127.0.0.1:1/"}`)
	for _, route := range []string{
		"POST /v1/password", "POST /v1/unregister", "PUT /v1/addresses/pat@example.org", "DELETE /v1/sessions/phone",
		"POST /v1/email/verification", "POST /v1/email/confirm",
	} {
		method, path, _ := strings.Cut(route, " ")
		c.restrictedTo(auth.Read|auth.Manage|auth.Profile).expect(t, "forbidden", "pat", method, path, "")
	}
}

func permissionDirect(t *testing.T, c *cluster) {
	t.Helper()
	without, with := c.restrictedTo(auth.Read|auth.Send|auth.Manage), c.restrictedTo(auth.Send|auth.Direct)
	for transport, ask := range transports {
		peer := "seller-" + transport
		conv := "d~buyer~" + peer
		want := func(want string, by *cluster, user string, v verb) {
			t.Helper()
			if got := ask(by, t, user, conv, newID(), &v); got.outcome != want {
				t.Fatalf("%s %s over %s: got %s, want %s: %s", user, v.fields, transport, got.outcome, want, got.raw)
			}
		}
		without.expect(t, "forbidden", "buyer", "POST", "/v1/conversations/"+conv+"/messages", `{"to":"`+peer+`","text":"hello"}`)
		without.expect(t, "forbidden", "buyer", "POST", "/v1/conversations", `{"kind":"direct","to":"`+peer+`"}`)
		without.expect(t, "ok", "buyer", "PATCH", "/v1/feed/"+conv, `{"muted_until":4000000000000}`) // creates the conversation
		want("forbidden", without, "buyer", verbs["send"])
		want("ok", with, peer, verbs["send"])
		want("ok", without, "buyer", verbs["send"])
	}
	with.expect(t, "ok", "buyer", "POST", "/v1/conversations", `{"kind":"direct","to":"another"}`)
	with.expect(t, "forbidden", "buyer", "POST", "/v1/conversations", `{"kind":"group","conv":"mine"}`)
	without.expect(t, "ok", "buyer", "POST", "/v1/conversations/d~buyer~buyer/messages", `{"to":"buyer","text":"a note"}`)
}

func reports(t *testing.T, c *cluster) {
	t.Helper()
	const queue = "/v1/conversations/chatnode:reports"
	create := `{"kind":"channel","conv":"chatnode:reports"}`
	c.expect(t, "exists", "eve", "POST", "/v1/conversations", create)
	room := c.room(t, &kinds()[0])
	message := "/v1/conversations/" + room + "/messages/6"
	c.expect(t, "ok", "ann", "PATCH", message, `{"text":"`+strings.Repeat("é", chat.ReportTextRunesMax+1)+`"}`)
	c.expect(t, "too_large", "rae", "POST", message+"/report", `{"reason":"`+strings.Repeat("x", chat.ReportReasonRunesMax+1)+`"}`)
	c.expect(t, "not_found", "rae", "POST", "/v1/conversations/"+room+"/messages/3/report", "") // not a message

	id, report := newID(), verbs["report"]
	for range 2 { // the retry succeeds although the message has been deleted
		if got := c.request(t, "rae", room, id, &report); !strings.HasPrefix(got.raw, "204") {
			t.Fatalf("the report gets %s", got.raw)
		}
		c.expect(t, "ok", "ann", "DELETE", message, "")
	}
	c.expect(t, "not_found", "wes", "POST", message+"/report", "")

	var page struct {
		Entries []struct{ Sender, Text string }
	}
	c.statusOf(t, c.token(t, appUser), "GET", queue+"/entries?limit=200", "", &page)
	var stored []string
	for _, e := range page.Entries {
		if r, _ := chat.ParseReport(e.Text); r.Conv == chat.ConvID(room) {
			stored = append(stored, fmt.Sprint(e.Sender, " ", r.Sender, " ", r.Seq, " ", r.Reason, " ", len([]rune(r.Text)), " ", r.Truncated))
		}
	}
	if want := []string{"rae ann 6 spam 10000 true"}; !slices.Equal(stored, want) {
		t.Errorf("the stored reports are %q, want %q", stored, want)
	}
	for _, name := range []string{"history", "subscribe", "info", "send", "join", "add a reader", "delete"} {
		if v := verbs[name]; c.ask(t, "rae", "chatnode:reports", newID(), &v).outcome != "not_found" {
			t.Errorf("%s in the reports conversation does not fail with not_found for a reporter", name)
		}
	}
	for seq := range page.Entries {
		c.expect(t, "not_found", "rae", "DELETE", fmt.Sprint(queue, "/messages/", seq+1), "")
	}
	c.expect(t, "forbidden", appUser, "DELETE", queue, "")
	for n := 0; c.request(t, "flooder", room, newID(), &report).outcome != "rate_limited"; n++ {
		if n == 100 {
			t.Fatal("reports have no rate limit")
		}
	}
}

func TestReportsCanBeDisabled(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Reports.Conv = "" })
	if got := c.expect(t, "forbidden", "ann", "POST", "/v1/conversations/room/messages/2/report", ""); !strings.Contains(got, "reports.conv") {
		t.Errorf("the error does not name the setting: %s", got)
	}
}
