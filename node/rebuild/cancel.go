package rebuild

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// This file has the coordinator's part in chatnode init --cancel, and standing.go has a node's part.
//
// The old and the new cluster must never both run. A node that has saved a plan therefore leaves only once that plan is ruled out: another
// node, without which it cannot be committed, has durably left it. The first to leave is a node that can prove this from its own disk; see
// [datadir.Restoring.Uncommitted].

// DiscardAdvice tells the operator how to return from the new cluster, whose ID is its argument, to the old one.
const DiscardAdvice = "to delete the new cluster and return to the old one, stop all nodes, and start them with cluster.discard: %s " +
	"(docs/operations/restore.md)"

// Cancellation is the result of chatnode init --cancel.
type Cancellation struct {
	Nodes       []CanceledNode `json:"nodes"`
	Returns     bool           `json:"returns"`                // the coordinating node has old data, and restarts with it
	NextAbandon string         `json:"next_abandon,omitempty"` // the value of cluster.abandon for another attempt
}

// CanceledNode describes one node after a [Cancellation].
type CanceledNode struct {
	Peer    string       `json:"peer"`
	Node    shard.NodeID `json:"node,omitempty"`    // "" unless the node was waiting
	Cluster string       `json:"cluster,omitempty"` // to which it returns, or has returned earlier; "" if it had no data
	Error   string       `json:"error,omitempty"`   // why it has not been canceled
}

// sighting is what the coordinator has found at a peer address.
type sighting struct {
	*remote
	standing *Standing // nil unless a node is waiting there
	serves   string    // the cluster of a node that is not waiting, or anotherCluster; "" if nothing answers
	canceled bool
	err      error
}

// anotherCluster stands for a cluster that none of the waiting nodes knows.
const anotherCluster = "another cluster"

// canceler runs chatnode init --cancel once.
type canceler struct {
	*coordinator
	peers []*sighting
}

// cancelAll returns all nodes that it can reach to the state before they were given cluster.abandon.
func (c *coordinator) cancelAll(ctx context.Context) (*Cancellation, error) {
	k := &canceler{coordinator: c}
	own, err := c.self.standing()
	if err != nil {
		return nil, err
	}
	plan, err := readPlan(c.self.Dir)
	if err != nil {
		return nil, err
	}
	k.inspect(ctx, c.spec.Peers)
	k.inspect(ctx, k.unlisted([]shard.Node{own.Node}))
	for _, p := range k.waiting() {
		k.inspect(ctx, k.unlisted(p.standing.Nodes))
	}
	k.findClusters(ctx)
	if err := k.checkNoNewCluster(); err != nil {
		return nil, err
	}
	if err := k.checkNoObstacle(); err != nil {
		return nil, err
	}
	if err := k.checkRuledOut(func(p *sighting) bool { return p.standing.Uncommitted }); err != nil {
		return nil, err
	}

	k.cancelWhere(ctx, func(s *Standing) bool { return s.Uncommitted }, nil)
	if err := k.checkRuledOut(func(p *sighting) bool { return p.canceled }); err != nil {
		return nil, chat.Plain(op, chat.Unavailable, "the restore or recovery has advanced, or a node has stopped: run the command again", err)
	}
	var ruledOut []string
	for _, p := range k.waiting() {
		ruledOut = append(ruledOut, p.standing.Restore)
	}
	k.cancelWhere(ctx, func(*Standing) bool { return true }, ruledOut)
	if err := plan.discardBucket(ctx, &c.self.Options); err != nil {
		_ = c.events.sendNotes([]string{"warning: " + err.Error()}) // the cancellation is complete, even if the caller has gone
	}
	out := k.result()
	out.Returns = own.HasData
	return out, ctx.Err()
}

// inspect asks the nodes at the addresses for their standing. The connections stay open, which keeps canceled nodes from restarting before
// the command has ended.
func (k *canceler) inspect(ctx context.Context, addrs []string) {
	remotes, _ := k.self.connect("", addrs)
	k.remotes = append(k.remotes, remotes...)
	var asking sync.WaitGroup
	for _, r := range remotes {
		p := &sighting{remote: r}
		k.peers = append(k.peers, p)
		asking.Go(func() {
			reply, err := r.call(ctx, &Request{Inspect: true}, nil)
			p.standing, p.err = reply.Standing, err
		})
	}
	asking.Wait()
}

// unlisted returns the addresses of those nodes that have not been looked for.
func (k *canceler) unlisted(nodes []shard.Node) (addrs []string) {
	for _, n := range nodes {
		if k.find(n) == nil {
			addrs = append(addrs, n.Peer)
		}
	}
	return addrs
}

// find returns the sighting of a node, or else that of its address, or nil.
func (k *canceler) find(n shard.Node) *sighting {
	var atAddress *sighting
	for _, p := range k.peers {
		if p.standing != nil && p.standing.Node.Incarnation == n.Incarnation {
			return p
		}
		if p.addr == n.Peer {
			atAddress = p
		}
	}
	return atAddress
}

func (k *canceler) waiting() []*sighting {
	return slices.DeleteFunc(slices.Clone(k.peers), func(p *sighting) bool { return p.standing == nil })
}

// findClusters determines the clusters of the nodes that are not waiting.
func (k *canceler) findClusters(ctx context.Context) {
	var known []string
	for _, p := range k.waiting() {
		known = append(known, p.standing.Old, p.standing.Restore)
	}
	known = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(known))), func(cluster string) bool { return cluster == "" })
	var asking sync.WaitGroup
	for _, p := range k.peers {
		if p.standing == nil {
			asking.Go(func() { p.serves = k.clusterAt(ctx, p.addr, known) })
		}
	}
	asking.Wait()
}

