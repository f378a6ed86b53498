package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Deps are the dependencies that this package needs from the node or front-end.
type Deps struct {
	Dir    *store.Dir
	Node   shard.Node    // this node's ID and advertised addresses, without the incarnation
	Peers  []string      // configured peer addresses of other nodes
	Dial   peer.Dialer   // opens connections to other nodes
	TLS    bool          // whether Dial uses operator-supplied certificates
	Secret func() string // returns a fingerprint of the token settings, or "" if none
	Logger *slog.Logger
	Wakeup wake.Signal // makes the [Agent] reconcile, as [Agent.Wake] does; may be nil

	Network network.Network // for probes and certificate requests, which do not use Dial; nil means the real network

	Waiting func(cause error) // told why an attempt to join, attach or be admitted failed; may be nil

	// RuledOut lists addresses at which no earlier process of this node can be running: this process's other ports, and the address that
	// the operator has confirmed with --moved-from.
	RuledOut []string

	// AllowsPlaintext reports whether a process that has Keys, but no cluster yet, may trust a peer that responds without TLS.
	AllowsPlaintext func(addr string) bool

	Keys            *certs.Keyring           // cluster-issued certificates; nil with operator-supplied ones
	CertificateLife time.Duration            // validity of the certificates that this node signs
	Prover          func() peer.Prover       // proves knowledge of the auth secret
	JoinTokens      func() ([]string, error) // see [Config.Tokens]
	Clock           *clustertime.Clock       // nil means the system clock
}

func (d *Deps) waiting(cause error) {
	if d.Waiting != nil {
		d.Waiting(cause)
	}
}

// record returns this node's entry for the placement map, including its incarnation ID (the random ID of its data
// directory).
func (d *Deps) record() (own shard.Node, err error) {
	own = d.Node
	own.Incarnation, err = datadir.Incarnation(d.Dir.Disk(), d.Dir.Path())
	return own, err
}

// Config specifies how a node creates or joins a cluster.
type Config struct {
	AnyID        bool          // no node ID was configured, so prefer the directory's ID
	AutoID       bool          // append a random suffix to the node ID if the directory is empty
	Bootstrapper *Bootstrapper // waits for a cluster if the directory is empty; nil disables waiting
	Bootstrap    bool          // create a cluster if the directory is empty
	JoinPeers    []string      // peers to join through if the directory is empty
	Attended     bool          // a person is watching, so stop if the cluster cannot reach this node
	JoinTimeout  time.Duration
	Abandon      string                   // ID of a cluster that the node must not join
	Groups       int                      // number of conversation groups in a new cluster
	HasToken     bool                     // a join token is configured
	Tokens       func() ([]string, error) // returns the possible decodings of the join token, preferred first
	Unfit        error                    // if set, explains why the auth secret is too weak for a new cluster
	NewTLS       bool                     // a new cluster issues certificates for its nodes
	Exposed      error                    // if set, explains why the peer port requires TLS
}

// Membership is the result of [Resolve].
type Membership struct {
	Node  shard.NodeID
	Map   *shard.Map    // the latest known placement map, or nil
	Plan  *datadir.Plan // set if the node still has to create the cluster
	Drawn bool          // the node ID was generated during this start
}

