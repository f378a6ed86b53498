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
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Deps are what a member needs of its node.
type Deps struct {
	Dir    *store.Dir
	Node   shard.Node    // this one, as others reach it; its directory adds the incarnation
	Peers  []string      // where the operator says that other members may be
	Dial   peer.Dialer   // for calls to other nodes
	TLS    bool          // whether it uses the operator's certificates
	Secret func() string // differs between nodes that verify tokens otherwise, "" while there is none
	Logger *slog.Logger

	Keys            *certs.Keyring           // the cluster's certificates; nil beside the operator's
	CertificateLife time.Duration            // of those that this node signs
	Prover          func() peer.Prover       // of the secret of the tokens
	JoinTokens      func() ([]string, error) // as [Config.Tokens]
}

// record is this node as the map shall know it.
func (d *Deps) record() (own shard.Node, err error) {
	own = d.Node
	own.Incarnation, err = datadir.Incarnation(d.Dir.Path())
	return own, err
}

// Config says how a node becomes part of a cluster.
type Config struct {
	AnyID       bool          // nobody has chosen the node id: that of the directory goes before it
	AutoID      bool          // an empty directory adds some digits to the node id
	Lobby       *Bootstrapper // where the node waits when the directory is empty and it has peers; nil for not at all
	Bootstrap   bool          // make a cluster when the directory is empty
	JoinPeers   []string      // join the cluster of one of these when it is empty
	JoinTimeout time.Duration
	Groups      int                      // of conversations in a new cluster
	HasToken    bool                     // the operator has given a join token
	Tokens      func() ([]string, error) // it in all its readings, the right one first; none when it was not given
	Unfit       error                    // why no new cluster may begin with the node's secret
	NewTLS      bool                     // a new cluster makes certificates for its nodes
	Exposed     error                    // why the peer port must not be without TLS
	OnlyTLS     bool                     // no cluster without TLS is joined, though the port may be without
}

// Membership is what [Resolve] finds out.
type Membership struct {
	Node  shard.NodeID
	Map   *shard.Map    // the newest that is known, if one is
	Plan  *datadir.Plan // of a cluster that the node has yet to make
	Drawn bool          // the id is an automatic one, and new
}

