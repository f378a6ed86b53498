package access

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

const userGroupsAdmin, projectPath = "/v1/admin/user-groups", "/v1/conversations/project"

// expectMentioned checks which of the users in these tests have a message with the given text among their mentions.
func (w *workspace) expectMentioned(text string, want ...string) {
	w.t.Helper()
	for _, u := range []string{"tom", "eve", "gil", "ann", "bob", "u1", "u299"} {
		if got := strings.Contains(w.must(u, "GET", "/v1/mentions", ""), text); got != slices.Contains(want, u) {
			w.t.Errorf("%q mentions %s: %v", text, u, got)
		}
	}
}

func (w *workspace) postToProject(user, body string, args ...any) int {
	w.t.Helper()
	var ack struct{ Seq int }
	if err := json.Unmarshal([]byte(w.must(user, "POST", projectPath+"/messages", body, args...)), &ack); err != nil {
		w.t.Fatal(err)
	}
	return ack.Seq
}

func numberedUsers(format string, from, to int) string {
	var items []string
	for i := from; i < to; i++ {
		items = append(items, fmt.Sprintf(format, fmt.Sprint("u", i)))
	}
	return strings.Join(items, ",")
}

func newSupportWorkspace(t *testing.T) *workspace {
	t.Helper()
	w := newWorkspace(t)
	w.must("tom", "POST", projectPath+"/members", `{"changes":[{"user":"ann","role":"writer"},{"user":"bob","role":"writer"}]}`)
	w.expect(201, `"unknown":["ann"]`, "root", "POST", userGroupsAdmin, `{"handle":"@Support","name":"支持","add":["tom","eve","ann"]}`)
	wait.True(t, "the node's cache has the handle", func() bool {
		_, text := w.call("tom", "POST", "/v1/conversations", `{"conv":%q,"kind":"group","members":[{"user":"support","role":"writer"}]}`, "probe-"+newID())
		return strings.Contains(text, "is_user_group")
	})
	return w
}

func TestUserGroupMentions(t *testing.T) {
	t.Parallel()
	w := newSupportWorkspace(t)
	key, body := newID(), `{"text":"printer","mentions":["SUPPORT"]}`
	seq := w.postToProject("tom", body, "Idempotency-Key", key)
	w.expectMentioned("printer", "ann")
	w.expect(200, `"mentions":1`, "ann", "GET", "/v1/feed", "")
	w.expect(200, `{"present_count":1,"absent_count":1,"absent":["eve"]}`, "tom", "GET", projectPath+"/user-groups/support", "")
	w.expect(404, "", "eve", "GET", projectPath+"/user-groups/support", "")

	w.must("root", "PATCH", userGroupsAdmin+"/support", `{"add":["bob"],"remove":["ann"]}`)
	if again := w.postToProject("tom", body, "Idempotency-Key", key); again != seq {
		t.Errorf("the retry got seq %d, want %d", again, seq)
	}
	w.expectMentioned("printer", "ann")

	w.postToProject("tom", `{"text":"toner","target":%d,"only":"thread","mentions":["support"]}`, seq)
	w.expectMentioned("toner", "bob")
	for _, follower := range []string{"ann", "bob"} {
		w.expect(200, `"threads":1`, follower, "GET", "/v1/feed", "")
	}
	message := fmt.Sprint(projectPath, "/messages/", seq)
	w.must("tom", "PATCH", message, `{"text":"printer!"}`)
	w.expectMentioned("printer", "ann")
	w.must("tom", "PATCH", message, `{"text":"printer?","mentions":["support"]}`)
	w.expectMentioned("printer", "bob")
	w.must("tom", "PATCH", message, `{"text":"printer.","mentions":[]}`)
	w.expectMentioned("printer")

	exchange := w.socket("ann")
	exchange(`{"type":"hello","ref":1,"device":"phone"}`, `"user_groups"`)
	exchange(fmt.Sprintf(`{"type":"send","ref":9,"conv":"project","id":%q,"text":"socket","mentions":["support"]}`, newID()), `"ack"`)
	w.expectMentioned("socket", "tom", "bob")
	w.postToProject(appUser, `{"text":"backend","mentions":["support"]}`)
	w.expectMentioned("backend", "tom", "bob")

	var hook chat.IncomingWebhook
	if err := json.Unmarshal([]byte(w.must("tom", "POST", projectPath+"/incoming", `{"name":"CI"}`)), &hook); err != nil {
		t.Fatal(err)
	}
	for i, form := range []string{"<@support>", "<!subteam^S1|@support>", "@Support"} {
		w.must("", "POST", hook.Path, `{"text":"alert%d %s","link_names":true}`, i, form)
		w.expectMentioned(fmt.Sprint("alert", i), "tom", "bob")
	}

	due := time.Now().Add(2 * time.Second).UnixMilli()
	w.must("ann", "POST", "/v1/scheduled", `{"kind":"message","conv":"project","text":"later","mentions":["support"],"due_ms":%d}`, due)
	wait.True(t, "the scheduled message mentions bob", func() bool { return strings.Contains(w.must("bob", "GET", "/v1/mentions", ""), "later") })

	for _, name := range []string{"support", "@Support"} {
		w.expect(400, "is_user_group", "tom", "POST", projectPath+"/members", `{"changes":[{"user":%q,"role":"writer"}]}`, name)
		w.expect(400, "is_user_group", "tom", "POST", "/v1/conversations", `{"conv":"new","kind":"group","members":[{"user":%q,"role":"writer"}]}`, name)
		w.expect(400, "is_user_group", "tom", "POST", "/v1/conversations", `{"kind":"direct","to":%q}`, name)
		w.expect(400, "is_user_group", "root", "POST", userGroupsAdmin, `{"handle":"outer","add":[%q]}`, name)
		exchange(fmt.Sprintf(`{"type":"send","ref":10,"to":%q,"id":%q,"text":"hi"}`, name, newID()), "is_user_group")
	}
	w.must(appUser, "POST", projectPath+"/members", `{"changes":[{"user":"support","role":"writer"}]}`)
	w.postToProject("ann", `{"text":"unclaimed","mentions":["support"]}`)
	w.expectMentioned("unclaimed", "tom", "bob")
	w.must("support", "PUT", "/v1/profile", `{"name":"Sue Port"}`)
	w.postToProject("ann", `{"text":"namesake","mentions":["support"]}`)
	w.expectMentioned("namesake")
}

