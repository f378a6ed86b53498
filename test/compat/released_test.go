//go:build e2e

package compat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// eachRelease runs a test with all releases that CI builds, and in make check-extended with the others too. The sample is fixed, so
// that a new release replaces its predecessor instead of making CI slower.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	sample{fsm.Level1, fsm.Level2, fsm.Level3, fsm.Level4}.eachRelease(t, test)
}

// sample selects older releases by their feature levels, for a slow test that does much the same with each release.
type sample []fsm.Level

// skipOthers leaves the test to make check-extended, unless r is the newest release or is in s.
func (s sample) skipOthers(t *testing.T, r release) {
	t.Helper()
	if all := releases(t); r.version != all[len(all)-1].version && !slices.Contains(s, r.level) {
		require.Extended(t)
	}
}

// eachRelease runs a test in parallel with the releases that [sample.skipOthers] leaves. Their sources and binaries are made once, and
// kept in the user's cache directory for all clones.
func (s sample) eachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	eachStoredRelease(t, func(t *testing.T, r release) {
		t.Helper()
		s.skipOthers(t, r)
		r.prepare(t)
		test(t, r)
	})
}

// prepare sets r.tree and r.binary, and builds the release if it is not in the cache.
func (r *release) prepare(t *testing.T) {
	t.Helper()
	cache, err := os.UserCacheDir()
	noError(t, err)
	r.tree = filepath.Join(cache, "chatnode", "release-"+r.version+"-"+r.commit[:12])
	r.binary = r.build(t, "chatnode", "build", "./cmd/chatnode")
}

var building sync.Mutex

// build gives the path of a program that `go verb args` makes in the release's tree, unless it is there already.
func (r release) build(t *testing.T, name, verb string, args ...string) string {
	t.Helper()
	binary := filepath.Join(r.tree, "bin", name)
	if _, err := os.Stat(binary); err == nil {
		return binary // without waiting for the builds of other tests
	}
	building.Lock()
	defer building.Unlock()
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	if _, err := os.Stat(r.tree); errors.Is(err, fs.ErrNotExist) {
		if err := run("", "git", "cat-file", "-e", r.commit+"^{commit}"); err != nil {
			require.Missing(t, fmt.Sprintf("the git history with release %s (run \"git fetch --unshallow\")", r.version))
		}
		if err := exportSource(r); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("builds %s, once", binary)
	own := fmt.Sprintf("%s.%d", binary, os.Getpid()) // whole or not at all, whoever else builds it
	goScript, err := filepath.Abs("../../scripts/go.sh")
	noError(t, err)
	if err := run(r.tree, goScript, append([]string{verb, "-o", own}, args...)...); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(own, binary); err != nil {
		t.Fatal(err)
	}
	return binary
}

// exportSource extracts the source of a release from git into r.tree.
func exportSource(r release) error {
	if err := os.MkdirAll(filepath.Dir(r.tree), 0o755); err != nil {
		return err
	}
	own, err := os.MkdirTemp(filepath.Dir(r.tree), "export-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(own)
	tree, archive := filepath.Join(own, "tree"), filepath.Join(own, "tar")
	if err := os.Mkdir(tree, 0o755); err != nil {
		return err
	}
	if err := run("../..", "git", "archive", "-o", archive, "--format=tar", r.commit); err != nil { // from below, git archives a part
		return err
	}
	if err := run(tree, "tar", "-xf", archive); err != nil {
		return err
	}
	if err := os.Rename(tree, r.tree); err != nil {
		if _, there := os.Stat(r.tree); there != nil { // else another process was faster
			return err
		}
	}
	return nil
}

// run runs a tool in a directory.
func run(dir, name string, args ...string) error {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, args[0], err, out)
	}
	return nil
}
