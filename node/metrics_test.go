package node

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

func stopLater(t *testing.T, n *Node) {
	t.Helper()
	t.Cleanup(func() {
		if err := n.Stop(t.Context()); err != nil && t.Context().Err() == nil {
			t.Error(err)
		}
	})
}

// TestMetricsOfAlertsExist: the rules and the board name only what a node exports. make alerts-test evaluates them.
func TestMetricsOfAlertsExist(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	ca := newAuthority(t)
	ca.issue("client", here())
	c.TLS.ClientCert, c.TLS.ClientKey = ca.path("client.pem"), ca.path("client.key")
	n := start(t, c)
	stopLater(t, n)
	families, err := n.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var have []string
	for _, f := range families {
		have = append(have, f.GetName(), f.GetName()+"_bucket")
	}
	for _, file := range []string{"../deploy/prometheus/rules.yaml", "../deploy/grafana/chatnode.json"} {
		b, err := os.ReadFile(file)
		names := regexp.MustCompile(`\bchatnode_[a-z_]+`).FindAllString(string(b), -1)
		if err != nil || len(names) == 0 {
			t.Fatalf("%s names no metric: %v", file, err)
		}
		for _, name := range names {
			// These series exist only for a cluster webhook that the node delivers. test/e2e/changes checks them.
			ofWebhook := name == "chatnode_webhook_lag_seconds" || name == "chatnode_webhook_stopped_lanes"
			if !slices.Contains(have, name) && !ofWebhook && name != "chatnode_link_relayed" { // TestBrokenLinkIsBypassed checks that one
				t.Errorf("%s names %s, which no node exports", file, name)
			}
		}
	}
}

func TestRequestsAreCounted(t *testing.T) {
	t.Parallel()
	n, ann := served(t)
	v := visit(t, n, "bob")
	v.create("talk", `"kind":"group"`)
	v.ask(`"send","id":"` + client.NewID().String() + `","conv":"talk","text":"hello"`)
	v.ask(`"ping"`)
	v.ask(`"history","conv":"talk"`)
	v.http("GET", "/conversations/talk/entries?after=0&wait=1s", "") // a long poll, whose time is not measured
	ann.do("GET", "/v1/conversations/talk", "")                      // she is no member
	for _, want := range []string{
		`chatnode_requests_total{transport="ws"} 4`,
		`chatnode_request_seconds_count{kind="write",transport="ws"} 2`,
		`chatnode_request_seconds_count{kind="read",transport="ws"} 1`,
		`chatnode_request_seconds_count{kind="read",transport="http"} 1`,
		`chatnode_request_errors_total{code="not_found",fault="client",transport="http"} 1`,
		`chatnode_request_errors_total{code="unavailable",fault="service",transport="ws"} 0`,
		`chatnode_member_up{member="n1"} 1`,
		`chatnode_group_has_leader{group="1"} 1`,
	} {
		wait.True(t, want, func() bool { // a request may be counted after its answer
			_, metrics := ann.do("GET", "/metrics", "")
			return strings.Contains(metrics, want+"\n")
		})
	}
}
