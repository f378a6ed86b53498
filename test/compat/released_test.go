//go:build e2e

package compat

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

//go:embed released.txt
var releasedText string

// release is a version that is out, with its source and the binary built from it.
type release struct {
	version string
	commit  string
	level   fsm.Level // the newest that it knows
	tree    string
	binary  string
}

// releases reads released.txt.
func releases(t *testing.T) []release {
	t.Helper()
	var all []release
	for line := range strings.Lines(releasedText) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var r release
		if _, err := fmt.Sscanln(line, &r.version, &r.commit, &r.level); err != nil {
			t.Fatalf("released.txt: %q is not a version, a commit and a level: %v", line, err)
		}
		all = append(all, r)
	}
	return all
}

// eachRelease runs a test with all releases side by side. Their sources and binaries are made
// once, and kept in the user's cache directory for all clones.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range releases(t) {
		t.Run(r.version, func(t *testing.T) {
			t.Parallel()
			r.tree = filepath.Join(cache, "chatnode", "released-"+r.version+"-"+r.commit[:12])
			r.binary = r.build(t, "chatnode", "build", "./cmd/chatnode")
			test(t, r)
		})
	}
}

var building sync.Mutex

// build gives the path of a program that `go verb args` makes in the release's tree, unless it is there already.
func (r release) build(t *testing.T, name, verb string, args ...string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	binary := filepath.Join(r.tree, "bin", name)
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	if _, err := os.Stat(r.tree); errors.Is(err, fs.ErrNotExist) {
		if err := export(r); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("builds %s, once", binary)
	own := fmt.Sprintf("%s.%d", binary, os.Getpid()) // whole or not at all, whoever else builds it
	if err := run(r.tree, "go", append([]string{verb, "-o", own}, args...)...); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(own, binary); err != nil {
		t.Fatal(err)
	}
	return binary
}

// export writes the source of a release to its place.
func export(r release) error {
	if err := run("", "git", "cat-file", "-e", r.commit+"^{commit}"); err != nil {
		return fmt.Errorf("this clone lacks commit %s, from which %s is built: fetch the whole history (git fetch --unshallow): %w", r.commit, r.version, err)
	}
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
