//go:build e2e

package compat

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const annSignsIn = `{"user":"ann","password":"correct horse"`

// sessionReply has the fields of the responses to [mustAs].
type sessionReply struct {
	Token, Path           string
	Invitations, Sessions []struct{}
}

// mustAs sends a request with a given token, or with none, and requires a success.
func mustAs(t *testing.T, n *clustertest.Node, token, method, path, body string) (got sessionReply) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, n.URL()+path, strings.NewReader(body))
	noError(t, err)
	r.Header.Set("Idempotency-Key", uuid.NewV4().String())
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	r.Close = true // the node restarts
	res, err := http.DefaultClient.Do(r)
	noError(t, err)
	defer res.Body.Close()
	json.NewDecoder(res.Body).Decode(&got) // a webhook's response is not JSON
	if res.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s %s %s failed with %s", method, path, body, res.Status)
	}
	return got
}

// startWithProvider starts a node with an identity provider that knows no session yet.
func startWithProvider(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) *ssotest.Provider {
	t.Helper()
	provider, secretFile := ssotest.Start(t), filepath.Join(t.TempDir(), "secret")
	noError(t, os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600))
	n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer":%q,"prefix":"staff:","name":"Staff","client_id":%q,"client_secret_file":%q,"check_every":"1s"}]`,
		provider.URL, ssotest.ClientID, secretFile))
	n.Start(t)
	c.WaitHealthy(t)
	return provider
}

// recordWebhooks creates incoming webhooks with two password sessions and an SSO session, and writes their paths to the file `hooks`.
func recordWebhooks(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, dir string) {
	t.Helper()
	provider := startWithProvider(t, c, n)
	mustAs(t, n, c.AdminToken(t), "POST", "/v1/admin/users", annSignsIn+"}")
	laptop := mustAs(t, n, "", "POST", "/v1/login", annSignsIn+`,"device":"laptop"}`).Token
	phone := mustAs(t, n, "", "POST", "/v1/login", annSignsIn+"}").Token
	provider.Set("sam", ssotest.Claims{})
	provider.Allow(n.URL() + "/v1/sign-in/staff/callback")
	b := ssotest.NewBrowser(t, nil)
	ticket := strings.TrimPrefix(b.Follow(b.LogIn(b.Follow(n.URL()+"/v1/sign-in/staff"), "sam").String()).Fragment, "ticket=")
	sam := mustAs(t, n, "", "POST", "/v1/ticket", fmt.Sprintf(`{"ticket":%q}`, ticket)).Token
	mustAs(t, n, laptop, "POST", convPath, `{"conv":"ops","kind":"channel","members":[{"user":"staff:sam","role":"admin"}]}`)
	var hooks string
	for _, token := range []string{laptop, phone, sam} {
		hooks += mustAs(t, n, token, "POST", convPath+"/ops/incoming", `{"name":"Alerts"}`).Path + "\n"
	}
	noError(t, os.WriteFile(filepath.Join(dir, "hooks"), []byte(hooks), 0o600))
}

// TestStoredWebhookSurvivesRoutineEvents ends the sessions that created incoming webhooks, in the releases that still tied the two together.
func TestStoredWebhookSurvivesRoutineEvents(t *testing.T) {
	t.Parallel()
	for _, level := range []fsm.Level{fsm.Level5, fsm.Level6} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			t.Parallel()
			c, n, dir := upgradedNode(t, level, "webhooks", func(c *clustertest.Cluster, n *clustertest.Node, dir string) { recordWebhooks(t, c, n, dir) })
			hooks, err := os.ReadFile(filepath.Join(dir, "hooks"))
			noError(t, err)
			n.Stop(t)
			startWithProvider(t, c, n)
			signIn := func(device string) string {
				return mustAs(t, n, "", "POST", "/v1/login", fmt.Sprintf(`%s,"device":%q}`, annSignsIn, device)).Token
			}
			laptop, desk := signIn("laptop"), signIn("desk")

			// revoking waits for the job that revokes the invite links of a session, and formerly its webhooks.
			const links = convPath + "/ops/invitations"
			revoking := func(token, method, path, body string) func() {
				return func() {
					mustAs(t, n, token, "POST", links, "{}")
					mustAs(t, n, desk, method, path, body)
					wait.True(t, "the revocation", func() bool { return len(mustAs(t, n, desk, "GET", links, "").Invitations) == 0 })
				}
			}
			for i, event := range []func(){
				func() {
					wait.True(t, "the end of the SSO session", func() bool {
						return len(mustAs(t, n, c.AdminToken(t), "GET", "/v1/admin/users/sessions?user=staff:sam", "").Sessions) == 0
					})
				},
				revoking(laptop, "DELETE", "/v1/sessions/laptop", ""),
				revoking(desk, "POST", "/v1/password", `{"password":"correct horse","new_password":"another horse"}`),
				func() { mustAs(t, n, desk, "POST", "/v1/logout", "") },
			} {
				event()
				for hook := range strings.FieldsSeq(string(hooks)) {
					mustAs(t, n, "", "POST", hook, fmt.Sprintf(`{"text":"after event %d"}`, i))
				}
			}
		})
	}
}
