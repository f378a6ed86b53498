package target

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Target is a cluster to be measured.
type Target struct {
	launch.Operator
	Nodes     []*Node
	Frontends []*Node      // of a spawned cluster
	Dir       string       // of a spawned cluster
	PushTLS   *tls.Config  // for a push receiver on loopback that the nodes trust; nil without [Config.Push]
	Dataset   *dataset.Set // nil without [Config.Dataset]
	secret    []byte
	token     string // instead of the secret: one user for everything

	// Of a spawned cluster.
	spawned Config
	binary  string
	keys    launch.Keys
	keep    bool
	network *network // nil on loopback
	named   int      // nodes that were given an id
	leaving *Node    // not among Nodes any more, and still running

	datasetFlags []string
}

// Attach is a cluster that runs already. Give the secret that signs its
// tokens, or one token; pids are those of all nodes, or none.
func Attach(addresses []string, secret []byte, token string, pids []int) (*Target, error) {
	if len(addresses) == 0 {
		return nil, errors.New("target: no address")
	}
	if len(secret) == 0 && token == "" {
		return nil, errors.New("target: specify the auth secret (--secret-file) or a token (--token)")
	}
	if len(pids) != 0 && len(pids) != len(addresses) {
		return nil, fmt.Errorf(
			"target: %d processes for %d addresses; --pid must list one process ID per address, in the same order", len(pids), len(addresses))
	}
	t := &Target{secret: bytes.TrimSpace(secret), token: token}
	t.operate()
	for i, a := range addresses {
		base, err := client.BaseURL(a)
		if err != nil {
			return nil, fmt.Errorf("target: address %q: %w", a, err)
		}
		n := &Node{ID: fmt.Sprintf("node%d", i+1), URL: base}
		if len(pids) > 0 {
			n.pid = pids[i]
		}
		t.Nodes = append(t.Nodes, n)
	}
	return t, nil
}

// Dialer opens connections to nodes.
type Dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// NetDial is how clients have to dial the nodes; nil for plainly.
func (t *Target) NetDial() Dialer {
	if t.network == nil {
		return nil
	}
	return t.network.dial
}

// operate prepares the calls of the routes for operators.
func (t *Target) operate() {
	tr := &http.Transport{DisableKeepAlives: true, DialContext: t.NetDial()}
	if t.network == nil {
		tr.Proxy = http.ProxyFromEnvironment // as the clients do
	}
	t.Operator = launch.Operator{HTTP: &http.Client{Transport: tr}, Token: t.token, Nodes: func() []launch.Address {
		var all []launch.Address
		for _, n := range t.Nodes {
			all = append(all, launch.Address{Node: n.ID, URL: n.URL})
		}
		return all
	}}
	if t.token == "" {
		t.Token = launch.Token(t.secret, "operator", "admin")
	}
}

// SignsTokens reports whether there can be more than one user.
func (t *Target) SignsTokens() bool { return t.token == "" }

// Tokens gives the tokens of a user of the run.
func (t *Target) Tokens(user string) client.TokenSource {
	return func(context.Context) (string, error) {
		if t.token != "" {
			return t.token, nil
		}
		return launch.Token(t.secret, user, ""), nil
	}
}

// TokenAt returns a token of a user as if it had been issued at the given time. It requires the auth secret.
func (t *Target) TokenAt(user string, issued time.Time) string {
	return launch.TokenAt(t.secret, user, "", issued)
}

// Backend returns the configuration of a server-side client. It requires the auth secret.
func (t *Target) Backend() backend.Config {
	return backend.Config{Addresses: t.URLs(), Secret: t.secret, HTTP: &http.Client{Transport: &http.Transport{DialContext: t.NetDial()}}}
}

// URLs gives the addresses for clients.
func (t *Target) URLs() []string {
	var urls []string
	for _, n := range t.Serving() {
		urls = append(urls, n.URL)
	}
	return urls
}

// all are the nodes and the front-ends.
func (t *Target) all() []*Node { return slices.Concat(t.Nodes, t.Frontends) }

// PIDs gives the processes that run and are known.
func (t *Target) PIDs() []int {
	var pids []int
	for _, n := range t.all() {
		if pid := n.PID(); pid != 0 {
			pids = append(pids, pid)
		}
	}
	return pids
}

// Spawned reports whether the nodes may be killed and started.
func (t *Target) Spawned() bool { return t.Dir != "" }

// Kept reports whether a spawned cluster's directory remains after [Target.Close].
func (t *Target) Kept() bool { return t.keep }

// Usage is what the processes of the nodes and the load have used.
func (t *Target) Usage() launch.Usage { return launch.Used(t.PIDs(), t.Dir) }

// Stored is what the nodes' directories take on the device, 0 when it is not known
// where they are.
func (t *Target) Stored() int64 {
	if t.Dir == "" {
		return 0
	}
	return launch.Allocated(t.Dir)
}

// Close ends spawned processes and removes their directory.
func (t *Target) Close() error {
	var errs []error
	for _, n := range append(t.all(), t.leaving) {
		if n != nil && n.process != nil {
			n.process.Kill()
		}
		if n != nil && n.unmount != nil {
			errs = append(errs, n.unmount())
		}
	}
	if t.network != nil {
		errs = append(errs, t.network.close())
	}
	if t.Dir != "" && !t.keep {
		errs = append(errs, os.RemoveAll(t.Dir))
	}
	return errors.Join(errs...)
}

// Alive tells of nodes that ended by themselves, as far as their processes are known.
func (t *Target) Alive() error {
	var errs []error
	for _, n := range t.all() {
		errs = append(errs, n.alive())
	}
	return errors.Join(errs...)
}

// Terms is the sum of the groups' terms: it grows by one with each election.
func (t *Target) Terms(ctx context.Context) (sum uint64, err error) {
	s, err := t.Status(ctx)
	return s.Terms(), err
}

// WaitAnswers waits until every server answers: a client would try for ever.
func (t *Target) WaitAnswers(ctx context.Context) error {
	for _, n := range t.all() {
		err := launch.Until(ctx, n.URL+": "+n.ID+" is not ready", func() error {
			return errors.Join(n.alive(), t.Call(ctx, http.MethodGet, n.URL+"/readyz", nil, nil))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// WaitHealthy waits until the cluster calls itself healthy with all its nodes.
func (t *Target) WaitHealthy(ctx context.Context) error {
	return launch.Until(ctx, "the cluster is not healthy", func() error {
		for _, n := range t.Nodes {
			if err := n.alive(); err != nil {
				return err
			}
			s, err := t.StatusFrom(ctx, n.URL)
			if err != nil {
				return err
			}
			joining := t.Spawned() && len(s.Nodes) < len(t.Nodes) // the addresses of a running cluster may be front-ends
			if s.Health != "healthy" || joining {
				return fmt.Errorf("%s reports %s with %d nodes: %s", n.ID, s.Health, len(s.Nodes), strings.Join(s.Reasons, "; "))
			}
		}
		return nil
	})
}

// Leader gives the place in Nodes of the one that leads most groups.
func (t *Target) Leader(ctx context.Context) (int, error) {
	s, err := t.Status(ctx)
	if err != nil {
		return 0, err
	}
	led := groupsLed(s)
	best := 0
	for i, n := range t.Nodes {
		if led[n.ID] > led[t.Nodes[best].ID] {
			best = i
		}
	}
	return best, nil
}
