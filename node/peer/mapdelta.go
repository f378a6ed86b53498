package peer

import (
	"context"
	"sync"

	"github.com/chatnode/chatnode/shard"
)

// deltaNodesMin is the cluster size from which a delta is worth its signature. A smaller map has only a few chunks.
const deltaNodesMin = 32

// fetchMap requests a node's map as a difference from have, which may be nil.
func (p *Pool) fetchMap(ctx context.Context, node shard.NodeID, have *shard.Map) (*shard.Map, error) {
	if have != nil && len(have.Nodes) >= deltaNodesMin {
		base := shard.Chunk(have.Append(nil))
		out, err := p.control(ctx, node, &controlCall{Op: opMap, Signature: base.Signature()})
		if err != nil || out.Delta == nil {
			return mapOf(out, err)
		}
		if encoded, err := base.Patch(out.Delta); err == nil {
			return shard.Decode(encoded)
		}
	}
	return mapOf(p.control(ctx, node, &controlCall{Op: opMap}))
}

// servedMap caches the chunks of the map that a server sent last, because many processes request the same one.
type servedMap struct {
	mu     sync.Mutex // guards the fields below
	of     *shard.Map
	chunks *shard.Chunked
}

func (s *servedMap) delta(m *shard.Map, signature []byte) []byte {
	s.mu.Lock()
	if s.of != m {
		s.of, s.chunks = m, shard.Chunk(m.Append(nil))
	}
	chunks := s.chunks
	s.mu.Unlock()
	return chunks.Delta(signature)
}
