package search

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// lateAfter is the lag from which all workers run.
const lateAfter = 3 * time.Second

// worker is the state of one goroutine that indexes conversations.
type worker struct {
	*Index
	task     *cpubudget.Task
	split    splitter
	postings []posting
	packer   packer
	value    []byte
	batch    rowBatch
}

// each calls fn for the numbers below n, until ctx is canceled. The calls are concurrent only while the index is late.
func (x *Index) each(ctx context.Context, n int, fn func(w *worker, i int)) {
	var next atomic.Int64
	run := func(w *worker) {
		for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
			fn(w, i)
		}
	}
	var others sync.WaitGroup
	for i := 1; i < min(n, len(x.workers)) && (x.CPU == nil || x.Behind() > lateAfter); i++ {
		others.Go(func() { run(x.workers[i]) })
	}
	run(x.workers[0])
	others.Wait()
}

// work runs fn with a view of a Raft group, and then waits for the CPU budget.
func (w *worker) work(ctx context.Context, g shard.GroupID, fn func(v View) error) error {
	w.task.Resume()
	if err := w.look(g, fn); err != nil {
		return err
	}
	w.task.Pace()
	return context.Cause(ctx)
}

func (x *Index) look(g shard.GroupID, fn func(v View) error) error {
	v, err := x.View(g)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	return fn(v)
}

// rowBatch buffers a worker's writes, because the store allows only one open batch per Raft group.
type rowBatch struct {
	rows   []bufferedRow
	values []byte
	erased []erasure
}

type bufferedRow struct{ key, value []byte } // a nil value deletes the row

// erasure is a range of keys whose earlier values must be purged from disk if they index the message `changed` or a later one of its block.
type erasure struct {
	first, last []byte
	changed     chat.Seq
}

// set keeps the key and copies the value, which must not be empty.
func (b *rowBatch) set(key, value []byte) {
	b.values = append(b.values, value...)
	b.rows = append(b.rows, bufferedRow{key, slices.Clip(b.values[len(b.values)-len(value):])})
}

func (b *rowBatch) delete(key []byte) { b.rows = append(b.rows, bufferedRow{key: key}) }

func (b *rowBatch) reset() { b.rows, b.values, b.erased = b.rows[:0], b.values[:0], b.erased[:0] }

// commit writes the worker's batch to the index of a Raft group.
func (w *worker) commit(s *store.GroupState) (err error) {
	w.writing.Lock()
	defer w.writing.Unlock()
	b := s.Begin()
	defer b.Close()
	for _, row := range w.batch.rows {
		if row.value == nil {
			err = b.Delete(row.key)
		} else {
			err = b.Set(row.key, row.value)
		}
		if err != nil {
			return err
		}
	}
	for _, e := range w.batch.erased {
		b.EraseWhere(e.first, e.last, w.Clock.Now().UnixMilli(), indexesFrom(e.changed))
	}
	index, _ := s.Applied() // keep the stored log index unchanged
	return b.Commit(index, format)
}
