package membership

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// attachGrace is how long a front-end waits for the remaining peers after the first peer responds. The front-end waits
// in order to verify that all peers belong to the same cluster.
const attachGrace = 200 * time.Millisecond

// attachTimeout bounds the request to one peer, at a time when the distance is still unknown. The request takes three round trips, or six
// if the peer refers the front-end to a node that issues certificates.
const attachTimeout = 5 * time.Second

// Attached is a front-end's view of its cluster. A front-end follows the placement map but is not listed in it.
type Attached struct {
	Deps
	mapWatcher
	id      *peer.Identity
	fatal   func(error)
	present atomic.Pointer[shard.Map]
	holder  *holder
	offered atomic.Pointer[certs.Credentials] // the certificate from the latest response

	adopting wake.Mutex // serializes adopt, which certificate renewal also calls

	mu   sync.Mutex // guards the field told
	told []string   // new addresses that nodes have announced, latest last
}

// Attach connects a front-end to its cluster. It contacts the configured peers and the nodes in the saved placement
// map. It retries until a node accepts the front-end, all nodes reject the front-end permanently, or the timeout
// `limit` has elapsed.
func Attach(ctx context.Context, d Deps, id *peer.Identity, limit time.Duration, fatal func(error)) (*Attached, error) {
	a := &Attached{Deps: d, mapWatcher: newMapWatcher(d.Logger), id: id, fatal: fatal, holder: newHolder(&d)}
	var kept *shard.Map
	if d.Dir != nil {
		var err error
		if kept, err = datadir.ReadMap(d.Dir.Disk(), d.Dir.Path()); err != nil {
			return nil, err
		}
	}
	if kept != nil {
		a.present.Store(kept)
	}
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var before error
	for attempt := 1; ; attempt++ {
		m, err := a.ask(within)
		if err == nil {
			err = permanent.Error(a.adopt(m))
			return a, err
		}
		if cutShort(within) && before != nil {
			err = before // this attempt was cut short, so its error would hide the real cause
		}
		before = err
		a.waiting(err)
		switch {
		case permanent.Is(err) && !peer.ClocksDiffer(err): // a machine that has just booted may not have set its clock yet
			return nil, err
		case mono.Sleep(within, joinBackoff.Delay(attempt)):
		case ctx.Err() != nil:
			return nil, fmt.Errorf("connecting to the cluster was interrupted: %w", ctx.Err())
		default:
			return nil, permanent.Transient(fmt.Errorf("gave up connecting to the cluster after %v: %w", limit, err))
		}
	}
}

// AskAlso adds a peer address to try while no node is reachable.
func (a *Attached) AskAlso(peer string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !slices.Contains(a.told, peer) {
		a.told = append(a.told[max(0, len(a.told)+1-askMax):], peer)
		a.Wake()
	}
}

// ask sends an attach request to all known peers concurrently, and returns the latest placement map that it receives.
func (a *Attached) ask(ctx context.Context) (*shard.Map, error) {
	a.mu.Lock()
	peers := slices.Concat(a.Peers, a.told)
	a.mu.Unlock()
	if m := a.Map(); m != nil {
		for i := range m.Nodes {
			peers = append(peers, m.Nodes[i].Peer)
		}
	}
	slices.Sort(peers)
	peers = slices.Compact(peers)
	type answer struct {
		addr string
		m    *shard.Map
		err  error
	}
	answers := make(chan answer, len(peers))
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, addr := range peers {
		go func() {
			one, cancel := context.WithTimeout(ctx, attachTimeout)
			defer cancel()
			m, err := a.askAt(one, ctx, "attach", addr, a.attachAt)
			answers <- answer{addr, m, err}
		}()
	}
	var best answer
	var why refusals
	var late <-chan time.Time
	for range peers {
		select {
		case got := <-answers:
			switch {
			case got.err != nil:
				why = append(why, got.err)
			case a.Map() != nil && got.m.Cluster != a.Map().Cluster:
				return got.m, nil // adopt reports the cluster mismatch
			case best.m != nil && got.m.Cluster != best.m.Cluster:
				return nil, chat.E("attach", chat.WrongClust, fmt.Sprintf("the nodes at %s and %s belong to different clusters: "+
					"list the nodes of only one cluster in --peer",
					best.addr, got.addr), nil)
			case best.m == nil || got.m.Epoch > best.m.Epoch:
				best = got
			}
		case <-late:
			return best.m, nil
		}
		if best.m != nil && late == nil {
			late = time.After(attachGrace)
		}
	}
	if best.m != nil {
		return best.m, nil
	}
	return nil, why.err()
}

