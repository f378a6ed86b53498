//go:build e2e

package nodetest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestDevPrintsLinks: each signs one person in, once, to a conversation that is there already.
func TestDevPrintsLinks(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Config{})
	n := c.AddWith(t, "dev")
	for range 2 {
		n.Start(t)
		links := regexp.MustCompile(`(\S+)/c/welcome#ticket=(\S+)`).FindAllStringSubmatch(n.Log(), -1)
		if len(links) < 2 {
			t.Fatalf("it says\n%s\nwant 2 links", n.Log())
		}
		for i, link := range links[len(links)-2:] {
			user := []string{"ann", "bob"}[i]
			if link[1] != n.URL() {
				t.Errorf("the link is for %s, want %s", link[1], n.URL())
			}
			nobody := &person{t: t}
			body := `{"ticket":"` + link[2] + `"}`
			grant := nobody.do("POST", n, "/v1/ticket", body, 200)
			if grant["user"] != user {
				t.Errorf("link %d signs %v in, want %s", i, grant["user"], user)
			}
			nobody.do("POST", n, "/v1/ticket", body, 401)
			p := &person{t, grant["token"].(string)}
			if me := p.do("GET", n, "/v1/me", "", 200); me["admin"] != (user == "ann") {
				t.Errorf("%s: %v", user, me)
			}
			if page := p.do("GET", n, "/v1/conversations/welcome/entries?after=0", "", 200); page["head"] != 8.0 {
				t.Errorf("%s reads %v, want the same 8 entries at each start", user, page)
			}
			if info := p.do("GET", n, "/v1/conversations/welcome", "", 200); info["member_count"] != 2.0 {
				t.Errorf("the guide is still there, and never reads: %v", info)
			}
		}
		n.Stop(t)
	}
}

// TestLinksOfOperators: to choose a password, to register and to a conversation, over any node.
func TestLinksOfOperators(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 4})
	at := func(n int) terminal { return terminal{t, t.TempDir(), c.Nodes[n]} }
	operator, ann, bob := at(0), at(1), at(2)
	brought := func(kind, link string) string {
		t.Helper()
		_, value, ok := strings.Cut(link, "/#"+kind+"=")
		if !ok {
			t.Fatalf("%s is no link with #%s=", link, kind)
		}
		return value
	}
	nobody := &person{t: t}
	choose := func(link, password string, n, want int) {
		t.Helper()
		nobody.do("POST", c.Nodes[n], "/v1/ticket", `{"ticket":"`+brought("reset", link)+`","new_password":"`+password+`"}`, want)
	}
	secret := []string{"--auth-secret-file", c.SecretFile()}

	link := operator.run("", append(secret, "user", "add", "ann", "--link")...)
	choose(link, "short", 1, 400) // and the link holds on
	ann.run(password, "login", link)
	choose(link, "another horse", 2, 401)
	ann.run(password, "login", "ann")
	other := ann.run("", "user", "reset", "ann", "--link")
	if got := ann.run("", "account", "whoami"); got != "ann" {
		t.Errorf("before the link is used: whoami = %q", got)
	}
	choose(other, "another horse", 0, 200)
	ann.run("another horse", "login", "ann")

	bob.run(password, "account", "register", "bob", "--invitation", ann.run("", "user", "invite"))
	ann.run("", "send", "tea", "Is there tea?", "--create")
	join := ann.run("", "conversation", "invite", "tea")
	if !strings.HasPrefix(brought("join", join), "tea/") {
		t.Errorf("invite printed %s", join)
	}
	bob.run("", "conversation", "accept", join)
	bob.run("", "send", "tea", "There is.")
	people(t, c, ann)
}
