//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// workDir runs programs in a directory, without the user's git configuration.
type workDir struct {
	t    *testing.T
	path string
}

func (d workDir) try(program string, args ...string) (output string, err error) {
	cmd := exec.CommandContext(d.t.Context(), program, args...)
	cmd.Dir = d.path
	// A git hook sets variables that point to its own repository, and an outer make passes on its arguments.
	cmd.Env = slices.DeleteFunc(os.Environ(), regexp.MustCompile(`^(GIT_|MAKE|VERSION=|ARCHS=|OUT=)`).MatchString)
	cmd.Env = append(cmd.Env, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (d workDir) run(program string, args ...string) string {
	d.t.Helper()
	out, err := d.try(program, args...)
	if err != nil {
		d.t.Fatalf("%s %v: %v\n%s", program, args, err, out)
	}
	return out
}

func (d workDir) git(args ...string) string {
	d.t.Helper()
	return d.run("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.org"}, args...)...)
}

func (d workDir) write(name, content string) {
	d.t.Helper()
	path := filepath.Join(d.path, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		d.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		d.t.Fatal(err)
	}
}

// commitFiles commits the current content of files of this repository, and returns the commit.
func (d workDir) commitFiles(names ...string) string {
	d.t.Helper()
	for _, name := range names {
		d.write(name, repositoryFile(d.t, name))
	}
	d.git("add", ".")
	d.git("commit", "--quiet", "--message", "test")
	return d.git("rev-parse", "HEAD")
}

// refuses checks that make fails with an error that contains want.
func (d workDir) refuses(want string, args ...string) {
	d.t.Helper()
	if out, err := d.try("make", args...); err == nil || !strings.Contains(out, want) {
		d.t.Errorf("make %v: %v, want an error with %q:\n%s", args, err, want, out)
	}
}

// scratchRepository has the release scripts and two releases, followed by a further commit. The binary of 1.0.0 cannot be labeled.
func scratchRepository(t *testing.T) (d workDir, first, second string) {
	t.Helper()
	for _, program := range []string{"git", "make", "bash"} {
		require.Program(t, program)
	}
	d = workDir{t, t.TempDir()}
	d.git("init", "--quiet")
	first = d.commitFiles("Makefile", "scripts/mk/dist.mk", "scripts/dist.sh", "scripts/release.sh", "client/ts/package.json")
	second = d.commitFiles("cmd/chatnode/internal/cli/build.go")
	d.write(releasedList, fmt.Sprintf("# versions\nv1.0.0 %s 1\nv1.1.0 %s 2\n", first, second))
	d.commitFiles()
	return d, first, second
}

func TestVersionSelectsTheRecordedCommit(t *testing.T) {
	d, _, second := scratchRepository(t)
	d.git("tag", "v1.1.0") // neither a wrong tag nor the checked-out commit matters
	for _, version := range []string{"1.1.0", "v1.1.0"} {
		if got := d.run("scripts/release.sh", "resolve", version); got != "1.1.0 "+second {
			t.Errorf("%s resolves to %q, want commit %s", version, got, second)
		}
	}
	head := d.git("rev-parse", "HEAD")
	want := regexp.MustCompile(`^` + regexp.QuoteMeta(cli.DevelopmentVersion) + `\.\d{14}\.g` + head[:12] + ` ` + head + `$`)
	if got := d.run("scripts/release.sh", "resolve"); !want.MatchString(got) {
		t.Errorf("no version resolves to %q, want %s", got, want)
	}
}

func TestDistRefusesWhatItCannotLabel(t *testing.T) {
	d, first, _ := scratchRepository(t)
	for _, version := range []string{"1.2.0", "1.1", "1.1.0-rc.1", "1.*", "HEAD"} {
		d.refuses("is not a release. "+releasedList+" records: 1.0.0 1.1.0.", "dist", "VERSION="+version)
	}
	d.refuses("git checkout "+first, "dist", "VERSION=1.0.0")
	d.refuses("unsupported architecture", "dist", "VERSION=1.1.0", "ARCHS=mips")

	shallow := workDir{t, t.TempDir()}
	shallow.git("clone", "--quiet", "--depth=1", "file://"+d.path, ".")
	shallow.refuses("git fetch --unshallow", "dist", "VERSION=1.1.0")
	shallow.refuses("git fetch --unshallow", "tags")

	d.write(releasedList, "v1.1.0 HEAD 2\n")
	d.refuses("full commit hash", "dist", "VERSION=1.1.0")
	d.refuses("uncommitted changes", "dist")

	d.git("checkout-index", "--all", "--prefix=archive/") // the enclosing repository must not be mistaken for its own
	workDir{t, filepath.Join(d.path, "archive")}.refuses("no git history", "dist", "VERSION=1.1.0")
}

