package rebuild

import (
	"context"
	"fmt"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// In a recovery in place, each node builds the new replicas from its own old ones, with hard links. Attachments stay where they are.

// OldReplica describes how a node's replica of the old cluster reaches the chosen history.
type OldReplica struct {
	Chosen   int    // the node that has that history
	Shared   uint64 // up to this index, the replica's own log has it too
	Last     uint64
	Unlinked uint64 // bytes that the node must write, because it cannot link them
}

// oldSource is a [Source] for one of a node's old replicas.
type oldSource struct {
	Source
	*OldReplica
	b *builder
}

// sourceOf returns the builder's own source if r is nil.
func (b *builder) sourceOf(r *OldReplica) Source {
	if r == nil {
		return b.src
	}
	return oldSource{b.src, r, b}
}

// Snapshot implements [Source].
func (s oldSource) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.b.old == nil {
		return refusal(chat.NotFound, "the data of the old cluster has been removed since the recovery began: put it back, or use --start-over")
	}
	return s.b.old.snapshot(ctx, g, to)
}

// Tail implements [Source].
func (s oldSource) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	if after > s.Shared {
		return fmt.Errorf("the replica of Raft group %d has applied entries that the chosen one lacks", g)
	}
	if err := s.b.old.eachEntry(g, after, s.Shared, apply); err != nil {
		return err
	}
	for after = s.Shared; after < s.Last; {
		reply, err := s.b.nodes[s.Chosen].call(ctx, &Request{Log: &LogRequest{g, after, s.Last}}, nil)
		if err != nil {
			return err
		}
		for _, e := range reply.Entries {
			if err := apply(e); err != nil {
				return err
			}
			after = e.Index
		}
	}
	return nil
}
