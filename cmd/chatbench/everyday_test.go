//go:build e2e

package main

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/everyday"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// checkEveryday runs the workload briefly, and requires that the clients have done all their work.
func checkEveryday(t *testing.T, withReceipts bool, args ...string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	a := &app{stdout: &stdout, stderr: &stderr}
	code := a.run(t.Context(), slices.Concat(strings.Fields("everyday --users 20 --rates 40 --limit 1m --warmup 0 --duration 3s --seed 1"), args))
	if strings.Contains(stderr.String(), everyday.ErrNoEjabberd.Error()) {
		require.Missing(t, "ejabberd")
	}
	results, err := bench.ReadResults(&stdout)
	if code != exitOK || err != nil || len(results) != 1 {
		t.Fatalf("exit code %d with %d results, %v:\n%s", code, len(results), err, &stderr)
	}
	res := results[0]
	v := res.Values
	if v["fits"] != 1 || res.Latency["delivery"].Count <= res.Count || res.Resources.NodeCPUSeconds == 0 {
		t.Errorf("the result is %+v", res)
	}
	if v["marks_per_message"] == 0 || v["page_entries_per_message"] < 1 || (v["receipts_per_message"] > 0) != withReceipts {
		t.Errorf("the clients have done %v", v)
	}
}

func TestEverydayWithChatnode(t *testing.T) {
	cluster := []string{"--spawn", "1", "--replicas", "1", "--groups", "2", "--binary", clustertest.Binary(t)}
	t.Run("list", func(t *testing.T) {
		t.Parallel()
		checkEveryday(t, false, cluster...)
	})
	t.Run("subscriptions", func(t *testing.T) {
		t.Parallel()
		checkEveryday(t, true, append(slices.Clone(cluster), "--subscribe")...)
	})
}

func TestEverydayWithEjabberd(t *testing.T) {
	require.Extended(t)
	checkEveryday(t, true, "--ejabberd", "--spawn", "3")
}
