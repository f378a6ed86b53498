package fanout

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Watch is one session's interest in a topic. It implements the session's Tail.
type Watch struct {
	t      *topic
	a      *audience
	moved  func()
	typing func(user chat.UserID) // guarded by the topic's lock
}

// Head is the newest seq that is known, 0 while none is.
func (w *Watch) Head() chat.Seq {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	return w.a.told
}

// HeadFor is the newest seq that is known and that user may know of, who was a
// member at since and has been given the entries up to after: the entry that
// removes user, if there is one.
func (w *Watch) HeadFor(after, since chat.Seq, user chat.UserID) chat.Seq {
	t := w.t
	t.mu.Lock()
	told, at := w.a.told, max(after, since)
	if t.removal <= at || at < t.base || at >= told { // nearly always the first: nothing to look for
		t.mu.Unlock()
		return told
	}
	run := t.tail[at-t.base : told-t.base]
	t.mu.Unlock()
	for i := range run {
		if removes(run[i].removed, user) {
			return at + chat.Seq(i) + 1
		}
	}
	return told
}

// Append appends the JSON of the entries above after with commas between, up to
// about bytesMax, and stops behind an entry above since that removes user. ok
// is false when the tail does not hold the entry after+1 but the log does.
func (w *Watch) Append(dst []byte, after, since chat.Seq, user chat.UserID, bytesMax int) (out []byte, last chat.Seq, removed, ok bool) {
	t := w.t
	t.mu.Lock()
	if !t.known || after >= w.a.told {
		t.mu.Unlock()
		return dst, after, false, true
	}
	if after < t.base {
		t.mu.Unlock()
		return dst, after, false, false
	}
	// The entries are never changed: only the slice is taken under the lock.
	run := t.tail[after-t.base : w.a.told-t.base]
	w.a.pace.serve()
	t.mu.Unlock()
	last = after
	for i := range run {
		if run[i].closes && last >= since {
			return dst, last, false, i > 0
		}
		if i > 0 {
			if len(dst)+len(run[i].json) > bytesMax {
				break
			}
			dst = append(dst, ',')
		}
		dst = append(dst, run[i].json...)
		last++
		if last > since && removes(run[i].removed, user) {
			return dst, last, true, true
		}
	}
	return dst, last, false, true
}

// Skip is up to where a live watcher who has the entries up to after gets none. ok is false
// when only the log can tell whether who was a member at since may still read.
func (w *Watch) Skip(after, since chat.Seq) (to chat.Seq, ok bool) {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	to = w.skip(after)
	return to, to == after || w.t.access <= max(after, since)
}

// skip is Skip without the question of access. The lock is held.
func (w *Watch) skip(after chat.Seq) chat.Seq {
	if !w.a.live || !w.t.known || after >= w.a.told {
		return after
	}
	return min(max(after, w.a.skipped, w.t.base), w.a.told)
}

// framesKept is how many frames a round has in common: who is slow takes them later.
const framesKept = 8

// roundFrame is a frame for all watchers who have the entries up to after.
type roundFrame struct {
	after, last chat.Seq
	full        bool // more did not fit
	text        []byte
}

// Frame gives a whole frame with the entries above after, of about bytesMax at most, which
// all watchers share who have the same. more says that there are others behind last. There
// is none when few watch, or when somebody may have been removed.
func (w *Watch) Frame(after, since chat.Seq, bytesMax int) (text []byte, last chat.Seq, more bool) {
	t, a := w.t, w.a
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(a.watchers) < roundsFrom || after >= a.told || w.skip(after) < t.base || t.access > max(after, since) {
		return nil, after, false
	}
	a.pace.serve()
	for i := range a.frames {
		if f := &a.frames[i]; f.after == after && (f.last == a.told || f.full) {
			return f.text, f.last, f.last < a.told
		}
	}
	f := w.build(after, bytesMax)
	if len(a.frames) == framesKept {
		copy(a.frames, a.frames[1:])
		a.frames = a.frames[:framesKept-1]
	}
	a.frames = append(a.frames, f)
	return f.text, f.last, f.last < a.told
}

// build makes the frame with the entries above after. The lock is held.
func (w *Watch) build(after chat.Seq, bytesMax int) roundFrame {
	t, told := w.t, w.a.told
	from := w.skip(after)
	var out wire.Frames
	if from > after {
		out.Commit(wire.AppendReply(out.Begin(), &wire.Reply{Type: wire.Skip, Conv: t.conv, From: after + 1, To: from}))
	}
	last := from
	if from < told {
		buf := wire.OpenEntries(out.Begin(), t.conv, told)
		for _, e := range t.tail[from-t.base : told-t.base] {
			if last > from {
				if len(buf)+len(e.json) > bytesMax {
					break
				}
				buf = append(buf, ',')
			}
			buf = append(buf, e.json...)
			last++
		}
		out.Commit(wire.CloseEntries(buf))
	}
	return roundFrame{after: after, last: last, full: last < told, text: out.Bytes()}
}

func removes(changes []chat.Change, user chat.UserID) bool {
	for _, c := range changes {
		if c.User == user {
			return true
		}
	}
	return false
}

// Close ends the interest.
func (w *Watch) Close() { w.t.hub.leave(w) }
