package transport

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

const (
	rejectionsFor = 15 * time.Minute // how long a rejection is reported
	rejectionsMax = 16
)

// GateConfig is what a [Gate] needs. Cluster, NodeID, Dial, Address and VerifyPeer are as in [Config].
type GateConfig struct {
	Cluster    string
	NodeID     shard.NodeID
	Peer       string // this process's peer address
	Dial       func(ctx context.Context, addr string) (net.Conn, error)
	Address    func(shard.NodeID) string
	VerifyPeer func(id shard.NodeID, conn net.Conn) error

	Ledger Ledger             // as it was last saved
	Save   func(Ledger) error // replaces the ledger durably
	Fatal  func(*Rejected)    // this process must stop
	Logger *slog.Logger
}

// Gate lets one process per node ID take part in Raft (ADR 0111). It admits a peer's new process only if that process's data directory
// continues the admitted one, and the admitted process no longer answers. It also presents this process to the gates of its peers.
type Gate struct {
	dialer
	cfg  GateConfig
	open chan struct{}   // closed by Open
	ctx  context.Context //nolint:containedctx // ends when this process is rejected
	shut context.CancelFunc

	written atomic.Bool // a Raft log has grown since the last step
	changed wake.Signal // there is something to save

	saving wake.Mutex // one save at a time; taken before mu
	stored Lineage    // as it is on disk; guarded by saving

	mu         sync.Mutex // guards what follows
	own        Lineage    // ends with this process, even before Begin
	peers      map[shard.NodeID]Sighting
	outdated   *Rejected // see [Ledger.Outdated]
	unsaved    bool      // peers or outdated has changed
	admitted   map[shard.NodeID]*process
	rejections []rejection // oldest first
}

// process is the admitted process of a peer.
type process struct {
	boot    uint64
	ctx     context.Context //nolint:containedctx // ends when another process takes its place, and closes its connections
	replace context.CancelFunc

	saving wake.Mutex // guards saved; further connections wait for the first one's save
	saved  bool
}

type rejection struct {
	shard.Rejection
	at int64 // mono.Now
}

// NewGate returns a gate that judges peers at once, but lets no Raft traffic through before [Gate.Open].
func NewGate(cfg GateConfig) *Gate {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	boot := rand.Uint64()&^1 | 2 // the previous release takes an odd ID for a process without a gate
	g := &Gate{
		dialer: dialer{cluster: cfg.Cluster, self: cfg.NodeID, boot: boot, verify: cfg.VerifyPeer},
		cfg:    cfg, open: make(chan struct{}), changed: wake.New(), stored: cfg.Ledger.Own, outdated: cfg.Ledger.Outdated,
		peers: make(map[shard.NodeID]Sighting), admitted: make(map[shard.NodeID]*process),
	}
	g.own = cfg.Ledger.Own.with(g.boot)
	maps.Copy(g.peers, cfg.Ledger.Peers)
	g.ctx, g.shut = context.WithCancel(context.Background())
	return g
}

// Begin stores this start. Call it before [Gate.Introduce] and [Gate.Open].
func (g *Gate) Begin() error { return g.save(true) }

// Open lets Raft traffic through. Call it once, before any replica starts.
func (g *Gate) Open() { close(g.open) }

func (g *Gate) isOpen() bool {
	select {
	case <-g.open:
		return g.ctx.Err() == nil
	default:
		return false
	}
}

// await waits until the gate is open.
func (g *Gate) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	select {
	case <-g.open:
	case <-ctx.Done():
	}
	if !g.isOpen() {
		return ErrNotAdmitted
	}
	return nil
}

// save writes the ledger. With step, it also advances this process's steps, which peers learn only after they are on disk.
func (g *Gate) save(step bool) error {
	g.saving.Lock()
	defer g.saving.Unlock()
	g.mu.Lock()
	l := Ledger{Own: g.stored, Peers: maps.Clone(g.peers), Outdated: g.outdated}
	if step {
		l.Own = slices.Clone(g.own)
		l.Own[len(l.Own)-1].Steps++
		l.Own[len(l.Own)-1].Outdated = g.outdated != nil
	}
	due := step || g.unsaved
	g.unsaved = false
	g.mu.Unlock()
	if !due {
		return nil
	}
	err := g.cfg.Save(l)
	g.mu.Lock()
	defer g.mu.Unlock()
	if err != nil {
		g.unsaved = true
		return err
	}
	g.stored = l.Own
	if step {
		g.own = l.Own
	}
	return nil
}

func (g *Gate) claim() claim {
	g.mu.Lock()
	defer g.mu.Unlock()
	return claim{Peer: g.cfg.Peer, Lineage: g.own}
}

// rejected stops this process's Raft traffic for good.
func (g *Gate) rejected(r *Rejected) {
	g.shut()
	if r.Outdated {
		g.mu.Lock()
		g.outdated, g.unsaved = r, true
		begun := g.own.last().Steps > 0
		g.mu.Unlock()
		_ = g.save(begun) // the process stops either way
	}
	g.cfg.Fatal(r)
}

