package access

import (
	"fmt"
	"strings"
	"testing"
)

func (v *viewer) nameOf(user string) any {
	return observe(v, func() any { return v.items["user:"+user]["name"] })
}

// resumesWithName reconnects until the viewer has a name, which the server may have cached for a second. No reset may be needed for that.
func (v *viewer) resumesWithName(user, want string) {
	v.t.Helper()
	await(v.t, func() string {
		v.connect()
		if got := v.nameOf(user); got != want {
			return fmt.Sprintf("in %s's view %s, %s is called %v, want %s", v.user, v.path, user, got, want)
		}
		return ""
	})
	v.expectResets(1)
}

// Tom renames himself without writing again, and is later erased. Offline viewers, including a guest, get each name when they resume.
func TestLiveViewsLoseOutdatedNames(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"eve","role":"owner"}]}`)
	w.must("eve", "POST", "/v1/conversations", `{"kind":"direct","to":"tom"}`)
	w.must("eve", "POST", "/v1/conversations/d~eve~tom/messages", `{"text":"hello"}`)
	offline := []*viewer{w.view(t, "eve", project+"/live", nil), w.view(t, "gil", project+"/live", nil), w.view(t, "eve", "/v1/live", nil)}
	online, own := w.view(t, "eve", project+"/live", nil), w.view(t, "tom", "/v1/live", nil)
	for _, step := range []struct{ user, method, path, body, name string }{
		{"tom", "PUT", "/v1/profile", `{"name":"Tom Married"}`, "Tom Married"},
		{"root", "POST", "/v1/admin/users/delete", `{"user":"tom","erase":true}`, "tom"},
	} {
		for _, v := range offline {
			v.goOffline()
		}
		w.must(step.user, step.method, step.path, step.body)
		if step.name == "tom" { // before another request refreshes the server's cache
			online.receives(`"name":"tom"`)
		}
		for _, v := range offline {
			v.resumesWithName("tom", step.name)
		}
	}
	await(t, func() string {
		if !observe(own, func() bool { return own.ended }) {
			return "the erased user's own view is still open"
		}
		return ""
	})
}

// A row's last message expires long before retention deletes it, and that causes no update. Its text must leave both an open view and one that resumes.
func TestLiveListLosesExpiredLastMessage(t *testing.T) {
	t.Parallel()
	c := start(t)
	room := c.liveRoom(t, "tea")
	c.succeed(t, "ann", "PATCH", room, `{"retention_ms":8000}`)
	online, offline := c.view(t, "bob", "/v1/live", nil), c.view(t, "bob", "/v1/live", nil)
	c.succeed(t, "ann", "POST", room+"/messages", `{"text":"soon gone"}`)
	online.receives("soon gone")
	offline.receives("soon gone")
	offline.goOffline()
	forgets := func(v *viewer) {
		await(t, func() string {
			if rows := fmt.Sprint(v.shown("conversation")); strings.Contains(rows, "soon gone") {
				return "the list still has the message: " + rows
			}
			return ""
		})
		v.expectResets(1)
	}
	forgets(online)
	offline.connect()
	forgets(offline)
}
