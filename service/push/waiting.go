package push

import "time"

// Waiting summarizes the subscriptions of one kind whose deliveries are delayed by failures.
type Waiting struct {
	Targets int
	Since   time.Time // timestamp of the oldest undelivered message
}

// Waiting returns the delayed subscriptions, by kind. A nil Worker has none.
func (w *Worker) Waiting() map[string]Waiting {
	all := make(map[string]Waiting)
	if w == nil {
		return all
	}
	add := func(kind string, since time.Time) {
		one := all[kind]
		one.Targets++
		if one.Since.IsZero() || since.Before(one.Since) {
			one.Since = since
		}
		all[kind] = one
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range w.tasks {
		for _, l := range t.late {
			add(l.kind, time.UnixMilli(l.sinceMS))
		}
	}
	for _, since := range w.hooks {
		if !since.IsZero() {
			add(Hook, since)
		}
	}
	return all
}

// Behind returns how long the next user in either lane has been overdue. This delay grows while notifications arrive faster than the worker's
// rate limit allows it to send them.
func (w *Worker) Behind() time.Duration {
	if w == nil {
		return 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var longest time.Duration
	for _, q := range []queue{w.urgent.queue, w.bulk.queue} {
		if len(q) > 0 {
			longest = max(longest, time.Since(q[0].at))
		}
	}
	return longest
}
