package clustertest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// BinEnv names the binary under test; without it one is built.
const BinEnv = "CHATNODE_BIN"

var product = sync.OnceValues(func() (string, error) {
	if bin := os.Getenv(BinEnv); bin != "" {
		return filepath.Abs(bin)
	}
	return build("chatnode-test", "")
})

// variant serves as both [Ahead] and [Sabotaged]: each set of tags compiles nearly the whole tree again.
var variant = sync.OnceValues(func() (string, error) { return build("chatnode-variant", "nextlevel,chaoscontrol") })

// build builds the tree's own binary into bin/.
func build(name, tags string) (string, error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	root := filepath.Dir(strings.TrimSpace(string(out)))
	bin := filepath.Join(root, "bin", name)
	if err := os.MkdirAll(filepath.Dir(bin), 0o755); err != nil {
		return "", err
	}
	// Test processes take turns: the first one builds, and the others find the binary up to date.
	turn, err := os.Create(bin + ".lock")
	if err != nil {
		return "", err
	}
	defer turn.Close()
	if err := syscall.Flock(int(turn.Fd()), syscall.LOCK_EX); err != nil {
		return "", err
	}
	cmd := exec.Command(filepath.Join(root, "scripts", "go.sh"), "build", "-tags", tags, "-o", bin, "./cmd/chatnode")
	cmd.Dir = root
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("build: %w: %s", err, stderr.String())
	}
	return bin, nil
}

// Binary gives the path of the binary under test, built once per process.
func Binary(tb testing.TB) string {
	tb.Helper()
	return built(tb, product)
}

// Ahead gives the path of a binary that knows one level more than the product, with one
// command, and is the next version to it.
func Ahead(tb testing.TB) string {
	tb.Helper()
	return built(tb, variant)
}

// Sabotaged gives the path of a binary that breaks the guarantee that CHATNODE_SABOTAGE names.
func Sabotaged(tb testing.TB) string {
	tb.Helper()
	return built(tb, variant)
}

func built(tb testing.TB, build func() (string, error)) string {
	tb.Helper()
	bin, err := build()
	if err != nil {
		tb.Fatal(err)
	}
	return bin
}
