//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const alertmanagerConfig = `
route: {receiver: chat, group_by: [alertname], group_wait: 0s, group_interval: 2s}
receivers:
  - name: chat
    slack_configs:
      - api_url: %s
        channel: "#ops"
        username: production
        send_resolved: true
        text: "{{ .CommonAnnotations.summary }} <https://runbook.example/disk?a=1&amp;b=2|Runbook>"
        fields: [{title: Severity, value: "{{ .CommonLabels.severity }}"}]
`

// startAlertmanager runs an Alertmanager that posts to the webhook. It returns a function that starts or resolves an alert.
func startAlertmanager(t *testing.T, binary, webhook string) (alert func(name string, firing bool)) {
	t.Helper()
	dir, addr := t.TempDir(), clustertest.Addr(t)
	config := filepath.Join(dir, "alertmanager.yml")
	if err := os.WriteFile(config, fmt.Appendf(nil, alertmanagerConfig, webhook), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), binary, "--config.file="+config, "--storage.path="+dir, "--web.listen-address="+addr,
		"--cluster.listen-address=", "--web.external-url=https://alerts.example", "--web.route-prefix=/")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed when the test's context ends
	return func(name string, firing bool) {
		now := time.Now()
		ends := map[bool]time.Time{true: now.Add(time.Hour), false: now}[firing]
		body := fmt.Sprintf(`[{"labels":{"alertname":%q,"instance":"db_1","severity":"page"},"annotations":{"summary":"*db_1* needs attention :fire:"},
			"startsAt":%q,"endsAt":%q}]`, name, now.Add(-time.Minute).Format(time.RFC3339), ends.Format(time.RFC3339Nano))
		wait.Until(t, "Alertmanager accepts the alert", func() error {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+addr+"/api/v2/alerts", strings.NewReader(body))
			if err != nil {
				return err
			}
			req.Header.Set("Content-Type", "application/json")
			req.Close = true
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			if resp.StatusCode != http.StatusOK {
				return fmt.Errorf("status %d", resp.StatusCode)
			}
			return nil
		})
	}
}

// beforeSendFlags starts a before-send endpoint that rejects phone numbers.
func beforeSendFlags(t *testing.T) []string {
	t.Helper()
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m struct{ Text string }
		_ = json.NewDecoder(r.Body).Decode(&m)
		fmt.Fprintf(w, `{"allow":%t,"reason":"No phone numbers, please."}`, !strings.Contains(m.Text, "555-"))
	}))
	t.Cleanup(app.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(webhooksig.NewSecret()), 0o600); err != nil {
		t.Fatal(err)
	}
	return []string{"--before-send-url", app.URL, "--before-send-secret-file", secret}
}

// TestWebhooks creates an incoming webhook in the web client, and has a real Alertmanager post to it while the leader is killed.
func TestWebhooks(t *testing.T) {
	t.Parallel()
	browser, alertmanager := chromium(t), require.Program(t, "prometheus-alertmanager")
	flags := append(beforeSendFlags(t), "--auth-registration", "open")
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: flags})
	front := c.AddFrontend(t)
	front.Start(t, flags...)
	dark := window{width: 390, height: 740, dark: true}
	ann, cas := open(browser, t, front.URL()+"/", laptop()), program(t, c, "cas")
	call[bool](ann, "register", "ann")
	_, err := cas.Create(t.Context(), client.Conversation{Conv: "ops", Title: "Operations", Members: []chat.Change{{User: "ann", Role: chat.Admin}}})
	_ = cas.Close()
	if err != nil {
		t.Fatal(err)
	}

	ann.visit(front.URL() + "/c/ops/info")
	call[bool](ann, "press", ".rowb", "Incoming webhooks")
	call[bool](ann, "fill", "#webhook-name", "Alertmanager")
	call[bool](ann, "press", "dialog .btn.main", "Create webhook")
	url := call[string](ann, "filled", "#webhook-url")
	call[string](ann, "says", ".webhooks li", "Managed by ann")
	accessible(ann)
	ann.shot("webhook dialog")
	ann.resize(dark)
	ann.shot("webhook dialog on a phone")
	ann.resize(laptop())
	ann.visit(front.URL() + "/c/ops")

	alert := startAlertmanager(t, alertmanager, url)
	alert("DiskFull", true)
	call[string](ann, "says", ".msg a", "[FIRING:1] DiskFull")
	alert("HighLoad", true)
	c.Leader(t, 1).Kill(t)
	alert("DiskFull", false)
	call[string](ann, "says", ".msg a", "[FIRING:1] HighLoad")
	call[string](ann, "says", ".msg a", "[RESOLVED] DiskFull")
	call[string](ann, "says", ".msg .name", "Alertmanager Bot production")
	call[string](ann, "says", ".msg strong", "db_1")

	call[bool](ann, "write", "Call me at 555-0100")
	call[string](ann, "says", ".why", "No phone numbers, please.")
	accessible(ann)
	ann.shot("alerts")
	ann.resize(dark)
	ann.shot("alerts on a phone")

	ann.visit(front.URL() + "/c/ops/info")
	call[bool](ann, "press", ".rowb", "Incoming webhooks")
	call[bool](ann, "press", ".webhooks button", "Revoke")
	call[bool](ann, "press", "dialog .btn.stop", "Revoke")
	call[bool](ann, "gone", ".webhooks")
}

// TestWebhookTakeover has an admin take over the webhook of a colleague who has left, and then stop it with a password change.
func TestWebhookTakeover(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	cas := program(t, c, "cas")
	defer func() { _ = cas.Close() }()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(cas.Create(t.Context(), client.Conversation{Conv: "ops", Title: "Operations", Members: []chat.Change{{User: "ann", Role: chat.Owner}}}))
	must(cas.CreateIncomingWebhook(t.Context(), "ops", "Alerts"))
	must(cas.ChangeMembers(t.Context(), "ops", chat.Change{User: "cas"}))

	ann.visit(n.URL() + "/c/ops/info")
	call[string](ann, "says", ".system", "stopped because its creator lost access")
	call[string](ann, "says", ".msg", "no longer delivers messages")
	call[bool](ann, "press", ".rowb", "Incoming webhooks")
	call[string](ann, "says", ".webhooks li", "Stopped working")
	inspect(ann, "a stopped webhook")
	call[bool](ann, "press", ".webhooks button", "Take over")
	call[bool](ann, "press", "dialog .btn.main", "Take over")
	call[string](ann, "says", ".webhooks li", "Managed by ann")
	call[string](ann, "says", ".system", "You took over the webhook")

	ann.visit(n.URL() + "/")
	call[bool](ann, "press", ".meb", "")
	call[bool](ann, "press", `a[href$="/password"]`, "")
	call[string](ann, "says", ".records", "Alerts")
	call[bool](ann, "fill", "#old", "correct horse")
	call[bool](ann, "fill", "#new", "battery staple")
	call[bool](ann, "press", "#stop-webhooks", "")
	inspect(ann, "webhooks in the password form")
	call[bool](ann, "press", ".page .btn.main", "")
	call[string](ann, "says", ".page", "incoming webhooks no longer work")
	ann.visit(n.URL() + "/c/ops")
	ann.once("the second notice", `driver.visibleText(document.querySelector(".talk")).split("stopped because").length === 3`)
	ann.shot("notices about a webhook")
}
