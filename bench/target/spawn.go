package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Config says which cluster to spawn.
type Config struct {
	Binary   string // of chatnode; "" looks beside this program and in the path
	Nodes    int
	Groups   int // 0 for the default
	Replicas int // 0 for the default
	Dir      string
	Dataset  string   // a directory from chatbench dataset, of which the first node gets a copy
	Keep     bool     // leave the directory
	Args     []string // more flags for every node
	Debug    bool     // open the port for profiles
	Network  bool     // each node on a host of its own, so that the network can be cut; needs root
	Regions  bool     // like Network, with the distances and zones of [launch.Regions]; the first region is preferred
	Push     bool     // let the nodes send push notifications to a receiver on loopback; see [Target.PushTLS]

	Frontends int  // all clients connect to these; with 0 to the nodes
	SlowDisks bool // the nodes' data is on FUSE mounts, for [Node.DelaySyncs]; needs root
}

// Spawn starts a cluster and waits until it is healthy.
func Spawn(ctx context.Context, cfg Config) (*Target, error) {
	if cfg.Nodes < 1 || cfg.Nodes > 16 {
		return nil, fmt.Errorf("spawn: %d nodes, want 1 to 16", cfg.Nodes)
	}
	if cfg.Frontends < 0 || cfg.Frontends > 64 {
		return nil, fmt.Errorf("spawn: %d front-ends, want 0 to 64", cfg.Frontends)
	}
	binary, err := FindBinary(cfg.Binary)
	if err != nil {
		return nil, err
	}
	dir := cfg.Dir
	if dir == "" {
		if dir, err = os.MkdirTemp("", "chatbench-"); err != nil {
			return nil, fmt.Errorf("spawn: %w", err)
		}
	} else if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("spawn: %w", err)
	}
	if _, err := os.Stat(filepath.Join(dir, "n1")); err == nil {
		return nil, fmt.Errorf("spawn: %s contains the data of an earlier run, whose nodes had different addresses; use another directory", dir)
	}
	t := &Target{Dir: dir, keep: cfg.Keep || cfg.Dir != "", spawned: cfg, binary: binary}
	if err := t.prepare(); err != nil {
		return nil, errors.Join(fmt.Errorf("spawn: %w", err), t.Close())
	}
	if err := t.boot(ctx); err != nil {
		err = fmt.Errorf("spawn: %w%s", err, t.tails())
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

// FindBinary gives the path of the chatnode binary: the one that was named, or with ""
// the one beside this program or in the path.
func FindBinary(path string) (string, error) {
	if path != "" {
		path, err := filepath.Abs(path)
		if err == nil {
			_, err = exec.LookPath(path)
		}
		if err != nil {
			return "", fmt.Errorf("spawn: cannot run the chatnode binary: %w", err)
		}
		return path, nil
	}
	if self, err := os.Executable(); err == nil {
		beside := filepath.Join(filepath.Dir(self), "chatnode")
		if _, err := os.Stat(beside); err == nil {
			return beside, nil
		}
	}
	found, err := exec.LookPath("chatnode")
	if err != nil {
		return "", errors.New("spawn: no chatnode binary found next to chatbench or in PATH; build it with make build, or specify it with --binary")
	}
	return found, nil
}

// prepare writes the keys, makes the network, and says how each node is started.
func (t *Target) prepare() (err error) {
	if t.keys, err = launch.NewKeys(t.Dir); err != nil {
		return err
	}
	if err := t.prepareNetwork(); err != nil {
		return err
	}
	if t.spawned.Push {
		if t.PushTLS, err = newPushCertificate(t.pushCertificateFile()); err != nil {
			return err
		}
	}
	if t.spawned.Dataset != "" {
		if t.datasetFlags, err = t.copyDataset(); err != nil {
			return err
		}
	}
	t.secret = t.keys.Secret
	t.operate()
	for place := range t.spawned.Nodes {
		verb := []string{"start", "--bootstrap"}
		if place > 0 {
			verb = []string{"join", "--peer", t.Nodes[0].peer}
		}
		n, err := t.newNode(place, verb...)
		if err != nil {
			return err
		}
		t.Nodes = append(t.Nodes, n)
	}
	return nil
}

func (t *Target) prepareNetwork() (err error) {
	hosts := t.spawned.Nodes + t.spawned.Frontends
	switch {
	case t.spawned.Regions:
		if t.network, err = newNetwork(hosts + 1); err != nil { // one host is for a node that joins
			return err
		}
		return t.network.separateRegions()
	case t.spawned.Network:
		t.network, err = newNetwork(hosts)
	}
	return err
}

// environ returns the environment of a spawned cluster's processes. It keeps the user's settings, but not their credentials, which belong to
// another cluster and would conflict with this one's.
func environ() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains([]string{"CHATNODE_AUTH_SECRET", "CHATNODE_CLUSTER_JOIN_TOKEN", "CHATNODE_TOKEN"}, name)
	})
}

