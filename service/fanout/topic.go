package fanout

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Limits of a conversation's tail, the buffer of recent entries.
const (
	TailEntriesMax = 256
	TailBytesMax   = 256 << 10
)

// removedMax is the number of removed users that a topic remembers. When it is reached, all live watchers check their access once.
const removedMax = 4096

// topic is a conversation that at least one local client has open.
type topic struct {
	hub  *Hub
	conv chat.ConvID

	mu      sync.Mutex // guards the fields below; never acquire another lock while holding it
	tail    []tailEntry
	bytes   int
	dropped int      // bytes of entries removed from `tail` but still in its backing array
	base    chat.Seq // sequence number of the entry before the first one in tail
	last    chat.Seq // base + len(tail), or more while entries are missing
	access  chat.Seq // the latest entry that may have revoked the access of a user who is not in `removed`
	edit    chat.Seq // the latest known edit of a message; 0 if there is none
	known   bool     // base and last are valid
	typed   bool     // some watcher has called [Watch.KeepEntries]
	heard   int64    // the time since which no entry has been missed, from mono.Now

	removed map[chat.UserID]chat.Seq // for each recently removed or banned user, the latest such entry
	marks   marks

	audiences []*audience // [0] receives every entry; [1], created on demand, has the live watchers
	timer     *time.Timer // runs the next step of a round; created on first use
	planned   bool        // the timer is running
	plannedAt int64       // when the timer fires, from mono.Now

	// State of the subscription to the leader and of catch-up reads. The hub manages these fields.
	node       shard.NodeID
	feed       Feed   // nil if the topic must be attached again
	attachedTo Feed   // the stream that must be detached when the topic moves or closes
	attachment uint64 // counts attach attempts, so that responses to older ones are ignored
	synced     uint64 // the latest attach attempt that was followed by a read of the head
	reading    bool   // a catch-up is running
	readAgain  bool   // the running catch-up must run once more
	closed     bool   // no client has the conversation open any more

	awaited  chan struct{} // closed and set to nil when the first stream starts, or when a watcher does not wait for that
	headOwed bool          // the first stream has started, and a watcher has yet to call [Watch.SetHead]
}

func newTopic(h *Hub, conv chat.ConvID) *topic {
	return &topic{hub: h, conv: conv, audiences: []*audience{newAudience(nil)}, awaited: make(chan struct{})}
}

type tailEntry struct {
	seq     chat.Seq
	json    []byte
	removed []chat.Change // set if the entry removes members or bans a user
	closes  bool          // the entry may change what users can read (see ChangesAccess), so sessions must read from storage
	edits   chat.Seq      // for an edit, the edited message; otherwise 0
	bare    []byte        // for an edit, the entry without its body, for users who may not see the edited message
	typed   *typedEntry   // nil unless the topic keeps entries as values
}

// deliver adds an entry that the conversation's leader has streamed to this node. The result `missing` is true if earlier entries have not
// arrived.
func (t *topic) deliver(e *chat.Entry) (moved []func(), missing bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.closed:
		return nil, false
	case !t.known:
		t.jump(e.Seq - 1)
	case e.Seq <= t.last:
		return nil, false
	case e.Seq > t.last+1:
		return nil, true
	}
	t.push(e)
	return t.rounds(), false
}

// jump empties the buffer of recent entries and restarts it after the sequence number `last`. The caller must hold t.mu.
func (t *topic) jump(last chat.Seq) {
	t.tail, t.bytes, t.dropped = nil, 0, 0
	t.known, t.base, t.last, t.access, t.heard = true, last, last, last, mono.Now()
	t.dropCopies(func(tailEntry) bool { return true }) // a missed entry may have deleted any message
}

// dropCopies drops the shared frames, and those entries of the live selection for which `gone` returns true. The caller must hold t.mu.
func (t *topic) dropCopies(gone func(tailEntry) bool) {
	for _, a := range t.audiences {
		a.frames = nil
		if a.live != nil {
			a.live.drop(gone)
		}
	}
}

// forget drops the buffered entries up to the last entry that contains text of a deleted message. Watchers that still need those entries
// read them from storage. Later entries stay buffered, because otherwise every deletion would make all watchers read from storage. The
// caller must hold t.mu.
func (t *topic) forget(message chat.Seq) {
	hasText := func(e tailEntry) bool { return e.seq == message || e.edits == message }
	t.dropCopies(hasText)
	n := 0
	for i, e := range t.tail {
		if hasText(e) {
			n = i + 1
		}
	}
	if n == 0 {
		return
	}
	for _, e := range t.tail[:n] {
		t.bytes -= len(e.json)
	}
	t.base += chat.Seq(n)
	t.tail, t.dropped = append([]tailEntry(nil), t.tail[n:]...), 0 // copy, so that the deleted text is no longer referenced
}

