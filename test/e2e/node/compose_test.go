//go:build e2e && linux

package nodetest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// composeService is the part of a service in compose.yaml that determines its process.
type composeService struct {
	Build       struct{ Target string }
	Hostname    string
	Command     []string
	Environment map[string]string
	Volumes     []string
	Healthcheck struct{ Test []string }
}

// composeProject runs the services of compose.yaml as processes. Directories stand in for volumes, and loopback ports for host names.
// That is quick enough for CI, which does not run the real Compose of test/e2e/vm.
type composeProject struct {
	t         *testing.T
	dir       string // contains the volumes, the logs and a link to the binary
	services  map[string]composeService
	processes map[string]*launch.Process
}

var composeNodes = []string{"node1", "node2", "node3"}

func newComposeProject(t *testing.T) *composeProject {
	t.Helper()
	c := &composeProject{t: t, dir: t.TempDir(), services: map[string]composeService{}, processes: map[string]*launch.Process{}}
	text, err := os.ReadFile("../../../compose.yaml")
	c.check(err)
	var file struct{ Services map[string]yaml.Node }
	c.check(yaml.Unmarshal(text, &file))
	delete(file.Services, "backup") // `up` does not start it
	for name, definition := range file.Services {
		var s composeService
		c.check(definition.Decode(&s))
		c.services[name] = s
	}
	c.check(os.Symlink(clustertest.Binary(t), filepath.Join(c.dir, "chatnode")))

	var addresses []string
	for name := range c.services {
		addresses = append(addresses, name+":7400", clustertest.Addr(t), name+":7401", clustertest.Addr(t))
	}
	for name := range c.services {
		c.processes[name] = c.process(name, strings.NewReplacer(addresses...))
	}
	t.Cleanup(func() {
		c.down()
		if t.Failed() {
			for name, p := range c.processes {
				t.Logf("%s:\n%s", name, p.Tail(20))
			}
		}
	})
	return c
}

func (c *composeProject) process(name string, network *strings.Replacer) *launch.Process {
	s := c.services[name]
	pairs := []string{"{host}", s.Hostname, "0.0.0.0", name, "localhost:${FRONTEND_PORT:-7400}", name + ":7400"}
	for _, mount := range s.Volumes {
		parts := strings.Split(mount, ":")
		volume := filepath.Join(c.dir, parts[0])
		c.check(os.MkdirAll(volume, 0o700))
		pairs = append(pairs, parts[1], volume)
	}
	container := strings.NewReplacer(pairs...)
	local := func(text string) string { return network.Replace(container.Replace(text)) }

	p := &launch.Process{Name: name, Path: "../../../deploy/compose/setup.sh", Log: filepath.Join(c.dir, name+".log")}
	p.Env = []string{"PATH=" + c.dir + ":" + os.Getenv("PATH"), "HOME=" + c.dir, local("CHATNODE_ADDR=" + name + ":7400")}
	if s.Build.Target == "server" {
		dataDir := local("/data/node")
		if !strings.HasPrefix(dataDir, c.dir) {
			c.t.Fatalf("%s has no volume at /data", name)
		}
		p.Path = clustertest.Binary(c.t)
		p.Env = append(p.Env, "CHATNODE_DATA_DIR="+dataDir, "CHATNODE_CLUSTER_GROUPS=1", "CHATNODE_RAFT_ELECTION_TIMEOUT=300ms") // for quicker restarts
	}
	for key, value := range s.Environment {
		p.Env = append(p.Env, key+"="+local(value))
	}
	for _, arg := range s.Command {
		p.Args = append(p.Args, local(arg))
	}
	return p
}

func (c *composeProject) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *composeProject) runJob(name string) {
	c.t.Helper()
	p := c.processes[name]
	c.check(p.Start())
	<-p.Done()
	c.check(p.Err())
}

func (c *composeProject) up() {
	c.t.Helper()
	c.runJob("secrets")
	for _, name := range composeNodes {
		c.check(c.processes[name].Start())
	}
	c.runJob("init")
	c.check(c.processes["frontend"].Start())
}

// down kills all services, and empties the given volumes.
func (c *composeProject) down(volumes ...string) {
	c.t.Helper()
	for _, p := range c.processes {
		p.Kill()
	}
	for _, name := range volumes {
		c.check(os.RemoveAll(filepath.Join(c.dir, name)))
		c.check(os.Mkdir(filepath.Join(c.dir, name), 0o700))
	}
}

// await repeats a command in a service's environment until it has the given exit status and prints want.
func (c *composeProject) await(name string, code int, want string, command ...string) {
	c.t.Helper()
	clustertest.Until(c.t, fmt.Sprintf("%v in %s prints %q", command, name, want), func() error {
		cmd := exec.CommandContext(c.t.Context(), filepath.Join(c.dir, command[0]), command[1:]...)
		cmd.Env = c.processes[name].Env
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
			return fmt.Errorf("%s (%w)", out, err)
		}
		return nil
	})
}

func TestComposeFile(t *testing.T) {
	t.Parallel()
	c := newComposeProject(t)
	c.up()
	for name, s := range c.services {
		if s.Build.Target != "server" {
			continue
		}
		c.await(name, 0, "", s.Healthcheck.Test[1:]...)
		if log := string(c.processes[name].Output()); strings.Contains(log, "setting was ignored") {
			t.Errorf("%s has an unknown setting:\n%s", name, log)
		}
	}
	c.await("node1", 0, "administrator", "chatnode", "user", "add", "ann")

	// In this order, node1 must join with the token that replaced the lost one.
	for _, volume := range []string{"secrets", "node1"} {
		c.await("node1", 0, "3 of 3 nodes", "chatnode", "status")
		c.down(volume)
		c.up()
		c.await("node1", 0, "ann", "chatnode", "user", "list")
	}

	// Without any data, the nodes must wait instead of creating an empty cluster.
	c.down(composeNodes...)
	c.up()
	c.await("node1", 1, "chatnode init", c.services["node1"].Healthcheck.Test[1:]...)
}
