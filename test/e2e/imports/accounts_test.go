//go:build e2e

package imports

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire/imports"
)

const skipFiles = "--skip-missing-files"

// workspace returns a Slack export with one private channel. Its message has an attachment at fileURL.
func workspace(t *testing.T, channel, fileURL string, users ...string) string {
	t.Helper()
	var list, ids []string
	for _, u := range users {
		ids = append(ids, `"U`+u+`"`)
		list = append(list, fmt.Sprintf(`{"id":"U%s","name":"%[1]s","profile":{"real_name":"Real %[1]s","email":"%[1]s@example.org"}}`, u))
	}
	return folder(t, map[string]string{
		"users.json":    "[" + strings.Join(list, ",") + "]",
		"channels.json": "[]",
		"groups.json":   fmt.Sprintf(`[{"id":"G%s","name":"%[1]s","members":[%s]}]`, channel, strings.Join(ids, ",")),
		channel + "/2020-09-13.json": fmt.Sprintf(`[{"user":%s,"text":"salaries","ts":"1600000000.000100","files":[{"id":"F1","name":"a.txt","url_private":%q}]}]`,
			ids[0], fileURL),
	})
}

func (c cluster) post(t *testing.T, path string, body map[string]string) (answer struct{ Ticket, Token string }) {
	t.Helper()
	must(t, c.app.Do(t.Context(), backend.Request{Method: http.MethodPost, Path: path, Body: body}, &answer))
	return answer
}

// reads checks that a token can read the message of a workspace.
func (c cluster) reads(t *testing.T, token, channel string) string {
	t.Helper()
	page, err := c.Get(c.Nodes[0].URL()+"/v1/conversations/"+channel+"/messages", token)
	must(t, err)
	contains(t, string(page), "salaries")
	return string(page)
}