// newServer prepares the process and the addresses of a node or front-end on the host at a place.
func (t *Target) newServer(id string, place int) (*Node, error) {
	p := &launch.Process{Name: id, Path: t.binary, Env: environ(), Log: filepath.Join(t.Dir, id+".log")}
	p.Env = append(p.Env, "CHATNODE_LIMITS_USER_CONNECTIONS=0") // some workloads open all their connections as one user
	host, on := "127.0.0.1", func(do func() error) error { return do() }
	if t.network != nil {
		host = t.network.address(place)
		on = func(do func() error) error { return t.network.in(place, do) }
		p.In = on
	}
	var addrs [3]string // for clients, peers and profiles
	for i := range addrs {
		if err := on(func() (err error) { addrs[i], err = launch.FreeAddress(host); return err }); err != nil {
			return nil, err
		}
	}
	n := &Node{ID: id, URL: "http://" + addrs[0], process: p, place: place, client: addrs[0], peer: addrs[1]}
	if t.network != nil {
		p.Args = append(p.Args, "--insecure") // nobody else is on that network
	}
	if t.spawned.Regions {
		p.Args = append(p.Args, "--zone", n.Region())
	}
	if t.spawned.Debug {
		n.Debug = addrs[2]
		p.Args = append(p.Args, "--listen-debug", n.Debug)
	}
	return n, nil
}

// newNode says how a node that was never there is started.
func (t *Target) newNode(place int, verb ...string) (*Node, error) {
	t.named++
	n, err := t.newServer(fmt.Sprintf("n%d", t.named), place)
	if err != nil {
		return nil, err
	}
	n.Data = filepath.Join(t.Dir, n.ID)
	if t.spawned.SlowDisks {
		if err := n.mountDisk(); err != nil {
			return nil, err
		}
	}
	p := n.process
	p.Args = slices.Concat(verb, t.keys.Flags(n.ID, n.Data, n.client, n.peer), p.Args)
	if t.spawned.Groups > 0 {
		p.Args = append(p.Args, "--groups", strconv.Itoa(t.spawned.Groups))
	}
	if t.spawned.Replicas > 0 {
		p.Args = append(p.Args, "--replicas", strconv.Itoa(t.spawned.Replicas))
	}
	if t.spawned.Push {
		p.Args = append(p.Args, "--push-allow", "127.0.0.1/32")
		p.Env = append(p.Env, "SSL_CERT_FILE="+t.pushCertificateFile())
	}
	p.Args = slices.Concat(p.Args, t.datasetFlags, t.spawned.Args)
	return n, nil
}

// boot starts the first node, then the others, and waits for health.
func (t *Target) boot(ctx context.Context) error {
	for _, n := range t.Nodes {
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	if err := t.WaitHealthy(ctx); err != nil {
		return err
	}
	if err := t.startFrontends(ctx); err != nil {
		return err
	}
	if t.spawned.Regions {
		return t.prefer(ctx, launch.Region(0))
	}
	t.WaitSpread(ctx)
	return nil
}

// WaitSpread waits until the leaders are spread evenly. A cluster where that takes too long is measured as it is.
func (t *Target) WaitSpread(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, spreadMax)
	defer cancel()
	_ = launch.Until(ctx, "leaders are spread", func() error {
		s, err := t.Status(ctx)
		if err == nil && spread(s, len(t.Nodes)) > 1 {
			err = errors.New("leadership is unbalanced: one node leads at least two more Raft groups than another")
		}
		return err
	})
}

// spreadMax is how long leaders may take to be spread evenly.
const spreadMax = 20 * time.Second

// spread is the difference of the most and the fewest conversation groups that
// a node leads.
func spread(s launch.Status, nodes int) int {
	led := groupsLed(s)
	least, most := len(s.Groups), 0
	for _, n := range led {
		least, most = min(least, n), max(most, n)
	}
	if len(led) < nodes {
		least = 0
	}
	return most - least
}

func (t *Target) tails() string {
	var b strings.Builder
	for _, n := range t.all() {
		if len(n.process.Output()) > 0 { // the later nodes may never have started
			fmt.Fprintf(&b, "\nlast lines of %s:\n%s", n.ID, n.process.Tail(20))
		}
	}
	return b.String()
}

func groupsLed(s launch.Status) map[string]int {
	led := make(map[string]int)
	for _, g := range s.Groups {
		if g.Group != 0 {
			led[g.Leader]++
		}
	}
	return led
}
