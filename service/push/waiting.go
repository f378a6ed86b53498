package push

import "time"

// Waiting are the targets of one kind that have to be told later, because their service takes nothing.
type Waiting struct {
	Targets int
	Since   time.Time // of the oldest message that one of them has not heard of
}

// Waiting gives them by their kind. A nil Worker has none.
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

// Behind is how long the user waits whose turn is the next. It grows while there are more to be told than the
// worker may tell.
func (w *Worker) Behind() time.Duration {
	if w == nil {
		return 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.queue) == 0 {
		return 0
	}
	return max(time.Since(w.queue[0].at), 0)
}
