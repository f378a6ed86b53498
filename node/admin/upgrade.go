package admin

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard"
)

// Upgrade describes an available upgrade of the cluster's feature level.
type Upgrade struct {
	To      uint32   `json:"to"`      // highest level that any node supports; 0 if already enabled
	Brings  []string `json:"brings"`  // the features of each level up to To
	Missing []string `json:"missing"` // what the operator must do before running chatnode upgrade --finalize
}

// upgradeOf determines the available upgrade. It omits the descriptions of feature levels that this node's version does
// not know.
func upgradeOf(m *shard.Map, answers map[shard.NodeID]answer, fronts []frontends.Frontend) Upgrade {
	const served = uint32(fsm.LevelServed)
	u, previousRuns := Upgrade{Brings: []string{}, Missing: []string{}}, false
	for _, a := range answers {
		previousRuns = previousRuns || a.err == nil && a.status.Level == served
		if a.err == nil && a.status.Level > max(m.Level, u.To) {
			u.To = a.status.Level
		}
	}
	if u.To == 0 {
		return u
	}
	if m.Level < served && previousRuns { // a rolling upgrade has begun although the previous one was never finalized
		u.To = served
	}
	u.Missing = missing(m, answers, fronts, u.To)
	for l := max(fsm.Level(m.Level)+1, fsm.LevelServed); l <= min(fsm.Level(u.To), fsm.LevelMax); l++ {
		u.Brings = append(u.Brings, fmt.Sprintf("level %d: %s", l, l.Brings()))
	}
	return u
}

// missing returns an instruction for the operator about each node or front-end that does not support the feature level
// `to`. It uses the nodes' current status, not the levels that they announced earlier, because a node may have been
// downgraded since.
func missing(m *shard.Map, answers map[shard.NodeID]answer, fronts []frontends.Frontend, to uint32) []string {
	out := []string{}
	for i := range m.Nodes {
		id := m.Nodes[i].ID
		a := answers[id]
		switch {
		case m.Nodes[i].State == shard.Leaving && (a.err != nil || a.status.Level < to):
			out = append(out, fmt.Sprintf("node %s is being removed: wait until chatnode nodes no longer lists it", id))
		case a.err != nil || a.status.Node != id:
			out = append(out, fmt.Sprintf("node %s is unreachable: start it with a version that supports feature level %d, "+
				"or remove it (chatnode nodes remove %s)", id, to, id))
		case a.status.Level < to:
			out = append(out, fmt.Sprintf("node %s supports only feature level %d: upgrade it, or remove it (chatnode nodes remove %s)",
				id, a.status.Level, id))
		}
	}
	for _, f := range fronts {
		if f.Level < to {
			out = append(out, fmt.Sprintf("front-end %s supports only feature level %d: upgrade it or stop it", f.ID, f.Level))
		}
	}
	// A Raft group is not raised during a slot move, and accepts no messages until it has been.
	switch moving := len(m.Moves) > 0 || m.Balance.Wanted; {
	case !moving || fsm.Level(m.Level) >= fsm.LevelServed:
	case m.MovesPaused:
		out = append(out, "slot moves are paused: run chatnode groups resume or chatnode groups cancel, and wait until they have ended")
	default:
		out = append(out, "slots are moving: wait until chatnode groups shows no more moves, or run chatnode groups cancel")
	}
	return out
}

// addServedLevel reports a cluster or Raft group whose level is too low for this version. Nodes of the previous release keep serving it.
func (r *ClusterReport) addServedLevel(m *shard.Map) {
	if fsm.Level(r.Level) >= fsm.LevelServed {
		for _, g := range r.Groups { // the previous release can finalize during a move
			if _, moving := m.MoveOf(g.Group); moving && g.Leader != "" && fsm.Level(g.Level) < fsm.LevelServed {
				r.worsen(Degraded, "Raft group %d accepts no messages until a slot move has ended, which keeps it at feature level %d: "+
					"wait, or run chatnode groups cancel", g.Group, g.Level)
			}
		}
		return
	}
	health := Down
	for _, n := range r.Nodes {
		switch level := fsm.Level(n.Level); {
		case !n.Reachable:
		case level == fsm.LevelServed:
			health = Degraded
		case level < fsm.LevelServed:
			r.worsen(Degraded, "node %s runs chatnode %s, but %s", n.Node, n.Version, fsm.TooOldAdvice)
		}
	}
	r.worsen(health, "the cluster uses feature level %d, so nodes of this version serve no users: take a backup, and run chatnode upgrade --finalize", r.Level)
}

