package fanout

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// queuedMarksMax limits the number of read positions queued in a bus.
const queuedMarksMax = 16 << 10

// Marked sends a member's read position to the receivers of a conversation. The read position is delivered after all entries that were
// appended before it changed.
func (b *Bus) Marked(id chat.ConvID, m reads.Mark) {
	if m.Read == 0 && m.Delivered == 0 || !b.Listens(id) {
		return
	}
	b.mu.Lock()
	if b.marked >= queuedMarksMax {
		b.gapped[id] = struct{}{}
	} else {
		b.marks[id] = append(b.marks[id], m)
		b.marked++
	}
	b.mu.Unlock()
	signal(b.wake)
}

// marks holds the read positions that changed recently in an open conversation, the latest one for each member. Sessions load all other
// read positions from storage.
type marks struct {
	wanted map[*Watch]struct{} // the watchers that have asked for read positions
	begins uint64
	last   uint64 // counter of changes
	list   []numberedMark
}

// listedMarksMax limits the list of recently changed read positions in one conversation. It is larger than the member count of any
// conversation that has read receipts.
const listedMarksMax = 2 * rows.MarkMembersMax

type numberedMark struct {
	reads.Mark
	number uint64
}

func (k *marks) add(m reads.Mark) {
	k.list = slices.DeleteFunc(k.list, func(o numberedMark) bool { return o.User == m.User })
	if len(k.list) == listedMarksMax {
		k.begins = k.list[0].number
		k.list = slices.Delete(k.list, 0, 1)
	}
	k.last++
	k.list = append(k.list, numberedMark{m, k.last})
}

// reset drops all read positions, because some updates may have been missed.
func (k *marks) reset() {
	k.last++
	k.begins, k.list = k.last, nil
}

// Marks returns the read positions that changed since the cursor `after`, which comes from an earlier call. It also returns the next
// cursor. If `ok` is false, some changes are no longer available. The caller must then load all read positions and continue from the cursor
// `next`.
func (w *Watch) Marks(after uint64) (list []reads.Mark, next uint64, ok bool) {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	k := &w.t.marks
	if _, open := w.a.watchers[w]; open {
		if k.wanted == nil {
			k.wanted = make(map[*Watch]struct{})
		}
		k.wanted[w] = struct{}{}
	}
	if after < k.begins {
		return nil, k.last, false
	}
	for _, m := range k.list {
		if m.number > after {
			list = append(list, m.Mark)
		}
	}
	return list, k.last, true
}

// Marked implements [Receiver].
func (h *Hub) Marked(id chat.ConvID, list []reads.Mark) {
	t := h.topic(id)
	if t == nil {
		return
	}
	t.mu.Lock()
	for _, m := range list {
		t.marks.add(m)
	}
	moved := t.marksMoved()
	t.mu.Unlock()
	for _, fn := range moved {
		fn()
	}
}

// marksMissing makes sessions reload all read positions.
func (t *topic) marksMissing() {
	t.mu.Lock()
	t.marks.reset()
	moved := t.marksMoved()
	t.mu.Unlock()
	for _, fn := range moved {
		fn()
	}
}

// marksMoved returns the callbacks to run when read positions have changed. The caller must hold t.mu.
func (t *topic) marksMoved() (moved []func()) {
	for w := range t.marks.wanted {
		moved = append(moved, w.moved)
	}
	return moved
}
