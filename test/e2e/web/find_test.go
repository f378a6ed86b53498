//go:build e2e

package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// colleague has an id from an identity provider. Like zy and zz, it comes behind the members that info lists.
const colleague = "works:8f2c1b9e-77d0-4c1e-9b7d-0a1b2c3d4e5f"

// findsPeople finds those of whom the page has never heard.
func findsPeople(t *testing.T, c *clustertest.Cluster, ann *person) {
	t.Helper()
	ann.follow(c.Nodes[0].URL() + "/c/all")
	call[string](ann, "says", ".who", "602 members")
	w := writer{person: ann}
	w.clicks(".box textarea")
	w.types("@mull")
	call[string](ann, "says", "#offers", "Zoë Müller")
	w.presses("Enter")
	w.presses("Enter")
	call[string](ann, "says", ".mine .at", "@Zoë Müller")

	call[bool](ann, "fill", ".list .seek input", "tanaka")
	call[string](ann, "says", ".finder .found", "Mei Tanaka ("+colleague+")") // without an address only the id tells the two apart
	call[bool](ann, "fill", ".list .seek input", "")

	ann.follow(c.Nodes[0].URL() + "/c/tea/info")
	call[bool](ann, "press", ".side .head .btn", "Add")
	call[bool](ann, "fill", "#people", "mei tan")
	call[string](ann, "says", "#found", "zy")
	accessible(ann)
	ann.shot("find people")
	call[bool](ann, "press", "#found button", colleague)
	call[bool](ann, "press", "dialog .main", "Add")
	call[string](ann, "says", ".system", "added Mei Tanaka")
}

// choosesEarly: a setting is read before ann chooses, and that answer comes after the one to her choice.
func choosesEarly(t *testing.T, c *clustertest.Cluster, ann *person) {
	t.Helper()
	ann.follow(c.Nodes[0].URL() + "/")
	call[string](ann, "says", ".conv", "Everybody")
	call[bool](ann, "holdAnswers", "/v1/settings")
	call[bool](ann, "press", ".meb", "")
	choose := func(group, choice string) {
		t.Helper()
		call[string](ann, "says", group, "")
		call[bool](ann, "stopHolding")
		call[bool](ann, "press", group+" button", choice)
		call[string](ann, "says", group+" [aria-pressed=true]", choice)
		call[bool](ann, "answer")
		if got := call[string](ann, "says", group+" [aria-pressed=true]", ""); got != choice {
			t.Errorf("after the late answer the page shows %q, want %q", got, choice)
		}
	}
	choose(".findable", "Nobody")
	ann.shot("who finds you")

	call[bool](ann, "holdAnswers", "/v1/settings")
	call[bool](ann, "press", ".rowb", "Notifications")
	choose(`[aria-label="Group notifications"]`, "Mentions")
}

// invitesName adds a name that somebody registers afterwards.
func invitesName(t *testing.T, c *clustertest.Cluster, ann *person) {
	t.Helper()
	ann.follow(c.Nodes[0].URL() + "/c/tea/info")
	call[bool](ann, "press", ".side .head .btn", "Add")
	call[bool](ann, "fill", "#people", "dora")
	call[bool](ann, "press", "#found button", "dora")
	call[string](ann, "says", "dialog .field", "also need the invite link")
	ann.shot("invite a name")
	call[bool](ann, "press", "dialog .main", "Add")
	call[string](ann, "says", ".members .role", "Invited")
	ann.shot("invited")

	body := strings.NewReader(`{"user":"dora","password":"correct horse"}`)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.Nodes[0].URL()+"/v1/register", body)
	if err != nil {
		t.Fatal(err)
	}
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	call[string](ann, "says", ".system", "Someone signed up as dora")
	dora := program(t, c, "dora")
	defer func() { _ = dora.Close() }()
	if _, err := dora.Info(t.Context(), "tea"); err == nil {
		t.Error("who has registered the name is a member")
	}
}
