//go:build e2e

package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// operator reads what chatbench prints, and reacts to a cue.
type operator struct {
	screen strings.Builder
	cue    string
	react  func()
}

func (o *operator) Write(line []byte) (int, error) {
	if o.react != nil && strings.Contains(string(line), o.cue) {
		o.react()
	}
	return o.screen.Write(line)
}

// measure runs the shortest possible measurement, and checks its exit code and that it prints the wanted texts.
func (o *operator) measure(ctx context.Context, t *testing.T, args []string, wantCode int, want ...string) {
	t.Helper()
	a := &app{stdout: o, stderr: o}
	code := a.run(ctx, slices.Concat([]string{"measure", "--duration", "200ms", "--repetitions", "1"}, args))
	if code != wantCode {
		t.Fatalf("exit code %d, want %d:\n%s", code, wantCode, &o.screen)
	}
	for _, text := range want {
		if !strings.Contains(o.screen.String(), text) {
			t.Errorf("the output lacks %q:\n%s", text, &o.screen)
		}
	}
}

func expectInFile(t *testing.T, path string, want ...string) (content string) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range want {
		if !strings.Contains(string(b), text) {
			t.Errorf("%s lacks %q", filepath.Base(path), text)
		}
	}
	return string(b)
}

func TestMeasureTemporaryCluster(t *testing.T) {
	t.Parallel()
	page := filepath.Join(t.TempDir(), "report.html")
	args := []string{"--binary", clustertest.Binary(t), "--groups", "2", "--rate", "50", "--fault", "kill", "--out", page}
	new(operator).measure(t.Context(), t, args, exitOK, "Step 2 of 2", "Half of the messages", "When a leading node was killed")
	expectInFile(t, page, "A temporary cluster of 3 nodes and 2 Raft groups", "--fault kill", "Timeline: crash")
}

// An operator measures a cluster that chatbench does not own. The steps share the cluster, and each starts in the state that the last one left.
func TestMeasureExistingCluster(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	cluster, err := target.Spawn(ctx, target.Config{Binary: clustertest.Binary(t), Nodes: 3, Groups: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	page, wrongSecret := filepath.Join(dir, "report.html"), filepath.Join(dir, "wrong")
	if err := os.WriteFile(wrongSecret, []byte(strings.Repeat("x", 40)), 0o600); err != nil {
		t.Fatal(err)
	}
	with := func(args ...string) []string {
		return append([]string{"--target", strings.Join(cluster.URLs(), ","), "--out", page}, args...)
	}
	secret := "--secret-file=" + filepath.Join(cluster.Dir, "secret")
	userToken, _ := cluster.Tokens("bench")(ctx)

	new(operator).measure(ctx, t, with("--secret-file", wrongSecret), exitFailure, "rejected the auth secret")
	new(operator).measure(ctx, t, with("--token", "wrong"), exitFailure, "rejected --token")
	new(operator).measure(ctx, t, with("--token", userToken, "--fault", "transfer"), exitFailure, "an administrator's token")

	// By default there is no fault, so a user's token is enough. The report must not reveal it.
	new(operator).measure(ctx, t, with("--token", userToken), exitOK, "Step 1 of 1", "50 conversations were deleted")
	complete := expectInFile(t, page, "Failover was not measured", "An existing cluster", "--token TOKEN")

	// Ctrl-C in the second step keeps the first result and the earlier report, and still cleans up.
	interrupted, interrupt := context.WithCancel(ctx)
	defer interrupt()
	impatient := &operator{cue: "100/s: warming up", react: interrupt}
	impatient.measure(interrupted, t, with(secret, "--rate", "200,100"), exitFailure, "100 conversations were deleted")
	expectInFile(t, filepath.Join(dir, "report-2.html"), "interrupted, and did not measure latency at 100 messages", "Half of the messages")
	if expectInFile(t, page) != complete {
		t.Error("the interrupted run has replaced the complete report")
	}
	c, err := client.Dial(ctx, cluster.URLs(), client.StaticToken(userToken), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	prefixes := regexp.MustCompile(`\bb[0-9a-f]{8}\b`).FindAllString(impatient.screen.String(), -1)
	for _, prefix := range prefixes {
		if _, err := c.History(ctx, client.Query{Conv: chat.ConvID(prefix + "-49"), Limit: 1}); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("reading a conversation of %s gives %v, want not_found", prefix, err)
		}
	}
	if len(prefixes) != 2 {
		t.Errorf("the output names the ID prefixes %q, want two", prefixes)
	}

	// The operator asks for faults, and kills the first address when told to.
	obedient := &operator{cue: "Stop, kill or disconnect one node", react: func() { _ = cluster.Nodes[0].Kill() }}
	obedient.measure(ctx, t, with(secret, "--fault", "transfer,manual", "--baseline", page), exitOK,
		"When leadership was handed over", "n1 is down", "When the operator took a node down", "90 conversations were deleted")
	expectInFile(t, page, "Comparison with the baseline")

	// That node is still down, so another fault could cost the quorum.
	survivors := []string{"--target", strings.Join(cluster.URLs()[1:], ","), "--out", page, secret, "--fault", "manual"}
	new(operator).measure(ctx, t, survivors, exitFailure, "so a fault could cause an outage")
}
