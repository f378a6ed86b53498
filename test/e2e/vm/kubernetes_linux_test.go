//go:build e2e

package vm

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

const kubectl = "kubectl -n chatnode "

// Three pods of the latest release store a message. A rollout then replaces each with the working tree's version, and finally all pods
// are replaced at once.
func TestKubernetes(t *testing.T) {
	requireOccasional(t, "kubernetes-test")
	install := steps(t, containersPage, "## Deploy on Kubernetes", 3)
	apply, initialize := install[1], install[2] // the first block needs a registry
	upgrade := steps(t, "upgrade.md", "### On Kubernetes", 1)[0]

	v := newVM(t)
	for _, program := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl", "coredns"} {
		path, err := lookPath(program)
		if err != nil {
			require.Missing(t, program+" from conda-forge's etcd, kubernetes-server, kubernetes-node, kubernetes-client or coredns")
		}
		v.put("bin", path)
	}
	released, current := latestRelease(t), workingTree(t)
	for _, r := range []release{released, current} {
		v.put(".", r.file("amd64.image.tar"), r.file("kubernetes.tar.gz"))
	}
	v.boot()
	v.onFailure(kubectl + "describe pods; " + kubectl + "logs --selector app.kubernetes.io/name=chatnode --prefix --tail 40; journalctl --lines 40")
	v.runFile("kubernetes.sh")

	v.unpackManifests(released)
	v.run(apply)
	v.run(kubectl + "wait --timeout 20m --for create pod/chatnode-2")
	v.run(kubectl + "wait --timeout 20m --for jsonpath={.status.containerStatuses[0].started}=true pod --all")
	added := v.run(initialize)
	v.run(kubectl + "rollout status statefulset/chatnode")
	ann := newUser(v.machine, "http://"+v.run(kubectl+"get service chatnode --output jsonpath={.spec.clusterIP}")+":7400", added)
	ann.send("before the rollout")

	v.run(kubectl + "create secret generic chatnode-backup --from-literal DEST=/tmp/backups") // inside the job's pod, instead of S3
	v.unpackManifests(current)
	v.run(until(kubectl + "exec chatnode-0 -- chatnode status"))
	v.run(upgrade)
	if nodes := v.run(kubectl + "exec chatnode-0 -- chatnode nodes"); strings.Count(nodes, current.version) != 3 {
		t.Fatalf("not every node runs %s", current.version)
	}
	v.expect(kubectl+"get pods --output 'jsonpath={..restartCount}'", "0 0 0")
	ann.send("after the rollout")

	v.run(kubectl + "delete pod --all") // every node returns with another IP address
	v.run(until(kubectl + "exec chatnode-0 -- chatnode status"))
	ann.reads("before the rollout", "after the rollout")
}

// unpackManifests prepares a version's image and manifests for a cluster of one machine that has no registry.
func (v *vm) unpackManifests(r release) {
	v.t.Helper()
	v.run("ctr --namespace k8s.io images import " + filepath.Base(r.file("amd64.image.tar")))
	v.run("tar -xf " + filepath.Base(r.file("kubernetes.tar.gz")))
	v.run("sed -i 's,newName: .*,newName: docker.io/library/chatnode,; s/#- one-machine/- one-machine/' kubernetes/kustomization.yaml")
}
