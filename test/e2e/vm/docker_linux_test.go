//go:build e2e

package vm

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/releaselist"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

const containersPage = "docker-and-kubernetes.md"

// startDocker also enables the engine at boot, as its package does on other machines.
const startDocker = "systemctl enable --now docker"

// A node in a container must keep its messages when the machine loses power, and when a new container with another host name replaces it.
func TestDockerRun(t *testing.T) {
	require.Extended(t)
	blocks := steps(t, containersPage, "## Run one node with Docker", 4)
	v := newVM(t)
	current := workingTree(t)
	for i := range blocks {
		blocks[i] = asVersion(t, blocks[i], current)
	}
	prepare, start, create, remove := blocks[0], blocks[1], blocks[2], blocks[3]
	v.put(".", current.file("amd64.image.tar"))
	v.boot()
	v.onFailure("docker ps --all; docker logs --tail 100 chatnode")

	v.run(startDocker)
	v.run(prepare)
	v.run(start)
	ann := newUser(v.machine, "http://localhost:7400", v.run(create))
	v.expect("curl --silent --fail http://localhost:7400/ | grep -o '<html'", "<html")
	v.run("sync") // of the installation; the node must sync the next message itself
	ann.send("first")

	v.cutPower()
	v.run(until("docker exec chatnode chatnode status"))
	ann.reads("first")

	v.run(remove)
	v.run(start)
	ann.send("second")
	ann.reads("first", "second")
}

// asVersion replaces the latest release, which the pages use in their examples, with another version.
func asVersion(t *testing.T, block string, r release) string {
	t.Helper()
	all := releaselist.All(t, root)
	return strings.ReplaceAll(block, strings.TrimPrefix(all[len(all)-1].Version, "v"), r.version)
}
