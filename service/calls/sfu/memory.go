package sfu

import (
	"os"
	"runtime/debug"

	"github.com/chatnode/chatnode/service/calls/media"
)

// limitMemory keeps this process within its part of the memory. If memory runs out nevertheless, Linux kills it instead of the server.
func limitMemory(memory int64) {
	debug.SetMemoryLimit(media.MemoryBytes(memory))
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0) // other systems lack the file, and calls work without it
}
