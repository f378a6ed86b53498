//go:build e2e

package nodetest

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestJoinTokenIsReplaced: the old one lets nobody in any more, and members stay.
func TestJoinTokenIsReplaced(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 2, Groups: 1})
	// The command arrives before the quorum has returned, as in a setup script.
	c.Nodes[0].Kill(t)
	var stdout, stderr string
	var code int
	var rotating sync.WaitGroup
	defer rotating.Wait()
	rotating.Go(func() {
		stdout, stderr, code = clustertest.Run(t, "cluster", "join-token", "rotate", "--addr", c.Nodes[1].URL(), "--auth-secret-file", c.SecretFile())
	})
	clustertest.Until(t, "an attempt has failed", func() error {
		if !strings.Contains(c.Nodes[1].Log(), "action=join-token") {
			return errors.New("not yet")
		}
		return nil
	})
	c.Nodes[0].Start(t)
	rotating.Wait()
	token := strings.TrimSpace(stdout)
	if code != 0 || len(token) != 32 || strings.Count(stdout, "\n") != 1 {
		t.Fatalf("rotate: code %d, %q, %s", code, stdout, stderr)
	}
	late := c.Add(t)
	late.Launch(t)
	if code := late.Wait(t); code != 1 || !strings.Contains(late.Log(), "bad_join_token") {
		t.Errorf("with the old token: code %d\n%s", code, late.Tail(5))
	}
	// As an editor may save it.
	if err := os.WriteFile(c.TokenFile(), []byte("\ufeff"+token+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	late.Start(t)
	member := c.Nodes[1]
	if code := member.Stop(t); code != 0 {
		t.Errorf("the member ended with %d", code)
	}
	member.Start(t)
	c.WaitHealthy(t)
	if !strings.Contains(member.Log(), "the join token is not used") {
		t.Errorf("nothing is said of the token that a member is given\n%s", member.Tail(20))
	}
	oneUseTokenAndAudit(t, c)
}

// oneUseTokenAndAudit runs the commands; package node tests what they bring about.
func oneUseTokenAndAudit(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	says := func(want string, args ...string) (match []string) {
		t.Helper()
		clustertest.Until(t, strings.Join(args, " "), func() error {
			stdout, stderr, _ := clustertest.Run(t, append(args, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())...)
			if match = regexp.MustCompile(want).FindStringSubmatch(stderr + stdout); match == nil {
				return fmt.Errorf("it says %s%s, want %s", stderr, stdout, want)
			}
			return nil
		})
		return match
	}
	id := says(`^join token (\w+) admits n9 and expires in 1m0s\n[0-9a-f]{32}\n$`, "cluster", "join-token", "create", "--node-id", "n9", "--ttl", "1m")[1]
	says("between 1m and 720h", "cluster", "join-token", "create", "--ttl", "5s")
	says(id+` +n9 `, "cluster", "join-token", "list")
	says("was revoked|no such join token", "cluster", "join-token", "revoke", id)
	says(`(?s) join node=n3 .*operator +127.0.0.1 +join-tokens/revoke id=`+id, "cluster", "audit", "--since", "1h")
	says("use mutual TLS with certificates issued by the cluster CA", "cluster", "certs")
}
