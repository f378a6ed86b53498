package node

import (
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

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
	call("POST", "conversations", `{"kind":"direct","to":"bob"}`, uuid.NewString())
	tests := []struct{ slotOf, method, path, first, later, read, want string }{
		{"d~ann~bob", "PATCH", "feed/d~ann~bob", `{"blocked":false}`, `{"blocked":true}`, "feed", `"blocked":true`},
		{"ann", "PUT", "settings/theme", `"light"`, `"dark"`, "settings", `"dark"`},
		{"", "PUT", "profile", `{"name":"Old"}`, `{"name":"New"}`, "users/ann", `"New"`},
		{"bob", "POST", "admin/users/disable", `{"user":"bob","disabled":false}`, `{"user":"bob","disabled":true}`, "admin/users", `"disabled":true`},
	}
	for _, tt := range tests {
		key := uuid.NewString()
		call(tt.method, tt.path, tt.first, key)
		call(tt.method, tt.path, tt.later, uuid.NewString())
		if tt.slotOf != "" {
			to := beginMoveOf(t, n, tt.slotOf)
			wait.True(t, "the slot has moved", func() bool { return hasMoved(n, tt.slotOf, to) })
		}
		call(tt.method, tt.path, tt.first, key)
		if got := call("GET", tt.read, "", ""); !strings.Contains(got, tt.want) {
			t.Errorf("after the repeated %s %s, the state is %s, want %s", tt.method, tt.path, got, tt.want)
		}
	}
	pause := uuid.NewString()
	call("POST", "admin/groups/pause", "{}", pause)
	call("POST", "admin/groups/resume", "{}", uuid.NewString())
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
		key := uuid.NewString()
		call(tt.method, tt.path, tt.body, key)
		call("PUT", "/v1/profile", `{"name":"New"}`, uuid.NewString())
		call("PUT", "/v1/profile/picture", picture.String(), uuid.NewString())
		call(tt.method, tt.path, tt.body, key)
		if _, got := ann.do("GET", "/v1/users/ann", ""); !strings.Contains(got, `"New"`) || !strings.Contains(got, "picture?v=") {
			t.Errorf("after the repeated %s %s, the profile is %s, want the new name and picture", tt.method, tt.path, got)
		}
	}
}
