//go:build e2e

package browsertest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	consoleMaxBytes = 1 << 20
	printedMaxLines = 100
)

// Console collects the newest output of a page or a browser. It is safe for concurrent use.
type Console struct {
	mu   sync.Mutex
	text []byte
}

// NewConsole returns a console that is printed and saved if the test fails.
func NewConsole(tb testing.TB, name string) *Console {
	tb.Helper()
	c := &Console{}
	tb.Cleanup(func() {
		if !tb.Failed() {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		lines := strings.SplitAfter(string(c.text), "\n")
		tb.Logf("last lines in the console of %s:\n%s", name, strings.Join(lines[max(0, len(lines)-printedMaxLines):], ""))
		keep(tb, name+".log", func() ([]byte, error) { return c.text, nil })
	})
	return c
}

// Write implements [io.Writer].
func (c *Console) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.text = append(c.text, p...)
	c.text = c.text[max(0, len(c.text)-consoleMaxBytes):]
	return len(p), nil
}

// ScreenshotOnFailure saves the PNG image that take returns if the test fails. Call it after registering the cleanup that closes the page.
func ScreenshotOnFailure(tb testing.TB, name string, take func() ([]byte, error)) {
	tb.Helper()
	tb.Cleanup(func() {
		if tb.Failed() {
			keep(tb, name+".png", take)
		}
	})
}

// filesKept numbers the files, because a test may run several times or start several browsers.
var filesKept atomic.Int64

func keep(tb testing.TB, name string, content func() ([]byte, error)) {
	tb.Helper()
	root := os.Getenv(clustertest.KeepEnv)
	if root == "" {
		return
	}
	path := filepath.Join(root, tb.Name(), fmt.Sprintf("%d-%s", filesKept.Add(1), name))
	data, err := content()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o755)
	}
	if err == nil {
		err = os.WriteFile(path, data, 0o644)
	}
	if err != nil {
		tb.Logf("cannot keep %s: %v", name, err)
		return
	}
	tb.Logf("kept %s", path)
}