// Resolve finds out which cluster a node is part of. A directory that has an identity keeps
// it; an empty one becomes the founder of a new cluster or joins one.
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
	m.Node = r.Node.ID
	if known && id.Node != m.Node {
		return m, chat.E("start", chat.WrongClust, fmt.Sprintf(
			"the data directory %s belongs to node %q, but node_id is %q: unset node_id (flag, environment variable and configuration file), pass --node-id %s, "+
				"or use another directory",
			d.Dir.Path(), id.Node, m.Node, id.Node), nil)
	}
	plan, unfinished, err := datadir.ReadPlan(d.Dir.Path())
	if err == nil && !known && !unfinished {
		err = datadir.CheckNoLogs(d.Dir)
	}
	switch {
	case err != nil:
	case unfinished && len(c.JoinPeers) > 0:
		// It would become a cluster beside the one that it shall join.
		err = chat.E("join", chat.WrongClust, fmt.Sprintf(
			"the data directory %s contains an unfinished bootstrap of a new cluster: finish it with chatnode start, "+
				"or join with an empty directory", d.Dir.Path()), nil)
	case unfinished:
		m.Plan, err = r.resumePlan(plan)
	case known:
		r.unusedToken("this node has already joined a cluster")
		if m.Map, err = datadir.ReadMap(d.Dir.Path()); err == nil {
			err = r.sameCluster(ctx, id.Cluster)
		}
	case len(c.JoinPeers) > 0:
		m.Map, err = r.join(ctx)
	case !c.Bootstrap && len(d.Peers) > 0 && c.Lobby != nil:
		m.Map, m.Plan, err = r.await(ctx)
	case !c.Bootstrap:
		err = chat.E("start", chat.Invalid, fmt.Sprintf(
			"the data directory %s is empty: if this node has run before, is its disk mounted? Otherwise, "+
				"create a cluster with --bootstrap or join one with chatnode join --peer HOST:PORT. If a cluster has lost its disks, "+
				"see chatnode recover --help", d.Dir.Path()), nil)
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

// secure settles whether the peer port has TLS, before it is served. That of a cluster which is to
// be founded with TLS refuses everybody until it has its certificate.
func (r *resolver) secure(p *datadir.Plan) error {
	if r.Keys == nil {
		return nil
	}
	m, err := datadir.ReadMap(r.Dir.Path())
	if err == nil {
		err = LoadCertificate(r.Dir, r.Keys, m, r.Logger)
	}
	if p != nil && r.NewTLS && cmp.Or(p.Level, fsm.LevelMax) >= fsm.LevelOf(fsm.TagAddAuthority) && (m == nil || len(m.Nodes) == 1) {
		r.Keys.Require()
	}
	if err == nil && r.Keys.Mode() != shard.TLSRequired {
		err = permanent.Error(r.Exposed)
	}
	return err
}

// resolver is one run of [Resolve].
type resolver struct {
	Deps
	Config
}

// newPlan decides the new cluster's id and token and writes them down.
func (r *resolver) newPlan() (*datadir.Plan, error) {
	if r.Unfit != nil {
		return nil, permanent.Error(r.Unfit)
	}
	p := datadir.NewPlan(r.Groups)
	if err := r.useToken(&p); err != nil {
		return nil, err
	}
	return &p, p.Write(r.Dir.Path())
}

// resumePlan goes on with a plan. One that begins with a backup gets the join token that the
// operator wants, as any new cluster does, until the cluster has one.
func (r *resolver) resumePlan(p datadir.Plan) (*datadir.Plan, error) {
	if p.Restored == "" {
		r.unusedToken("the interrupted bootstrap already chose a join token")
		return &p, nil
	}
	if _, begun := r.Dir.Watermark(shard.Meta); begun || p.Given {
		return &p, nil
	}
	err := r.useToken(&p)
	if err == nil && p.Given {
		err = p.Write(r.Dir.Path())
	}
	return &p, err
}

// useToken gives a plan the join token that the operator wants, if there is one.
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

// unusedToken says that a join token was given for nothing: a mistyped one, or one of
// another cluster, would not show.
func (r *resolver) unusedToken(why string) {
	if r.HasToken {
		r.Logger.Info("the join token is not used", "reason", why)
	}
}

const foundTimeout = 30 * time.Second

// Found makes the cluster that this node has planned: the meta group with this node alone,
// and its first command. Every step may have been done before a crash, or half of it, and
// is done again: a promise says that the group was begun, not that its first entry is there.
// The plan stays, for the token in it: the cluster keeps its hash only.
func (a *Agent) Found(ctx context.Context, p *datadir.Plan) error {
	ctx, cancel := context.WithTimeout(ctx, foundTimeout)
	defer cancel()
	err := a.Host.Bootstrap(shard.Meta, []raftgroup.Server{{ID: a.own.ID, Voter: true}})
	if err == nil {
		err = a.Host.Start(shard.Meta)
	}
	if err != nil {
		return fmt.Errorf("bootstrap: %w", err)
	}
	err = a.propose(ctx, "bootstrap", meta.Bootstrap{Cluster: p.Cluster, Groups: uint32(p.Groups), Token: meta.HashToken(p.Token), Founder: a.own})
	if err == nil {
		err = a.UseLevel(ctx, cmp.Or(p.Level, fsm.LevelMax))
	}
	if err == nil {
		err = a.adoptOwn()
	}
	if err == nil && p.Admin != "" { // or the next user who is added would become one
		err = a.propose(ctx, "bootstrap", meta.ClaimAdmin{User: p.Admin})
	}
	if err == nil {
		err = a.foundTrust(ctx)
	}
	a.Wake() // it starts the groups
	return err
}

// UseLevel raises a cluster that this node is alone in to a level that it reads: there is
// no older version to wait for.
func (a *Agent) UseLevel(ctx context.Context, to fsm.Level) error {
	m := a.readOwn()
	if m == nil || len(m.Nodes) != 1 || fsm.Level(m.Level) >= to {
		return nil
	}
	a.announce(ctx, m)
	if err := a.Cluster().Raise(ctx, shard.Meta, uint32(to)); err != nil {
		return err
	}
	return a.adoptOwn() // who asks whether the node serves goes by the map
}

// adoptOwn takes the map that the own replica of the meta group has.
func (a *Agent) adoptOwn() error {
	m := a.readOwn()
	if m == nil {
		return errors.New("the meta group has no placement map after applying its first command")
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
