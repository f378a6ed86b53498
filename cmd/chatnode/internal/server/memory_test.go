package server

import (
	"testing"

	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/calls/media"
)

func TestHeapLeavesRoomForCalls(t *testing.T) {
	for _, available := range []int64{256 << 20, 1 << 30, 3 << 30, 64 << 30} {
		with, without := heapLimit(available, node.Calls{Listen: "127.0.0.1:0"}), heapLimit(available, node.Calls{})
		if with >= without || with+media.MemoryBytes(available)+outsideHeapBytes > available {
			t.Errorf("of %d MiB, the heap gets %d MiB with calls, and %d MiB without", available>>20, with>>20, without>>20)
		}
	}
}
