package router

import (
	"context"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/wire"
)

// ReadReplicas sends a request to all replicas of its Raft group as a stale read, and returns the responses of a majority, or as many as
// arrive before ctx ends. Use it when the leader does not respond: it may still be committing, and every majority includes a replica
// that it reaches.
func (r *Router) ReadReplicas(ctx context.Context, req []byte) (responses [][]byte) {
	q, err := r.parseRead(req)
	m := r.m.Load()
	if err != nil || m == nil {
		return nil
	}
	group, ok := m.Group(q.group)
	if !ok {
		return nil
	}
	_, body, _ := fsm.CutReadHeader(req) // parseRead has checked the header
	q.Level = wire.Stale
	header, _ := q.Append(nil)
	q.req = slices.Concat(header, body)

	ctx, cancel := context.WithTimeout(ctx, r.cfg.Deadline)
	defer cancel()
	var mu sync.Mutex // guards responses
	var reading contain.WaitGroup
	for _, node := range group.Replicas {
		reading.Go(func() {
			b, err := r.readAt(ctx, node, &q)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			responses = append(responses, b)
			if len(responses) > len(group.Replicas)/2 {
				cancel()
			}
		})
	}
	reading.Wait()
	return responses
}
