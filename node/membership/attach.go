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
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// attachGrace is how long the others may take once a peer has answered: all that are named
// have to be of one cluster.
const attachGrace = 200 * time.Millisecond

// Attached is a front-end's view of the cluster that it uses, and is no member of.
type Attached struct {
	Deps
	mapWatcher
	id      *peer.Identity
	fatal   func(error)
	present atomic.Pointer[shard.Map]
	holder  *holder
	offered atomic.Pointer[certs.Credentials] // by the node that answered last

	adopting sync.Mutex // one at a time: a renewal brings a map, too

	mu   sync.Mutex // guards told
	told []string   // where nodes have said that they are now, the newest last
}

// Attach asks the peers that the operator has named, and those of a map that was kept, to let
// this front-end use their cluster, until one does, all refuse, or the time is over.
func Attach(ctx context.Context, d Deps, id *peer.Identity, limit time.Duration, fatal func(error)) (*Attached, error) {
	a := &Attached{Deps: d, mapWatcher: newHearing(d.Logger), id: id, fatal: fatal, holder: newHolder(&d)}
	var kept *shard.Map
	if d.Dir != nil {
		var err error
		if kept, err = datadir.ReadMap(d.Dir.Path()); err != nil {
			return nil, err
		}
	}
	if kept != nil {
		a.present.Store(kept)
	}
	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for pause := joinPauseLeast; ; pause = min(2*pause, joinPauseMost) {
		m, err := a.ask(within)
		if err == nil {
			err = permanent.Error(a.adopt(m))
			return a, err
		}
		switch {
		case permanent.Is(err):
			return nil, err
		case mono.Sleep(within, pause):
		case ctx.Err() != nil:
			return nil, fmt.Errorf("connecting to the cluster was interrupted: %w", ctx.Err())
		default:
			return nil, permanent.Transient(fmt.Errorf("given up after %v: %w", limit, err))
		}
	}
}

// AskAlso adds an address to those that are asked while no node is reached.
func (a *Attached) AskAlso(peer string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !slices.Contains(a.told, peer) {
		a.told = append(a.told[max(0, len(a.told)+1-askMax):], peer)
		a.Wake()
	}
}

// ask asks all peers at once.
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
			one, cancel := context.WithTimeout(ctx, askTimeout)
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
				return got.m, nil // who takes it says what is wrong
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

// refusals say why no peer has let a front-end in.
type refusals []error

// err gives the answer that holds for the whole cluster, if there is one; else all, which are
// worth another attempt unless each of them will stay.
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

// Connect gives the parts that go by the map, before any node is heard.
func (a *Attached) Connect(r *router.Router, p *peer.Pool) {
	a.connect(r, p)
	m := a.Map()
	r.SetMap(m)
	p.SetMap(m)
}

// Run follows the map until ctx ends.
func (a *Attached) Run(ctx context.Context) { lookAgain(ctx, a.wake, a.look) }

// look takes a newer map. While no node is reached it asks again where they are.
func (a *Attached) look(ctx context.Context) bool {
	m := a.fetch(ctx)
	if m == nil && !a.up() {
		m, _ = a.ask(ctx) // it goes on without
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

// adopt goes by a map unless it is older than the present one. One of the same epoch may have
// members at other addresses.
func (a *Attached) adopt(m *shard.Map) error {
	a.adopting.Lock()
	defer a.adopting.Unlock()
	old := a.Map()
	if err := a.adoptLocked(m); err != nil {
		return err
	}
	if old == nil || old.Epoch < m.Epoch {
		defer wake(a.holder.wake)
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
		if err := datadir.WriteMap(a.Dir.Path(), m); err != nil {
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

// Map gives the newest map; there is one from the start.
func (a *Attached) Map() *shard.Map { return a.present.Load() }

// Epoch is that of the newest map.
func (a *Attached) Epoch() uint64 { return a.Map().Epoch }

// Serves reports whether clients find a part of the conversations. While others have no leader,
// as after a crash, there is no better front-end to go to.
func (a *Attached) Serves() bool { return a.Reaches() }

// Reaches reports the same.
func (a *Attached) Reaches() bool {
	return slices.ContainsFunc(a.Map().Groups, func(g shard.Group) bool {
		leader, ok := a.router.GroupLeader(g.ID)
		return g.ID != shard.Meta && ok && a.pool.Up(leader)
	})
}

// TellMissing says in the log why no group is reached.
func (a *Attached) TellMissing(ctx context.Context) {
	if _, err := a.ask(ctx); err != nil {
		a.Logger.Warn("cannot reach any store node", "err", err)
	}
}
