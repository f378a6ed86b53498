package fdbudget

import (
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func TestPeersAreReservedBeforeClients(t *testing.T) {
	for _, tt := range []struct{ limit, nodes, reserved int }{
		{1024, 1, 256 + 24},
		{16_384, 3, 4096 + 24},
		{16_384, 512, 4096 + 4096},
		{65_536, 3, 4096 + 24 + 3072},
		{65_536, shard.NodesMax, 4096 + 16_384 + 3072}, // the nodes do not use up the share of front-ends
		{1 << 18, 3, 4096 + 24 + 15_360},
		{1 << 20, 3, 4096 + 16_384 + 20_000 + 73_728}, // more open tables
	} {
		connections, _ := Share(tt.limit).Clients(&shard.Map{Nodes: make([]shard.Node, tt.nodes)}, false)
		if got := tt.limit - connections; got != tt.reserved {
			t.Errorf("%d of %d descriptors are reserved with %d nodes, want %d", got, tt.limit, tt.nodes, tt.reserved)
		}
	}
}
