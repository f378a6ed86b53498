package fanout

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// Watch is one client session's subscription to a conversation. It implements the Tail interface, through which a session reads recent
// entries.
type Watch struct {
	t      *topic
	a      *audience
	moved  func()
	typing func(user chat.UserID) // guarded by the topic's lock
	reader visibility             // guarded by the topic's lock
	typed  bool                   // see [Watch.KeepEntries]; guarded by the topic's lock
	opened chat.Seq               // the latest entry when the subscription began; guarded by the topic's lock
}

// visibility describes which entries the user of a [Watch] may see. The zero value sees all entries.
type visibility struct {
	intervals   []rows.Interval
	currentOnly bool // the user may also see entries before the intervals
}

// lacksTarget reports whether e is an edit whose body the user may not see. The session itself stops at the end of the user's membership.
func (v visibility) lacksTarget(e *tailEntry) bool {
	return e.edits != 0 && v.intervals != nil && rows.Access{Intervals: v.intervals}.Show(e.seq, e.edits) != rows.ShowWhole
}

// SetVisible records the entries that the user may see. Edits of other messages are then delivered without their bodies. If currentOnly is
// set, the intervals may be incomplete, so [Watch.Next] requires a read from storage for such an edit.
func (w *Watch) SetVisible(intervals []rows.Interval, currentOnly bool) {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	w.reader = visibility{intervals, currentOnly}
}

// Head returns the latest known sequence number, or 0 if none is known yet.
func (w *Watch) Head() chat.Seq {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	return w.a.told
}

// Watchers returns the number of the conversation's subscribers on this node.
func (w *Watch) Watchers() (n int) {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	for _, a := range w.t.audiences {
		n += len(a.watchers)
	}
	return n
}

// HeadFor returns the latest known sequence number that the user may see. The user was a member at the sequence number `since`, and has
// received the entries up to the sequence number `after`. If a later entry removes the user, HeadFor returns that entry's sequence number.
func (w *Watch) HeadFor(after, since chat.Seq, user chat.UserID) chat.Seq {
	t := w.t
	t.mu.Lock()
	defer t.mu.Unlock()
	told, at := w.a.told, max(after, since)
	if t.keepsAccess(user, at) || at < t.base || at >= told { // the common case: no removal to look for
		return told
	}
	run := t.tail[at-t.base : told-t.base]
	for i := range run {
		if removes(run[i].removed, user) {
			return at + chat.Seq(i) + 1
		}
	}
	return told
}

// Next returns the entries with sequence numbers greater than `after`, up to about bytesMax bytes of JSON. It stops after an entry that
// removes the user, if that entry is later than the sequence number `since`. The result `ok` is false if the next entry must be read from
// storage instead.
func (w *Watch) Next(after, since chat.Seq, user chat.UserID, bytesMax int) (run Run, removed, ok bool) {
	run, typed, ok := w.fetch(after)
	n, size := 0, 0
	for ; n < len(run.entries) && !removed; n++ {
		e := &run.entries[n]
		if e.seq != after+chat.Seq(n)+1 { // a skip comes first
			break
		}
		mayBeHidden := run.reader.currentOnly && run.reader.lacksTarget(e)
		unusable := mayBeHidden || typed && e.typed == nil
		if e.closes && e.seq > since || unusable {
			ok = n > 0
			break
		}
		if size += len(run.json(e)) + 1; n > 0 && size > bytesMax {
			break
		}
		removed = e.seq > since && removes(e.removed, user)
	}
	run.entries = run.entries[:n]
	return run, removed, ok
}

// fetch returns all pending entries, unless they have been evicted. Entries are immutable, so only taking the slice needs the lock.
func (w *Watch) fetch(after chat.Seq) (run Run, typed, ok bool) {
	t := w.t
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.known || after >= w.a.told {
		return Run{}, false, true
	}
	if w.evicted(after) {
		return Run{}, false, false
	}
	t.served(w.a)
	return Run{w.pending(after), w.reader}, w.typed, true
}

