//go:build e2e

package imports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
	"github.com/chatnode/chatnode/wire/imports"
)

// people returns a Slack export of the given day. Each user is "ID USERNAME ADDRESS", followed by " left" if deactivated. U0 writes a message.
func people(t *testing.T, day int, users ...string) string {
	t.Helper()
	var list []string
	for _, u := range users {
		f := strings.Split(u, " ")
		list = append(list, fmt.Sprintf(`{"id":%q,"name":%q,"profile":{"email":%q},"deleted":%t}`, f[0], f[1], f[2], len(f) > 3))
	}
	return folder(t, map[string]string{
		"users.json":    "[" + strings.Join(list, ",") + "]",
		"channels.json": fmt.Sprintf(`[{"id":"C%d","name":"day%[1]d"}]`, day),
		fmt.Sprintf("day%d/2020-09-13.json", day): fmt.Sprintf(`[{"user":"U0","text":"hi","ts":"%d.000100"}]`, 1600000000+day*86400),
	})
}

func userMap(t *testing.T, lines string) string {
	t.Helper()
	return "--users=" + filepath.Join(folder(t, map[string]string{"users.csv": lines}), "users.csv")
}

// assigns imports an export, checks the accounts of its users, and returns the report. A disabled account ends with "!".
func (c cluster) assigns(t *testing.T, want string, args ...string) string {
	t.Helper()
	out := c.run(t, 0, append([]string{"import", "--json=true"}, args...)...)
	var report struct {
		Users []struct {
			Account, ID, Username string
			Disabled              bool
		}
	}
	must(t, json.NewDecoder(strings.NewReader(out)).Decode(&report))
	var got []string
	for _, u := range report.Users {
		if u.Disabled {
			u.Account += "!"
		}
		got = append(got, cmp.Or(u.ID, u.Username)+"="+u.Account)
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		t.Fatalf("the accounts are %s, want %s", got, want)
	}
	return out
}

func TestSlackUsersKeepTheirAccounts(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2}))
	c.run(t, 0, "user", "add", "carl", "--link", "--admin=false")
	first := people(t, 1, "U1 ann a@example.org", "U2 bob b@example.org", "U3 cy ", "U4 dee ")
	c.assigns(t, "U0=u0! U1=ann U2=bob U3=carl U4=dee", "slack", first, userMap(t, "cy,carl"))

	later := people(t, 2, "U5 dee nonsense", "U2 ann a@example.org", "U1 bob b@example.org", "U3 cyril ", "U4 dee a@example.org left", "U0 zoe ")
	contains(t, c.run(t, 1, "import", "slack", later, userMap(t, "U1,carl")), "nothing was imported", "b@example.org,ann")
	dry := c.run(t, 0, "import", "slack", later, "--dry-run")
	for _, summary := range []string{dry, c.run(t, 0, "import", "slack", later)} {
		contains(t, summary, "3  display names: updated", "2  email addresses: updated", "1  email addresses: not valid",
			"1  email addresses: another account", "now disabled (see dee)", "now enabled (see u0)")
	}
	c.assigns(t, "U0=u0 U1=ann U2=bob U3=carl U4=dee! U5=dee-2", "slack", later)
	contains(t, c.assigns(t, "U0=u0 U1=ann U2=bob U3=carl U4=dee!", "slack", first), "a newer export")
	contains(t, c.run(t, 0, "user", "links"), "ann,bob,b@example.org,", "bob,ann,a@example.org,", "u0,zoe,,", "wrote 4 ")

	c.run(t, 0, "user", "delete", "carl", "--yes", "--erase")
	c.run(t, 0, "user", "delete", "ann", "--yes")
	last := people(t, 3, "U1 back ", "U3 again ", "U6 ann ")
	c.assigns(t, "U0=u0 U6=ann-2", "slack", last)
	c.assigns(t, "U0=u0 U6=ann-2", "slack", last, userMap(t, "U3,carl\nU1,fresh"))
}

