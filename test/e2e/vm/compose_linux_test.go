//go:build e2e

package vm

import (
	"path/filepath"
	"strings"
	"testing"
)

var composeHealthy = until("docker compose exec node1 chatnode status")

// A cluster of the latest release stores a message, is backed up, and upgrades to the working tree. Then it loses a node.
func TestCompose(t *testing.T) {
	requireOccasional(t, "compose-test")
	start := steps(t, containersPage, "## Run a cluster with Docker Compose", 1)[0]
	backups := steps(t, containersPage, "### Back up with Compose", 2)
	upgrade := steps(t, containersPage, "### Upgrade with Compose", 2)
	prepareBackups, backUp, restart, finalize := backups[0], backups[1], upgrade[0], upgrade[1]

	v := newVM(t)
	current := workingTree(t)
	v.put(".", "Dockerfile", ".dockerignore", "compose.yaml")
	v.put("scripts", "scripts/go.sh")
	v.put("deploy", "deploy/compose")
	v.put("cmd/chatnode", binaryOf(t, latestRelease(t)))
	v.put("dist", binaryOf(t, current)) // which .dockerignore excludes
	v.boot()
	v.onFailure("docker compose ps --all; docker compose logs --tail 40")
	v.run(startDocker)
	v.runFile("base-images.sh")

	ann := newUser(v.machine, "http://localhost:7400", v.run(start))
	v.run(composeHealthy)
	ann.send("before the upgrade")
	v.refuses(backUp, "does not exist") // and creates no directory on a disk that nobody has chosen
	v.run(prepareBackups)
	v.run(backUp)

	v.run("mv dist/chatnode cmd/chatnode") // instead of git pull
	v.run("systemd-run --unit events --property StandardOutput=file:/run/events docker events --filter event=die --filter event=start " +
		`--format '{{.Action}} {{index .Actor.Attributes "com.docker.compose.service"}}'`)
	v.run(restart)
	v.expect("paste -s -d , /run/events", "die node1,start node1,die node2,start node2,die node3,start node3,die frontend,start frontend\n")
	v.run(finalize)
	if nodes := v.run("docker compose exec node1 chatnode nodes"); strings.Count(nodes, current.version) < 3 {
		t.Fatalf("not every node runs %s", current.version)
	}
	v.expect("docker compose run --rm backup version", current.version)
	ann.reads("before the upgrade")

	v.run("docker compose kill node1")
	ann.send("after the backup")
}

// binaryOf unpacks the server from a release's package, and returns its path.
func binaryOf(t *testing.T, r release) string {
	t.Helper()
	dir := t.TempDir()
	onHost(t, `dpkg-deb --extract "$1" "$2"`, r.file("amd64.deb"), dir)
	return filepath.Join(dir, "usr/bin/chatnode")
}