// Skip is for a subscriber that needs only the latest entries. Given that the subscriber has received the entries up to the sequence number
// `after`, Skip returns the last entry to skip. The user was a member at the sequence number `since`. The result `ok` is false if only a
// read from storage can determine whether the user still has access.
func (w *Watch) Skip(after, since chat.Seq, user chat.UserID) (to chat.Seq, ok bool) {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	if w.a.live == nil {
		return after, true
	}
	if after = max(after, w.outdated()); after >= w.a.told {
		return after, true
	}
	to = w.skip(w.pending(after))
	return to, to == after && after >= w.t.base || w.t.keepsAccess(user, max(after, since))
}

// skip returns the sequence number before the first pending entry, or the end of the round if there is none. The caller must hold the
// topic's lock.
func (w *Watch) skip(pending []tailEntry) chat.Seq {
	if len(pending) == 0 {
		return w.a.told
	}
	return pending[0].seq - 1
}

// evicted reports whether the watcher must read the entry that follows `after` from storage. The caller must hold the topic's lock.
func (w *Watch) evicted(after chat.Seq) bool {
	return w.a.live == nil && after < max(w.t.base, w.outdated())
}

// outdated returns the last buffered entry whose content an edit may have replaced before the subscription began. The buffer has entries as
// they were written, which is right only for those who were already subscribed. The caller must hold the topic's lock.
func (w *Watch) outdated() chat.Seq {
	if t := w.t; t.last >= w.opened && t.edit <= w.opened {
		return max(t.edit, 1) - 1
	}
	return w.opened // the latest edit before it is not known
}

// pending returns the entries to deliver after the sequence number `after`, which must not be evicted. They have gaps if the watcher is
// live. The caller must hold the topic's lock.
func (w *Watch) pending(after chat.Seq) []tailEntry {
	if w.a.live != nil {
		return w.a.live.after(after)
	}
	return w.t.tail[after-w.t.base : w.a.told-w.t.base]
}

// framesKept is the number of encoded frames that are cached for a set of subscribers, so that slow subscribers can still share them.
const framesKept = 8

// roundFrame is an encoded frame shared by all watchers that have received the entries up to the sequence number `after`.
type roundFrame struct {
	after, last chat.Seq
	full        bool // the frame reached the size limit
	text        []byte
}

// Frame returns an encoded frame of up to about bytesMax bytes with the entries that follow the sequence number `after`. All watchers at
// the same position share the frame. The result `more` reports whether further entries follow `last`, the final entry in the frame. Frame
// returns nil if the conversation has few subscribers, if the user may have been removed, or if an entry must be hidden from this user.
func (w *Watch) Frame(after, since chat.Seq, user chat.UserID, bytesMax int) (text []byte, last chat.Seq, more bool) {
	t, a := w.t, w.a
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(a.watchers) < roundsFrom || after >= a.told || w.evicted(after) || !t.keepsAccess(user, max(after, since)) {
		return nil, after, false
	}
	if after < w.outdated() || t.edit > after && w.mayHide(after) {
		return nil, after, false
	}
	t.served(a)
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

// mayHide reports whether a shared frame with the entries after the sequence number `after` may contain an edit that must be hidden from
// the user. The caller must hold the topic's lock.
func (w *Watch) mayHide(after chat.Seq) bool {
	if see := w.reader.intervals; len(see) == 0 || see[0] == (rows.Interval{From: 1}) {
		return false
	}
	return slices.ContainsFunc(w.pending(after), func(e tailEntry) bool { return w.reader.lacksTarget(&e) })
}

// build encodes the frame with the entries that follow the sequence number `after`. The caller must hold the topic's lock.
func (w *Watch) build(after chat.Seq, bytesMax int) roundFrame {
	t, told := w.t, w.a.told
	last, pending := after, w.pending(after)
	var out wire.Frames
	for full := false; last < told && !full && out.Count() < wire.FrameObjectsMax; {
		if to := w.skip(pending); to > last {
			out.Commit(wire.AppendReply(out.Begin(), &wire.Reply{Type: wire.Skip, Conv: t.conv, From: last + 1, To: to}))
			last = to
			continue
		}
		buf := wire.OpenEntries(out.Begin(), t.conv, told)
		for from := last; !full && len(pending) > 0 && pending[0].seq == last+1; last++ {
			if last > from {
				buf = append(buf, ',')
			}
			buf, pending = append(buf, pending[0].json...), pending[1:]
			full = len(pending) > 0 && len(buf)+len(pending[0].json) > bytesMax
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

// Close cancels the subscription.
func (w *Watch) Close() { w.t.hub.leave(w) }
