//go:build e2e

package compat

import (
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/secrets"
)

// Second factors, API keys and webhook signatures work throughout a rolling upgrade, after a rollback and after finalizing. A backup then
// reveals none of the secrets, not even those that the release has stored.
func TestStoredSecretsSurviveUpgrade(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	s := secrets.Start(t, old.binary, 3, 1)
	exchange := func(binary string, nodes ...*clustertest.Node) {
		t.Helper()
		for _, n := range nodes {
			n.Stop(t)
			n.Binary = binary
			n.Start(t)
			s.WaitHealthy(t)
		}
	}
	first := s.Nodes[0]
	s.Enroll()
	exchange(now, first)
	s.WantSignIn(first)
	s.WantDeliveries("with two versions")

	exchange(now, s.Nodes[1:]...)
	s.Enroll()
	s.Enroll()
	s.WantSignIn(first)
	s.WantDeliveries("before finalizing")

	exchange(old.binary, first)
	s.WantSignIn(first) // with an app that this version has set up
	s.WantDeliveries("after a rollback")

	exchange(now, first)
	raise(t, s.Cluster)
	s.AwaitSealed()
	s.WantSignIn(first)
	s.WantDeliveries("after finalizing")
	s.WantBackupSealed()
}