// refusals holds the error from each peer that did not accept the front-end.
type refusals []error

// err returns a rejection that applies to the whole cluster, if there is one. Otherwise it joins the errors of all
// peers. The joined error is marked as permanent only if every peer's error is permanent.
func (r refusals) err() error {
	for _, err := range r {
		if code := chat.CodeOf(err); code == chat.Forbidden || code == chat.Conflict {
			return err
		}
	}
	if slices.ContainsFunc(r, func(err error) bool { return !permanent.Is(err) }) {
		return permanent.Transient(errors.Join(r...))
	}
	return permanent.Error(errors.Join(r...))
}

// Connect sets the router and the connection pool, and passes the current map to them. Call it before any ping is
// received.
func (a *Attached) Connect(r *router.Router, p *peer.Pool) {
	a.connect(r, p)
	m := a.Map()
	r.SetMap(m)
	p.SetMap(m)
}

// Run keeps the placement map up to date until ctx is canceled.
func (a *Attached) Run(ctx context.Context) { lookAgain(ctx, a.wake, a.look) }

// look adopts a newer placement map, if there is one. While no node is reachable, look repeats the attach request to
// find the nodes' current addresses.
func (a *Attached) look(ctx context.Context) bool {
	m := a.fetch(ctx)
	if m == nil && !a.up() {
		m, _ = a.ask(ctx) // on failure, keep the current map
	}
	if m != nil {
		if err := a.adopt(m); err != nil {
			a.fatal(err)
			return true
		}
	}
	return a.up()
}

func (a *Attached) up() bool {
	return slices.ContainsFunc(a.Map().Nodes, func(n shard.Node) bool { return a.pool.Up(n.ID) })
}

// adopt switches to the placement map m unless it is older than the current map. It accepts a map of the same epoch,
// because node addresses may differ.
func (a *Attached) adopt(m *shard.Map) error {
	a.adopting.Lock()
	defer a.adopting.Unlock()
	old := a.Map()
	if err := a.adoptLocked(m); err != nil {
		return err
	}
	if old == nil || old.Epoch < m.Epoch {
		defer a.holder.wake.Notify()
	}
	return a.followTrust()
}

func (a *Attached) adoptLocked(m *shard.Map) error {
	old := a.Map()
	switch {
	case old != nil && old.Cluster != m.Cluster:
		return a.otherCluster(m)
	case old != nil && old.Epoch > m.Epoch:
		return nil
	case fsm.Level(m.Level) > fsm.LevelMax:
		return store.TooNew(fsm.Level(m.Level))
	}
	a.present.Store(m)
	if a.router != nil {
		a.router.SetMap(m)
		a.pool.SetMap(m)
	}
	if a.Dir != nil {
		if err := datadir.WriteMap(a.Dir.Disk(), a.Dir.Path(), m); err != nil {
			a.Logger.Warn("failed to save the node addresses to disk; the front-end continues to serve clients", "err", err)
		}
	}
	return nil
}

func (a *Attached) otherCluster(m *shard.Map) error {
	if a.router != nil {
		return chat.E("attach", chat.Unavailable, "the peer addresses now belong to a different cluster: restart the front-end", nil)
	}
	return chat.E("attach", chat.WrongClust, fmt.Sprintf(
		"the data directory %s contains the map of cluster %s, but the peers belong to cluster %s: correct --peer or use another directory",
		a.Dir.Path(), a.Map().Cluster, m.Cluster), nil)
}

// Map returns the latest placement map. It is never nil after [Attach] succeeds.
func (a *Attached) Map() *shard.Map { return a.present.Load() }

// Epoch returns the epoch (version number) of the latest placement map.
func (a *Attached) Epoch() uint64 { return a.Map().Epoch }

// Serves reports whether the front-end can serve at least some conversations. The front-end stays ready even if some
// Raft groups have no leader, because another front-end could not serve those groups either.
func (a *Attached) Serves() bool { return a.Reaches() }

// Reaches reports whether the leader of at least one conversation group is reachable.
func (a *Attached) Reaches() bool {
	return slices.ContainsFunc(a.Map().Groups, func(g shard.Group) bool {
		leader, ok := a.router.GroupLeader(g.ID)
		return g.ID != shard.Meta && ok && a.pool.Up(leader)
	})
}

// TellMissing logs why no store node is reachable.
func (a *Attached) TellMissing(ctx context.Context) {
	if _, err := a.ask(ctx); err != nil {
		a.Logger.Warn("cannot reach any store node", "err", err)
	}
}
