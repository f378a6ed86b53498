//go:build e2e

package alerts

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestAlerts evaluates every expression on a cluster under load, and then loses one node after the other. A second,
// neglected cluster in the same Prometheus shows that alerts keep clusters apart.
func TestAlerts(t *testing.T) {
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: needs Prometheus and a minute; make alerts-test runs it")
	}
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{"--push-allow", "127.0.0.1"}})
	front := c.AddFrontend(t)
	front.Start(t)
	neglected := clustertest.New(t, clustertest.Config{Groups: 1})
	lone := neglected.Add(t)
	lone.Start(t)
	lone.Stop(t)
	lone.Start(t, append(endingCertificate(t), "--storage-reserve-bytes", "1000000000000000")...)
	p := startPrometheus(t, map[string][]*clustertest.Node{"chat": slices.Concat(c.Nodes, c.Frontends), "neglected": {lone}})
	talk(t, front.URL(), c.Token(t, "ann"))
	operate := func(args ...string) {
		t.Helper()
		if _, stderr, code := clustertest.Run(t, append(args, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())...); code != 0 {
			t.Fatal(stderr)
		}
	}
	gone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusGone) }))
	defer gone.Close()
	operate("cluster", "changes", "enable")
	operate("cluster", "webhook", "set", "archive", gone.URL)

	p.firing("neglected", "BackupOld", "CertificateEnds n1", "DiskFull n1", "DiskFillsUp n1", "TooFewNodes")
	for _, expr := range slices.Concat(rules(t, p), panels(t)) {
		p.answers(expr)
	}
	p.firing("chat", "BackupOld", "WebhookStopped")
	operate("cluster", "webhook", "delete", "archive")
	operate("backup", t.TempDir())
	p.firing("chat")

	c.Nodes[2].Kill(t)
	p.firing("chat", "NodeDown n3", "ReplicasMissing")
	c.Nodes[1].Kill(t)
	p.firing("chat", "NodeDown n2", "NodeDown n3", "GroupWithoutLeader", "NotReady n1", "RequestsFail f1", "RequestsSlow f1")
	c.Nodes[0].Kill(t)
	p.firing("chat", "FrontendCutOff f1", "NotReady f1")
	front.Kill(t)
	p.firing("chat", "ClusterSilent")

	all := slices.Concat(c.Nodes, c.Frontends)
	for _, n := range all {
		n.Launch(t)
	}
	p.firing("chat")
}

// rules gives the expressions of the alerts, but for the one that is about the absence of series.
func rules(t *testing.T, p *prometheus) (all []string) {
	t.Helper()
	var data struct {
		Groups []struct {
			Rules []struct{ Name, Query string }
		}
	}
	if err := p.get("rules", &data); err != nil || len(data.Groups) == 0 {
		t.Fatalf("no rules: %v", err)
	}
	for _, r := range data.Groups[0].Rules {
		if r.Name != "ChatnodeClusterSilent" {
			all = append(all, r.Query)
		}
	}
	t.Logf("%d rules", len(all))
	return all
}

// panels gives the expressions of the board, with its variables filled in.
func panels(t *testing.T) (all []string) {
	t.Helper()
	var board struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	b, err := os.ReadFile("../../../deploy/grafana/chatnode.json")
	if err != nil || json.Unmarshal(b, &board) != nil || len(board.Panels) == 0 {
		t.Fatalf("no board: %v", err)
	}
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			job := "chat"
			if strings.Contains(target.Expr, "certificate") {
				job = "neglected" // which surely has one
			}
			all = append(all, strings.NewReplacer("$job", job, "$instance", ".*", "$__rate_interval", "30s").Replace(target.Expr))
		}
	}
	t.Logf("%d queries of the board", len(all))
	return all
}

// talk writes to a conversation until the test ends, whatever the answers are.
func talk(t *testing.T, base, token string) {
	t.Helper()
	post := func(ctx context.Context, path, body string) {
		r, _ := http.NewRequestWithContext(ctx, http.MethodPost, base+"/v1/conversations"+path, strings.NewReader(body))
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "Idempotency-Key": {client.NewID().String()}}
		if res, err := http.DefaultClient.Do(r); err == nil {
			res.Body.Close()
		}
	}
	post(t.Context(), "", `{"conv":"room","kind":"group"}`)
	var wg sync.WaitGroup
	wg.Go(func() {
		for range mono.Ticks(t.Context(), 200*time.Millisecond) {
			wg.Go(func() { post(t.Context(), "/room/messages", `{"text":"hello"}`) })
		}
	})
	t.Cleanup(wg.Wait)
}

// endingCertificate gives the flags of a client port whose certificate ends in a week.
func endingCertificate(t *testing.T) (flags []string) {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	c := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(0, 0, 7), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, err := x509.CreateCertificate(rand.Reader, c, c, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := x509.MarshalPKCS8PrivateKey(private)
	for name, block := range map[string]*pem.Block{"cert": {Type: "CERTIFICATE", Bytes: cert}, "key": {Type: "PRIVATE KEY", Bytes: key}} {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
		flags = append(flags, "--tls-client-"+name, file)
	}
	return flags
}
