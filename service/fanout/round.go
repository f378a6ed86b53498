package fanout

import (
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// In a conversation with many subscribed sessions, new entries are delivered in periodic rounds. Each round carries all entries since the
// previous round, because a delivery to a session costs one write regardless of how many entries it contains.
const (
	roundsFrom = 50          // minimum number of watchers for delivery in rounds
	crowdFrom  = 1000        // minimum number of watchers for a larger entry buffer
	roundMax   = time.Second // maximum duration of a round, from its start until the next may start
	tailFactor = 8           // factor by which the entry buffer may grow to hold the last two rounds
)

// audience is a set of sessions subscribed to one conversation (watchers) that receive new entries in the same way. It is guarded by the
// lock of the conversation's [topic].
type audience struct {
	watchers map[*Watch]struct{}
	moved    []func() // cached callbacks of the watchers; nil if stale; never modified in place
	told     chat.Seq // the latest entry that the watchers may receive: the end of the last round
	before   chat.Seq // the end of the previous round, which nearly all watchers have received
	roundAt  int64    // when the last round started, from mono.Now
	size     int      // number of watchers in the last round
	uncalled []func() // watchers in that round that have not been notified yet
	pace     pace
	frames   []roundFrame

	live *selection // nil if the watchers receive every entry
}

func newAudience(live *selection) *audience {
	now := mono.Now()
	return &audience{watchers: make(map[*Watch]struct{}), live: live, roundAt: now, pace: newPace(now)}
}

// functions returns the callbacks to run when the conversation has new entries. The list is built lazily rather than whenever a watcher
// joins or leaves, because thousands of watchers may do so at the same time.
func (a *audience) functions() []func() {
	if a.moved == nil {
		a.moved = make([]func(), 0, len(a.watchers))
		for w := range a.watchers {
			a.moved = append(a.moved, w.moved)
		}
	}
	return a.moved
}

// behind reports whether any watcher has not yet been notified of the entries up to the sequence number `last`.
func (a *audience) behind(last chat.Seq) bool { return len(a.uncalled) > 0 || a.told != last }

// dueAt returns when the current round of deliveries to these subscribers continues, or when the next round starts.
func (a *audience) dueAt() int64 {
	if len(a.uncalled) > 0 {
		return a.pace.sliceAt(a.size)
	}
	at := a.roundAt + int64(a.pace.period(a.size))
	if a.live != nil {
		at = max(at, a.roundAt+int64(a.live.pause()))
	}
	return at
}

// begin starts a delivery round that ends at the sequence number `last`.
func (a *audience) begin(last chat.Seq, now int64) {
	if a.live != nil {
		a.live.choose(time.Duration(now-a.roundAt), a.told)
		a.frames = nil // they may contain entries that are no longer chosen
	}
	a.before, a.told, a.roundAt = a.told, last, now
	a.uncalled = a.functions()
	a.size = len(a.uncalled)
	a.frames = slices.DeleteFunc(a.frames, func(f roundFrame) bool { return f.last <= a.before })
}

// next returns the notification callbacks to run now. They belong to the next batch of subscribers in this delivery round or, if `all` is
// set, to all remaining subscribers.
func (a *audience) next(now int64, all bool) []func() {
	n := len(a.uncalled)
	if !all && a.size > a.pace.atOnce() {
		// Timers fire late on a busy node. The batches of subscribers then grow, so that the delivery round still finishes in time.
		late := int(time.Duration(now-a.roundAt).Seconds()/roundMax.Seconds()*float64(a.size)) - (a.size - n)
		n = min(n, max(a.pace.slice, late), a.pace.atOnce())
	}
	a.pace.call(n, now)
	called := a.uncalled[:n]
	if a.uncalled = a.uncalled[n:]; len(a.uncalled) == 0 {
		a.uncalled = nil // an empty slice would keep closed sessions in memory
	}
	return called
}

// rounds advances the conversation's delivery rounds that are due and schedules the next step. It returns the callbacks to run. The caller
// must hold t.mu.
func (t *topic) rounds() (moved []func()) {
	now := mono.Now()
	for _, a := range t.audiences {
		if !a.behind(t.last) {
			continue
		}
		if hurry := t.filling(a); hurry || now >= a.dueAt() {
			if len(a.uncalled) == 0 {
				a.begin(t.last, now)
			}
			moved = join(moved, a.next(now, hurry))
		}
		if a.behind(t.last) {
			t.plan(a.dueAt(), now)
		}
	}
	return moved
}

// plan schedules a call of the method `rounds` no later than the given time. The caller must hold t.mu.
func (t *topic) plan(at, now int64) {
	if t.planned && t.plannedAt <= at {
		return
	}
	t.planned, t.plannedAt = true, at
	if t.timer == nil {
		t.timer = time.AfterFunc(time.Duration(at-now), func() { t.hub.goUnlessClosed(t.plannedRound) })
		return
	}
	t.timer.Reset(time.Duration(at - now))
}

// join concatenates two lists without modifying either.
func join(a, b []func()) []func() {
	if len(a) == 0 {
		return b
	}
	return append(slices.Clip(a), b...)
}

// served records that a watcher of the audience has fetched its entries. The caller must hold t.mu.
func (t *topic) served(a *audience) {
	if a.pace.serve() && len(a.uncalled) > 0 {
		now := mono.Now()
		t.plan(now, now)
	}
}

func (t *topic) plannedRound() {
	t.mu.Lock()
	continues := slices.ContainsFunc(t.audiences, func(a *audience) bool { return len(a.uncalled) > 0 })
	t.mu.Unlock()
	if continues {
		t.hub.deps.CPU.Yield()
	}
	t.mu.Lock()
	t.planned = false
	var moved []func()
	if !t.closed {
		moved = t.rounds()
	}
	t.mu.Unlock()
	for _, fn := range moved {
		fn()
	}
}

// audience returns one of the conversation's two sets of subscribers. If `live` is true, these are the subscribers that need only the
// latest entries. Otherwise they are the subscribers that receive every entry. The caller must hold t.mu.
func (t *topic) audience(live bool) *audience {
	if !live {
		return t.audiences[0]
	}
	if len(t.audiences) == 1 {
		a := newAudience(&selection{chosen: slices.Clone(t.tail), allowed: livePerSec, spare: livePerSec})
		a.before, a.told = t.last, t.last
		t.audiences = append(t.audiences, a)
	}
	return t.audiences[1]
}

// filling reports whether a set of subscribers must be notified early. Otherwise entries would drop out of the buffer of recent entries
// (the tail) before they are delivered, and every watcher would have to read them from storage. The caller must hold t.mu.
func (t *topic) filling(a *audience) bool {
	return a.live == nil && t.over(tailFactor/2) && (len(a.uncalled) > 0 || int(t.last-a.told) > len(t.tail)/2)
}

// delivered reports whether the oldest buffered entry is no longer needed by any delivery round. The caller must hold t.mu.
func (t *topic) delivered() bool { return t.base < t.audiences[0].before }

// keptFactor returns how much the buffer of recent entries may exceed its normal size with entries that have had their round. In a burst,
// part of a crowd falls several rounds behind, and thousands of reads from storage would delay it further. The caller must hold t.mu.
func (t *topic) keptFactor() int {
	if len(t.audiences[0].watchers) >= crowdFrom {
		return tailFactor / 2 // any more would count as filling
	}
	return 1
}

// over reports whether the buffer of recent entries is larger than its normal size limit multiplied by `factor`. The caller must hold t.mu.
func (t *topic) over(factor int) bool {
	return len(t.tail) > factor*TailEntriesMax || t.bytes > factor*TailBytesMax && len(t.tail) > 1
}
