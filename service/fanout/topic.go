package fanout

import (
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Limits of one conversation's tail.
const (
	TailEntriesMax = 256
	TailBytesMax   = 256 << 10
)

// topic is one conversation that somebody here has open.
type topic struct {
	hub  *Hub
	conv chat.ConvID

	mu      sync.Mutex // guards what follows; no other lock is taken under it
	tail    []tailEntry
	bytes   int
	dropped int      // bytes of entries that are not in tail any more, but in its memory
	base    chat.Seq // the seq below the first of tail
	last    chat.Seq // base + len(tail), or more while entries are missing
	removal chat.Seq // the newest entry known that removes members, 0 for none
	access  chat.Seq // the newest one that may have ended somebody's access, or that the tail never had
	known   bool     // base and last mean something
	heard   int64    // since when no entry was left out, as mono.Now

	marks marks

	audiences []*audience // who gets all, then who watches live, if ever somebody has
	timer     *time.Timer // for the next step of a round; nil until one had to wait
	planned   bool        // it runs
	plannedAt int64       // until then, as mono.Now

	// Attachment and catch-up, driven by the hub.
	node       shard.NodeID
	feed       Feed   // nil while it has to be attached anew
	attachedTo Feed   // where it may still be attached, to be detached when it moves or closes
	attachment uint64 // counts attachments: answers to older ones are ignored
	synced     uint64 // the round up to which the head was read
	reading    bool   // a catch-up runs
	readAgain  bool   // and must run once more afterwards
	closed     bool   // nobody has it open any more
}

func newTopic(h *Hub, conv chat.ConvID) *topic {
	return &topic{hub: h, conv: conv, audiences: []*audience{newAudience(false)}}
}

type tailEntry struct {
	json    []byte
	removed []chat.Change // of an entry that removes members
	closes  bool          // who is no member may not read from here on: sessions ask the log
	edits   chat.Seq      // the message that it has a text of, 0 for none but its own
}

// deliver takes an entry from the feed. missing is true when entries before it
// have not come.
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

// jump begins the tail anew behind last. The lock is held.
func (t *topic) jump(last chat.Seq) {
	t.tail, t.bytes, t.dropped = nil, 0, 0
	t.known, t.base, t.last, t.access, t.heard = true, last, last, last, mono.Now()
}

// forget drops the tail up to the last entry with a text of a message that is erased: who is behind
// that reads the log. The rest stays, or each deletion would send a whole audience there. The lock is held.
func (t *topic) forget(message chat.Seq) {
	for _, a := range t.audiences {
		a.frames = nil
	}
	n := 0
	for i, e := range t.tail {
		if t.base+chat.Seq(i)+1 == message || e.edits == message {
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
	t.tail, t.dropped = append([]tailEntry(nil), t.tail[n:]...), 0 // new memory, without the text
}

// push appends the entry last+1. The lock is held.
func (t *topic) push(e *chat.Entry) {
	if e.Type == chat.Redact {
		t.forget(e.Target)
	}
	json := wire.AppendEntry(make([]byte, 0, 320+len(e.Body.Text)+len(e.Body.Text)/8), e)
	entry := tailEntry{json: json}
	if e.Type == chat.MemberRemoved {
		entry.removed, t.removal = e.Body.Changes, e.Seq
	}
	if e.Type == chat.Edit {
		entry.edits = e.Target
	}
	// Other settings may stand before and after it. Within a title its quotes would be escaped.
	entry.closes = e.Type == chat.Edit && e.Target == 1 && (strings.Contains(e.Body.Text, `"open":false`) || e.Body.Text == `{"deleted":true}`)
	if entry.closes || entry.removed != nil {
		t.access = e.Seq
	}
	t.tail = append(t.tail, entry)
	t.bytes += len(json)
	t.last = e.Seq
	for t.over(tailFactor) || t.over(1) && t.delivered() {
		n := len(t.tail[0].json)
		t.bytes -= n
		t.dropped += n
		t.base++
		t.tail = t.tail[1:]
	}
	if t.dropped > max(t.bytes, TailBytesMax)/2 {
		// The dropped ones are not cleared, since readers may be at them: with new
		// memory they go when the last reader has gone.
		t.tail, t.dropped = append(make([]tailEntry, 0, 2*len(t.tail)), t.tail...), 0
	}
}

// addRead takes what was read from the log: entries above the last known one, and the
// head at that time. known says whether there was a last one when the read began.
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
	if t.last < head && (len(entries) == 0 || head-t.last > TailEntriesMax) {
		// Further behind than the tail is long: sessions read the log.
		t.jump(head)
	}
	if t.last == before {
		return nil, !known && t.last < head // a late entry of an earlier attachment has begun the tail meanwhile
	}
	return t.rounds(), t.last < head
}
