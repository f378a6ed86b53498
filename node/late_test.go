package node

import (
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"sync"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
)

// TestRepeatedRequestUndoesNothing repeats requests with their idempotency keys after a later change, as a proxy that held them would.
// In between, the data moves to another Raft group.
func TestRepeatedRequestUndoesNothing(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 2, 1
	n := startsReady(t, c, Options{Bootstrap: true})
	ann := newUser(t, n, c)
	call := func(method, path, body, key string) string {
		t.Helper()
		resp, answer := ann.do(method, "/v1/"+path, body, "Idempotency-Key", key)
		if resp.StatusCode/100 != 2 {
			t.Fatalf("%s %s: %d %s", method, path, resp.StatusCode, answer)
		}
		return answer
	}
	call("POST", "admin/users", `{"user":"bob","password":"correct horse battery"}`, "")
	call("POST", "conversations", `{"kind":"direct","to":"bob"}`, uuid.NewV4().String())
	tests := []struct{ slotOf, method, path, first, later, read, want string }{
		{"d~ann~bob", "PATCH", "feed/d~ann~bob", `{"blocked":false}`, `{"blocked":true}`, "feed", `"blocked":true`},
		{"ann", "PUT", "settings/theme", `"light"`, `"dark"`, "settings", `"dark"`},
		{"", "PUT", "profile", `{"name":"Old"}`, `{"name":"New"}`, "users/ann", `"New"`},
		{"bob", "POST", "admin/users/disable", `{"user":"bob","disabled":false}`, `{"user":"bob","disabled":true}`, "admin/users", `"disabled":true`},
	}
	for _, tt := range tests {
		key := uuid.NewV4().String()
		call(tt.method, tt.path, tt.first, key)
		call(tt.method, tt.path, tt.later, uuid.NewV4().String())
		if tt.slotOf != "" {
			to := beginMoveOf(t, n, tt.slotOf)
			wait.True(t, "the slot has moved", func() bool { return hasMoved(n, tt.slotOf, to) })
		}
		call(tt.method, tt.path, tt.first, key)
		if got := call("GET", tt.read, "", ""); !strings.Contains(got, tt.want) {
			t.Errorf("after the repeated %s %s, the state is %s, want %s", tt.method, tt.path, got, tt.want)
		}
	}
	pause := uuid.NewV4().String()
	call("POST", "admin/groups/pause", "{}", pause)
	call("POST", "admin/groups/resume", "{}", uuid.NewV4().String())
	call("POST", "admin/groups/pause", "{}", pause)
	status := call("GET", "admin/status", "", "")
	if strings.Contains(status, "moves are paused") || !strings.Contains(status, "(0 rejected, 5 already applied)") {
		t.Errorf("the status is %s, want running slot moves and a note about five late requests", status)
	}
	if resp, metrics := ann.do("GET", "/metrics", ""); resp.StatusCode != http.StatusOK ||
		!strings.Contains(metrics, `chatnode_late_requests_total{outcome="duplicate"} 5`) {
		t.Errorf("the metrics (status %d) do not count five duplicates", resp.StatusCode)
	}
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if report, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, "", ""); err != nil || !report.Sound {
		t.Errorf("check: %+v, %v", report, err)
	}
}

// TestRepeatedProfileRequest covers the requests whose commands are derived from the current profile, and so differ between attempts.
func TestRepeatedProfileRequest(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := startsReady(t, c, Options{Bootstrap: true})
	ann := newUser(t, n, c)
	call := func(method, path, body, key string) {
		t.Helper()
		if resp, answer := ann.do(method, path, body, "Idempotency-Key", key); resp.StatusCode != http.StatusOK {
			t.Fatalf("%s %s: %d %s", method, path, resp.StatusCode, answer)
		}
	}
	for i, tt := range []struct{ method, path, body string }{
		{"DELETE", "/v1/profile/picture", ""},
		{"PUT", "/v1/profile", `{"name":"Old","avatar":"/v1/users/ann/picture?v=1"}`},
	} {
		var picture strings.Builder
		if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 1, i+1))); err != nil {
			t.Fatal(err)
		}
		key := uuid.NewV4().String()
		call(tt.method, tt.path, tt.body, key)
		call("PUT", "/v1/profile", `{"name":"New"}`, uuid.NewV4().String())
		call("PUT", "/v1/profile/picture", picture.String(), uuid.NewV4().String())
		call(tt.method, tt.path, tt.body, key)
		if _, got := ann.do("GET", "/v1/users/ann", ""); !strings.Contains(got, `"New"`) || !strings.Contains(got, "picture?v=") {
			t.Errorf("after the repeated %s %s, the profile is %s, want the new name and picture", tt.method, tt.path, got)
		}
	}
}

