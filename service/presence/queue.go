package presence

import "container/heap"

// queue is a min-heap of the users' presence records that have a scheduled update, earliest first.
type queue []*record

var _ heap.Interface = (*queue)(nil)

// Len implements [heap.Interface].
func (q queue) Len() int { return len(q) }

// Less implements [heap.Interface].
func (q queue) Less(i, j int) bool { return q[i].at < q[j].at }

// Swap implements [heap.Interface].
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].place, q[j].place = i, j
}

// Push implements [heap.Interface].
func (q *queue) Push(x any) {
	rec := x.(*record)
	rec.place = len(*q)
	*q = append(*q, rec)
}

// Pop implements [heap.Interface].
func (q *queue) Pop() any {
	last := len(*q) - 1
	rec := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	rec.place = -1
	return rec
}

// plan schedules the next update of a user's presence record. A time of 0 cancels the update.
func (q *queue) plan(rec *record, at int64) {
	rec.at = at
	switch {
	case at == 0 && rec.place >= 0:
		heap.Remove(q, rec.place)
	case at != 0 && rec.place >= 0:
		heap.Fix(q, rec.place)
	case at != 0:
		heap.Push(q, rec)
	}
}
