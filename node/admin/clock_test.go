package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/shard"
)

func TestClockReport(t *testing.T) {
	for _, tt := range []struct {
		clock      shard.ClockStatus
		frontendMS int64
		health     Health
		text       string
	}{
		{shard.ClockStatus{}, 0, Healthy, ""},
		{shard.ClockStatus{OffsetMS: 90_000}, 0, Degraded, "node n1 is 90 seconds ahead of"},
		{shard.ClockStatus{}, -hourMS, Degraded, "front-end f1 is 60 minutes behind"},
		{shard.ClockStatus{Disputed: true}, 0, Degraded, "no majority decides (reported by n1)"},
		{shard.ClockStatus{StepMS: 8 * hourMS, WaitMS: hourMS}, 0, Healthy, "jumped 8 hours ahead"},
		{shard.ClockStatus{StepMS: 31 * dayMS, WaitMS: dayMS}, 0, Degraded, "postponed for 24 hours"},
		{shard.ClockStatus{StepMS: -2 * dayMS, WaitMS: 1}, 0, Degraded, "2 days back, and the cluster will follow in 2 seconds"},
	} {
		r := ClusterReport{Health: Healthy, Nodes: []NodeReport{{Node: "n1"}, {Node: "n2"}}, Frontends: make([]frontends.Frontend, 1)}
		r.Frontends[0].ID, r.Frontends[0].ClockOffsetMS = "f1", tt.frontendMS
		r.addClocks(map[shard.NodeID]answer{"n1": {status: shard.NodeStatus{Clock: tt.clock}}})
		got := strings.Join(append(r.Reasons, r.Hints...), "\n")
		if r.Health != tt.health || !strings.Contains(got, tt.text) || tt.text == "" && got != "" {
			t.Errorf("%+v: got %s, %q", tt, r.Health, got)
		}
	}
}
