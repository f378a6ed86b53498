package access

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
)

func TestGuestInheritsNoConversation(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	app, err := w.scheme.Mint(auth.Principal{User: "backend", Roles: auth.RoleApp}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	owners := func(path string) (all []string) {
		var page struct{ Members []struct{ User, Role string } }
		json.Unmarshal([]byte(w.must(app, "GET", path+"/members", "")), &page)
		for _, m := range page.Members {
			if m.Role == "owner" {
				all = append(all, m.User)
			}
		}
		slices.Sort(all)
		return all
	}
	for way, lose := range map[string]func(owner, path string){
		"removed": func(owner, path string) {
			w.must(app, "POST", path+"/members", `{"changes":[{"user":%q,"role":"none"}]}`, owner)
		},
		"banned":  func(owner, path string) { w.must(app, "PUT", path+"/bans/"+owner, "") },
		"deleted": func(owner, _ string) { w.must(app, "POST", "/v1/admin/users/delete", `{"user":%q}`, owner) },
		"disabled": func(owner, _ string) {
			w.must(app, "POST", "/v1/admin/users/disable", `{"user":%q,"disabled":true}`, owner)
		},
	} {
		for _, member := range []string{"", "tom"} {
			owner, path := way+member, "/v1/conversations/"+way+member
			var want []string
			if way == "disabled" {
				want = append(want, owner)
			}
			w.must(owner, "POST", "/v1/conversations", `{"conv":%q,"kind":"channel","members":[{"user":"gil","role":"admin"}]}`, owner)
			if member != "" {
				w.must(owner, "POST", path+"/members", `{"changes":[{"user":%q,"role":"admin"}]}`, member)
				want = append(want, member)
			}
			lose(owner, path)
			if got := owners(path); !slices.Equal(got, want) {
				t.Errorf("%s has the owners %v, want %v", path, got, want)
			}
		}
	}
}

func TestGuestWhoOwnsAChannel(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const project = "/v1/conversations/project"
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"gil","role":"owner"}]}`)
	for _, change := range []string{`{"policy":"all","share_history":true}`, `{"retention_ms":60000}`} {
		w.expect(403, `"reason":"guest"`, "gil", "PATCH", project, change)
	}
	w.expect(403, `"reason":"guest"`, "gil", "DELETE", project, "")
	w.expect(200, "", "gil", "PATCH", project, `{"topic":"ours"}`)
	w.expect(200, `"manages":["project"]`, "root", "GET", "/v1/admin/users?filter=guests", "")
}
