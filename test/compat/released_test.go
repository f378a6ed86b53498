//go:build e2e

package compat

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// previousRelease builds the only release that can run beside the current code. Its source and binary are made once, and kept in the
// user's cache directory for all clones.
func previousRelease(t *testing.T) release {
	t.Helper()
	old := releaseAt(t, fsm.LevelServed)
	old.prepare(t)
	return old
}

// releaseAt returns the release that introduced a feature level, without building it.
func releaseAt(t *testing.T, level fsm.Level) release {
	t.Helper()
	all := releases(t)
	return all[slices.IndexFunc(all, func(r release) bool { return r.level == level })]
}

// prepare sets r.tree and r.binary, and builds the release if it is not in the cache.
func (r *release) prepare(t *testing.T) {
	t.Helper()
	r.tree = r.source().Tree(t)
	r.binary = r.source().Build(t, "chatnode", "build", "./cmd/chatnode")
}

func (r release) source() clustertest.Release {
	return clustertest.Release{Version: r.version, Commit: r.commit, Repository: "../.."}
}
