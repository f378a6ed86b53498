package router

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// A multi-group read request is an [fsm.ReadHeader] of kind fsm.QueryEach without a key, followed by n × { number uvarint ‖
// length uvarint ‖ 2 × group + optional uvarint ‖ request }. The response is n × { number uvarint ‖ length uvarint ‖
// response }. It omits the groups that the node does not lead and the responses that exceed the size limit. The caller
// requests those again.
//
// At feature level 3 or later, the header has the option withSums, and each request is preceded by the
// [shard.Map.SlotSum] of its group as a u64. A node skips a request without a key if its own placement map gives a
// different checksum, because the two nodes then disagree on the group's slots (invariant R8).
const (
	partsMax      = 2 * shard.GroupsMax
	wireReadEach  = 2
	wireWithSums  = 3
	withSums      = 1
	sumBytes      = 8
	eachBytesSoft = 256 << 10
)

// GroupRead is a read request for one Raft group, together with its response.
type GroupRead struct {
	Group    shard.GroupID
	Request  []byte
	Optional bool // if the request is rejected, return an empty response instead of an error
	Answer   []byte
	Answered bool

	unknown error // set if the group's leader runs a version that does not support the request
}

func (q GroupRead) open() bool { return !q.Answered && q.unknown == nil }

// wire returns the peer protocol version that the leader must support. This is the version that the request needs, but
// never lower than the version that introduced [Router.ReadEach].
func (q GroupRead) wire() uint8 {
	h, _, _ := fsm.CutReadHeader(q.Request) // the leader rejects a malformed header
	return max(h.Wire, wireReadEach)
}

// ReadEach reads from the leaders of several Raft groups, with one request per node. It waits no longer than the
// duration `wait`. If a group has not responded by then, its read stays unanswered. If no group has responded, ReadEach
// doubles the duration and retries, until Config.Deadline has passed. A permanent rejection by any group fails the
// whole call.
//
// A read also stays unanswered if the group's leader runs a version that does not support it. ReadEach returns an error
// for an unsupported read only if all reads are unsupported. If a read has a routing key whose slot has moved, the read
// is sent to the slot's new Raft group. For reads without a key, see [WithStableMap].
func (r *Router) ReadEach(ctx context.Context, reads []GroupRead, wait time.Duration) error {
	if len(reads) == 0 {
		return nil
	}
	if len(reads) > partsMax {
		return fsm.ErrRead()
	}
	if err := r.Unreachable(); err != nil {
		return err
	}
	if !r.reads.Take(reads[0].Group, 1) {
		return r.errBusy("read")
	}
	defer r.reads.Give(reads[0].Group, 1)
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Deadline)
	defer cancel()
	for ; ctx.Err() == nil; wait *= 2 {
		err := r.readWithin(ctx, reads, wait)
		if err != nil || slices.ContainsFunc(reads, func(q GroupRead) bool { return q.Answered }) {
			return err
		}
		if !slices.ContainsFunc(reads, GroupRead.open) {
			return reads[0].unknown
		}
	}
	return chat.E("read", chat.Unavailable, "no Raft group has a reachable leader", ctx.Err())
}

// readWithin repeats the reads until all Raft groups have responded or the time limit has passed.
func (r *Router) readWithin(ctx context.Context, reads []GroupRead, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for failures := 1; ; failures++ {
		open, err := r.readRound(ctx, reads)
		if err != nil || !open {
			return err
		}
		r.DoubtMap()
		if err := r.pauseRead(ctx, r.retryDelay(failures)); err != nil {
			if ctx.Err() != nil {
				return nil // the caller uses the responses received so far
			}
			return err
		}
		for i := range reads {
			if key := keyOf(reads[i].Request); key != "" && reads[i].open() && r.Level() >= fsm.Level3 {
				reads[i].Group = r.m.Load().GroupOfKey(key)
			}
		}
	}
}

func keyOf(req []byte) string {
	h, _, _ := fsm.CutReadHeader(req) // the leader rejects a malformed header
	return h.Key
}