func TestTagsAreCreatedButNeverMoved(t *testing.T) {
	d, first, second := scratchRepository(t)
	tags := func() string { return d.git("for-each-ref", "--format=%(refname:short) %(objectname)", "refs/tags") }
	unchanged := func(before string) {
		t.Helper()
		if after := tags(); after != before {
			t.Errorf("the tags changed from\n%s\nto\n%s", before, after)
		}
	}
	d.git("tag", "v1.1.0", first)
	before := tags()
	d.refuses("git tag -d v1.1.0", "tags")
	unchanged(before)

	d.git("tag", "-d", "v1.1.0")
	d.run("make", "tags")
	if got, want := tags(), fmt.Sprintf("v1.0.0 %s\nv1.1.0 %s", first, second); got != want {
		t.Errorf("the tags are\n%s\nwant\n%s", got, want)
	}

	d.git("tag", "--force", "--message", "annotated", "v1.0.0", first)
	before = tags()
	d.run("make", "tags")
	unchanged(before)
}

func TestReleaseNeedsItsTag(t *testing.T) {
	d, first, second := scratchRepository(t)
	d.refuses("specify the tag", "release", "TAG=")
	d.refuses("does not record v1.2.0", "release", "TAG=v1.2.0")
	d.refuses("make tags", "release", "TAG=v1.1.0")
	d.git("tag", "v1.1.0", first)
	d.refuses("git tag -d v1.1.0", "release", "TAG=v1.1.0")
	d.git("tag", "--force", "v1.1.0", second)
	d.refuses("unsupported architecture", "release", "TAG=v1.1.0", "ARCHS=mips") // the build has begun
}

// TestPackagesOfTheLatestRelease compiles the server and all its dependencies with the release flags, which takes minutes.
func TestPackagesOfTheLatestRelease(t *testing.T) {
	require.Long(t)
	require.Extended(t)
	for _, program := range []string{"git", "dpkg-deb", "umoci", "skopeo"} {
		require.Program(t, program)
	}
	releases := recordedReleases(t)
	latest, out := releases[len(releases)-1], t.TempDir()
	clone := workDir{t, repository}
	if _, err := clone.try("git", "cat-file", "-e", latest.commit); err != nil {
		require.Missing(t, "the git history")
	}
	clone.run("make", "dist", "VERSION="+latest.version, "ARCHS="+runtime.GOARCH, "OUT="+out)

	d, prefix := workDir{t, filepath.Join(out, latest.version)}, "chatnode_"+latest.version+"_"
	d.run("sha256sum", "--check", "SHA256SUMS")
	d.run("dpkg-deb", "--extract", prefix+runtime.GOARCH+".deb", "root")
	want := fmt.Sprintf("chatnode v%s (commit %.12s,", latest.version, latest.commit)
	if got := d.run("root/usr/bin/chatnode", "version"); !strings.HasPrefix(got, want) {
		t.Errorf("the binary prints %q, want %q", got, want)
	}
	if got := d.run("go", "version", "-m", "root/usr/bin/chatnode"); !strings.Contains(got, "CGO_ENABLED=0") || strings.Contains(got, "-tags") {
		t.Errorf("the binary was not built in the configuration of scripts/go.sh:\n%s", got)
	}
	if d.run("cat", "root/usr/share/doc/chatnode/README.md") != clone.git("show", latest.commit+":README.md") {
		t.Error("the package has the README of another commit")
	}
	if sdk := parsePackage(t, d.run("tar", "-xOf", prefix+"sdk.tgz", "package/package.json")); sdk.Version != latest.version {
		t.Errorf("the SDK has the version %s, want %s", sdk.Version, latest.version)
	}
}
