package shard_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

func encodedNodes(epoch uint64, from, to int) []byte {
	m := shard.Map{Cluster: "c", Epoch: epoch}
	for i := from; i < to; i++ {
		m.Nodes = append(m.Nodes, shard.Node{ID: shard.NodeID(fmt.Sprintf("n%04d", i)), Client: "client.example:7000", Peer: "peer.example:7001"})
	}
	return m.Append(nil)
}

func TestDeltaHoldsOnlyWhatChanged(t *testing.T) {
	old, now := shard.Chunk(encodedNodes(1, 0, 2000)), shard.Chunk(encodedNodes(900, 1, 2001))
	delta := now.Delta(old.Signature())
	if got, err := old.Patch(delta); err != nil || !bytes.Equal(got, now.Encoded()) {
		t.Fatalf("the patched map differs: %v", err)
	}
	if sent := len(delta) + len(old.Signature()); sent > len(now.Encoded())/20 {
		t.Errorf("%d bytes are sent for a map of %d", sent, len(now.Encoded()))
	}
	if _, err := shard.Chunk(encodedNodes(1, 500, 2500)).Patch(delta); err == nil {
		t.Error("the delta applies to another map")
	}
	if _, err := old.Patch(slices.Concat(delta, bytes.Repeat([]byte{0, 100, 0}, 1000))); err == nil {
		t.Error("a delta may exceed the size of a map")
	}
}

func FuzzDelta(f *testing.F) {
	old, now := encodedNodes(1, 0, 40), encodedNodes(2, 1, 41)
	f.Add(old, now)
	f.Add(old, shard.Chunk(now).Delta(shard.Chunk(old).Signature()))
	f.Add([]byte{}, []byte{0x10, 1, 0x10, 1, 0xff})
	f.Fuzz(func(t *testing.T, a, b []byte) {
		have := shard.Chunk(a)
		if got, _ := have.Patch(b); len(got) > shard.EncodedBytesMax {
			t.Errorf("the result has %d bytes", len(got))
		}
		have.Delta(b) // any signature is acceptable
		if got, err := have.Patch(shard.Chunk(b).Delta(have.Signature())); err != nil || !bytes.Equal(got, b) {
			t.Errorf("got %x, want %x: %v", got, b, err)
		}
	})
}
