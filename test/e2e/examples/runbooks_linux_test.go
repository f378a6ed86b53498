//go:build e2e

package examples

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"go.yaml.in/yaml/v3"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/manual"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	asOperator = "export CHATNODE_AUTH_SECRET_FILE=/etc/chatnode/auth.secret\n"
	asAnn      = "export CHATNODE_TOKEN=$(chatnode token ann --auth-secret-file /etc/chatnode/auth.secret)\n"
	healthy    = "until chatnode status | grep ' is healthy'; do sleep 0.2; done\n"
)

var (
	repeatedStatus = regexp.MustCompile(`chatnode status +# repeat until it reports "healthy"\n`)
	restoreCommand = regexp.MustCompile(`chatnode init --restore \S+( --peer\S+)?.*\n`)
	createdCluster = regexp.MustCompile(`created cluster (c-[0-9a-f]+(-r)?)`)
)

// The runbook restores onto nodes that have data, and then recovers from the loss of two of them.
func TestSystemdRunbooks(t *testing.T) {
	nodes, all := []string{"chat1", "chat2", "chat3"}, []string{"chat1", "chat2", "chat3", "front"}
	s := newSite(t, all...)
	steps := runbook(t, "restore.md", "## Restore a backup", 8)
	stop, abandon, start, restore, resume, restart, frontend, backup := steps[0], steps[1], steps[2], steps[3], steps[4], steps[5], steps[6], steps[7]
	configure := func(name, settings string) {
		installed := strings.ReplaceAll(runbook(t, "install.md", "### 1. Configure one machine", 2)[0], "268435456", "0") // no ballast
		write(t, s.path(name, "etc/chatnode/chatnode.yaml"), merged(t, installed, settings))
	}
	backupEnv := func(dest string) {
		write(t, s.path("chat1/etc/chatnode/backup.env"), strings.Replace(read(t, root+"/deploy/debian/backup.env"), "DEST=/var/backups/chatnode", "DEST="+dest, 1))
	}
	for _, name := range all {
		configure(name, "")
	}
	for _, name := range nodes {
		s.on(name, start)
	}
	cluster := s.created(s.on("chat1", asOperator+"chatnode init\n"+healthy))
	backupEnv("/var/backups/chatnode")
	s.on("front", frontend)
	s.on("chat1", asAnn+"chatnode conversation create tea; chatnode send tea saved")
	s.on("chat1", backup)

	follow := func(command, newDest, want string) {
		for _, name := range all {
			s.on(name, stop)
		}
		for _, name := range nodes {
			configure(name, withCluster(abandon, cluster))
			s.on(name, start)
		}
		cluster = s.created(s.on("chat2", command))
		for _, name := range nodes {
			configure(name, withCluster(resume, cluster))
			s.on(name, restart+"test ! -e /var/lib/chatnode/abandoned")
		}
		configure("front", withCluster(resume, cluster))
		s.on("front", frontend+asAnn+"chatnode tail tea | grep "+want)
		backupEnv(newDest)
		s.on("chat1", backup)
	}
	follow(restore, "/var/backups/chatnode/2", "saved")

	s.on("chat1", asAnn+"chatnode send tea later")
	s.on("chat1", stop+"rm -r /var/lib/chatnode")
	s.on("chat2", stop+"rm -r /var/lib/chatnode")
	s.on("chat3", stop+"cp -a /var/lib/chatnode n3\n"+runbook(t, "disaster-recovery.md", "### Recover into one directory", 1)[0]+"rm -r r1")
	follow(recovery(t, restore), "/var/backups/chatnode/3", "later")

	s.on("chat1", runbook(t, "restore.md", "## Restore into one directory", 1)[0])
	dryRun := runbook(t, "restore.md", "## Point-in-time recovery", 1)[0]
	s.on("chat1", strings.Replace(dryRun, "2026-12-20T08:30:00Z", time.Now().UTC().Format(time.RFC3339), 1))
}

// The runbook restores an encrypted backup from S3 onto more pods than cluster.peers lists, and then recovers from the loss of two volumes.
func TestKubernetesRunbook(t *testing.T) {
	s := newSite(t, "chatnode-0", "chatnode-1", "chatnode-2", "chatnode-3")
	rclone := require.Program(t, "rclone")
	steps := runbook(t, "docker-and-kubernetes.md", "## Restore on Kubernetes", 6)
	abandon, replace, forward, restore, resume, apply := steps[0], steps[1], steps[2], steps[3], steps[4], steps[5]
	configure := func(settings string) {
		write(t, s.path("kubernetes/chatnode.yaml"), merged(t, read(t, root+"/deploy/kubernetes/chatnode.yaml"), settings))
	}
	write(t, s.path("kubernetes/nodes.yaml"), strings.Replace(read(t, root+"/deploy/kubernetes/nodes.yaml"), "replicas: 3", "replicas: 4", 1))
	key, err := age.GenerateX25519Identity()
	check(t, err)
	write(t, s.path("backup.key"), key.String())

	check(t, os.MkdirAll(s.path("s3/backups"), 0o700))
	endpoint := s.hosts[0].Addr.String() + ":9000"
	bucket := &launch.Process{
		Name: "rclone", Path: rclone, Args: []string{"serve", "s3", "--addr", endpoint, "--auth-key", "key,secret", s.path("s3")},
		Env: []string{"HOME=" + s.dir}, In: s.hosts[0].Do, Log: s.path("rclone.log"),
	}
	check(t, bucket.Start())
	t.Cleanup(bucket.Kill)
	expect(t, bucket, endpoint)
	const credentials = "export AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret\n"
	restore = strings.NewReplacer("https://s3.example.org", "http://"+endpoint, "{0..2}", "{0..3}").Replace(restore)

	configure("")
	cluster := s.created(s.on("chatnode-0", replace+asOperator+"chatnode init\n"+healthy))
	s.on("chatnode-0", asAnn+"chatnode conversation create tea; chatnode send tea saved")
	s.on("chatnode-0", asOperator+credentials+fmt.Sprintf("chatnode backup 's3://backups/chat?endpoint=http://%s' --recipient %s", endpoint, key.Recipient()))

	follow := func(replace, command string) {
		configure(withCluster(abandon, cluster))
		output := s.on("chatnode-0", replace+forward+credentials+command)
		cluster = s.created(output)
		if !strings.Contains(output, "4 of 4 nodes answer") {
			t.Errorf("the cluster does not have all pods:\n%s", output)
		}
		configure(withCluster(resume, cluster))
		s.on("chatnode-0", apply)
		s.on("chatnode-3", asAnn+"test ! -e /var/lib/node/abandoned; chatnode tail tea | grep saved")
	}
	follow(replace, strings.Replace(restore, " --peer", " --identity backup.key --peer", 1))
	follow(strings.Replace(replace, "\n", "\nrm -r chatnode-[01]/lib/node\n", 1), recovery(t, restore))
}