func TestMattermostUsersKeepTheirAccounts(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2}))
	export := func(users ...string) string {
		lines := `{"type":"version","version":1}` + "\n" + `{"type":"channel","channel":{"team":"acme","name":"plans","type":"O"}}` + "\n"
		for _, u := range users {
			name, box, _ := strings.Cut(u, " ")
			lines += fmt.Sprintf(`{"type":"user","user":{"username":%q,"email":"%s@example.org","teams":[{"name":"acme"}]}}`+"\n", name, box)
		}
		return folder(t, map[string]string{"import.jsonl": lines})
	}
	c.assigns(t, "ann=ann bob=bob cy=cy", "mattermost", export("ann a", "bob b", "cy c"))
	contains(t, c.run(t, 1, "import", "mattermost", export("bob a", "ann b", "cy c")), "a@example.org,ann", "a@example.org,bob")
	c.assigns(t, "anna=ann bob=bob cy=cy", "mattermost", export("anna a", "bob b", "cy c"))

	moved := export("anna a", "bob new", "cy c")
	contains(t, c.run(t, 1, "import", "mattermost", moved, "--rename-taken"), "nothing was imported", "new@example.org,bob")
	c.assigns(t, "anna=ann bob=bob cy=cy", "mattermost", moved, userMap(t, "new@example.org,bob"))
	c.assigns(t, "ann=ann-2 anna=ann bob=bob cy=cy", "mattermost", export("anna a", "bob new", "cy c", "ann b"))
	contains(t, c.run(t, 0, "user", "links"), "ann,anna,a@", "bob,bob,new@", "ann-2,ann,b@")

	c.run(t, 0, "user", "delete", "cy", "--yes", "--erase")
	c.assigns(t, "anna=ann", "mattermost", export("anna a", "cyril c"))
	c.assigns(t, "anna=ann", "mattermost", export("anna a", "cy other"))
}

func TestSSOUsersKeepTheirAccounts(t *testing.T) {
	t.Parallel()
	nodes := clustertest.New(t, clustertest.Config{Groups: 1})
	node := nodes.Add(t)
	key := filepath.Join(folder(t, map[string]string{"key": strings.Repeat("provider", 4)}), "key")
	node.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer":"a","prefix":"staff:","user_claim":"email",%s},{"issuer":"b","prefix":"ids:",%[1]s}]`,
		fmt.Sprintf(`"audience":["chat"],"keys":[{"file":%q,"algorithm":"HS256"}]`, key)))
	node.Start(t)
	nodes.WaitHealthy(t)
	c := connect(t, nodes)
	must(t, c.app.Do(t.Context(), backend.Request{Method: http.MethodPut, Path: "/v1/profile", User: "staff:B@x.org", Body: map[string]string{"name": "B"}}, nil))

	first := people(t, 1, "U0 ann A@x.org", "U1 bob b@x.org")
	contains(t, c.run(t, 1, "import", "slack", first, "--sso-prefix=ids:"), "user_claim: sub")
	contains(t, c.assigns(t, "U0=staff:a@x.org U1=staff:B@x.org", "slack", first, "--sso-prefix=staff:"), "in lowercase")
	c.run(t, 0, "user", "delete", "staff:B@x.org", "--yes")
	c.assigns(t, "U0=staff:a@x.org U2=staff:c@x.org", "slack", people(t, 2, "U0 ann a@x.org", "U1 bob new@x.org", "U2 cy c@x.org"))
	contains(t, c.run(t, 1, "import", "slack", people(t, 3, "U0 ann z@x.org", "U3 al a@x.org"), "--sso-prefix=staff:"), "has the history of z@x.org")
	contains(t, c.run(t, 0, "user", "links"), "wrote 0 ")
}

