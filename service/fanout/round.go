package fanout

import (
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// A conversation with many watchers is delivered in rounds, each with all entries since the
// last one: a delivery costs one write, whatever is in it.
const (
	roundsFrom = 50          // watchers
	roundMax   = time.Second // from the start of a round until all are called and the next may start
	tailFactor = 8           // by which the tail may be longer for what came since the last but one

	livePerSec = 20 // entries for who watches live, and as many at once after a rest
)

// audience is the watchers of a conversation that are served alike. It is guarded by the
// topic's lock.
type audience struct {
	watchers map[*Watch]struct{}
	moved    []func() // the watchers' functions, nil when they are to be gathered; replaced, never changed
	told     chat.Seq // the newest entry that they may have: that of the last round
	before   chat.Seq // that of the round before it, which nearly all have
	roundAt  int64    // when the last round began, as mono.Now
	size     int      // its watchers
	uncalled []func() // those of them who have yet to be called
	pace     pace
	frames   []roundFrame

	live    bool     // who is behind, or gets more than livePerSec, gets the newest entries only
	allowed float64  // entries that may come at roundAt
	skipped chat.Seq // what is not delivered any more
}

func newAudience(live bool) *audience {
	now := mono.Now()
	return &audience{watchers: make(map[*Watch]struct{}), live: live, allowed: livePerSec, roundAt: now, pace: newPace(now)}
}

// functions gives the functions to call when the head has moved. It is gathered here and not
// when a watcher comes or goes: of a conversation with thousands, all may do so at once.
func (a *audience) functions() []func() {
	if a.moved == nil {
		a.moved = make([]func(), 0, len(a.watchers))
		for w := range a.watchers {
			a.moved = append(a.moved, w.moved)
		}
	}
	return a.moved
}

// behind reports whether somebody has yet to be called for the entries up to last.
func (a *audience) behind(last chat.Seq) bool { return len(a.uncalled) > 0 || a.told != last }

// dueAt is when the round goes on, or the next one begins.
func (a *audience) dueAt() int64 {
	at := a.pace.nextAt(a.size)
	if a.live && len(a.uncalled) == 0 {
		at = max(at, a.roundAt+int64((1-a.allowed)*float64(time.Second/livePerSec)))
	}
	return at
}

// begin begins a round with the entries of a tail, which has those above base up to last.
func (a *audience) begin(base, last chat.Seq, now int64) {
	if a.live {
		a.allowed = min(livePerSec, a.allowed+time.Duration(now-a.roundAt).Seconds()*livePerSec)
		fresh := last - max(a.told, base)
		deliver := min(fresh, chat.Seq(max(1, a.allowed)))
		a.allowed -= float64(deliver)
		if fresh > deliver {
			a.skipped = last - deliver
		}
	}
	a.before, a.told, a.roundAt = a.told, last, now
	a.uncalled = a.functions()
	a.size = len(a.uncalled)
	a.frames = slices.DeleteFunc(a.frames, func(f roundFrame) bool { return f.last <= a.before })
}

// next gives the watchers of the round who are called now: a slice of them, or all who are left.
func (a *audience) next(now int64, all bool) []func() {
	n := len(a.uncalled)
	if !all && a.size > a.pace.atOnce() {
		// Timers are late on a busy node. Slices then grow, so that the round still ends in time.
		late := int(time.Duration(now-a.roundAt).Seconds()/roundMax.Seconds()*float64(a.size)) - (a.size - n)
		n = min(n, max(a.pace.slice, late), a.pace.atOnce())
	}
	a.pace.call(n, now)
	called := a.uncalled[:n]
	if a.uncalled = a.uncalled[n:]; len(a.uncalled) == 0 {
		a.uncalled = nil // an empty slice would keep sessions that have ended in memory
	}
	return called
}

// rounds goes on with the rounds that are due, and plans the next step. It gives whom to call. The
// lock is held.
func (t *topic) rounds() (moved []func()) {
	now := mono.Now()
	for _, a := range t.audiences {
		if !a.behind(t.last) {
			continue
		}
		if hurry := t.filling(a); hurry || now >= a.dueAt() {
			if len(a.uncalled) == 0 {
				a.begin(t.base, t.last, now)
			}
			moved = join(moved, a.next(now, hurry))
		}
		if a.behind(t.last) {
			t.plan(a.dueAt(), now)
		}
	}
	return moved
}

// plan has rounds called at the given time or earlier. The lock is held.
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

// join puts two lists together, and changes neither.
func join(a, b []func()) []func() {
	if len(a) == 0 {
		return b
	}
	return append(slices.Clip(a), b...)
}

func (t *topic) plannedRound() {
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

// audience gives those who watch live, or those who get everything. The lock is held.
func (t *topic) audience(live bool) *audience {
	if !live {
		return t.audiences[0]
	}
	if len(t.audiences) == 1 {
		a := newAudience(true)
		a.before, a.told = t.last, t.last
		t.audiences = append(t.audiences, a)
	}
	return t.audiences[1]
}

// filling reports whether an audience has to be called early: otherwise entries would leave the tail
// before they are delivered, and be read from the log by everybody. The lock is held.
func (t *topic) filling(a *audience) bool {
	return !a.live && t.over(tailFactor/2) && (len(a.uncalled) > 0 || int(t.last-a.told) > len(t.tail)/2)
}

// delivered reports whether no round needs the oldest entry of the tail any more. The lock is held.
func (t *topic) delivered() bool {
	return !slices.ContainsFunc(t.audiences, func(a *audience) bool { return t.base >= max(a.before, a.skipped) })
}

// over reports whether the tail is longer than factor times what it may hold at rest. The
// lock is held.
func (t *topic) over(factor int) bool {
	return len(t.tail) > factor*TailEntriesMax || t.bytes > factor*TailBytesMax && len(t.tail) > 1
}