// readRound concurrently queries the leaders of all groups that have not responded yet, with one request per node and
// protocol version. The result `open` reports whether any read should be retried.
func (r *Router) readRound(ctx context.Context, reads []GroupRead) (open bool, err error) {
	type request struct {
		node shard.NodeID
		wire uint8
	}
	requests := make(map[request][]*GroupRead)
	for i, q := range reads {
		if !q.open() {
			continue
		}
		if to := (request{r.groups[q.Group].resolve(mono.Now()), q.wire()}); to.node != "" {
			requests[to] = append(requests[to], &reads[i])
		}
	}
	var wg sync.WaitGroup
	var mu sync.Mutex // guards err
	for to, parts := range requests {
		wg.Go(func() {
			switch e := r.readNodeOf(ctx, to.node, to.wire, parts); {
			case errors.Is(e, ErrOlder):
				for _, q := range parts {
					q.unknown, q.Answered = e, q.Optional
				}
			case e != nil && ctx.Err() == nil && !r.readAgain(parts[0].Group, to.node, e):
				mu.Lock()
				err = e
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return slices.ContainsFunc(reads, GroupRead.open), err
}

// readNodeOf sends a single request to a node, with the reads for all groups that the node leads.
func (r *Router) readNodeOf(ctx context.Context, node shard.NodeID, version uint8, reads []*GroupRead) error {
	h := fsm.ReadHeader{Wire: version, Kind: fsm.QueryEach, Level: wire.Leader}
	m := r.m.Load()
	if r.Level() >= fsm.Level3 {
		h.Wire, h.Options[0] = max(version, wireWithSums), withSums
	}
	req, err := h.Append(nil)
	for i, q := range reads {
		to := uint64(q.Group) << 1
		if q.Optional {
			to |= 1
		}
		head := binary.AppendUvarint(nil, to)
		if h.Options[0] == withSums {
			head = binary.LittleEndian.AppendUint64(head, m.SlotSum(q.Group))
		}
		req = appendPart(req, i, head, q.Request)
	}
	var b []byte
	switch {
	case err != nil:
	case node == r.deps.Self:
		b, err = r.answerEach(context.WithoutCancel(ctx), nil, req) // a local read runs to completion, even past the time limit
	default:
		b, err = r.deps.Remote.Read(ctx, node, reads[0].Group, uint32(h.Wire), req)
	}
	if err != nil {
		return err
	}
	return eachPart(b, func(i int, answer []byte) error {
		if i >= len(reads) {
			return fsm.ErrRead()
		}
		reads[i].Answer, reads[i].Answered = answer, true
		return nil
	})
}

// answerEach serves a multi-group read. It appends the responses of the groups that this node leads, and skips the
// remaining groups once ctx is done.
func (r *Router) answerEach(ctx context.Context, dst, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	most := len(dst) + eachBytesSoft
	// Opening a view costs more than a small read, so reads share views. A read without a key needs a view that was opened after the
	// placement map was compared, so it shares none with reads that have a key.
	type viewKey struct {
		group shard.GroupID
		keyed bool
	}
	views := make(map[viewKey]fsm.View)
	defer func() {
		for _, v := range views {
			v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
		}
	}()
	err = eachPart(rest, func(i int, req []byte) error {
		to, n := binary.Uvarint(req)
		if n <= 0 || to>>1 > shard.GroupsMax {
			return fsm.ErrRead()
		}
		g, req := shard.GroupID(to>>1), req[n:]
		agreed := func() bool { return true }
		if h.Options[0] == withSums {
			if len(req) < sumBytes {
				return fsm.ErrRead()
			}
			sum := binary.LittleEndian.Uint64(req)
			if req = req[sumBytes:]; keyOf(req) == "" {
				agreed = func() bool { return r.hasSum(g, sum) }
			}
		}
		if len(dst) >= most || ctx.Err() != nil || !r.deps.Local.IsLeader(g) || !agreed() {
			return nil //nolint:nilerr // the read stays unanswered, and the caller asks again
		}
		shared := viewKey{g, keyOf(req) != ""}
		if views[shared] == nil {
			v, err := r.deps.Local.View(g)
			if err != nil {
				return nil //nolint:nilerr // the replica is being replaced, so another node will become the leader
			}
			views[shared] = v
		}
		answer, err := r.deps.Answer(nil, views[shared], g, req)
		if chat.CodeOf(err) == chat.Unavailable {
			return nil // the replica is corrupt, so another node will become the leader
		}
		if chat.CodeOf(err) == chat.Moved || !agreed() { // check again, because the map may have changed while the response was computed
			r.DoubtMap()
			return nil
		}
		if err != nil && to&1 != 0 {
			answer, err = nil, nil
		}
		dst = appendPart(dst, i, nil, answer)
		return err
	})
	return dst, err
}

// hasSum reports whether a group's slot checksum in this node's map equals the checksum `sum`, which comes from another
// node's map.
func (r *Router) hasSum(g shard.GroupID, sum uint64) bool {
	m := r.m.Load()
	if m == nil || m.SlotSum(g) != sum {
		r.DoubtMap()
		return false
	}
	return true
}

func appendPart(dst []byte, number int, head, part []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(number))
	dst = binary.AppendUvarint(dst, uint64(len(head)+len(part)))
	return append(append(dst, head...), part...)
}

// eachPart decodes the parts that appendPart has encoded, and calls fn for each.
func eachPart(b []byte, fn func(number int, part []byte) error) error {
	for n := 0; len(b) > 0; n++ {
		i, k := binary.Uvarint(b)
		if k <= 0 || i >= partsMax || n >= partsMax {
			return fsm.ErrRead()
		}
		size, m := binary.Uvarint(b[k:])
		if m <= 0 || size > uint64(len(b)-k-m) {
			return fsm.ErrRead()
		}
		b = b[k+m:]
		if err := fn(int(i), b[:size:size]); err != nil {
			return err
		}
		b = b[size:]
	}
	return nil
}
