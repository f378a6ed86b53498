package router

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

const eachBytesSoft = 256 << 10

// sharedViews are the views of one multi-group read. Opening a view costs more than a small read, so reads share them. A read without a
// key needs a view that was opened after the placement map was compared, so it shares none with reads that have a key.
type sharedViews map[viewKey]fsm.View

func (s sharedViews) close() {
	for _, v := range s {
		v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	}
}

type viewKey struct {
	group shard.GroupID
	keyed bool
}

// answerEach serves a multi-group read. It appends the responses of the groups that this node leads, and skips the
// remaining groups once ctx is done.
func (r *Router) answerEach(ctx context.Context, dst, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	views := make(sharedViews)
	defer views.close()
	var q groupRequest
	type numbered struct {
		part   int
		answer []byte
	}
	answers := make([]numbered, 0, 16) // collected first, so that dst grows only once
	size := 0
	err = eachPart(rest, func(i int, part []byte) error {
		if err := q.decode(h.Options[0], part); err != nil || size >= eachBytesSoft || ctx.Err() != nil {
			return err
		}
		answer, answered, err := r.answerGroup(&q, views)
		if err != nil && q.optional {
			answer, err = nil, nil
		}
		if answered {
			answers, size = append(answers, numbered{i, answer}), size+len(answer)
		}
		return err
	})
	const headerBytes = 5 // of a part
	dst = slices.Grow(dst, size+headerBytes*len(answers))
	for _, a := range answers {
		dst = appendPart(dst, a.part, nil, a.answer)
	}
	return dst, err
}

// ReadLed serves reads without a key from one view of a group that this node leads, although no other node has sent them. The responses
// hold under any placement map in which the group has the returned [shard.Map.SlotSum]. A read that fails gets a nil response. The result
// `base` is the view's [fsm.SlotOwnership.Base].
func (r *Router) ReadLed(g shard.GroupID, requests [][]byte) (responses [][]byte, slotSum, base uint64) {
	m := r.m.Load()
	if m == nil {
		return nil, 0, 0
	}
	views := make(sharedViews)
	defer views.close()
	q := groupRequest{group: g, sum: m.SlotSum(g)}
	responses = make([][]byte, len(requests))
	for i := range requests {
		q.request = requests[i]
		if response, _, err := r.answerGroup(&q, views); err == nil {
			responses[i] = response
		}
	}
	view := views[viewKey{group: g}]
	if view == nil {
		return nil, 0, 0
	}
	holding, err := fsm.ReadHolding(view, uint32(g))
	if err != nil {
		return nil, 0, 0
	}
	return responses, q.sum, holding.Version(0)
}

// answerGroup serves one part of a multi-group read. If the part stays unanswered, the caller asks again.
func (r *Router) answerGroup(q *groupRequest, views sharedViews) (answer []byte, answered bool, err error) {
	shared := viewKey{q.group, keyOf(q.request) != ""}
	agreed := func() bool { return shared.keyed || r.hasSum(q.group, q.sum) }
	if !r.deps.Local.IsLeader(q.group) || !agreed() {
		return nil, false, nil
	}
	if q.member.Index > 0 && r.deps.Irrelevant != nil && r.deps.Irrelevant(q.group, q.member) {
		return nil, agreed(), nil
	}
	if views[shared] == nil {
		v, err := r.deps.Local.View(q.group)
		if err != nil {
			return nil, false, nil //nolint:nilerr // the replica is being replaced, so another node will become the leader
		}
		views[shared] = v
	}
	answer, err = r.deps.Answer(nil, views[shared], q.group, q.request)
	if chat.CodeOf(err) == chat.Unavailable {
		return nil, false, nil // the replica is corrupt, so another node will become the leader
	}
	if chat.CodeOf(err) == chat.Moved || !agreed() { // check again, because the map may have changed while the response was computed
		r.DoubtMap()
		return nil, false, nil
	}
	return answer, true, err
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