// Resolve determines which cluster a node belongs to. If the data directory already has an identity, the node stays in
// that identity's cluster. If the directory is empty, the node creates or joins a cluster.
func Resolve(ctx context.Context, d Deps, c Config) (Membership, error) {
	r := resolver{Deps: d, Config: c}
	id, known := d.Dir.Identity()
	if known && c.AnyID {
		r.Node.ID = id.Node
	}
	m := Membership{Drawn: c.AutoID && !known}
	if m.Drawn {
		own, err := r.record()
		if err != nil {
			return m, err
		}
		r.Node.ID = autoID(own.ID, own.Incarnation)
	}
	restoring, err := r.restoring()
	if err != nil {
		return m, err
	}
	if !known && restoring != nil && restoring.Node != "" {
		id.Node, m.Drawn = restoring.Node, false
		if c.AnyID {
			r.Node.ID = id.Node
		}
	}
	m.Node = r.Node.ID
	if id.Node != "" && id.Node != m.Node {
		return m, chat.E("start", chat.WrongClust, fmt.Sprintf(
			"the data directory %s belongs to node %q, but node_id is %q: unset node_id (flag, environment variable and configuration file), pass --node-id %s, "+
				"or use another directory",
			d.Dir.Path(), id.Node, m.Node, id.Node), nil)
	}
	plan, unfinished, err := datadir.ReadPlan(d.Dir.Disk(), d.Dir.Path())
	if err == nil && !known && !unfinished && restoring == nil {
		err = datadir.CheckNoLogs(d.Dir)
	}
	switch {
	case err != nil:
	case unfinished && len(c.JoinPeers) > 0 && restoring == nil:
		// Resuming the bootstrap would create a second cluster instead of joining the requested one.
		err = chat.E("join", chat.WrongClust, fmt.Sprintf(
			"the data directory %s contains an unfinished bootstrap of a new cluster: finish it with chatnode start, "+
				"or join with an empty directory", d.Dir.Path()), nil)
	case unfinished && restoring != nil: // the other nodes may have been forced back to the old cluster while this one was down
		if err = r.sameCluster(ctx, plan.Cluster); err == nil {
			m.Plan, err = r.resumePlan(plan)
		}
	case unfinished:
		m.Plan, err = r.resumePlan(plan)
	case known:
		r.unusedToken("this node has already joined a cluster")
		if m.Map, err = datadir.ReadMap(d.Dir.Disk(), d.Dir.Path()); err == nil {
			err = r.sameCluster(ctx, id.Cluster)
		}
	case restoring != nil && (len(d.Peers) == 0 || c.Bootstrapper == nil):
		err = chat.E("start", chat.Invalid, fmt.Sprintf("the data directory %s awaits a restore or recovery: "+
			"pass the peer addresses of all nodes in --peer, and run chatnode init with --restore, --recover or --cancel", d.Dir.Path()), nil)
	case restoring != nil:
		m.Map, m.Plan, err = r.await(ctx)
	case len(c.JoinPeers) > 0:
		m.Map, err = r.joinOnly(ctx)
	case !c.Bootstrap && len(d.Peers) > 0 && c.Bootstrapper != nil:
		m.Map, m.Plan, err = r.await(ctx)
	case !c.Bootstrap:
		err = chat.E("start", chat.Invalid, fmt.Sprintf(
			"the data directory %s is empty: if this node has run before, is its disk mounted? Otherwise, "+
				"create a cluster with --bootstrap or join one with chatnode join --peer HOST:PORT. If a cluster has lost its disks, "+
				"see chatnode init --recover and --restore in docs/operations/disaster-recovery.md", d.Dir.Path()), nil)
	default:
		if err = r.noCluster(ctx); err == nil {
			m.Plan, err = r.newPlan()
		}
	}
	if err == nil && m.Plan != nil {
		err = d.Dir.Claim(m.Plan.Cluster, m.Node)
	}
	if err == nil {
		err = r.secure(m.Plan)
	}
	return m, err
}

// secure decides whether the peer port uses TLS, before the port is served. If the node is about to create a cluster
// with TLS, the port rejects all connections until the node has its certificate.
func (r *resolver) secure(p *datadir.Plan) error {
	if r.Keys == nil {
		return nil
	}
	m, err := datadir.ReadMap(r.Dir.Disk(), r.Dir.Path())
	if err == nil {
		err = LoadCertificate(r.Dir, r.Keys, m, r.Logger)
	}
	// The map of a restored cluster lists all nodes from the start, but none can have joined before its plan is removed.
	alone := p != nil && (m == nil || len(m.Nodes) == 1 || p.Placement != nil && p.Given)
	if alone && r.NewTLS {
		r.Keys.Require()
	}
	if err == nil && r.Keys.Mode() != shard.TLSRequired {
		err = permanent.Error(r.Exposed)
	}
	return err
}

// resolver holds the state of one call to [Resolve].
type resolver struct {
	Deps
	Config
	restoreOf *datadir.Restoring // if set, the node may join only that cluster
}

// newPlan chooses the new cluster's ID and join token, and saves them in the data directory.
func (r *resolver) newPlan() (*datadir.Plan, error) {
	if r.Unfit != nil {
		return nil, permanent.Error(r.Unfit)
	}
	p := datadir.NewPlan(r.Groups)
	if err := r.useToken(&p); err != nil {
		return nil, err
	}
	return &p, p.Write(r.Dir.Disk(), r.Dir.Path())
}

