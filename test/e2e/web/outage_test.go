//go:build e2e

package web

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func signInToConsole(p *person, password string) {
	p.t.Helper()
	call[bool](p, "fill", "#user", "ann")
	call[bool](p, "fill", "#password", password)
	call[bool](p, "press", ".btn.main", "Open the console")
}

// TestConsoleInAnOutage: the node of an open console dies, then a second of three, and both come back.
func TestConsoleInAnOutage(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	first, second, last := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	ops := open(chromium(t), t, first.URL()+"/console/overview", laptop())
	run[any](ops, `fetch("/v1/admin/users", { method: "POST", headers: { Authorization: "Bearer `+c.AdminToken(t)+`" },
		body: JSON.stringify({ user: "ann", password: "correct horse", admin: true }) }).then((r) => r.ok || Promise.reject(r.status))`)
	signInToConsole(ops, "correct horse")
	call[string](ops, "says", ".figs", "No replica is far behind")

	first.Kill(t)
	call[string](ops, "says", ".verdict", "Degraded but available")
	if todo := call[string](ops, "wholeText", ".todo", "Start n1. If it is permanently lost, add another node"); strings.Contains(todo, "Remove…") {
		t.Errorf("the console offers to remove a node whose replicas have nowhere to go: %s", todo)
	}
	call[string](ops, "says", ".figs", "2 replicas missing on n1")
	accessible(ops)
	call[string](ops, "says", ".todo", "n1 has ") // since when, from the events
	ops.shot("console one dead")
	call[bool](ops, "press", ".todo a", "Open n1")
	call[string](ops, "says", ".card", "If the node can be restarted")
	accessible(ops)
	ops.shot("console dead node")
	call[bool](ops, "press", ".card button", "Remove…")
	call[string](ops, "says", "dialog", "No other node can take its replicas")
	call[bool](ops, "press", "dialog button", "Cancel")
	call[bool](ops, "press", "nav a", "Overview")

	second.Kill(t)
	call[string](ops, "says", ".todo", "Start n1 or n2")
	// The access token comes to its end, and cannot be renewed.
	run[any](ops, `sessionStorage["console/session"] = JSON.stringify({ ...JSON.parse(sessionStorage["console/session"]), expires_ms: 1 })`)
	woken := open(chromium(t), t, last.URL()+"/console", phone())
	signInToConsole(woken, "wrong horse")
	call[string](woken, "says", ".error", "Incorrect username or password.")
	signInToConsole(woken, "correct horse")
	for _, p := range []*person{ops, woken} {
		call[string](p, "says", ".note", "View only")
		call[string](p, "says", ".verdict", "Writes are unavailable")
	}
	woken.shot("console without majority")
	opened := run[[]string](woken, `Promise.all(["GET admin/series", "GET admin/events", "GET admin/users", "GET admin/backup/1", "POST admin/drain", "GET feed"]
		.map(async (route) => {
			const [method, path] = route.split(" ");
			const { status } = await fetch("/v1/" + path, { method, headers: { Authorization: "Bearer " + sessionStorage["chatnode console token"] } });
			return status === 401 ? [] : path;
		})).then((all) => all.flat())`)
	if len(opened) != 1 || opened[0] != "admin/series" {
		t.Errorf("a pass opens %q, want only admin/series of these", opened)
	}

	// A node that starts alone cannot know what became of the account while it was away.
	last.Stop(t)
	first.Launch(t)
	clustertest.Until(t, "n1 answers", func() error { _, err := c.Report(t, first); return err })
	late := woken.tab(first.URL() + "/console")
	signInToConsole(late, "correct horse")
	call[string](late, "says", ".error", "Use a token.")

	second.Start(t)
	last.Start(t)
	call[string](ops, "says", ".verdict", "Every Raft group has all its replicas.")
	call[bool](ops, "gone", ".note")
	call[bool](woken, "press", ".note button", "Sign in")
	signInToConsole(woken, "correct horse")
	call[bool](woken, "press", "nav button", "Menu")
	call[bool](woken, "press", "nav a", "Users")
	call[string](woken, "says", "tbody", "ann")
}