// judge returns a *Rejected unless the process boot may act as the node id. With commit, that process becomes the only one that may.
func (g *Gate) judge(ctx context.Context, id shard.NodeID, boot uint64, c claim, commit bool) (*process, error) {
	p, err := g.decide(id, boot, c, g.rival(ctx, id, boot, c), commit)
	if p != nil {
		p.saving.Lock()
		defer p.saving.Unlock()
		if !p.saved {
			_ = g.save(false) // a node that cannot save keeps serving, and the hub saves again later
			p.saved = true
		}
	}
	return p, err
}

// rival returns the address at which another process of the node takes part in Raft, or "".
func (g *Gate) rival(ctx context.Context, id shard.NodeID, boot uint64, c claim) string {
	g.mu.Lock()
	seen, known := g.peers[id]
	p := g.admitted[id]
	g.mu.Unlock()
	switch {
	case seen.Boot == boot, p != nil && p.boot == boot:
		return ""
	case !c.Lineage.continues(seen.Start):
		return "" // no need to ask
	case !known:
		seen.Peer = g.cfg.Address(id)
	}
	if other, err := g.probe(ctx, id, seen.Peer); err == nil && other != boot {
		return seen.Peer
	}
	return ""
}

func (g *Gate) decide(id shard.NodeID, boot uint64, c claim, rival string, commit bool) (*process, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	seen, known := g.peers[id]
	switch {
	case sabotage.NoGate():
	case !c.Lineage.continues(seen.Start):
		if seen.OutdatedAt != c.Peer {
			seen.OutdatedAt = c.Peer
			g.peers[id], g.unsaved = seen, true
			g.changed.Notify()
		}
		return nil, g.rejectLocked(&Rejected{Node: id, Rival: seen.Peer, Outdated: true}, c)
	case rival != "":
		return nil, g.rejectLocked(&Rejected{Node: id, Rival: rival}, c)
	}
	p := g.admitted[id]
	switch {
	case !commit:
		return nil, nil
	case p == nil && !known && len(g.admitted) >= inboundMax:
		return nil, fmt.Errorf("more than %d nodes have connected", inboundMax)
	case p == nil || p.boot != boot:
		if p != nil {
			p.replace()
		}
		p = &process{boot: boot}
		p.ctx, p.replace = context.WithCancel(g.ctx)
		g.admitted[id] = p
	}
	if seen.Boot != boot || seen.Steps < c.Lineage.last().Steps {
		g.peers[id], g.unsaved = Sighting{Start: c.Lineage.last(), Peer: c.Peer}, true
		g.changed.Notify()
	}
	return p, nil
}

// stepped notes the steps that a peer's process has stored.
func (g *Gate) stepped(id shard.NodeID, boot, steps uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if seen := g.peers[id]; seen.Boot == boot && seen.Steps < steps {
		seen.Steps, seen.OutdatedAt = steps, ""
		g.peers[id], g.unsaved = seen, true
		g.changed.Notify()
	}
}

// judgeTwin answers a process with this node's own ID, which asks whether its previous address is still in use.
func (g *Gate) judgeTwin(boot uint64, c claim) error {
	switch {
	case boot == g.boot, sabotage.NoGate(): // two addresses can lead to one process
		return nil
	case !g.isOpen():
		return ErrNotAdmitted
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.rejectLocked(&Rejected{Node: g.self, Rival: g.cfg.Peer}, c)
}

// rejectLocked records and logs a rejection, and returns r.
func (g *Gate) rejectLocked(r *Rejected, c claim) error {
	r.By = g.self
	now := shard.Rejection{Node: r.Node, Peer: c.Peer, Outdated: r.Outdated}
	if i := slices.IndexFunc(g.rejections, func(old rejection) bool { return old.Rejection == now }); i >= 0 {
		g.rejections = slices.Delete(g.rejections, i, i+1)
	} else {
		g.cfg.Logger.Warn("rejected a process that runs on a copy of a node's data directory",
			"node", r.Node, "copy_at", c.Peer, "accepted_at", r.Rival, "outdated", r.Outdated)
	}
	g.rejections = append(g.rejections[max(0, len(g.rejections)+1-rejectionsMax):], rejection{now, mono.Now()})
	return r
}

// Rejections returns the processes that this node has rejected recently.
func (g *Gate) Rejections() (recent []shard.Rejection) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range g.rejections {
		if mono.Since(r.at) < rejectionsFor {
			recent = append(recent, r.Rejection)
		}
	}
	return recent
}

// OutdatedPeers returns the peers whose latest sign of life was the start of an outdated copy, however long ago that was.
func (g *Gate) OutdatedPeers() (all []shard.Rejection) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(g.peers)) {
		if at := g.peers[id].OutdatedAt; at != "" {
			all = append(all, shard.Rejection{Node: id, Peer: at, Outdated: true})
		}
	}
	return all
}
