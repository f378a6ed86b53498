//go:build e2e

package sdks

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// dartBuild is a copy of the Dart SDK outside the checkout. Its directory contains:
//
//	clone     a git repository with only client/dart, as it is in the working tree
//	archive   an application that has installed an archive of the package
//	home      Dart's settings and package cache
type dartBuild struct{ dir string }

// dartOnce holds the builds that the tests share. The first test creates them, because it knows the directory.
var dartOnce struct {
	sync.Once
	install, adapter func() error
}

func installedDart(t *testing.T) dartBuild {
	t.Helper()
	require.Program(t, "dart")
	require.Program(t, "git")
	b := dartBuild{workDir(t, "dart")}
	dartOnce.Do(func() {
		dartOnce.install, dartOnce.adapter = sync.OnceValue(b.install), sync.OnceValue(b.compileAdapter)
	})
	if err := dartOnce.install(); err != nil {
		t.Fatal(err)
	}
	return b
}

// shell runs a script in a subdirectory. Dart sends no analytics, and neither it nor git reads the user's settings.
func (b dartBuild) shell(subdirectory, script string, env ...string) (string, error) {
	home := filepath.Join(b.dir, "home")
	env = append(env, "HOME="+home, "XDG_CONFIG_HOME="+home, "PUB_CACHE="+filepath.Join(home, "pub"), "CI=true")
	return run(filepath.Join(b.dir, subdirectory), env, "sh", "-ec", script)
}

func (b dartBuild) install() error {
	sources := os.DirFS(filepath.Join(repoRoot, "client/dart"))
	if err := os.CopyFS(filepath.Join(b.dir, "clone/client/dart"), sources); err != nil {
		return err
	}
	archive, err := dartGuideBlock("sh")
	if err != nil {
		return err
	}
	commit := "git init -q; git add .; git -c user.name=test -c user.email=test@localhost commit -qm test\n"
	if _, err := b.shell("clone", "mkdir ../home ../archive; dart --disable-analytics\n"+commit+archive); err != nil {
		return err
	}
	if _, err := b.shell("archive", "tar -xzf ../clone/chatnode-dart.tar.gz"); err != nil {
		return err
	}
	return b.createApp("archive", "dependencies:\n  chatnode: {path: chatnode}\n")
}

// createApp writes an application's pubspec.yaml, and installs its dependencies.
func (b dartBuild) createApp(subdirectory, dependencies string) error {
	dir := filepath.Join(b.dir, subdirectory)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	pubspec := "name: app\nenvironment:\n  sdk: ^3.12.0\n" + dependencies
	if err := os.WriteFile(filepath.Join(dir, "pubspec.yaml"), []byte(pubspec), 0o600); err != nil {
		return err
	}
	_, err := b.shell(subdirectory, "dart pub get --offline")
	return err
}

// compileAdapter compiles ahead of time, as Flutter does for a release. The suite's many restarts then cost nothing.
func (b dartBuild) compileAdapter() error {
	_, err := b.shell("archive", "cp chatnode/conformance/adapter.dart .; dart compile exe adapter.dart -o adapter")
	return err
}

// dartGuideBlock returns the guide's first code block in a language.
func dartGuideBlock(language string) (string, error) {
	guide, err := os.ReadFile(filepath.Join(repoRoot, "docs/guides/dart-sdk.md"))
	if err != nil {
		return "", err
	}
	block := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(guide)
	if block == nil {
		return "", errors.New("the Dart guide has no code block in the language " + language)
	}
	return string(block[1]), nil
}

func dartAdapters(t *testing.T) map[string]string {
	t.Helper()
	b := installedDart(t)
	if err := dartOnce.adapter(); err != nil {
		t.Fatal(err)
	}
	return map[string]string{"dart": fmt.Sprintf("%q", filepath.Join(b.dir, "archive/adapter"))}
}

// TestDartPackage runs the formatter, the analyzer and the package's own tests.
func TestDartPackage(t *testing.T) {
	t.Parallel()
	b := installedDart(t)
	require.Program(t, "oathtool")
	const dir = "clone/client/dart"
	if _, err := b.shell(dir, "dart pub get --offline; dart format --output=none --set-exit-if-changed .; dart analyze --fatal-infos"); err != nil {
		t.Error(err)
	}
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	env := []string{"CHATNODE_URL=" + c.Nodes[0].URL(), "TOKEN_ann=" + c.Token(t, "ann"), "TOKEN_bob=" + c.Token(t, "bob")}
	out, err := b.shell(dir, "exec dart test/main.dart", append(env, addressVectors(t))...)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out, "all tests have run") {
		t.Errorf("the program has ended in the middle of a test:\n%s", out)
	}
}

// TestDartGuide follows the guide: it installs the package from an archive and from a git URL, and runs the example with each.
func TestDartGuide(t *testing.T) {
	t.Parallel()
	b := installedDart(t)
	dependencies, yamlErr := dartGuideBlock("yaml")
	example, exampleErr := dartGuideBlock("dart")
	if err := errors.Join(yamlErr, exampleErr); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Count(example, "\n"); lines > 20 {
		t.Errorf("the example has %d lines, want at most 20", lines)
	}
	if err := b.createApp("git", strings.ReplaceAll(dependencies, "/PATH/TO/CLONE", filepath.Join(b.dir, "clone"))); err != nil {
		t.Fatal(err)
	}

	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	node, token := c.Nodes[0].URL(), c.Token(t, "ann")
	if _, stderr, code := clustertest.Run(t, "conversation", "create", "welcome", "--addr", node, "--token", token); code != 0 {
		t.Fatal(stderr)
	}
	for earlier, app := range []string{"archive", "git"} {
		if err := os.WriteFile(filepath.Join(b.dir, app, "example.dart"), []byte(example), 0o600); err != nil {
			t.Fatal(err)
		}
		out, err := b.shell(app, "exec dart example.dart", "NODE="+node, "TOKEN="+token)
		if err != nil || strings.Count(out, "ann: Is there tea?\n") != earlier+1 {
			t.Errorf("with the package from %s: %v\n%s", app, err, out)
		}
	}
}
