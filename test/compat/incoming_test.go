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

	"github.com/google/uuid"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// TestReleasedWebhookSurvivesRoutineEvents has a release create incoming webhooks, and upgrades it.
func TestReleasedWebhookSurvivesRoutineEvents(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level5 {
			return
		}
		provider, secretFile := ssotest.Start(t), filepath.Join(t.TempDir(), "secret")
		noError(t, os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600))
		c, n := single(t, "segment", old.binary)
		n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer":%q,"prefix":"staff:","name":"Staff","client_id":%q,"client_secret_file":%q,"check_every":"1s"}]`,
			provider.URL, ssotest.ClientID, secretFile))
		n.Start(t)
		c.WaitHealthy(t)
		type reply struct {
			Token, Path string
			Invitations []struct{}
			ok          bool
		}
		call := func(token, method, path, body string) (got reply) {
			r, err := http.NewRequestWithContext(t.Context(), method, n.URL()+path, strings.NewReader(body))
			noError(t, err)
			r.Header.Set("Idempotency-Key", uuid.NewString())
			if token != "" {
				r.Header.Set("Authorization", "Bearer "+token)
			}
			r.Close = true // the node restarts
			res, err := http.DefaultClient.Do(r)
			noError(t, err)
			defer res.Body.Close()
			json.NewDecoder(res.Body).Decode(&got) // a webhook's response is not JSON
			got.ok = res.StatusCode < http.StatusMultipleChoices
			return got
		}
		must := func(token, method, path, body string) reply {
			got := call(token, method, path, body)
			if !got.ok {
				t.Fatalf("%s %s %s failed", method, path, body)
			}
			return got
		}
		const ann, links = `{"user":"ann","password":"correct horse"`, "/v1/conversations/ops/invitations"
		must(c.AdminToken(t), "POST", "/v1/admin/users", ann+"}")
		laptop, phone := must("", "POST", "/v1/login", ann+`,"device":"laptop"}`).Token, must("", "POST", "/v1/login", ann+"}").Token
		provider.Set("sam", ssotest.Claims{})
		provider.Allow(n.URL() + "/v1/sign-in/staff/callback")
		b := ssotest.NewBrowser(t, nil)
		ticket := strings.TrimPrefix(b.Follow(b.LogIn(b.Follow(n.URL()+"/v1/sign-in/staff"), "sam").String()).Fragment, "ticket=")
		sam := must("", "POST", "/v1/ticket", fmt.Sprintf(`{"ticket":%q}`, ticket)).Token
		must(laptop, "POST", "/v1/conversations", `{"conv":"ops","kind":"channel","members":[{"user":"staff:sam","role":"admin"}]}`)
		var hooks []string
		for _, token := range []string{laptop, phone, sam} {
			hooks = append(hooks, must(token, "POST", "/v1/conversations/ops/incoming", `{"name":"Alerts"}`).Path)
		}
		n.Stop(t)
		n.Binary = now
		n.Start(t)
		c.WaitHealthy(t)
		raise(t, c)

		// revoking waits for the job that revokes the invite links of a session, and formerly its webhooks.
		revoking := func(token, method, path, body string) func() {
			return func() {
				must(token, "POST", links, "{}")
				must(phone, method, path, body)
				wait.True(t, "the revocation", func() bool { return len(must(phone, "GET", links, "").Invitations) == 0 })
			}
		}
		for i, event := range []func(){
			func() {
				provider.RefuseRefresh("sam", true)
				wait.True(t, "the end of the SSO session", func() bool { return !call(sam, "GET", "/v1/me", "").ok })
			},
			revoking(laptop, "DELETE", "/v1/sessions/laptop", ""),
			revoking(phone, "POST", "/v1/password", `{"password":"correct horse","new_password":"another horse"}`),
			func() { must(phone, "POST", "/v1/logout", "") },
		} {
			event()
			for _, hook := range hooks {
				must("", "POST", hook, fmt.Sprintf(`{"text":"after event %d"}`, i))
			}
		}
	})
}
