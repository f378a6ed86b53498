package server

import (
	"log/slog"
	"math"
	"runtime/debug"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/tuning/hugepage"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/calls/media"
)

// outsideHeapBytes is reserved for the program's code and for the kernel's buffers, which count toward a cgroup's limit.
const outsideHeapBytes = 64 << 20

// applyMemory configures the Go runtime. Unless the operator has chosen otherwise, it keeps the heap within the available memory.
func applyMemory(log *slog.Logger, m node.Memory, calls node.Calls, loaded config.Loaded) {
	var hugePages any = m.HugePages
	if m.HugePages {
		if err := hugepage.Heap(); err != nil {
			hugePages = "unavailable: " + err.Error()
		}
	}
	debug.SetGCPercent(m.GCPercent)
	available := memlimit.Bytes()
	switch {
	case m.LimitBytes > 0:
		debug.SetMemoryLimit(m.LimitBytes)
	case loaded.From("memory.limit_bytes") == "default" && available > 0 && debug.SetMemoryLimit(-1) == math.MaxInt64: // GOMEMLIMIT is not set
		debug.SetMemoryLimit(heapLimit(available, calls))
	}
	log.Info("memory configured", "available_bytes", available, "limit_bytes", debug.SetMemoryLimit(-1), "gc_percent", m.GCPercent, "huge_pages", hugePages)
}

// heapLimit returns the default limit of the heap. It leaves room for the media process, which shares the machine or container.
func heapLimit(available int64, calls node.Calls) int64 {
	if calls.Enabled() {
		available = max(available-media.MemoryBytes(available), available/2)
	}
	return max(available/10*9-outsideHeapBytes, available/2)
}