// resumePlan continues an unfinished bootstrap. A cluster restored from a backup uses the configured join token, like
// any new cluster, unless its plan already has a join token.
func (r *resolver) resumePlan(p datadir.Plan) (*datadir.Plan, error) {
	if p.Restored == "" {
		r.unusedToken("an earlier, interrupted attempt to create the cluster already chose a join token")
		return &p, nil
	}
	if _, begun := r.Dir.Watermark(shard.Meta); begun || p.Given {
		return &p, nil
	}
	err := r.useToken(&p)
	if err == nil && p.Given {
		err = p.Write(r.Dir.Disk(), r.Dir.Path())
	}
	return &p, err
}

// useToken sets the join token of the cluster that is about to be created to the configured token, if one is
// configured.
func (r *resolver) useToken(p *datadir.Plan) error {
	tokens, err := r.Tokens()
	if err != nil || len(tokens) == 0 {
		return permanent.Error(err)
	}
	if len(tokens[0]) < datadir.JoinTokenMin {
		return permanent.Error(fmt.Errorf("cluster.join_token: the token has %d bytes "+
			"but must have at least %d random bytes", len(tokens[0]), datadir.JoinTokenMin))
	}
	p.Token, p.Given = tokens[0], true
	return nil
}

// unusedToken logs that the configured join token is ignored. Otherwise the operator might assume that a mistyped token
// had been accepted.
func (r *resolver) unusedToken(why string) {
	if r.HasToken {
		r.Logger.Info("the join token is not used", "reason", why)
	}
}

const foundTimeout = 30 * time.Second

// Found creates the cluster described by the plan p. It starts the meta group with this node as the only voter, and
// proposes the bootstrap command. Every step is repeated after a crash, because the store's watermark (the saved term
// and index that a replica has acknowledged) shows only that the meta group was started, not that the group's first log
// entry was written. The plan file is kept because it contains the join token; the cluster itself stores only a hash of
// the token.
func (a *Agent) Found(ctx context.Context, p *datadir.Plan) error {
	ctx, cancel := context.WithTimeout(ctx, foundTimeout)
	defer cancel()
	level, large := cmp.Or(p.Level, fsm.LevelMax), p.Groups > shard.GroupsBeforeLevel6
	err := a.restoreMeta(p)
	if err == nil {
		err = a.Host.Bootstrap(shard.Meta, []raftgroup.Server{{ID: a.own.ID, Voter: true}})
	}
	if err == nil {
		err = a.Host.Start(shard.Meta)
	}
	if err != nil {
		return fmt.Errorf("bootstrap the new cluster: %w", err)
	}
	err = a.propose(ctx, "bootstrap", meta.Bootstrap{Cluster: p.Cluster, Groups: uint32(p.Groups), Token: meta.HashToken(p.Token), Founder: a.own, Large: large})
	if err == nil {
		err = a.UseLevel(ctx, level)
	}
	if err == nil && p.Restored != "" && level < fsm.LevelServed {
		err = a.raiseRestored(ctx)
	}
	if err == nil {
		err = a.adoptOwn()
	}
	if err == nil && p.Admin != "" { // otherwise the next new user would become an administrator
		err = a.propose(ctx, "bootstrap", meta.ClaimAdmin{User: p.Admin})
	}
	if err == nil {
		err = a.foundTrust(ctx)
	}
	a.Wake() // the agent starts the conversation groups
	return err
}

// UseLevel raises the feature level of a single-node cluster, because such a cluster has no nodes with older versions
// to wait for. It does nothing in a cluster with several nodes.
func (a *Agent) UseLevel(ctx context.Context, to fsm.Level) error {
	m := a.readOwn()
	if m == nil || len(m.Nodes) != 1 || fsm.Level(m.Level) >= to {
		return nil
	}
	a.announce(ctx, m)
	if err := a.Cluster().Raise(ctx, shard.Meta, uint32(to)); err != nil {
		return err
	}
	return a.adoptOwn() // the readiness check reads the level from the map
}

// adoptOwn adopts the placement map from the local replica of the meta group.
func (a *Agent) adoptOwn() error {
	m := a.readOwn()
	if m == nil {
		return errors.New("cannot create the cluster: the meta group (Raft group 0) has no cluster metadata after applying its first command")
	}
	return a.adopt(m)
}

func (a *Agent) propose(ctx context.Context, op string, cmd fsm.Command) error {
	res, err := a.Router.ProposeMeta(ctx, cmd)
	if err == nil {
		err = res.Err(op)
	}
	return err
}
