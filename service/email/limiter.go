package email

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/clustertime"
)

const (
	pollStep     = 25 * time.Millisecond // a waiting email asks again after this time for each place in the queue
	pollPauseMax = 5 * time.Second       // so that it notices if a pause ends early
	pollGrace    = 2 * time.Second       // it loses its place if it is this late
	leaseLife    = 10 * time.Second      // a connection is free again if its process has been silent for this long
	rampStep     = 10 * time.Second      // after a pause, the cluster uses one connection, and one more after each step
	pauseFirst   = time.Second
	throttleMax  = time.Minute     // the longest pause for the provider's rate or connection limit
	blockMax     = 5 * time.Minute // the longest pause for its daily quota or a blocked sender
)

// Priority decides which email is sent first. Lower values win.
type Priority uint8

// The priorities, from highest to lowest.
const (
	Test         Priority = iota // an operator's test, which ignores pauses and is not retried
	Reset                        // a password reset
	Account                      // another email about an account, or an invitation
	Normal                       // a notice of personal messages, or the link of an imported account
	Announcement                 // a notice of @all in a channel
)

// quotaPercent is the part of email.per_day at which the emails of each priority stop.
var quotaPercent = [...]int{Test: 100, Reset: 100, Account: 90, Normal: 80, Announcement: 80}

// Limiter decides when an email may be submitted. The one on the leader of [user.EmailUsageKey] serves the whole cluster (ADR 0125). Only
// its counts for the daily quota outlast a leader. The zero value is ready to use.
type Limiter struct {
	Clock *clustertime.Clock // nil means the system clock

	mu      sync.Mutex           // guards the fields below
	queue   []waiter             // by priority, and then by arrival
	leases  map[uint64]time.Time // the emails that are being submitted, and when each lease expires
	started time.Time            // when the last lease was granted
	hours   map[int64]int        // the number of sent emails, by hour since the Unix epoch

	refusals int       // consecutive pauses without a sent email
	until    time.Time // the end of the last pause
	cause    verdict   // the refusal that began it
}

type waiter struct {
	id       uint64
	priority Priority
	expires  time.Time
}

// handle serves one request. The stored counts may be ahead of those in memory after a change of leader.
func (l *Limiter) handle(r request, stored []user.EmailHour) verdict {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leases == nil {
		l.leases, l.hours = map[uint64]time.Time{}, map[int64]int{}
	}
	for _, h := range stored {
		l.hours[h.Hour] = max(l.hours[h.Hour], h.Count)
	}
	now, hour := time.Now(), l.Clock.Now().Unix()/3600
	// Providers count over a rolling 24 hours, which touch 25 full hours. A later hour stems from a wrong clock.
	maps.DeleteFunc(l.hours, func(h int64, _ int) bool { return h < hour-24 || h > hour+1 })
	maps.DeleteFunc(l.leases, func(_ uint64, expires time.Time) bool { return now.After(expires) })
	l.queue = slices.DeleteFunc(l.queue, func(w waiter) bool { return now.After(w.expires) })

	switch r.action {
	case acquire:
		return l.acquire(r, now)
	case renew: // this also registers the connection with a new leader
		l.leases[r.id] = now.Add(leaseLife)
	case release:
		delete(l.leases, r.id)
		l.queue = slices.DeleteFunc(l.queue, func(w waiter) bool { return w.id == r.id })
		l.note(r, now, hour)
	}
	return verdict{}
}

func (l *Limiter) acquire(r request, now time.Time) verdict {
	if _, granted := l.leases[r.id]; granted { // the response was lost
		return verdict{}
	}
	used := len(l.leases)
	for _, count := range l.hours {
		used += count
	}
	if percent := quotaPercent[r.priority]; r.perDay > 0 && used >= r.perDay*percent/100 {
		return verdict{result: blocked, text: fmt.Sprintf("the cluster has used %d%% of its daily quota (email.per_day is %d), so this kind of email must wait",
			percent, r.perDay)}
	}
	var wait time.Duration
	free := r.connections
	if r.priority != Test && !l.until.IsZero() {
		if wait = l.until.Sub(now); wait > r.patience {
			return l.cause
		}
		free = min(free, 1+int(max(-wait, 0)/rampStep))
	}
	free -= len(l.leases)
	if r.perMinute > 0 {
		free, wait = min(free, 1), max(wait, l.started.Add(time.Minute/time.Duration(r.perMinute)).Sub(now))
	}
	at := l.place(r)
	if wait <= 0 && at < free {
		l.queue, l.leases[r.id], l.started = slices.Delete(l.queue, at, at+1), now.Add(leaseLife), now
		return verdict{}
	}
	if wait <= 0 {
		wait = pollStep
	}
	wait = min(wait, pollPauseMax) + time.Duration(at)*pollStep
	l.queue[at].expires = now.Add(wait + pollGrace)
	return verdict{wait: wait}
}

// place returns the position of an email in the queue, and adds it if necessary.
func (l *Limiter) place(r request) int {
	at := slices.IndexFunc(l.queue, func(w waiter) bool { return w.id == r.id || w.priority > r.priority })
	if at < 0 {
		at = len(l.queue)
	}
	if at == len(l.queue) || l.queue[at].id != r.id {
		l.queue = slices.Insert(l.queue, at, waiter{id: r.id, priority: r.priority})
	}
	return at
}

// note takes the outcome of an attempt into account. A failure to connect or to authenticate pauses nothing, because it may concern only
// one process.
func (l *Limiter) note(r request, now time.Time, hour int64) {
	switch paused := now.Before(l.until); {
	case r.result == sent:
		l.hours[hour]++
		l.refusals = 0
		if paused && r.priority == Test { // the operator has removed the cause
			l.until = now
		}
	case paused: // the attempt began before the pause
	case r.result == throttled, r.result == blocked:
		policy := backoff.Policy{Min: pauseFirst, Max: throttleMax}
		if r.result == blocked {
			policy.Max = blockMax
		}
		l.refusals++
		l.until, l.cause = now.Add(policy.Delay(l.refusals)), verdict{result: r.result, text: r.text}
	}
}

// Unsaved returns the counts of sent emails if they are ahead of the stored ones, and otherwise nil.
func (l *Limiter) Unsaved(stored []user.EmailHour) (hours []user.EmailHour) {
	l.handle(request{}, stored)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, hour := range slices.Sorted(maps.Keys(l.hours)) {
		hours = append(hours, user.EmailHour{Hour: hour, Count: l.hours[hour]})
	}
	if slices.Equal(hours, stored) {
		return nil
	}
	return hours
}
