package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

// joinBackoff has jitter, because the nodes and front-ends of a cluster often start together.
var joinBackoff = backoff.Policy{Min: 100 * time.Millisecond, Max: 2 * time.Second, Jitter: true}

// ErrNoToken is the error of a node that has to join a cluster without a join token.
var ErrNoToken = errors.New("cluster.join_token: a join token of the cluster is required: pass it in --join-token-file or CHATNODE_CLUSTER_JOIN_TOKEN")

// joinOnly is [resolver.join] for a node that will not wait for a new cluster, and so does not serve its peer port yet.
func (r *resolver) joinOnly(ctx context.Context) (*shard.Map, error) {
	if b := r.Bootstrapper; b != nil {
		b.founding.Store(true) // keeps waiting nodes from creating a cluster on the assumption that this one has none
		if err := b.OpenPeerPort(); err != nil {
			return nil, err
		}
	}
	return r.join(ctx)
}

// join tries the peers until one accepts this node, and then binds the data directory to that cluster.
func (r *resolver) join(ctx context.Context) (*shard.Map, error) {
	tokens, err := r.Tokens()
	if err == nil && len(tokens) == 0 {
		err = ErrNoToken
	}
	if err != nil {
		return nil, permanent.Error(err)
	}
	own, err := r.record()
	if err != nil {
		return nil, err
	}
	var m *shard.Map
	var got peer.Enrolled
	for _, token := range tokens {
		m, err = r.askPeers(ctx, func(ctx context.Context, addr string) (_ *shard.Map, err error) {
			got, err = r.joinAt(ctx, addr, own, token)
			return got.Map, err
		})
		if chat.CodeOf(err) != chat.BadToken {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	if m.Cluster == r.Abandon || r.restoreOf != nil && m.Cluster != r.restoreOf.Cluster {
		return nil, chat.E("join", chat.WrongClust,
			fmt.Sprintf("this node must not join cluster %s: remove it from there with chatnode nodes remove", m.Cluster), nil)
	}
	// Save the certificate and the placement map before the identity file, which binds the data directory to the cluster. A
	// node that has an identity file can then always reconnect to the other nodes.
	if got.Certificate != nil {
		if err := r.Keys.Follow(m); err != nil {
			return nil, fmt.Errorf("load the cluster's certificate authorities: %w", err)
		}
		if err := r.Keys.Use(got.Credentials); err != nil {
			return nil, fmt.Errorf("load the peer certificate: %w", err)
		}
		if err := r.saveCertificate(); err != nil {
			return nil, fmt.Errorf("save the peer certificate: %w", err)
		}
	}
	if err := datadir.WriteMap(r.Dir.Disk(), r.Dir.Path(), m); err != nil {
		return nil, err
	}
	return m, r.Dir.Claim(m.Cluster, own.ID)
}

// joinAt joins the cluster through one peer. If the cluster issues certificates, the join token itself is never sent.
// Otherwise the token is sent only if the connection uses operator-supplied certificates or is allowed to be plaintext.
func (r *resolver) joinAt(ctx context.Context, addr string, own shard.Node, token string) (got peer.Enrolled, err error) {
	if r.Keys != nil {
		if got, err = r.enrolByToken(ctx, addr, own, token); !errors.Is(err, peer.ErrPlain) {
			return got, err
		}
		if !r.AllowsPlaintext(addr) {
			return got, chat.E("join", chat.Invalid, "the cluster does not use TLS between nodes: enable it with chatnode cluster certs enable, or, "+
				"on a trusted private network, start this node with --insecure and --tls-peer-auto=false", nil)
		}
		r.Logger.Info("the cluster does not use TLS between nodes; joining without TLS", "peer", addr)
	}
	m, err := peer.JoinAt(ctx, r.Dial, addr, "", peer.Join{Token: token, Node: own, Secret: r.Secret()})
	return peer.Enrolled{Map: m}, err
}

func (d *Deps) enrolByToken(ctx context.Context, addr string, own shard.Node, token string) (peer.Enrolled, error) {
	hash := meta.HashToken(token)
	request := peer.Enrolment{Purpose: peer.ToJoin, Node: own, Token: hash.ID(), Secret: d.Secret()}
	return peer.EnrolAt(ctx, d.Network, d.Keys, addr, request, peer.TokenProver(hash))
}

// sameCluster returns an error if a configured peer belongs to a different cluster than the data directory. Unreachable
// peers are ignored.
func (r *resolver) sameCluster(ctx context.Context, cluster string) error {
	if addr := r.otherCluster(ctx, cluster); addr != "" {
		return chat.E("join", chat.WrongClust, fmt.Sprintf(
			"the data directory %s belongs to cluster %s, but the node at %s belongs to another one: correct --peer, "+
				"stop that node if its cluster should no longer run, or use an empty directory",
			r.Dir.Path(), cluster, addr), nil)
	}
	return nil
}

// noCluster returns an error if a configured peer already belongs to a cluster, to avoid creating a second one.
func (r *resolver) noCluster(ctx context.Context) error {
	if addr := r.otherCluster(ctx, ""); addr != "" {
		return chat.E("start", chat.Exists, fmt.Sprintf(
			"the data directory %s is empty, but a cluster already exists at %s: if this node was part of it, is its disk mounted? Otherwise, "+
				"run chatnode join --peer %s, or omit --peer to create a separate cluster", r.Dir.Path(), addr, addr), nil)
	}
	return nil
}

// otherCluster queries all configured peers concurrently. It returns the address of a peer that belongs to a different
// cluster, or "" if there is no such peer.
func (r *resolver) otherCluster(ctx context.Context, cluster string) string {
	own, err := r.record()
	if err != nil {
		return "" // a later step reports this error
	}
	peers := slices.DeleteFunc(slices.Clone(r.Peers), func(addr string) bool { return addr == r.Node.Peer })
	other := make([]bool, len(peers))
	var wg sync.WaitGroup
	for i, addr := range peers {
		wg.Go(func() { _, other[i] = r.BelongsTo(ctx, addr, cluster, own) })
	}
	wg.Wait()
	if i := slices.Index(other, true); i >= 0 {
		return peers[i]
	}
	return ""
}

// askPeers tries the peers in order, with backoff, until one accepts this node, the failure is permanent, or the join
// timeout expires.
func (r *resolver) askPeers(ctx context.Context, let func(ctx context.Context, addr string) (*shard.Map, error)) (*shard.Map, error) {
	stopped := ctx
	ctx, cancel := context.WithTimeout(ctx, r.JoinTimeout)
	defer cancel()
	var before []error // the failures of the previous attempt
	for attempt := 1; ; attempt++ {
		var why []error
		wrong, silent := 0, 0 // peers that are misconfigured, and peers that timed out
		for i, addr := range r.JoinPeers {
			m, err := r.askAt(ctx, stopped, "join", addr, let)
			if err != nil && cutShort(ctx) && before != nil {
				err = before[i] // this attempt was cut short, so its error would hide the real cause
			}
			switch {
			case err == nil:
				return m, nil
			case r.Attended && isUnreached(err):
				return nil, permanent.Error(fmt.Errorf("%w\nif the address works only once the node is ready, run the same command again to join anyway", err))
			case errors.Is(err, errNoPeer):
				wrong++
			case permanent.Refusal(err):
				return nil, err
			case chat.CodeOf(err) == chat.Timeout:
				silent++
			}
			why = append(why, err)
		}
		failure := joinDistinct(why)
		if wrong == len(why) {
			return nil, permanent.Error(failure)
		}
		if before == nil || joinDistinct(before).Error() != failure.Error() {
			r.Logger.Warn("attempt to join the cluster failed; retrying", "err", failure)
		}
		before = why
		r.waiting(failure)
		if !mono.Sleep(ctx, joinBackoff.Delay(attempt)) {
			if err := stopped.Err(); err != nil {
				return nil, fmt.Errorf("joining the cluster was interrupted: %w", err)
			}
			err := fmt.Errorf("gave up joining the cluster after %v: %w", r.JoinTimeout, failure)
			if wrong+silent == len(why) {
				return nil, permanent.Error(err)
			}
			return nil, permanent.Transient(err) // at least one failure may be temporary
		}
	}
}

// cutShort reports whether ctx has ended. A connection can notice the deadline a moment before ctx does.
func cutShort(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ctx.Err() != nil || ok && !time.Now().Before(deadline)
}

// joinDistinct joins errors without repeating a message. Several peers give the same one if they redirect to their leader.
func joinDistinct(errs []error) error {
	return errors.Join(slices.CompactFunc(slices.Clone(errs), func(a, b error) bool { return humanize.Of(a) == humanize.Of(b) })...)
}

// errNoPeer indicates that a peer address is unusable, so that retrying the address cannot help.
var errNoPeer = errors.New("this node cannot join the cluster through this peer address")

// askAt calls the function `let` to join the cluster (as a node) or connect to it (as a front-end) through one peer,
// and adds advice for the operator to any error. The context `stopped` limits how long the diagnosis of a failed
// connection may run.
func (d *Deps) askAt(ctx, stopped context.Context, op, addr string, let func(ctx context.Context, addr string) (*shard.Map, error)) (*shard.Map, error) {
	op += " at " + addr
	if addr == d.Node.Peer {
		const own = "this is the node's own address: set --peer to another node of the cluster, or correct --advertise-peer"
		return nil, permanent.Mark(chat.E(op, chat.Invalid, own, nil), errNoPeer)
	}
	m, err := let(ctx, addr)
	if err == nil {
		return m, nil
	}
	if errors.Is(err, peer.ErrUnanswered) {
		why := peer.Diagnose(stopped, d.Network, d.Dial, d.TLS, addr)
		why.Op = op
		if why.Code == chat.Invalid {
			return nil, permanent.Mark(why, errNoPeer)
		}
		return nil, why
	}
	e, ok := errors.AsType[*chat.Error](err)
	if !ok {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	return nil, chat.E(op, e.Code, e.Msg+advice[e.Code], e.Err)
}

// advice is the text appended to a join rejection, by error code.
var advice = map[chat.Code]string{
	chat.BadToken: ": use the token printed at the cluster's first start or by the last chatnode cluster join-token rotate, " +
		"or create one with chatnode nodes add ID; pass it in --join-token-file or CHATNODE_CLUSTER_JOIN_TOKEN",
	chat.Exists: " (if this node has run before, is its disk mounted?)",
}
