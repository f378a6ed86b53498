//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// provision creates a SCIM resource and returns its ID.
func provision(t *testing.T, n *clustertest.Node, path, body string) string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, n.URL()+"/scim/v2"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Close = true
	r.Header.Set("Authorization", "Bearer "+scimToken)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var created struct{ ID, Detail string }
	if err := json.NewDecoder(resp.Body).Decode(&created); err != nil || created.ID == "" {
		t.Fatalf("POST %s = %s %s, %v", path, resp.Status, created.Detail, err)
	}
	return created.ID
}

// inspect checks the accessibility of the page, and that it fits both a laptop and a phone.
func inspect(p *person, name string) {
	p.t.Helper()
	accessible(p)
	p.shot(name)
	p.resize(window{width: 390, height: 800, dark: true})
	p.shot(name + " on a phone")
	if !run[bool](p, `[document.documentElement, ...document.querySelectorAll(".wide, dialog")].every((e) => e.scrollWidth <= e.clientWidth)`) {
		p.t.Errorf("%s is too wide for a phone", name)
	}
	p.resize(laptop())
}

// confirm presses a button of the open dialog, and waits until the dialog has closed.
func confirm(p *person, button string) {
	p.t.Helper()
	call[bool](p, "press", "dialog .row button", button)
	call[bool](p, "gone", "dialog")
}

