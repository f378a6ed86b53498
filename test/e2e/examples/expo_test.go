//go:build e2e

package examples

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// Metro bundles the Expo example for Android and iOS, Hermes compiles the bundles, and they run against a node.
func TestExpo(t *testing.T) {
	require.Extended(t)
	require.Program(t, "node")
	require.Program(t, "npm")
	dir := t.TempDir()
	for _, tree := range []string{"client/ts/dist", "examples/expo/src", "examples/expo/test"} {
		check(t, os.CopyFS(filepath.Join(dir, tree), os.DirFS(filepath.Join(root, tree))))
	}
	write(t, filepath.Join(dir, "client/ts/package.json"), read(t, root+"/client/ts/package.json"))
	app := filepath.Join(dir, "examples/expo")
	for _, name := range []string{".npmrc", "app.json", "index.js", "package.json", "package-lock.json"} {
		write(t, filepath.Join(app, name), read(t, filepath.Join(root, "examples/expo", name)))
	}
	t.Setenv("EXPO_OFFLINE", "1")
	t.Setenv("EXPO_NO_TELEMETRY", "1")
	run(t, app, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund")
	run(t, app, "npm", "run", "bundle")

	address := clustertest.Addr(t)
	startDev(t, dir, address)
	t.Setenv("CHATNODE_URL", "http://"+address)
	t.Log(run(t, app, "npm", "test"))
}
