package offload

import (
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard"
)

// Health collects the current failures of one process's requests to the S3 bucket. The zero value is ready for use, and its methods are
// safe for concurrent use.
type Health struct {
	mu     sync.Mutex // guards faults
	faults map[task]fault
}

// task is work that repeats, so that its next success clears its failure.
type task struct {
	name  string
	group shard.GroupID // [shard.Meta] if the work belongs to no Raft group
}

type fault struct {
	err   error
	files int // number of attachments whose upload failed
}

// Status returns the current failures.
func (h *Health) Status() (s shard.BucketStatus) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, f := range h.faults {
		text, readOnly := humanize.Reason(f.err), chat.CodeOf(f.err) == chat.WrongClust
		if s.Fault == "" || s.ReadOnly && !readOnly || s.ReadOnly == readOnly && text < s.Fault { // independent of the map's order
			s.Fault, s.ReadOnly = text, readOnly
		}
		s.FailedFiles += f.files
	}
	return s
}

// record stores the latest result of a task. Errors that did not come from the bucket, such as a lost leadership, count as no failure.
func (h *Health) record(t task, f fault) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.faults == nil {
		h.faults = map[task]fault{}
	}
	if isBucketError(f.err) {
		h.faults[t] = f
	} else {
		delete(h.faults, t)
	}
}

// retain forgets the failures in all Raft groups except the given ones.
func (h *Health) retain(groups []shard.GroupID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.faults, func(t task, _ fault) bool { return t.group != shard.Meta && !slices.Contains(groups, t.group) })
}

func isBucketError(err error) bool {
	e, ok := errors.AsType[*chat.Error](err)
	return ok && e.Op == "bucket"
}
