package fanout

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// queuedMarksMax bounds the marks that wait in a bus.
const queuedMarksMax = 16 << 10

// Marked tells the receivers of a conversation how far a member has read, after the
// entries that were appended before.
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

// marks is how far the members of an open conversation have read lately: the newest mark
// of each. Sessions read the log when they need what is not here.
type marks struct {
	wanted map[*Watch]struct{} // by these watchers
	begins uint64
	last   uint64 // counts the changes
	list   []numberedMark
}

// listedMarksMax is more than the members of any conversation that tells its marks.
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

// reset forgets all: marks may have been left out.
func (k *marks) reset() {
	k.last++
	k.begins, k.list = k.last, nil
}

// Marks gives how far members have read since the place after, which an earlier call has
// given, and the next place. ok is false when some are missing here: whoever reads them
// all now goes on from next.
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

// marksMissing has sessions read the marks anew.
func (t *topic) marksMissing() {
	t.mu.Lock()
	t.marks.reset()
	moved := t.marksMoved()
	t.mu.Unlock()
	for _, fn := range moved {
		fn()
	}
}

// marksMoved gives the functions to call when marks have changed. The lock is held.
func (t *topic) marksMoved() (moved []func()) {
	for w := range t.marks.wanted {
		moved = append(moved, w.moved)
	}
	return moved
}
