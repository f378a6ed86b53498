package everyday

import (
	"maps"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench"
)

// counter is something that clients do or receive, apart from sending and receiving messages.
type counter int

const (
	countMarks counter = iota
	countReceipts
	countPageEntries
	countReads
)

var counterNames = [...]string{countMarks: "marks", countReceipts: "receipts", countPageEntries: "page_entries", countReads: "reads"}

// window collects what happens to the messages that are due within a period. It is safe for concurrent use.
type window struct {
	from, to time.Duration // since the load began

	mu       sync.Mutex
	messages int64
	missing  int64 // deliveries that have not happened yet
	counts   [len(counterNames)]int
	errors   map[string]int64
	delivery *bench.Histogram
}

func newWindow(from, to time.Duration) *window {
	return &window{from: from, to: to, errors: make(map[string]int64), delivery: bench.NewHistogram()}
}

func (w *window) contains(t time.Duration) bool { return w.from <= t && t < w.to }

// update calls change with the lock held, if the time is within the window.
func (w *window) update(t time.Duration, change func()) {
	if w.contains(t) {
		w.mu.Lock()
		defer w.mu.Unlock()
		change()
	}
}

func (w *window) sent(due time.Duration, recipients int) {
	w.update(due, func() { w.messages, w.missing = w.messages+1, w.missing+int64(recipients) })
}

func (w *window) delivered(due, now time.Duration) {
	w.update(due, func() {
		w.missing--
		w.delivery.Record(now - due)
	})
}

func (w *window) failed(kind string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.errors[kind]++
}

func (w *window) state() (missing int64, errors map[string]int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.missing, maps.Clone(w.errors)
}

// report fills in a result. A missing delivery is an error, and counts with the time that has passed since the window ended.
func (w *window) report(res *bench.Result, now, limit time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for range w.missing {
		w.delivery.Record(now - w.to)
	}
	res.Errors = maps.Clone(w.errors)
	if w.missing > 0 {
		res.Errors["missing"] = w.missing
	} else if w.missing < 0 {
		res.Errors["duplicate"] = -w.missing
	}
	res.Count, res.Seconds = w.messages, (w.to - w.from).Seconds()
	res.Rate = float64(res.Count) / res.Seconds
	res.Latency = map[string]bench.Latency{"delivery": w.delivery.Latency()}
	res.Values = map[string]float64{"fits": 0}
	if len(res.Errors) == 0 && w.delivery.At(99) < limit {
		res.Values["fits"] = 1
	}
	for i, name := range counterNames {
		res.Values[name+"_per_message"] = float64(w.counts[i]) / float64(max(1, w.messages))
	}
}