func TestPasswordLinksByEmail(t *testing.T) {
	t.Parallel()
	smtp := mailpit.Start(t)
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2, Args: smtp.Flags("https://chat.example.org")}))
	c.run(t, 0, "import", "slack", people(t, 1, "U0 ann a@example.org", "U1 bob b@example.org", "U2 cy c@example.net", "U3 dee ", "U4 eve e@example.org left"))
	claim := func(text string, want chat.Code) {
		t.Helper()
		body := map[string]string{"ticket": regexp.MustCompile(`cn[tp]_[\w-]+`).FindString(text), "new_password": "correct horse battery"}
		if err := c.app.Do(t.Context(), backend.Request{Method: http.MethodPost, Path: "/v1/ticket", Body: body}, nil); chat.CodeOf(err) != want {
			t.Fatalf("claiming an account: %v, want %q", err, want)
		}
	}
	claim(c.run(t, 0, "user", "links", "bob"), chat.OK)
	c.post(t, "/v1/login", map[string]string{"user": "B@example.org", "password": "correct horse battery"})
	contains(t, c.run(t, 1, "user", "links", "bob"), "not an imported account that is enabled and unused")

	contains(t, c.run(t, 1, "user", "links", "--email", "-o", filepath.Join(t.TempDir(), "links.csv")),
		"wrote 3 ", "emailed 1 ", "cy got no email", "dee got no email", "2 of the accounts")
	replaced := smtp.Next(t, "a@example.org").Text
	contains(t, replaced, "Your username is ann", "https://chat.example.org/#reset=")
	contains(t, c.run(t, 1, "user", "links", "--email", "--from", "dee"), "emailed 0 ", "1 of the accounts")
	smtp.Fail(t, "Authentication", 535)
	contains(t, c.run(t, 1, "user", "links", "ann", "--email"), "535")
	smtp.Recover(t)
	c.run(t, 0, "user", "links", "ann", "--email", "--locale", "de")
	current := smtp.Next(t, "a@example.org").Text
	contains(t, current, "Benutzername")
	claim(replaced, chat.Unauthenticated)
	claim(current, chat.OK)
	claim(current, chat.Unauthenticated)

	byApp := people(t, 2, "U3 dee d@example.org")
	stdout, stderr, _ := clustertest.Run(t, "import", "slack", byApp, "--addr", c.Nodes[0].URL(), "--token", c.RoleToken(t, auth.RoleApp))
	contains(t, stdout+stderr, "until their users verify them")
	contains(t, c.run(t, 1, "user", "links", "dee", "--email"), "no verified email address")
	if n := len(smtp.Mail(t)); n != 2 {
		t.Errorf("%d emails were sent, want 2", n)
	}
}

func TestLinksOfSeveralPagesOfAccounts(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 4}))
	users := make([]string, 1100)
	for i := range users {
		users[i] = fmt.Sprintf("U%d user%[1]d %[1]d@example.org", i)
	}
	c.run(t, 0, "import", "slack", people(t, 1, users...))
	contains(t, c.run(t, 0, "user", "links", "-o", os.DevNull), "wrote 1100 ")
	first, err := c.app.ImportedAccounts(t.Context(), "")
	must(t, err)
	rest, err := c.app.ImportedAccounts(t.Context(), first.Next)
	contains(t, fmt.Sprint(len(first.Users)+len(rest.Users), rest.Next == "", err), "1100 true <nil>")
	link, err := c.app.RenewPasswordLink(t.Context(), imports.LinkRequest{User: "user1"})
	must(t, err)
	c.post(t, "/v1/ticket", map[string]string{"ticket": link.Ticket})
}

func TestPasswordLinksOutlastThrottling(t *testing.T) {
	t.Parallel()
	limits := emailtest.AmazonSES
	limits.PerWindow = 2
	smtp := emailtest.Start(t, emailtest.Options{Limits: limits})
	flags := []string{"--email-smtp-url", smtp.Config().SMTPURL, "--email-from", "chat@example.org", "--email-public-url", "http://localhost"}
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 1, Args: flags}))
	c.run(t, 0, "import", "slack", people(t, 1, "U0 ann a@example.org", "U1 bob b@example.org", "U2 cy c@example.org", "U3 dee d@example.org"))
	contains(t, c.run(t, 0, "user", "links", "--email"), "emailed 4 ")
	if n := len(smtp.Mail()); n != 4 {
		t.Errorf("%d emails were sent, want 4", n)
	}
}
