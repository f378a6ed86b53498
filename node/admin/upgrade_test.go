package admin

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard"
)

// TestUpgradeIsAHint: what an upgrade waits for is said of each node, and the cluster is as
// healthy as before.
func TestUpgradeIsAHint(t *testing.T) {
	const old, next = uint32(fsm.LevelMax), uint32(fsm.LevelMax) + 1
	runs := func(id shard.NodeID, version string, level uint32) answer {
		a := status(id)
		for g := range shard.GroupID(2) {
			a.status.Groups = append(a.status.Groups, shard.GroupStatus{Group: g, Leads: id == "a", Level: old, Voters: []shard.NodeID{"a", "b", "c"}})
		}
		a.status.Version, a.status.Level = version, level
		return a
	}
	leaving := testMap(t, "a", "b", "c")
	leaving.Nodes[2].State = shard.Leaving
	for _, tt := range []struct {
		name    string
		m       *shard.Map
		b, c    answer // a runs the next version
		to      uint32
		missing string // part of the one line that says so
		hints   []string
	}{
		{
			"in the middle", nil, runs("b", "v2", next), runs("c", "v1", old), next,
			"node c supports only feature level", []string{"v1 on c; v2 on a, b", "cannot be enabled yet"},
		},
		{"every node", nil, runs("b", "v2", next), runs("c", "v2", next), next, "", []string{"chatnode upgrade --finalize"}},
		{"one is away", nil, runs("b", "v2", next), answer{err: errors.New("no answer")}, next, "node c is unreachable", []string{"cannot be enabled yet"}},
		{"another answers in its place", nil, runs("b", "v2", next), runs("b", "v2", next), next, "node c is unreachable", []string{"cannot be enabled yet"}},
		{"one is leaving", leaving, runs("b", "v2", next), answer{err: errors.New("no answer")}, next, "node c is being removed", []string{"cannot be enabled yet"}},
		{"an absurd level", nil, runs("b", "v2", next), runs("c", "v2", math.MaxUint32), math.MaxUint32, "node ", []string{"cannot be enabled yet"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			m := tt.m
			if m == nil {
				m = testMap(t, "a", "b", "c")
			}
			r := merge(m, "a", 3, map[shard.NodeID]answer{"a": runs("a", "v2", next), "b": tt.b, "c": tt.c}, nil)
			said := strings.Join(r.Upgrade.Missing, "\n")
			if r.Upgrade.To != tt.to || !strings.Contains(said, tt.missing) || (said == "") != (tt.missing == "") {
				t.Errorf("upgrade %+v, want to %d and %q", r.Upgrade, tt.to, tt.missing)
			}
			if !slices.EqualFunc(r.Hints, append(r.advice(), tt.hints...), strings.Contains) {
				t.Errorf("hints %q, want %q", r.Hints, tt.hints)
			}
			older := []frontends.Frontend{{ID: "f", Level: next - 1}}
			if got := missing(m, nil, older, next); !strings.Contains(got[len(got)-1], "front-end f supports only feature level") {
				t.Errorf("with an older front-end %q", got)
			}
			if away := tt.c.err != nil || tt.c.status.Node != "c"; (r.Health == Healthy) == away {
				t.Errorf("health %s, %q", r.Health, r.Reasons)
			}
		})
	}
}
