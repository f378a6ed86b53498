package liveview

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// staleMax is the number of changed messages above which a reset is cheaper than reading each, as when a spammer's messages are deleted.
const staleMax = 200

// staleMessage is a message whose latest changes the client lacks.
type staleMessage struct {
	from, to chat.Seq  // the first and the last entry that may have changed it
	read     *snapshot // has been read, but is ahead of the stream; see invariant V3
}

// hidesRecount reports whether a change deletes a message that the viewer cannot see, but that may count as a reply to one from an earlier
// membership. The viewer cannot read which, and therefore needs a reset.
func (t *timeline) hidesRecount(c entryChange) bool {
	return c.deletes && c.message > t.access.Intervals[0].From && !t.access.Sees(c.message)
}

func (t *timeline) markStale(c entryChange) {
	if !t.access.Sees(c.message) {
		return
	}
	if t.stale == nil {
		t.stale = make(map[chat.Seq]*staleMessage)
	}
	m := t.stale[c.message]
	if m == nil {
		m = &staleMessage{from: c.by}
		t.stale[c.message] = m
	}
	m.from, m.to = min(m.from, c.by), max(m.to, c.by)
}

// refresh adds the stale messages to an event if they are due, and otherwise plans that.
func (t *timeline) refresh(ctx context.Context, e *Event) error {
	if len(t.stale) == 0 {
		t.stale, t.refreshAt = nil, time.Time{}
		return nil
	}
	if due := !t.refreshAt.IsZero() && !time.Now().Before(t.refreshAt); due {
		t.refreshAt = time.Time{}
		if err := t.readStale(ctx); err != nil {
			return err
		}
	}
	for _, seq := range slices.Sorted(maps.Keys(t.stale)) {
		if m := t.stale[seq]; m.read != nil && m.read.head <= t.position {
			t.send(seq, m, e)
		}
	}
	if len(t.stale) > 0 && t.refreshAt.IsZero() {
		t.refreshAt = time.Now().Add(refreshEvery)
		time.AfterFunc(refreshEvery, t.wake)
	}
	return nil
}

func (t *timeline) readStale(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	for _, seq := range slices.Sorted(maps.Keys(t.stale)) {
		m := t.stale[seq]
		if m.read != nil {
			continue
		}
		snap, err := t.readMessage(ctx, seq, m.to)
		if err != nil {
			return err
		}
		if snap.head >= m.from {
			m.read = snap
		}
	}
	return nil
}

// readMessage returns a message as the viewer sees it, from the room if possible.
func (t *timeline) readMessage(ctx context.Context, seq, wanted chat.Seq) (*snapshot, error) {
	// A message of an earlier membership may have edits that the viewer must not see.
	if current := t.access.Intervals[len(t.access.Intervals)-1]; seq >= current.From {
		shared, err := t.room.snapshot(seq, wanted)
		if err != nil {
			return nil, err
		}
		if !t.shows(shared) {
			return shared, nil
		}
		if shared.reactors != nil {
			return shared.withOwn(shared.reactors[t.reader()], t.room.retentionMS), nil
		}
	}
	return t.s.readSnapshot(ctx, t.room.roomKey, t.reader(), seq)
}

// send adds a message that has been read to an event. The message stays stale if it has changed again.
func (t *timeline) send(seq chat.Seq, m *staleMessage, e *Event) {
	snap, from := m.read, m.from
	if t.shows(snap) && seq >= t.first {
		e.Put = append(e.Put, snap.item)
	}
	m.read, m.from = nil, snap.head+1
	if m.from > m.to {
		delete(t.stale, seq)
	}
	if root := snap.recounted(); root != 0 {
		t.markStale(entryChange{message: root, by: from})
		t.markStale(entryChange{message: root, by: snap.head})
	}
}

// shows reports whether a snapshot has a message that belongs to the view.
func (t *timeline) shows(snap *snapshot) bool {
	return snap.post != nil && (snap.post.entry.Seq == t.root || t.includes(snap.thread, snap.post.entry.ThreadOnly))
}

// recounted returns the message whose number of replies may have changed together with this one, or 0.
func (s *snapshot) recounted() chat.Seq {
	if s.post == nil || !s.post.current.Deleted {
		return 0
	}
	return s.thread
}

// withOwn returns the snapshot for a viewer with the given reactions.
func (s *snapshot) withOwn(reactions []string, retentionMS int64) *snapshot {
	if len(reactions) == 0 {
		return s
	}
	own := *s
	own.item = s.post.render(reactions, retentionMS)
	return &own
}
