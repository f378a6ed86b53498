//go:build e2e

package vm

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/releaselist"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// release is a directory of files that `make dist` has built.
type release struct{ version, dir string }

// file returns the path of the release's file with the given ending, such as "amd64.deb".
func (r release) file(ending string) string {
	return filepath.Join(r.dir, "chatnode_"+r.version+"_"+ending)
}

// latestRelease returns the files of the latest release, from which the tests upgrade.
func latestRelease(t *testing.T) release {
	t.Helper()
	all := releaselist.All(t, root)
	latest := all[len(all)-1]
	if exec.Command("git", "-C", root, "cat-file", "-e", latest.Commit).Run() != nil {
		require.Missing(t, "the git history")
	}
	return dist(t, root, strings.TrimPrefix(latest.Version, "v"), cachePath(t, "dist-"+latest.Commit[:12]))
}

// workingTree returns the files of a development version. `make dist` builds only commits, so it runs in a clone to which all changes are committed.
func workingTree(t *testing.T) release {
	t.Helper()
	clone := t.TempDir()
	onHost(t, `unset "${!GIT_@}"
		git clone --quiet --shared --no-checkout . "$1"
		git --git-dir "$1/.git" --work-tree . add --all
		cd "$1"
		git -c user.name=test -c user.email=test@example.org commit --quiet --allow-empty --no-verify --no-gpg-sign --message test
		git reset --quiet --hard`, clone)
	return dist(t, clone, "", t.TempDir())
}

// dist builds a version for amd64 in out, unless it is already there.
func dist(t *testing.T, repository, version, out string) release {
	t.Helper()
	finished := filepath.Join(out, "*", "SHA256SUMS")
	if found, _ := filepath.Glob(finished); found == nil {
		repository, err := filepath.Abs(repository)
		check(t, err)
		onHost(t, `OUT=$3 "$1/scripts/dist.sh" "$2" amd64`, repository, version, out)
	}
	found, _ := filepath.Glob(finished)
	if len(found) != 1 {
		t.Fatalf("%s has %d versions, want 1", out, len(found))
	}
	dir := filepath.Dir(found[0])
	return release{version: filepath.Base(dir), dir: dir}
}

// cachePath returns a path in the cache that all clones share.
func cachePath(t *testing.T, name string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	check(t, err)
	return filepath.Join(cache, "chatnode", name)
}

// put copies files or directories of the host to a directory below the machine's workDir. Call it before boot.
func (v *vm) put(dir string, paths ...string) {
	v.t.Helper()
	onHost(v.t, `mkdir -p "$1" && cp -RL "${@:2}" "$1"`, append([]string{filepath.Join(v.files, dir)}, paths...)...)
}

// onHost runs a shell script with arguments in the root directory of the repository.
func onHost(t *testing.T, script string, args ...string) {
	t.Helper()
	p := &launch.Process{
		Name: script, Path: "bash", Args: append([]string{"-euo", "pipefail", "-c", "cd " + root + "\n" + script, "bash"}, args...),
		Log: filepath.Join(t.TempDir(), "log"),
	}
	check(t, p.Start())
	<-p.Done()
	if err := p.Err(); err != nil {
		t.Fatalf("%s %q: %v\n%s", script, args, err, p.Tail(30))
	}
}

// lookPath also finds the system's programs, which only root has on its PATH.
func lookPath(program string) (string, error) {
	if path, err := exec.LookPath(program); err == nil {
		return path, nil
	}
	return exec.LookPath("/usr/sbin/" + program)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	return string(text)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