// runbook returns the code blocks between a heading and the next one.
func runbook(t *testing.T, page, heading string, want int) []string {
	t.Helper()
	return manual.Blocks(t, root+"/docs/operations/"+page, heading, want)
}

// recovery replaces the restore command in a block with the commands of a recovery, and keeps its --peer.
func recovery(t *testing.T, block string) string {
	t.Helper()
	commands := runbook(t, "disaster-recovery.md", "## Recover from quorum loss", 1)[0]
	return restoreCommand.ReplaceAllString(block, strings.ReplaceAll(commands, "--recover", "--recover$1"))
}

func withCluster(settings, id string) string {
	return regexp.MustCompile(`c-[0-9a-f]{16}(-r)?`).ReplaceAllString(settings, id)
}

// merged adds settings to the sections of a configuration file.
func merged(t *testing.T, file, settings string) string {
	t.Helper()
	var all map[string]any
	var added map[string]map[string]any
	check(t, yaml.Unmarshal([]byte(file), &all))
	check(t, yaml.Unmarshal([]byte(settings), &added))
	for name, section := range added {
		old, _ := all[name].(map[string]any)
		maps.Copy(section, old)
		all[name] = section
	}
	text, err := yaml.Marshal(all)
	check(t, err)
	return string(text)
}

// site is a set of machines with the paths and host names that the runbooks use. The scripts in testdata/runbooks stand in for systemctl
// and kubectl.
type site struct {
	t     *testing.T
	dir   string
	hosts []*netlab.Host
	env   []string
}

func newSite(t *testing.T, names ...string) *site {
	t.Helper()
	require.Extended(t)
	if missing := fault.Need(fault.Network); missing != "" {
		require.Missing(t, missing)
	}
	for _, program := range []string{"nsenter", "unshare", "flock", "curl"} {
		require.Program(t, program)
	}
	lab, err := netlab.New(fmt.Sprintf("b%d", os.Getpid()%100000), len(names))
	check(t, err)
	t.Cleanup(func() { check(t, lab.Close()) })
	here, err := os.Getwd()
	check(t, err)
	s, scripts := &site{t: t, dir: t.TempDir(), hosts: lab.Hosts()}, filepath.Join(here, "testdata", "runbooks")
	s.env = []string{"LAB=" + s.dir, "HOME=" + s.dir, "DEPLOY=" + filepath.Join(here, root, "deploy"), "PATH=" + scripts + ":" + s.dir + ":" + os.Getenv("PATH")}
	check(t, os.Symlink(clustertest.Binary(t), s.path("chatnode")))
	var hosts strings.Builder
	for i, name := range names {
		fmt.Fprintf(&hosts, "%s %s %[2]s.chatnode-nodes\n", s.hosts[i].Addr, name)
		write(t, s.path(name, "netns"), s.hosts[i].Name)
		for _, dir := range []string{name + "/etc/chatnode", name + "/lib", "backups/chatnode"} {
			check(t, os.MkdirAll(s.path(dir), 0o700))
		}
	}
	write(t, s.path("etc/hosts"), hosts.String())
	write(t, s.path("etc/chatnode/auth.secret"), "q0Zr7m1Kc9uT4xWb2LhVn8sYd5eGj3PaF6oRi+Ck/Ew=\n")
	write(t, s.path("etc/chatnode/join.token"), "Xv3Nf8aQ1tHy6BkD0pMs4wUz9cLe2JgR7iOb5+Tn/Ao=\n")
	t.Cleanup(func() {
		running, _ := filepath.Glob(s.path("*", "*.pid"))
		for _, file := range running {
			check(t, exec.Command(filepath.Join(scripts, "daemon"), "stop", strings.TrimSuffix(file, ".pid")).Run())
		}
	})
	return s
}

func (s *site) path(elem ...string) string { return filepath.Join(s.dir, filepath.Join(elem...)) }

// on runs a shell block on a machine, and returns its output.
func (s *site) on(machine, block string) string {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), "timeout", "120", "machine", machine, "bash", "-euc", repeatedStatus.ReplaceAllLiteralString(block, healthy))
	cmd.Dir, cmd.Env = s.dir, s.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("on %s:\n%s\n%v\n%s", machine, block, err, out)
	}
	return string(out)
}

// created returns the cluster ID that chatnode init has printed.
func (s *site) created(output string) string {
	s.t.Helper()
	match := createdCluster.FindStringSubmatch(output)
	if match == nil {
		s.t.Fatalf("no cluster was created:\n%s", output)
	}
	return match[1]
}
