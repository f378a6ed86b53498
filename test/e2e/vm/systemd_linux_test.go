//go:build e2e

package vm

import (
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/manual"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

const (
	asOperator = "export CHATNODE_AUTH_SECRET_FILE=/etc/chatnode/auth.secret\n"
	journal    = "journalctl --no-pager --lines 40 --unit 'chatnode*'"
)

var healthy = asOperator + until("chatnode status")

// installGuide has the code blocks of the install guide.
type installGuide struct {
	installPackage, installArchive                  string
	settings, validate, copySettings, start, create string
	backups                                         []string
}

func readInstallGuide(t *testing.T) installGuide {
	t.Helper()
	const page = "install.md"
	configure := steps(t, page, "### 1. Configure one machine", 2)
	return installGuide{
		installPackage: steps(t, page, "## Install on Debian or Ubuntu", 1)[0],
		installArchive: steps(t, page, "## Install from the archive", 1)[0],
		settings:       configure[0],
		validate:       configure[1],
		copySettings:   steps(t, page, "### 2. Copy the configuration to the other machines", 1)[0],
		start:          steps(t, page, "### 3. Start the nodes", 1)[0],
		create:         steps(t, page, "### 4. Initialize the cluster", 1)[0],
		backups:        steps(t, page, "### 5. Enable backups", 2),
	}
}

// Three machines follow the install guide, one of them with the archive. Then systemd must restart a node that crashes or hangs.
func TestInstallCluster(t *testing.T) {
	require.Extended(t)
	guide := readInstallGuide(t)
	v := newVM(t)
	current := workingTree(t)
	v.put(".", current.file("amd64.deb"), current.file("linux_amd64.tar.gz"))
	nodes := v.boot("chat2", "chat3")
	chat1, chat2, chat3 := nodes[0], nodes[1], nodes[2]
	for _, m := range nodes {
		m.onFailure(journal)
	}

	chat1.run(guide.installPackage)
	chat2.run(guide.installPackage)
	chat3.run(guide.installArchive)
	chat1.write("/etc/chatnode/chatnode.yaml", guide.settings)
	chat1.run(guide.validate)
	chat1.run(guide.copySettings)
	for _, m := range nodes {
		m.run(guide.start)
	}
	ann := newUser(chat1, "http://chat3:7400", chat1.run(guide.create))
	chat1.expect(healthy, "3 of 3 nodes")
	ann.send("first")
	for _, step := range guide.backups {
		chat1.run(step)
	}
	chat1.expect("journalctl --unit chatnode-drill --output cat", "the backups are intact")

	// A reload keeps the process, and no node has been restarted so far.
	chat1.run("systemctl reload chatnode\n" + healthy)
	for _, m := range nodes {
		m.expect("systemctl show --property NRestarts chatnode", "=0\n")
	}

	restarted := until("systemctl show --property NRestarts chatnode | grep =1") + "\n" + healthy
	chat2.run("systemctl kill --signal KILL chatnode\n" + restarted)
	chat1.run("systemctl kill --signal STOP chatnode\n" + restarted)
	chat1.expect("journalctl --unit chatnode --grep Watchdog", "Watchdog timeout")
	ann.reads("first")
}

// One machine installs the latest release, upgrades to the working tree, loses power, changes its sandbox, and purges the package.
func TestMaintainOneNode(t *testing.T) {
	require.Extended(t)
	guide := readInstallGuide(t)
	upgrade := steps(t, "upgrade.md", "## Upgrade a cluster", 7)
	v := newVM(t)
	old, current := latestRelease(t), workingTree(t)
	v.put(".", old.file("amd64.deb"))
	v.put("new", current.file("amd64.deb"))
	v.boot()
	v.onFailure(journal)

	v.run(guide.installPackage)
	v.run(guide.start)
	ann := newUser(v.machine, "http://127.0.0.1:7400", v.run(guide.create))
	ann.send("before the upgrade")

	v.run("cd new\n" + strings.ReplaceAll(strings.Join(upgrade, ""), "VERSION", current.version))
	v.expect(asOperator+"chatnode nodes", current.version)
	v.run("systemctl enable --now chatnode-backup-follow")
	v.run("sync") // of the installation; the node must sync the next message itself
	ann.send("before the power cut")

	v.cutPower()
	v.run(healthy)
	ann.reads("before the upgrade", "before the power cut")
	v.run("systemctl is-active chatnode-backup-follow")
	v.run(until("chatnode backup verify /var/backups/chatnode | grep -E ' [1-9][0-9]* incremental backups'"))

	// systemd reports a mistake in the settings, and does not try again.
	v.refuses("echo 'data_dri: /srv' >>/etc/chatnode/chatnode.yaml; systemctl restart chatnode", "failed")
	v.expect("systemctl show --property SubState chatnode", "=failed")
	v.expect("journalctl --unit chatnode --lines 10", "data_dri")
	v.run("sed -i /data_dri/d /etc/chatnode/chatnode.yaml")

	v.run("mkdir /etc/systemd/system/chatnode.service.d; cp -a /var/lib/chatnode /srv/chat")
	v.write("/etc/systemd/system/chatnode.service.d/override.conf", sandboxExceptions(t))
	v.write("/etc/chatnode/node.env", "CHATNODE_DATA_DIR=/srv/chat\nCHATNODE_LISTEN_CLIENT=127.0.0.1:443\n")
	v.run("systemctl daemon-reload; systemctl start chatnode")
	ann.base = "http://127.0.0.1:443"
	ann.send("with exceptions")

	v.run("apt-get purge --yes chatnode")
	v.refuses("systemctl is-active chatnode", "inactive")
	v.run("test -s /etc/chatnode/auth.secret; test ! -e /etc/chatnode/join.token; ls /var/lib/chatnode/* /var/backups/chatnode/*")
}

// sandboxExceptions returns a drop-in file with all lines that the install guide offers.
func sandboxExceptions(t *testing.T) string {
	t.Helper()
	var dropIn strings.Builder
	section := manual.Section(t, root+"/docs/operations/install.md", "## systemd units")
	for _, match := range regexp.MustCompile("`(\\w+=[^`]+)`( under `\\[Unit]`)?").FindAllStringSubmatch(section, -1) {
		if match[2] == "" {
			dropIn.WriteString("[Service]\n" + match[1] + "\n")
		} else {
			dropIn.WriteString("[Unit]\n" + match[1] + "\n")
		}
	}
	return dropIn.String()
}
