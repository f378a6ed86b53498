//go:build e2e

package compat

import (
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestOldProgramsOverMoves: the commands of a release write and follow while their conversation moves to a new group.
func TestOldProgramsOverMoves(t *testing.T) {
	t.Parallel()
	require.Extended(t)
	old := previousRelease(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Replicas: 1})
	n := c.Nodes[0]
	talk := startTalk(t, c, old, "tea")
	talk.goesOn(t)
	command(t, n, "groups", "isolate", "tea", "--wait", "--addr", n.URL(), "--token", c.AdminToken(t))
	talk.goesOn(t)
	talk.end(t)
}