func TestAlertsReachSomeoneAfterPeopleHaveLeft(t *testing.T) {
	t.Parallel()
	w := newSupportWorkspace(t)
	var hook chat.IncomingWebhook
	if err := json.Unmarshal([]byte(w.must("tom", "POST", projectPath+"/incoming", `{"name":"CI"}`)), &hook); err != nil {
		t.Fatal(err)
	}
	w.must("tom", "POST", projectPath+"/members", `{"changes":[{"user":"eve","role":"admin"}]}`)
	w.must("root", "POST", "/v1/admin/users/disable", `{"user":"eve","disabled":true}`)
	w.expect(200, `"present_count":1,"absent_count":0`, "tom", "GET", projectPath+"/user-groups/support", "")
	for _, path := range []string{"/v1/user-groups", "/v1/user-groups/support"} {
		wait.True(t, path+" omits eve", func() bool { return strings.Contains(w.must("tom", "GET", path, ""), `"member_count":2`) })
	}

	w.must("root", "PATCH", userGroupsAdmin+"/support", `{"remove":["tom","ann"]}`)
	for _, name := range []string{"support", "eve"} {
		w.must("", "POST", hook.Path, `{"text":"for-%s <@%s>"}`, name, name)
		w.expect(200, "for-"+name, "tom", "GET", "/v1/mentions", "")
	}

	w.must("root", "POST", "/v1/admin/users/disable", `{"user":"tom","disabled":true}`)
	wait.True(t, "a writer is notified", func() bool { return strings.Contains(w.must("bob", "GET", "/v1/mentions", ""), "no longer delivers") })
	w.expect(200, `"hits":[]`, "gil", "GET", "/v1/mentions", "")
}