func (k *canceler) clusterAt(ctx context.Context, addr string, known []string) (found string) {
	for _, cluster := range known {
		same, other := k.self.BelongsTo(ctx, addr, cluster)
		if same {
			return cluster
		}
		if !other {
			return found
		}
		found = anotherCluster
	}
	return found
}

// checkNoNewCluster returns an error if a node shows that it is too late. Not even --force overrides that.
func (k *canceler) checkNoNewCluster() error {
	for _, w := range k.waiting() {
		s := w.standing
		servesNew := func(p *sighting) bool { return s.Restore != "" && p.serves == s.Restore }
		if s.Committed || slices.ContainsFunc(k.peers, servesNew) {
			return errTooLate(s.Restore)
		}
		at := slices.IndexFunc(k.peers, func(p *sighting) bool { return p.serves == anotherCluster })
		if at >= 0 && s.HasData {
			return chat.Plain(op, chat.Conflict, fmt.Sprintf("the node at %s belongs to a cluster that may have replaced cluster %s, so nothing was changed: "+
				"to join it, empty the data directory of node %s; to return to the old cluster, stop the new one first",
				k.peers[at].addr, s.Old, s.Node.ID), nil)
		}
	}
	return nil
}

func errTooLate(cluster string) error {
	return chat.Plain(op, chat.Conflict, fmt.Sprintf("cluster %s has already been created, so nothing was changed: "+DiscardAdvice, cluster, cluster), nil)
}

// checkNoObstacle returns an error if a node should not return to its old data, unless the operator insists.
func (k *canceler) checkNoObstacle() error {
	var obstacles []string
	for _, w := range k.waiting() {
		if s := w.standing; s.Obstacle != "" {
			obstacles = append(obstacles, fmt.Sprintf("node %s cannot safely return, because %s", s.Node.ID, s.Obstacle))
		}
	}
	if len(obstacles) == 0 || k.spec.Force {
		return nil
	}
	return chat.Plain(op, chat.Conflict, strings.Join(obstacles, "; ")+". Nothing was changed: finish the restore or recovery, "+
		"or repeat it with --start-over. To cancel anyway, start all nodes, and add --force", nil)
}

// checkRuledOut returns an error if a waiting node has a plan that may have been committed. `proves` selects the nodes that vouch for their
// own plans.
func (k *canceler) checkRuledOut(proves func(*sighting) bool) error {
	for _, w := range k.waiting() {
		s := w.standing
		if s.Restore == "" || k.spec.Force && !k.firstNodeWaits(s) {
			continue
		}
		vouches := func(p *sighting) bool { return p.standing.Restore == s.Restore && proves(p) }
		hasLeft := func(n shard.Node) bool { return k.find(n).hasLeft(n, s) }
		if !slices.ContainsFunc(k.waiting(), vouches) && !slices.ContainsFunc(s.Nodes, hasLeft) {
			// The command retries, because that node may be starting, or between the commit and its first answers.
			return chat.Plain(op, chat.Unavailable, fmt.Sprintf("only node %s (%s) knows whether cluster %s has been created, so nothing was changed: "+
				"start that node with its data directory, and run this command again. If the directory is permanently lost, "+
				"and no node runs that cluster, add --force", s.Nodes[0].ID, s.Nodes[0].Peer, s.Restore), nil)
		}
	}
	return nil
}

// firstNodeWaits reports whether the node that would commit a plan has answered, in which case its word counts even with --force.
func (k *canceler) firstNodeWaits(s *Standing) bool {
	first := k.find(s.Nodes[0])
	return first != nil && first.standing != nil && first.standing.Restore == s.Restore
}

// hasLeft reports whether node n of the plan in s has kept its data directory, but is not bound to that plan. An emptied node proves
// nothing, because it may have forgotten the commit.
func (p *sighting) hasLeft(n shard.Node, s *Standing) bool {
	switch {
	case p == nil:
		return false
	case p.standing == nil:
		return p.serves == s.Old
	}
	now := p.standing
	abandonedAgain := now.Node.ID == n.ID && now.HasData && now.Old == s.Old
	sameDirectory := now.Node.Incarnation == n.Incarnation || abandonedAgain
	return sameDirectory && now.Restore != s.Restore
}

// cancelWhere cancels on the selected nodes that are still waiting.
func (k *canceler) cancelWhere(ctx context.Context, selects func(*Standing) bool, ruledOut []string) {
	var canceling sync.WaitGroup
	for _, p := range k.waiting() {
		if p.canceled || !selects(p.standing) {
			continue
		}
		canceling.Go(func() {
			_, p.err = p.call(ctx, &Request{Cancel: &CancelRequest{RuledOut: ruledOut}}, nil)
			p.canceled = p.err == nil
		})
	}
	canceling.Wait()
}

func (k *canceler) result() *Cancellation {
	out := new(Cancellation)
	var spent []string
	for _, p := range k.peers {
		n := CanceledNode{Peer: p.addr, Cluster: p.serves}
		if s := p.standing; s != nil {
			n.Node = s.Node.ID
			if s.HasData {
				n.Cluster = s.Old
			}
			if s.HasData && s.Abandon != "" {
				spent = append(spent, s.Abandon)
			}
		}
		if !p.canceled && p.serves == "" {
			text := humanize.Of(p.err)
			_, cause, _ := strings.Cut(text, ": ") // what precedes it is advice for a restore
			n.Error = cmp.Or(cause, text, "it did not answer")
		}
		out.Nodes = append(out.Nodes, n)
	}
	if len(spent) > 0 {
		out.NextAbandon = datadir.NextAttempt(spent...)
	}
	return out
}