// TestAdministration uses the console's pages for users, channels and SCIM groups.
func TestAdministration(t *testing.T) {
	t.Parallel()
	c, secret := clustertest.New(t, clustertest.Config{Groups: 1}), filepath.Join(t.TempDir(), "scim")
	if err := os.WriteFile(secret, []byte(scimToken), 0o600); err != nil {
		t.Fatal(err)
	}
	n := c.Add(t)
	n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": "corp", "audience": ["chat"], "prefix": "corp:", "user_claim": "preferred_username",
		"scim_token_file": %q, "keys": [{"file": %[1]q, "algorithm": "HS256"}]}]`, secret))
	n.Start(t)
	c.WaitHealthy(t)
	add := func(id, name string) string {
		return provision(t, n, "/Users", fmt.Sprintf(`{"userName":%q,"displayName":%q,"emails":[{"value":"%[1]s@example.org"}]}`, id, name))
	}
	ann, bob := add("ann", "Ann Müller"), add("bob", "Bob <b>Berg</b>")
	add("8f2c1b9e-ada0-4c1e-9b7d-0a1b2c3d4e5f", "Ida Lindqvist")
	for i := range 50 {
		add(fmt.Sprintf("u%02d", i), fmt.Sprint("Person ", i))
	}
	provision(t, n, "/Groups", fmt.Sprintf(`{"displayName":"Engineering","members":[{"value":%q},{"value":%q}]}`, ann, bob))

	ops := open(chromium(t), t, n.URL()+"/console/people", laptop())
	signInWithToken(ops, c.AdminToken(t))
	t.Run("users", func(t *testing.T) { managesUsers(within(t, ops)) })
	t.Run("bots", func(t *testing.T) { managesBots(c, within(t, ops)) })
	t.Run("channels and SCIM groups", func(t *testing.T) { managesChannels(within(t, ops)) })
	t.Run("user groups", func(t *testing.T) { managesUserGroups(within(t, ops)) })
}

func managesUsers(ops *person) {
	call[string](ops, "says", "tbody", "Bob <b>Berg</b>")
	inspect(ops, "users")
	call[bool](ops, "press", ".pager button", "Next")
	call[string](ops, "says", "tbody", "Person 49")
	call[bool](ops, "fill", ".seek input", "muller")
	call[bool](ops, "gone", ".pager")
	call[bool](ops, "press", `[aria-label="Manage corp:ann"]`, "")
	call[string](ops, "says", "dialog", "ann@example.org")
	inspect(ops, "user")
	call[bool](ops, "press", ".steps button", "Change role…")
	call[bool](ops, "pick", "#role", "operator")
	call[bool](ops, "press", ".check", "Operate the cluster")
	inspect(ops, "role")
	confirm(ops, "Save")
	call[string](ops, "says", "tbody", "Operator (read, operate)")

	call[bool](ops, "fill", ".seek input", "u49@example")
	call[bool](ops, "press", `[aria-label="Manage corp:u49"]`, "")
	call[bool](ops, "press", ".steps button", "Delete…")
	call[bool](ops, "press", ".check", "Also delete")
	call[bool](ops, "fill", "#word", "corp:u49")
	inspect(ops, "delete")
	confirm(ops, "Delete account")
	call[bool](ops, "fill", ".seek input", "")
	call[bool](ops, "pick", ".lookup select", "deleted")
	call[string](ops, "says", "tbody", "Erasing messages")
	inspect(ops, "erasing")
}

func managesBots(c *clustertest.Cluster, ops *person) {
	call[bool](ops, "pick", ".lookup select", "bots")
	call[bool](ops, "gone", "tbody") // the previous filter's rows
	call[bool](ops, "press", "header button", "Create bot…")
	call[bool](ops, "fill", "#bot", "deploy-bot")
	call[bool](ops, "fill", "#key-name", "CI")
	inspect(ops, "bot")
	call[bool](ops, "press", "dialog button", "Create bot")
	if _, err := c.Get(c.Nodes[0].URL()+"/v1/me", call[string](ops, "filled", "dialog textarea")); err != nil {
		ops.t.Errorf("the API key does not work: %v", err)
	}
	confirm(ops, "Done")
	call[bool](ops, "press", `[aria-label="Manage deploy-bot"]`, "")
	call[bool](ops, "press", ".steps button", "API keys…")
	call[string](ops, "says", "dialog tbody", "read, send")
	call[bool](ops, "press", "dialog td button", "Revoke")
	call[bool](ops, "press", "dialog td button", "Confirm")
	call[string](ops, "says", "dialog", "This bot has no API keys.")
	confirm(ops, "Done")
}

func managesChannels(ops *person) {
	call[bool](ops, "press", "nav a", "Channels")
	call[bool](ops, "press", "header button", "Create channel…")
	call[bool](ops, "fill", "#title", "Platform team")
	call[bool](ops, "fill", "#member", "corp:u01")
	confirm(ops, "Create channel")
	call[string](ops, "says", "tbody", "Public channel")
	call[bool](ops, "press", "header button", "Create channel…")
	call[bool](ops, "fill", "#title", "Secret plans")
	call[bool](ops, "fill", "#member", "corp:u01")
	call[bool](ops, "press", ".check", "Public")
	confirm(ops, "Create channel")
	call[bool](ops, "press", ".seg button", "All")
	call[string](ops, "says", "tbody", "Private channel")
	inspect(ops, "channels")
	conv := call[string](ops, "says", "tbody .detail", "")

	call[bool](ops, "press", "nav a", "SCIM groups")
	call[bool](ops, "press", "td button", "Map…")
	call[bool](ops, "fill", "#channel", conv)
	confirm(ops, "Map")
	call[string](ops, "says", ".mappings", "Up to date")
	inspect(ops, "scim groups")

	call[bool](ops, "press", ".mappings a", conv)
	call[bool](ops, "press", `[aria-label="Remove corp:bob"]`, "")
	call[bool](ops, "press", "dialog button", "Remove")
	call[string](ops, "says", "dialog .note", "identity provider")
	confirm(ops, "Cancel")
	call[bool](ops, "press", `[aria-label="Remove corp:u01"]`, "")
	confirm(ops, "Remove")
	call[string](ops, "says", ".note", "no active owner")
	call[bool](ops, "press", `[aria-label="Change role of corp:ann"]`, "")
	call[bool](ops, "pick", "#role", "owner")
	confirm(ops, "Save")
	call[bool](ops, "gone", ".note")
	call[bool](ops, "press", ".lookup button", "Add member…")
	call[bool](ops, "fill", "#member", "lindq")
	call[bool](ops, "contains", "datalist", "Ida Lindqvist")
	call[bool](ops, "fill", "#member", "corp:u02")
	confirm(ops, "Add")
	call[string](ops, "says", "tbody", "Person 2")
	call[bool](ops, "press", "header button", "Make default…")
	confirm(ops, "Make default")
	call[string](ops, "says", "header", "Remove from defaults…")
	inspect(ops, "channel")
	for _, step := range []string{"Archive channel", "Restore channel"} {
		call[bool](ops, "press", "header button", step+"…")
		confirm(ops, step)
	}
	call[bool](ops, "press", "nav a", "Channels")
	call[string](ops, "says", "tbody", "Default channel")
}