func TestAccountsAndAttachments(t *testing.T) {
	t.Parallel()
	idp, nodes := ssotest.Start(t), clustertest.New(t, clustertest.Config{Groups: 2})
	node := nodes.Add(t)
	node.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(
		`[{"issuer":%q,"prefix":"staff:","name":"Staff","user_claim":"email","client_id":%q,"client_secret_file":%q}]`,
		idp.URL, ssotest.ClientID, filepath.Join(folder(t, map[string]string{"secret": ssotest.ClientSecret}), "secret")))
	node.Start(t)
	nodes.WaitHealthy(t)
	c := connect(t, nodes)
	var downloads atomic.Int32
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		downloads.Add(1)
		fmt.Fprint(w, "the content")
	}))
	defer files.Close()

	t.Run("a namesake gets nothing", func(t *testing.T) {
		c.run(t, 0, "user", "add", "ann", "--link")
		export := workspace(t, "board", files.URL, "ann", "abe")
		contains(t, c.run(t, 1, "import", "slack", export, "--rename-taken"), "nothing was imported", "lacks 1 of its attachments", "--download-files")
		contains(t, c.run(t, 1, "import", "slack", export, skipFiles), "nothing was imported", "ann@example.org,ann")
		if users := c.run(t, 0, "user", "list"); strings.Contains(users, "abe") {
			t.Errorf("an account was created:\n%s", users)
		}
		contains(t, c.run(t, 0, "import", "slack", export, "--rename-taken", skipFiles), "--download-files is not set", "2 of the accounts have no password yet")
		contains(t, c.run(t, 1, "import", "slack", export, "--rename-taken", "--download-files"), "0  attachments\n", "private network addresses", skipFiles)
		contains(t, c.get(t, "ann", "/v1/conversations/board/messages"), "not_found")
		c.reads(t, c.Token(t, "ann-2"), "board")
		contains(t, c.run(t, 1, "user", "add", "abe", "--link"), "user reset")

		users := filepath.Join(folder(t, map[string]string{"users.csv": "anna@example.org,ann\r\n"}), "users.csv")
		capital := filepath.Join(folder(t, map[string]string{"users.csv": "anna,Ann"}), "users.csv")
		contains(t, c.run(t, 0, "import", "slack", workspace(t, "mapped", files.URL, "anna"), "--users", capital, "--dry-run", "--exact-ids"), "not valid usernames")
		contains(t, c.run(t, 1, "import", "slack", workspace(t, "mapped", files.URL, "anna"), "--users", capital, skipFiles), "anna@example.org,ann\n")
		c.run(t, 0, "import", "slack", workspace(t, "mapped", files.URL, "anna"), "--users", users, skipFiles)
		c.reads(t, c.Token(t, "ann"), "mapped")
		if downloads.Load() != 0 {
			t.Error("a file was downloaded without --download-files")
		}
	})
	t.Run("password link and attachment", func(t *testing.T) {
		links := filepath.Join(t.TempDir(), "links.csv")
		args := []string{"import", "slack", workspace(t, "linked", files.URL, "bob"), "--links", links, "--download-files", "--download-allow", "127.0.0.1"}
		contains(t, c.run(t, 0, args...), "1  attachments\n", "the links work only on this machine")
		text, err := os.ReadFile(links)
		must(t, err)
		rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		must(t, err)
		_, ticket, _ := strings.Cut(rows[1][3], "=")
		const password = "correct horse battery"
		c.post(t, "/v1/ticket", map[string]string{"ticket": ticket, "new_password": password})
		token := c.post(t, "/v1/login", map[string]string{"user": "bob", "password": password}).Token
		file := regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f-]{21}`).FindString(c.reads(t, token, "linked"))
		content, err := c.Get(node.URL()+"/v1/files/linked/"+file, token)
		must(t, err)
		contains(t, string(content), "the content")
		contains(t, c.get(t, "bob", "/v1/profile"), "Real bob")
		contains(t, c.run(t, 0, args...), "1  attachments\n", "wrote 0 password links")
		contains(t, c.run(t, 0, "import", "slack", args[2], skipFiles), "1  attachments\n")
	})
	t.Run("single sign-on", func(t *testing.T) {
		contains(t, c.run(t, 1, "import", "slack", people(t, 1, "Ucy cy cy@example.org"), "--sso-prefix", "Staff:", "--dry-run"), "(configured: staff:)")
		c.run(t, 0, "import", "slack", workspace(t, "staff", files.URL, "cy"), "--sso-prefix", "staff:", skipFiles)
		const begin = "/v1/sign-in/staff"
		idp.Allow(node.URL() + begin + "/callback")
		idp.Set("cy", ssotest.Claims{"email": "Cy@example.org", "email_verified": true})
		b := ssotest.NewBrowser(t, nil)
		end := b.Follow(b.LogIn(b.Follow(node.URL()+begin+"?port=4711&challenge="+url.QueryEscape(oidc.Challenge("mine"))), "cy").String())
		ticket := c.post(t, begin+"/ticket", map[string]string{"code": end.Query().Get("code"), "verifier": "mine"}).Ticket
		c.reads(t, c.post(t, "/v1/ticket", map[string]string{"ticket": ticket}).Token, "staff")
	})
	t.Run("a damaged export writes nothing", func(t *testing.T) {
		export := workspace(t, "damaged", files.URL, "dee")
		must(t, os.WriteFile(filepath.Join(export, "damaged", "2020-09-14.json"), []byte(`[{"user":"Udee","te`), 0o600))
		contains(t, c.run(t, 1, "import", "slack", export), "damaged/2020-09-14.json")
		if users := c.run(t, 0, "user", "list"); strings.Contains(users, "dee") {
			t.Errorf("an account was created:\n%s", users)
		}
	})
	t.Run("server-side client", func(t *testing.T) {
		accounts, err := c.app.ImportAccounts(t.Context(), imports.AccountsRequest{Users: []imports.Account{{User: "eve", Origin: "7"}, {User: "ann", Origin: "8"}}})
		contains(t, fmt.Sprint(accounts, err), "[{eve imported true ", "{ann taken false <nil> <nil> {   }  false false}] <nil>")
		state, err := c.app.Import(t.Context(), "custom", imports.Batch{Source: "irc", Last: true, Entries: []imports.Entry{
			{Type: imports.Create, TimeMS: 1, Sender: "eve", Kind: "group", Members: []imports.Member{{User: "eve", Role: "owner"}}},
			{Type: imports.Message, TimeMS: 2, Sender: "eve", Text: "salaries"},
		}})
		contains(t, fmt.Sprint(state, err), "{true irc 2 true} <nil>")
		c.reads(t, c.Token(t, "eve"), "custom")
		err = c.app.Do(t.Context(), backend.Request{Method: http.MethodPost, Path: imports.BatchPath("other"), Body: imports.Batch{}, User: "eve"}, nil)
		contains(t, string(chat.CodeOf(err)), "forbidden")
	})
	c.check(t)
}
