package transport

import (
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	windowBytesMin   = 16 << 10
	windowBytesFirst = 64 << 10
	windowBytesMax   = 16 << 20
	probeBytesMax    = 128 << 10 // of entries between two probes
	smallBytesMax    = 4 << 10   // of a request that does not wait behind those of groups that are catching up

	// queueDelayMax is how long entries may delay the frames behind them before the window shrinks.
	queueDelayMax = 200 * time.Millisecond
)

// window limits the bytes of entries that all groups have sent on one connection and that the peer has not read yet. Heartbeats, votes and
// reads bypass it, so they wait behind one window at most. Probes free the bytes, so a slow disk or a busy group holds none of them.
// The window doubles in each round trip while it holds back entries and no queue builds up, so it does not limit a fast connection.
type window struct {
	turn chan struct{} // held by the large request that is next

	mu       sync.Mutex // guards what follows
	size     int
	flying   int           // taken and not freed yet
	unprobed int           // sent after the last probe
	limited  int64         // when entries were last held back, as mono.Now
	shrunk   int64         // when size was last reduced, as mono.Now
	base     time.Duration // the round trip without a queue of our own
	freed    chan struct{} // closed by the next release; nil while nobody waits
}

func newWindow() *window {
	return &window{turn: make(chan struct{}, 1), size: windowBytesFirst, base: math.MaxInt64, limited: math.MinInt64, shrunk: math.MinInt64}
}

// fit returns how many of the entries go into the next frame, and their size. That is at least one entry.
func (w *window) fit(entries []*raft.Log) (n, bytes int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range entries {
		if n > 0 && bytes+entryBytes(e) > w.size {
			w.limited = mono.Now()
			break
		}
		n++
		bytes += entryBytes(e)
	}
	return n, bytes
}

// take reserves bytes and returns nil, or returns a channel that is closed when it is worth trying again.
func (w *window) take(bytes int) <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.flying < w.size || bytes <= smallBytesMax && w.flying < 2*w.size {
		w.flying += bytes
		return nil
	}
	w.limited = mono.Now()
	if w.freed == nil {
		w.freed = make(chan struct{})
	}
	return w.freed
}

// sent notes that reserved bytes were sent. If a probe is due, it returns the bytes which that probe frees.
func (w *window) sent(bytes int) (due int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.unprobed += bytes; w.freed != nil || w.unprobed >= min(w.size/4, probeBytesMax) {
		due = w.unprobed
		w.unprobed = 0
	}
	return due
}

// release frees the bytes of a probe that was sent at the given time, and adapts the size to its round trip.
func (w *window) release(bytes int, sent int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	roundTrip := mono.Since(sent)
	w.base = min(w.base, roundTrip)
	switch {
	case bytes == 0:
		return
	case roundTrip-w.base <= queueDelayMax:
		if w.limited >= sent-int64(roundTrip) {
			w.size = min(w.size+min(bytes, w.size), windowBytesMax)
		}
	case sent < w.shrunk: // it has waited behind the larger window
	case w.size == windowBytesMin:
		w.base = roundTrip // the path has become longer, or others fill its queue
	default:
		w.size = max(min(w.size, w.flying)/2, windowBytesMin)
		w.shrunk = mono.Now()
	}
	w.flying -= bytes
	if w.freed != nil {
		close(w.freed)
		w.freed = nil
	}
}

// partCall receives the responses to all parts of a request but the last.
type partCall struct{ failed atomic.Bool }

func (c *partCall) fail(error) { c.failed.Store(true) }

func (c *partCall) answer(k kind, payload []byte) {
	var resp raft.AppendEntriesResponse
	if k != kindAppendResp || decodeAppendResp(payload, raft.RPCHeader{}, &resp) != nil || !resp.Success {
		c.failed.Store(true)
	}
}

// sendEntries sends a request through the window, in several parts if it is larger. Each part is a valid request, and c receives the
// response to the last one: a follower accepts that part only if it has all earlier entries. On an error c will not be called.
func (g *Group) sendEntries(p *peer, m *raft.AppendEntriesRequest, c call) error {
	l := p.current()
	if l == nil || len(m.Entries) == 0 {
		return p.startOn(l, kindAppend, g.id, c, true, func(b []byte) []byte { return encodeAppend(b, m) })
	}
	var earlier *partCall
	for from := 0; ; {
		n, bytes := l.window.fit(m.Entries[from:])
		part := *m
		part.Entries = m.Entries[from : from+n]
		if from > 0 {
			part.PrevLogEntry = m.Entries[from-1].Index
			part.PrevLogTerm = m.Entries[from-1].Term
		}
		if from += n; from == len(m.Entries) {
			return g.sendPart(p, l, &part, bytes, c)
		}
		if earlier == nil {
			earlier = new(partCall)
		}
		part.LeaderCommitIndex = min(m.LeaderCommitIndex, lastIndex(&part)) // the follower's later entries have not been compared yet
		if err := g.sendPart(p, l, &part, bytes, earlier); err != nil {
			return err
		}
		if g.deposed(m.Term) {
			return raft.ErrLeadershipLost // the next leader needs the link
		}
		if earlier.failed.Load() {
			from = len(m.Entries) - 1 // the last entry is enough to get the rejection for Raft
		}
	}
}

func (g *Group) sendPart(p *peer, l *link, m *raft.AppendEntriesRequest, bytes int, c call) error {
	if err := g.reserve(p, l, bytes); err != nil {
		return err
	}
	if err := p.startOn(l, kindAppend, g.id, c, true, func(b []byte) []byte { return encodeAppend(b, m) }); err != nil {
		return err // the window ends with its link
	}
	p.noteSent(l, bytes)
	return nil
}

func (p *peer) noteSent(l *link, bytes int) {
	if due := l.window.sent(bytes); due > 0 {
		p.probe(l, due)
	}
}

// reserve waits for room in the window. Large requests take turns.
func (g *Group) reserve(p *peer, l *link, bytes int) error {
	if bytes > smallBytesMax {
		select {
		case l.window.turn <- struct{}{}:
			defer func() { <-l.window.turn }()
		case <-g.ctx.Done():
			return errGroupClosed
		}
	}
	for freed := l.window.take(bytes); freed != nil; freed = l.window.take(bytes) {
		p.noteSent(l, 0) // nothing else may free the bytes after the last probe
		select {
		case <-freed:
		case <-l.done:
			return errLinkClosed
		case <-g.ctx.Done():
			return errGroupClosed
		}
	}
	return nil
}