func TestRetriedAdminRequestCreatesOneThing(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	ann := newUser(t, startsReady(t, c, Options{Bootstrap: true}), c)
	type result struct {
		Key, Ticket, Secret, Invitation string
		Groups, Group                   int
	}
	call := func(status int, method, path, body, key string) (r result) {
		t.Helper()
		resp, answer := ann.do(method, "/v1/"+path, body, "Idempotency-Key", key)
		if err := json.Unmarshal([]byte(answer), &r); err != nil || resp.StatusCode != status {
			t.Errorf("%s %s %s: %d %s, want %d", method, path, body, resp.StatusCode, answer, status)
		}
		return r
	}
	const bot = `{"user":"deploy","bot":true}`
	key := uuid.NewV4().String()
	var concurrent [4]result
	var attempts sync.WaitGroup
	for i := range concurrent {
		attempts.Go(func() { concurrent[i] = call(201, "POST", "admin/users", bot, key) })
	}
	attempts.Wait()
	if r := call(201, "POST", "admin/users", bot, key); concurrent != [4]result{r, r, r, r} {
		t.Errorf("the attempts return %v and %v, want one API key", concurrent, r)
	}
	if resp, answer := ann.do("GET", "/v1/feed", "", "Authorization", "Bearer "+concurrent[0].Key); resp.StatusCode != http.StatusOK {
		t.Errorf("the API key does not work: %s", answer)
	}
	_, sessions := ann.do("GET", "/v1/admin/users/sessions?user=deploy", "")
	_, device, _ := strings.Cut(sessions, "key-")
	call(200, "POST", "admin/users/sessions/end", `{"user":"deploy","device":"key-`+device[:10]+`"}`, "")
	call(409, "POST", "admin/users", bot, key)

	for user, status := range []int{201, 403} {
		invitation := call(201, "POST", "admin/invitations", `{"ttl_seconds":600}`, key).Invitation
		call(status, "POST", "register", fmt.Sprintf(`{"user":"new%d","password":"correct horse","invitation":%q}`, user, invitation), "")
	}
	call(200, "POST", "admin/changes/enable", "", "")
	seen := map[result]bool{{}: true}
	for _, tt := range []struct {
		status             int
		method, path, body string
	}{
		{201, "POST", "users", `{"user":"deploy","bot":true,"key_name":"other"}`},
		{201, "POST", "users", `{"user":"guest","guest":true,"ticket":true}`},
		{201, "POST", "users", `{"user":"member","ticket":true}`},
		{200, "POST", "users/reset", `{"user":"new0","ticket":true}`},
		{200, "PUT", "webhooks/crm", `{"url":"` + ann.base + `/unused"}`},
		{200, "POST", "webhooks/crm/rotate-secret", `{}`},
		{202, "POST", "groups/add", `{"count":1}`},
	} {
		first := call(tt.status, tt.method, "admin/"+tt.path, tt.body, key)
		if retry := call(tt.status, tt.method, "admin/"+tt.path, tt.body, key); retry != first || seen[first] {
			t.Errorf("%s %s returns %+v and then %+v, want one new result", tt.path, tt.body, first, retry)
		}
		seen[first] = true
		if first.Ticket != "" {
			call(200, "POST", "ticket", `{"ticket":"`+first.Ticket+`"}`, "")
		}
	}
}