// hints returns optional suggestions about versions and feature levels. They do not affect the cluster's health.
func (r *ClusterReport) hints() []string {
	out := []string{}
	versions := map[string][]string{}
	for _, n := range r.Nodes {
		if n.Reachable {
			versions[n.Version] = append(versions[n.Version], string(n.Node))
		}
	}
	if len(versions) > 1 {
		var each []string
		for _, v := range slices.Sorted(maps.Keys(versions)) {
			each = append(each, fmt.Sprintf("%s on %s", v, strings.Join(versions[v], ", ")))
		}
		out = append(out, "the nodes run different versions: "+strings.Join(each, "; "))
	}
	switch u := &r.Upgrade; {
	case u.To == 0:
	case len(u.Missing) == 0:
		out = append(out, fmt.Sprintf("every node supports feature level %d: run chatnode upgrade --finalize to enable it", u.To))
	default:
		out = append(out, fmt.Sprintf("feature level %d cannot be enabled yet: run chatnode upgrade to see why", u.To))
	}
	for _, g := range r.Groups {
		if g.Leader != "" && g.Level < r.Level && g.Group != shard.Meta {
			out = append(out, fmt.Sprintf("Raft group %d is still switching to feature level %d", g.Group, r.Level))
		}
	}
	return out
}

// UpgradeRequest is a request to raise the cluster's feature level.
type UpgradeRequest struct {
	Level uint32 `json:"level"`
}

// obstaclesMax is the number of nodes and front-ends that the error for a blocked upgrade names.
const obstaclesMax = 16

// upgrade permanently raises the cluster's feature level. It is idempotent.
func (a *admin) upgrade(r *http.Request) (any, error) {
	var req UpgradeRequest
	valid := func() bool { return req.Level != 0 }
	if err := a.decode(r, &req, bodyShape{example: `{"level": NUMBER}`, valid: valid}); err != nil {
		return nil, err
	}
	m, err := a.known("upgrade")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	if m.Level < req.Level {
		if todo := missing(m, a.ask(ctx, m), a.Frontends(ctx), req.Level); len(todo) > 0 {
			if len(todo) > obstaclesMax {
				todo = append(todo[:obstaclesMax], fmt.Sprintf("and %d more: run chatnode upgrade to see them", len(todo)-obstaclesMax))
			}
			return nil, chat.E("upgrade", chat.Conflict, strings.Join(todo, "; "), nil).WithReason(chat.ReasonUpgradeBlocked)
		}
		if err := a.raise(ctx, req.Level); err != nil {
			return nil, err
		}
		a.by(r).Info("finalized the upgrade by raising the cluster's feature level", "level", req.Level)
	}
	a.awaitLevel(ctx, req.Level)
	return req, nil
}

const levelPoll = 50 * time.Millisecond

// raise proposes the new feature level. It retries until the meta group knows that every node supports the level. Each
// node announces its supported level shortly after it starts.
func (a *admin) raise(ctx context.Context, to uint32) error {
	for {
		err := a.Cluster.Raise(ctx, shard.Meta, to)
		if chat.CodeOf(err) != chat.UnsupportedVer || !mono.Sleep(ctx, levelPoll) {
			return err
		}
	}
}

// awaitLevel waits until every reachable node and its Raft groups use the feature level, or until ctx is canceled. Even
// if ctx is canceled, the cluster completes the upgrade in the background.
func (a *admin) awaitLevel(ctx context.Context, level uint32) {
	for {
		m := a.Map()
		there := m.Level >= level
		for _, s := range a.ask(ctx, m) {
			there = there && (s.err != nil || s.status.Epoch >= m.Epoch)
			for i := range s.status.Groups {
				there = there && s.status.Groups[i].Level >= level
			}
		}
		if there || !mono.Sleep(ctx, levelPoll) {
			return
		}
	}
}
