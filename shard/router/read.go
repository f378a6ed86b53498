package router

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Query is a read as the package that owns the rows defines it.
type Query[T any] interface {
	Request() ([]byte, error) // beginning with an [fsm.ReadHeader]
	Decode(answer []byte) (T, error)
}

// Reader brings an encoded request to who can answer it. [Router] does.
type Reader interface {
	Read(ctx context.Context, req []byte) ([]byte, error)
}

// Ask reads what q asks for.
func Ask[T any](ctx context.Context, r Reader, q Query[T]) (answer T, err error) {
	req, err := q.Request()
	if err != nil {
		return answer, err
	}
	b, err := r.Read(ctx, req)
	if err != nil {
		return answer, err
	}
	if answer, err = q.Decode(b); err != nil {
		err = chat.E("read", chat.Internal, "cannot decode a Raft group's response to a read request", err)
	}
	return answer, err
}

// read is a request on its way.
type read struct {
	fsm.ReadHeader
	group shard.GroupID
	req   []byte

	declined []shard.NodeID // the nodes that have refused the read because they did not lead the group
}

func (r *Router) parseRead(req []byte) (q read, err error) {
	if q.ReadHeader, _, err = fsm.CutReadHeader(req); err == nil && q.Key != "" {
		q.group, err = r.GroupOf(q.Key)
	}
	q.req = req
	return q, err
}

// Read serves a read: at the leader, or for a stale one at the nearest replica.
// It tries again over leader changes and moves of the slot until ctx ends, at most Config.Deadline.
func (r *Router) Read(ctx context.Context, req []byte) ([]byte, error) {
	q, err := r.parseRead(req)
	if err != nil {
		return nil, err
	}
	if !r.reads.Take(q.group, 1) {
		return nil, r.errBusy("read")
	}
	defer r.reads.Give(q.group, 1)
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Deadline)
	defer cancel()
	if q.Level == wire.Stale {
		if b, served, err := r.readOwn(&q); served {
			return b, err
		}
	}
	if err := r.Unreachable(); err != nil {
		return nil, err
	}
	for try := 0; ; try++ {
		node := r.readNode(&q, try)
		if node != "" {
			b, err := r.readAt(ctx, node, &q)
			if err != nil && ctx.Err() != nil {
				return nil, ContextError(ctx, "read")
			}
			if err == nil || !r.readAgain(q.group, node, err) {
				return b, err
			}
			if code := chat.CodeOf(err); code == chat.NotLeader || code == chat.Moved {
				q.declined = append(q.declined, node)
			}
		}
		r.DoubtMap()
		if err := r.pauseRead(ctx, r.retryDelay(try+1)); err != nil {
			return nil, err
		}
		if q.Key != "" {
			m := r.m.Load()
			q.group = m.GroupOfKey(q.Key)
			if slices.ContainsFunc(user.AskedAbout(req), func(u chat.UserID) bool { return m.GroupOfKey(string(u)) != q.group }) {
				return nil, errMoving() // no group has all of them any more: the caller has to sort them anew
			}
		}
	}
}

// readNode is the node to try: the leader, or any replica for a stale read.
func (r *Router) readNode(q *read, try int) shard.NodeID {
	if q.Level == wire.Stale && try%2 == 1 {
		if n := r.groups[q.group].guessed(true); n != "" {
			return n
		}
	}
	return r.nodeFor(q.group, &q.declined, mono.Now())
}

// readOwn serves a stale read from the own replica, if there is one.
func (r *Router) readOwn(q *read) (b []byte, served bool, err error) {
	m := r.m.Load()
	if m == nil {
		return nil, false, nil
	}
	row, ok := m.Group(q.group)
	if !ok || !row.Has(r.deps.Self) {
		return nil, false, nil
	}
	v, err := r.deps.Local.View(q.group)
	if err != nil {
		return nil, false, nil // not started yet, or being replaced: ask others
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	b, err = r.deps.Answer(nil, v, q.group, q.req)
	code := chat.CodeOf(err)
	return b, code != chat.Unavailable && code != chat.Moved, err
}

func (r *Router) readAt(ctx context.Context, node shard.NodeID, q *read) ([]byte, error) {
	if node == r.deps.Self {
		return r.answer(ctx, q, nil)
	}
	return r.deps.Remote.Read(ctx, node, q.group, q.req)
}

// answer appends the answer of a local view that is as fresh as the level asks.
func (r *Router) answer(ctx context.Context, q *read, dst []byte) ([]byte, error) {
	switch q.Level {
	case wire.Linearizable:
		if err := r.deps.Local.ReadIndex(ctx, q.group); err != nil {
			return dst, err
		}
	case wire.Leader:
		if !r.deps.Local.IsLeader(q.group) {
			node, _ := r.deps.Local.Leader(q.group)
			return dst, MovedTo(node)
		}
	}
	if ctx.Err() != nil { // nobody waits for the answer any more
		return dst, ContextError(ctx, "read")
	}
	v, err := r.deps.Local.View(q.group)
	if err != nil {
		return dst, err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	return r.deps.Answer(dst, v, q.group, q.req)
}

// readAgain reports whether a read's error may pass elsewhere or later.
func (r *Router) readAgain(g shard.GroupID, node shard.NodeID, err error) bool {
	switch chat.CodeOf(err) {
	case chat.Moved, chat.NotLeader:
		count(r.deps.Metrics.Moved)
		if hint, ok := HintOf(err); ok && hint != node {
			r.LeaderChanged(g, hint)
		}
		return true
	case chat.Unavailable, chat.ShuttingDn:
		return true
	}
	return false
}

func (r *Router) pauseRead(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ContextError(ctx, "read")
	case <-r.stop:
		return errStopping()
	case <-time.After(d):
		return r.Unreachable()
	}
}
