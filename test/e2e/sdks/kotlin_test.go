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

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// Compiling Kotlin takes most of these tests' time, so the SDK and its consumer are each built once. The other tests run single Maven goals.

const kotlinSource = repoRoot + "/client/kotlin"

// kotlinBuild is the directory with the copy of the SDK, the repository to which it is deployed, and the consumer.
type kotlinBuild string

func (b kotlinBuild) path(name ...string) string {
	return filepath.Join(string(b), filepath.Join(name...))
}

func maven(project string, env []string, args ...string) (string, error) {
	return run(project, env, append([]string{"mvn", "--batch-mode", "--no-transfer-progress"}, args...)...)
}

// java returns the command that runs a class of the consumer, with options for a short run.
func (b kotlinBuild) java(class string) []string {
	return []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", b.path("consumer", "target", "adapter.jar"), class}
}

var installedKotlin struct {
	once sync.Once
	err  error
}

func installKotlin(t *testing.T) kotlinBuild {
	t.Helper()
	require.Program(t, "mvn")
	b := kotlinBuild(workDir(t, "kotlin"))
	installedKotlin.once.Do(func() { installedKotlin.err = b.install() })
	if installedKotlin.err != nil {
		t.Fatal(installedKotlin.err)
	}
	return b
}

func (b kotlinBuild) install() error {
	if err := b.copySources(); err != nil {
		return err
	}
	// This also compiles the tests, and checks the classes against Android's API.
	if _, err := maven(b.path("sdk"), nil, "deploy", "-DskipTests", "-DaltDeploymentRepository=chatnode::file:"+b.path("repository")); err != nil {
		return err
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return err
	}
	// The deployed package precedes the user's local repository, which only supplies earlier downloads and gets no copy of it.
	downloads := filepath.Join(home, ".m2", "repository")
	_, err = maven(b.path("consumer"), nil, "package", "-Dmaven.repo.local="+b.path("repository"), "-Dmaven.repo.local.tail="+downloads)
	return err
}

var kotlinExample = regexp.MustCompile("(?s)## Example\n.*?```kotlin\n(.*?)```")

func (b kotlinBuild) copySources() error {
	for to, from := range map[string]string{"sdk": ".", "consumer": "conformance", "consumer/.mvn": ".mvn"} {
		if err := os.CopyFS(b.path(to), os.DirFS(filepath.Join(kotlinSource, from))); err != nil {
			return err
		}
		if err := os.RemoveAll(b.path(to, "target")); err != nil {
			return err
		}
	}
	guide, err := os.ReadFile(filepath.Join(repoRoot, "docs", "guides", "kotlin-sdk.md"))
	if err != nil {
		return err
	}
	example := kotlinExample.FindStringSubmatch(string(guide))
	if example == nil || strings.Count(example[1], "\n") > 20 {
		return errors.New("the Kotlin guide needs an example of at most 20 lines")
	}
	return os.WriteFile(b.path("consumer", "src", "Example.kt"), []byte(example[1]), 0o600)
}

func kotlinAdapters(t *testing.T) map[string]string {
	t.Helper()
	return map[string]string{"kotlin": fmt.Sprintf("'%s'", strings.Join(installKotlin(t).java("AdapterKt"), "' '"))}
}

// addressVectors returns the variable through which the copy of an SDK finds the test vectors that all SDKs share.
func addressVectors(t *testing.T) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join(repoRoot, "client/testdata/addresses.json"))
	if err != nil {
		t.Fatal(err)
	}
	return "CHATNODE_ADDRESS_VECTORS=" + path
}

func TestKotlinStyle(t *testing.T) {
	t.Parallel()
	require.Program(t, "mvn")
	if _, err := maven(kotlinSource, nil, "ktlint:check"); err != nil {
		t.Fatal(err)
	}
}

func TestKotlinSDK(t *testing.T) {
	t.Parallel()
	b := installKotlin(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	out, err := maven(b.path("sdk"), []string{"CHATNODE_URL=" + c.Nodes[0].URL(), addressVectors(t)}, "surefire:test")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?m)Tests run: [1-9]\d*, Failures: 0, Errors: 0, Skipped: 0$`).MatchString(out) {
		t.Errorf("not all tests have run:\n%s", out)
	}
}

func TestKotlinGuideExample(t *testing.T) {
	t.Parallel()
	b := installKotlin(t)
	c := clustertest.Start(t, clustertest.Config{Groups: 1})
	ann, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(c.Token(t, "ann")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close()
	if _, err := ann.Create(t.Context(), client.Conversation{Conv: "welcome"}); err != nil {
		t.Fatal(err)
	}
	out, err := run(b.path("consumer"), nil, append(b.java("ExampleKt"), c.Nodes[0].URL(), "ann", c.Token(t, "ann"))...)
	if err != nil || out != "ann: Hello from Kotlin\n" {
		t.Fatalf("the example printed %q: %v", out, err)
	}
}
