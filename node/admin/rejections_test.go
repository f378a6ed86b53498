package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestRejectedCopies(t *testing.T) {
	for _, tt := range []struct {
		rejection      shard.Rejection
		reachable      bool
		reasons, hints int
		text           string
	}{
		{shard.Rejection{Node: "c", Peer: "h:9"}, true, 0, 1, "node c was started at h:9"},
		{shard.Rejection{Node: "c", Peer: "h:9", Outdated: true}, true, 0, 1, "do not start it again"},
		{shard.Rejection{Node: "c", Peer: "h:9", Outdated: true}, false, 1, 0, "from an outdated copy"},
		{shard.Rejection{Node: "removed", Peer: "h:9"}, true, 0, 0, ""},
	} {
		r := ClusterReport{Health: Healthy, Nodes: []NodeReport{{Node: "a"}, {Node: "b"}, {Node: "c", Reachable: tt.reachable}}}
		told := answer{status: shard.NodeStatus{Rejections: []shard.Rejection{tt.rejection}}}
		r.addRejections(map[shard.NodeID]answer{"a": told, "b": told})
		said := strings.Join(append(r.Reasons, r.Hints...), "\n")
		if len(r.Reasons) != tt.reasons || len(r.Hints) != tt.hints || !strings.Contains(said, tt.text) || (r.Health == Healthy) != (tt.reasons == 0) {
			t.Errorf("%+v: %s, reasons %q, hints %q", tt.rejection, r.Health, r.Reasons, r.Hints)
		}
	}
}
