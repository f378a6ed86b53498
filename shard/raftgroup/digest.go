package raftgroup

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const spansMax = 16

// span is the digest of the log entries that a leader appended within one second. The log determines where a span begins and ends, so
// replicas need no coordination to compare theirs (ADR 0122).
type span struct{ First, Last, Digest uint64 }

// digestingBatch is a transaction that collects the digests of the commands that it applies.
type digestingBatch struct {
	*store.Batch
	digest uint64
}

var _ fsm.Digester = (*digestingBatch)(nil)

// Digest implements [fsm.Digester].
func (b *digestingBatch) Digest(sum uint64) { b.digest += sum }

// digests holds the latest spans of a replica, and those that the other replicas have reported.
type digests struct {
	mu     sync.Mutex
	own    []span // oldest first; the last one may still grow
	second int64  // of the last span, in Unix time
	unsent bool   // own has changed since the last call of takeUnsent
	others map[shard.NodeID][]span
}

// add records an applied entry.
func (d *digests) add(l *raft.Log, digest uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if n, second := len(d.own), l.AppendedAt.Unix(); n == 0 || second != d.second {
		d.own, d.second = append(d.own[max(0, n+1-spansMax):], span{First: l.Index}), second
	}
	last := &d.own[len(d.own)-1]
	last.Last, last.Digest, d.unsent = l.Index, last.Digest+digest, true
}

// restart forgets the spans, because a snapshot has skipped entries.
func (d *digests) restart() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.own = nil
}

// takeUnsent appends the spans to dst if they have changed: { first u64 ‖ last u64 ‖ digest u64 }.
func (d *digests) takeUnsent(dst []byte) (_ []byte, changed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	changed, d.unsent = d.unsent, false
	if changed {
		dst, _ = binary.Append(dst, binary.BigEndian, d.own) // the type has a fixed size
	}
	return dst, changed
}

// hear replaces the spans of another replica.
func (d *digests) hear(from shard.NodeID, spans []span) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.others == nil {
		d.others = make(map[shard.NodeID][]span)
	}
	d.others[from] = spans
}

// dispute is a span for which another replica has a different digest.
type dispute struct {
	span
	agree, differ []shard.NodeID // the other replicas that have reported the span
}

// disputes compares the spans of this replica with those of the others. A dispute marks them as unsent, because a replica that has missed
// them would stop for lack of a majority.
func (d *digests) disputes() (all []dispute) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, own := range d.own {
		one := dispute{span: own}
		for id, spans := range d.others {
			switch i := slices.IndexFunc(spans, func(s span) bool { return s.First == own.First && s.Last == own.Last }); {
			case i < 0:
			case spans[i] == own:
				one.agree = append(one.agree, id)
			default:
				one.differ = append(one.differ, id)
			}
		}
		if len(one.differ) > 0 {
			all, d.unsent = append(all, one), true
		}
	}
	return all
}