// push appends the entry with sequence number last+1. The caller must hold t.mu.
func (t *topic) push(e *chat.Entry) {
	if e.Type == chat.Redact {
		t.forget(e.Target)
	}
	text := wire.AppendEntry(make([]byte, 0, 320+len(e.Body.Text)+len(e.Body.Text)/8), e)
	entry := tailEntry{seq: e.Seq, json: text}
	if t.typed {
		entry.typed = newTypedEntry(t.conv, e)
	}
	if e.Type == chat.MemberRemoved {
		entry.removed = e.Body.Changes
	}
	// A ban also ends the subscription of a user who reads a public channel without being a member.
	if e.Type == chat.Edit && e.Target == 1 {
		if user := chat.ParseRestrictionChange(e.Body.Text).Ban; user != "" {
			entry.removed = []chat.Change{{User: user}}
		}
	}
	if entry.edits = e.EditedMessage(); entry.edits != 0 {
		entry.bare, t.edit = wire.AppendEntry(nil, new(e.WithoutBody())), e.Seq
	}
	entry.closes = ChangesAccess(e)
	t.noteAccess(&entry)
	for _, a := range t.audiences[1:] {
		a.live.offer(entry, isMinor(e))
	}
	t.tail = append(t.tail, entry)
	t.bytes += len(text)
	t.last = e.Seq
	for t.over(tailFactor) || t.over(t.keptFactor()) && t.delivered() {
		n := len(t.tail[0].json)
		t.bytes -= n
		t.dropped += n
		t.base++
		t.tail = t.tail[1:]
	}
	if t.dropped > max(t.bytes, TailBytesMax)/2 {
		// Dropped entries cannot be cleared, because readers may still use them. Once the buffer has been copied, the dropped entries are
		// garbage collected when the last reader is done.
		t.tail, t.dropped = append(make([]tailEntry, 0, 2*len(t.tail)), t.tail...), 0
	}
}

// noteAccess records whose access an entry may revoke. The caller must hold t.mu.
func (t *topic) noteAccess(e *tailEntry) {
	if e.closes || len(t.removed)+len(e.removed) > removedMax {
		t.access, t.removed = e.seq, nil
		return
	}
	for _, c := range e.removed {
		if t.removed == nil {
			t.removed = make(map[chat.UserID]chat.Seq)
		}
		t.removed[chat.UserID(strings.Clone(string(c.User)))] = e.seq
	}
}

// keepsAccess reports whether a user who had access at the sequence number `at` certainly still has it. The caller must hold t.mu.
func (t *topic) keepsAccess(user chat.UserID, at chat.Seq) bool {
	return max(t.access, t.removed[user]) <= at
}

// ChangesAccess reports whether an entry makes the conversation public or private, shares its earlier history, or deletes it.
func ChangesAccess(e *chat.Entry) bool { return ChangesSetting(e, "open", "share_history", "deleted") }

// ChangesSetting reports whether an entry changes one of the named settings. Fields of the conversation's custom data do not count.
func ChangesSetting(e *chat.Entry, names ...string) bool {
	if e.Type != chat.Edit || e.Target != 1 || e.Erased() {
		return false
	}
	var changed map[string]json.RawMessage
	if json.Unmarshal([]byte(e.Body.Text), &changed) != nil {
		return true // a false match only costs a read
	}
	return slices.ContainsFunc(names, func(name string) bool { return changed[name] != nil })
}

// addRead adds the result of reading missed entries: the entries after the last known one, and the conversation's latest sequence number at
// the time of the read. The argument `known` is the value of t.known when the read started.
func (t *topic) addRead(entries []chat.Entry, head chat.Seq, known bool) (moved []func(), more bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return nil, false
	}
	if !t.known {
		t.jump(head)
		return t.rounds(), false
	}
	before := t.last
	for i := range entries {
		if entries[i].Seq == t.last+1 {
			t.push(&entries[i])
		}
	}
	if t.last < head && (len(entries) == 0 || head-t.last > TailEntriesMax || entries[len(entries)-1].Seq > t.last) {
		// The gap is larger than the buffer of recent entries, or the conversation was deleted and its entries are gone. Skip the missing
		// entries, so that sessions read from storage.
		t.jump(head)
	}
	if t.last == before {
		return nil, !known && t.last < head // during the read, a late entry from an earlier stream became the first buffered entry
	}
	return t.rounds(), t.last < head
}
