package push

import "time"

// bulkShare guarantees bulk notifications one in every bulkShare turns of the rate limit.
const bulkShare = 5

// lane holds the tasks of one priority: urgent or bulk. The lanes share only the rate limit. Each has its own concurrency limits, so
// that requests to a slow push service in one lane cannot block the other.
type lane struct {
	breaker *Breaker

	// These fields are guarded by Worker.mu.
	queue queue
	free  int // number of additional tasks that may run concurrently
}

// ready reports whether a task has been due for the duration delay. If not, it returns when to ask again, or 0 if the lane is empty or full.
func (l *lane) ready(delay time.Duration) (ok bool, wait time.Duration) {
	if len(l.queue) == 0 || l.free == 0 {
		return false, 0
	}
	wait = time.Until(l.queue[0].at)
	if wait > 0 {
		return false, wait
	}
	return wait+delay <= 0, min(wait+delay, lagWait) // the delay may end sooner
}

func (w *Worker) lane(bulk bool) *lane {
	if bulk {
		return &w.bulk
	}
	return &w.urgent
}

// queue is a min-heap of tasks, ordered by the time of their next run.
type queue []*task

// due counts the tasks that are due in the subtree at index i, up to a limit.
func (q queue) due(i int, now time.Time, limit int) int {
	if limit == 0 || i >= len(q) || q[i].at.After(now) {
		return 0
	}
	n := 1 + q.due(2*i+1, now, limit-1)
	return n + q.due(2*i+2, now, limit-n)
}

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].at.Before(q[j].at) }
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].place, q[j].place = i, j
}

// Push implements [heap.Interface].
func (q *queue) Push(x any) {
	t := x.(*task)
	t.place = len(*q)
	*q = append(*q, t)
}

// Pop implements [heap.Interface].
func (q *queue) Pop() any {
	old := *q
	t := old[len(old)-1]
	old[len(old)-1] = nil
	*q, t.place = old[:len(old)-1], -1
	return t
}