func TestUserGroupsRespectGuestsAndPermissions(t *testing.T) {
	t.Parallel()
	w := newSupportWorkspace(t)
	w.confined = "bob"
	for _, guest := range []string{"gil", "bob"} {
		w.postToProject(guest, `{"text":"from%s","mentions":["support"]}`, guest)
		w.expectMentioned("from"+guest, "tom", "ann")
		w.expect(200, `{\"mentions\":[\"support\"]}`, guest, "GET", projectPath+"/entries", "")
		w.expect(200, `{"user_groups":[]}`, guest, "GET", "/v1/user-groups", "")
		for _, path := range []string{"/v1/user-groups/support", "/v1/user-groups/missing", projectPath + "/user-groups/support"} {
			w.expect(403, "", guest, "GET", path, "")
		}
	}

	for from := 0; from < 300; from += 100 {
		w.must("tom", "POST", projectPath+"/members", `{"changes":[%s]}`, numberedUsers(`{"user":%q,"role":"writer"}`, from, from+100))
	}
	w.must("root", "POST", userGroupsAdmin, `{"handle":"staff"}`)
	for from := 0; from < chat.UserGroupMembersMax; from += chat.UserGroupChangesMax {
		w.must("root", "PATCH", userGroupsAdmin+"/staff", `{"add":[%s]}`, numberedUsers("%q", from, from+chat.UserGroupChangesMax))
	}
	w.expect(413, "user_group_limit", "root", "PATCH", userGroupsAdmin+"/staff", `{"add":["tom"]}`)
	w.expect(200, `"present_count":300,"absent_count":4700`, "tom", "GET", projectPath+"/user-groups/staff", "")
	w.expect(403, "user_group_too_large", "tom", "POST", projectPath+"/messages", `{"text":"x","mentions":["staff","support"]}`)
	w.expect(403, "user_group_restricted", "ann", "POST", projectPath+"/messages", `{"text":"x","mentions":["staff"]}`)
	message := fmt.Sprint(projectPath, "/messages/", w.postToProject("ann", `{"text":"x"}`))
	w.expect(403, "user_group_restricted", "ann", "PATCH", message, `{"text":"y","mentions":["staff"]}`)
	w.postToProject("gil", `{"text":"unheard","mentions":["staff"]}`)
	w.expectMentioned("unheard")
	w.postToProject("tom", `{"text":"byowner","mentions":["staff"]}`)
	w.expectMentioned("byowner", "u1", "u299")

	w.must("root", "PATCH", userGroupsAdmin+"/staff", `{"anyone_can_mention":true}`)
	key, body := newID(), `{"text":"allowed","mentions":["staff"]}`
	w.postToProject("ann", body, "Idempotency-Key", key)
	w.expectMentioned("allowed", "u1", "u299")
	w.must("root", "PATCH", userGroupsAdmin+"/staff", `{"anyone_can_mention":false}`)
	w.postToProject("ann", body, "Idempotency-Key", key)
}

func TestUserGroupAdministration(t *testing.T) {
	t.Parallel()
	w := newSupportWorkspace(t)
	for _, handle := range []string{"", "Here", "all", "channel", "everyone", "équipe", "a b", "a-", "a/b", strings.Repeat("a", 65)} {
		w.expect(400, "handle_invalid", "root", "POST", userGroupsAdmin, `{"handle":%q}`, handle)
	}
	key := newID()
	for range 2 {
		w.must("root", "POST", userGroupsAdmin, `{"handle":"on-call.eu"}`, "Idempotency-Key", key)
	}
	for _, handle := range []string{"SUPPORT", "tom"} {
		w.expect(409, "handle_taken", "root", "POST", userGroupsAdmin, `{"handle":%q}`, handle)
		w.expect(409, "handle_taken", "root", "PATCH", userGroupsAdmin+"/on-call.eu", `{"handle":%q}`, handle)
	}
	w.expect(409, "username_taken", "root", "POST", "/v1/admin/users", `{"user":"support","password":"correct horse"}`)
	w.expect(409, "username_taken", "root", "POST", "/v1/admin/users", `{"user":"support","bot":true}`)

	var admins sync.WaitGroup
	for i := range 20 {
		admins.Go(func() { w.expect(200, "", "root", "PATCH", userGroupsAdmin+"/on-call.eu", `{"add":["u%d"]}`, i) })
	}
	admins.Wait()
	w.expect(200, `"member_count":20`, "tom", "GET", "/v1/user-groups/on-call.eu", "")
	w.expect(200, "add=[u7]", "root", "GET", "/v1/admin/audit", "")

	w.expect(200, `"name":"支持","member_count":3,"members":["ann","eve","tom"]`, "root", "PATCH", userGroupsAdmin+"/support", `{"handle":"help"}`)
	w.postToProject("bob", `{"text":"former","mentions":["support"]}`)
	w.expectMentioned("former")
	w.must("root", "POST", "/v1/admin/users/disable", `{"user":"eve","disabled":true}`)
	w.expect(200, `"absent":[]`, "tom", "GET", projectPath+"/user-groups/help", "")
	w.expect(200, `"members":["ann","tom"],"member":true`, "tom", "GET", "/v1/user-groups/help", "")
	w.must("root", "POST", "/v1/admin/users/delete", `{"user":"eve"}`)
	w.expect(200, `"member_count":2`, "root", "GET", userGroupsAdmin+"/help", "")
	w.expect(404, "deleted", "root", "PATCH", userGroupsAdmin+"/help", `{"add":["eve"]}`)
	w.must("root", "DELETE", userGroupsAdmin+"/help", "")
	w.expect(404, "", "root", "PATCH", userGroupsAdmin+"/help", `{"add":["tom"]}`)
	w.expect(201, `"members":[]`, "root", "POST", userGroupsAdmin, `{"handle":"help"}`)
}
