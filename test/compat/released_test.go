//go:build e2e

package compat

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// eachRelease runs a test with the oldest and the newest release, and in make check-extended with the others too. A new
// release thus replaces its predecessor instead of making CI slower.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	all := releases(t)
	withReleases(t, []release{all[0], all[len(all)-1]}, test)
}

// newestRelease is like [eachRelease], but also leaves the oldest release to make check-extended.
func newestRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	all := releases(t)
	withReleases(t, all[len(all)-1:], test)
}

// extendedReleases is like [eachRelease], but leaves all releases to make check-extended. Use it if a test that CI runs would probably
// notice the same fault, or if the test concerns only releases between the oldest and the newest.
func extendedReleases(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	require.Extended(t)
	withReleases(t, nil, test)
}

// withReleases runs a test in parallel with the releases in inCI, or with all of them in make check-extended. Their sources and binaries
// are made once, and kept in the user's cache directory for all clones.
func withReleases(t *testing.T, inCI []release, test func(*testing.T, release)) {
	t.Helper()
	eachStoredRelease(t, func(t *testing.T, r release) {
		t.Helper()
		if !slices.Contains(inCI, r) {
			require.Extended(t)
		}
		r.prepare(t)
		test(t, r)
	})
}

// releaseAt builds the release that introduced a feature level, for a test of something that only this release does. It skips the test
// except in make check-extended, so that CI builds no more than two releases.
func releaseAt(t *testing.T, level fsm.Level) release {
	t.Helper()
	require.Extended(t)
	all := releases(t)
	old := all[slices.IndexFunc(all, func(r release) bool { return r.level == level })]
	old.prepare(t)
	return old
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
