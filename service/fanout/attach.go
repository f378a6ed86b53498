package fanout

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
)

var _ Receiver = (*Hub)(nil)

// attach subscribes this node to a conversation's new entries at the conversation's leader, unless this node is already subscribed there.
func (h *Hub) attach(t *topic) {
	node, ok := h.deps.Leaders.LeaderOf(t.conv)
	t.mu.Lock()
	if t.closed || t.feed != nil && (!ok || node == t.node) || h.ctx.Err() != nil {
		t.mu.Unlock()
		return
	}
	var next Feed
	if ok {
		next = h.deps.Feeds(node)
		t.node = node
		t.attachment++
	}
	old := t.attachedTo
	t.feed, t.attachedTo = next, next
	attachment := t.attachment
	t.mu.Unlock()
	if old != nil && old != next {
		old.Detach(t.conv, h)
	}
	if next == nil {
		signal(h.retry)
		return
	}
	next.Attach(t.conv, h, func() { h.attached(t, attachment) })
	t.mu.Lock()
	closed := t.closed
	t.mu.Unlock()
	if closed { // the topic was closed while it was being attached
		next.Detach(t.conv, h)
		h.reattach(t.conv)
	}
}

// attached reads the conversation's latest sequence number once after each subscription to a leader of the conversation, so that no entry
// appended before the subscription is missed (invariant F3). The first time, it leaves that read to the watchers that wait for the stream.
func (h *Hub) attached(t *topic, attachment uint64) {
	t.mu.Lock()
	outdated := attachment != t.attachment || t.synced >= attachment
	t.synced = max(t.synced, attachment)
	t.mu.Unlock()
	if outdated {
		return
	}
	t.marksMissing()
	t.mu.Lock()
	t.headOwed = t.endWait()
	delegated := t.headOwed
	t.mu.Unlock()
	if !delegated {
		h.catchUp(t)
	}
}

// endWait releases the watchers that wait for the stream, and reports whether this is the first call. The caller must hold t.mu.
func (t *topic) endWait() bool {
	if t.awaited == nil {
		return false
	}
	close(t.awaited)
	t.awaited = nil
	return true
}

// AwaitStream waits until the leader streams the conversation's new entries to this node for the first time. If ctx ends first, no watcher
// waits for that any longer.
func (w *Watch) AwaitStream(ctx context.Context) {
	w.t.mu.Lock()
	awaited := w.t.awaited
	w.t.mu.Unlock()
	if awaited == nil {
		return
	}
	select {
	case <-awaited:
	case <-ctx.Done():
		w.SetHead(0)
	}
}

// SetHead reports the conversation's latest sequence number, from a linearizable read that began after [Watch.AwaitStream]. With 0, the hub
// reads it itself.
func (w *Watch) SetHead(head chat.Seq) {
	t := w.t
	var moved []func()
	t.mu.Lock()
	w.opened = max(w.opened, head)
	t.endWait() // if the stream has not started yet, the hub will read when it does
	owed := t.headOwed && !t.closed
	t.headOwed = false
	if owed && head > 0 && !t.known {
		t.jump(head)
		moved = t.rounds()
	}
	behind := owed && (head == 0 || t.last < head)
	t.mu.Unlock()
	for _, fn := range moved {
		fn()
	}
	if behind {
		t.hub.catchUp(t)
	}
}

// Deliver implements [Receiver].
func (h *Hub) Deliver(e *chat.Entry) {
	t := h.topic(e.Conv)
	if t == nil {
		return
	}
	h.tellRemoved(e)
	moved, missing := t.deliver(e)
	for _, fn := range moved {
		fn()
	}
	if missing {
		h.catchUp(t)
	}
}

// tellRemoved calls Deps.Removed for each member that the entry removes.
func (h *Hub) tellRemoved(e *chat.Entry) {
	if e.Type == chat.MemberRemoved && h.deps.Removed != nil {
		for _, c := range e.Body.Changes {
			h.deps.Removed(e.Conv, c.User)
		}
	}
}

// Heard lets a caller detect missed member removals. It returns a number that stays the same as long as Deps.Removed has been called for
// every member removed from the conversation. It returns 0 if no local client has the conversation open.
func (h *Hub) Heard(conv chat.ConvID) uint64 {
	t := h.topic(conv)
	if t == nil {
		return 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || !t.known {
		return 0
	}
	return uint64(t.heard)
}

// Gap implements [Receiver].
func (h *Hub) Gap(conv chat.ConvID) {
	if t := h.topic(conv); t != nil {
		t.marksMissing()
		h.catchUp(t)
	}
}

// Lost implements [Receiver].
func (h *Hub) Lost(conv chat.ConvID) {
	t := h.topic(conv)
	if t == nil {
		return
	}
	t.mu.Lock()
	t.feed = nil
	t.mu.Unlock()
	signal(h.retry) // retry after a delay, because the new leader may not be known yet
}

// catchUp reads the entries that the leader's stream did not deliver to this node. Only one such read runs per conversation. If catchUp is
// called while a read is running, that read repeats once more.
func (h *Hub) catchUp(t *topic) {
	t.mu.Lock()
	if t.closed || h.ctx.Err() != nil {
		t.mu.Unlock()
		return
	}
	if t.reading {
		t.readAgain = true
		t.mu.Unlock()
		return
	}
	t.reading = true
	t.mu.Unlock()
	if !h.goUnlessClosed(func() { h.runCatchUp(t) }) {
		t.mu.Lock()
		t.reading = false
		t.mu.Unlock()
	}
}

func (h *Hub) runCatchUp(t *topic) {
	at := &h.reads
	for {
		timedOut, err := h.readToHead(t, at)
		if timedOut {
			at = &h.slowReads
		}
		t.mu.Lock()
		again := t.readAgain || err != nil
		t.readAgain = false
		if !again || t.closed || h.ctx.Err() != nil {
			t.reading = false
			t.mu.Unlock()
			return
		}
		t.mu.Unlock()
		if err != nil {
			mono.Sleep(h.ctx, h.cfg.RetryWait)
		}
	}
}

// readToHead reads entries up to the conversation's latest sequence number. The result timedOut reports whether a read timed out.
func (h *Hub) readToHead(t *topic, at *readSlots) (timedOut bool, err error) {
	tokens := int64(rtt.OverlapMax / h.deps.RoundTrip.Overlap())
	if err := at.tokens.Acquire(h.ctx, tokens); err != nil {
		return false, err
	}
	defer at.tokens.Release(tokens)
	for {
		t.mu.Lock()
		after, known, closed := t.last, t.known, t.closed
		t.mu.Unlock()
		if closed { // the last watcher left while this call waited for a read slot
			return false, nil
		}
		limit := h.cfg.PageMax
		if !known {
			limit = 1
		}
		ctx, cancel := context.WithTimeout(h.ctx, h.deps.RoundTrip.Timeout(at.wait))
		entries, head, err := h.deps.Log.ReadAfter(ctx, t.conv, after, limit)
		timedOut := ctx.Err() != nil
		cancel()
		if err != nil {
			if chat.CodeOf(err) == chat.NotFound {
				return false, nil // the conversation does not exist yet; the stream will deliver its first entry
			}
			return timedOut, err
		}
		for i := range entries {
			if known && entries[i].Seq > after {
				h.tellRemoved(&entries[i])
			}
		}
		moved, more := t.addRead(entries, head, known)
		for _, fn := range moved {
			fn()
		}
		if !more {
			return false, nil
		}
	}
}
