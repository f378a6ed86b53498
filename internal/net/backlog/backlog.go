// Package backlog limits the memory that all slow readers of a process hold together. A backlog is the output that a client has not
// read yet, on any transport. As the backlogs grow, three measures apply in turn:
//
//   - Above the budget, stalled clients are disconnected, the longest stalled first.
//   - Above twice the budget, new large pages wait; see [Budget.Admits].
//   - Above three times the budget, clients that make progress are disconnected too. Only output that cannot wait gets that far.
//
// Invariants:
//
//	B1  No write waits for the budget.
//	B2  A small write that completes within [stalledAfter] takes no shared lock, and cannot be interrupted.
//	B3  A reader is closed only during a write.
//	B4  Output that readers share counts once.
package backlog

import (
	"container/heap"
	"errors"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/obs"
)

const (
	// PieceBytes is how much a client must read for that to count as progress.
	PieceBytes = 64 << 10

	// SmallBytes is the size up to which a backlog counts only once its client has stalled.
	SmallBytes = 16 << 10

	stalledAfter = time.Second // a client that makes no progress for this long is stalled
	stalledBytes = 64 << 10    // what its write holds besides its output: the kernel's buffer and a goroutine
	readersLeast = 4           // no backlog counts for more than this share of the budget, or one large page would displace all others

	waitFactor    = 2                      // of the budget
	ceilingFactor = 3                      // likewise
	buildFor      = 250 * time.Millisecond // a read that takes longer is waiting for another node, and has no page yet
	waitersMax    = 1024                   // below the limit on HTTP requests, so that sends still find room
	reserveFor    = 100 * time.Millisecond // an admitted page is being written by then
	roomPoll      = 10 * time.Millisecond  // how often the first waiting page looks for room
	pageByteTime  = 10 * time.Nanosecond   // about how long a byte of a page takes from the start of its read until it counts
)

// ErrClosed is the result of a write that was interrupted to free its memory. The caller must abort the connection.
var ErrClosed = errors.New("slow readers have used up their memory budget, and this client has been stalled the longest")

// Budget is the memory for the backlogs of a process. A nil *Budget has no limit.
type Budget struct {
	bytesMax int64
	log      *slog.Logger
	warned   obs.Rarely
	line     chan struct{}       // held by the first caller of AwaitRoom
	waiters  atomic.Int64        // in AwaitRoom and BeginPage
	building *semaphore.Weighted // the expected size of the pages that are being read
	typical  atomic.Int64        // a moving average of the size of pages

	mu      sync.Mutex // guards the following fields; no other lock is taken under it
	readers byAge
	sharers map[output]int // the number of readers for each shared output
	bytes   int64
	closed  uint64

	expected   int64 // the value of bytes once the pages that were admitted since reservedAt count
	reservedAt time.Time
}

// New returns a budget of the given size.
func New(bytes int64, log *slog.Logger) *Budget {
	return &Budget{bytesMax: bytes, log: log, line: make(chan struct{}, 1), sharers: map[output]int{}, building: semaphore.NewWeighted(bytes / readersLeast)}
}

// output identifies shared output. The zero value means none.
type output struct {
	first *byte
	bytes int64 // that count against the budget
}

// Stats describes a [Budget].
type Stats struct {
	Bytes, BytesMax int64
	Closed          uint64 // readers
}

// Stats returns the current values.
func (b *Budget) Stats() Stats {
	b.mu.Lock()
	defer b.mu.Unlock()
	return Stats{Bytes: b.bytes, BytesMax: b.bytesMax, Closed: b.closed}
}

// Conn is the connection of a reader. A deadline in the past must interrupt its write, and setting one must not block.
type Conn interface{ SetWriteDeadline(time.Time) error }

// Reader accounts for the backlog of one client. Only [Reader.SetQueued] and [Reader.Counted] may be called concurrently with a write.
type Reader struct {
	budget *Budget
	conn   Conn
	timer  *time.Timer // nil until the first write

	writing atomic.Int64 // the memory of the running write; 0 if there is none
	queued  atomic.Int64 // the memory of the output behind it
	since   atomic.Int64 // the start of the write or its last progress, from mono.Now
	stalled atomic.Bool  // the write has made no progress for stalledAfter, now or earlier
	counted atomic.Bool  // it is in budget.readers, or has been closed
	closed  atomic.Bool
	shared  atomic.Pointer[[]byte] // the output of a running WriteShared

	// Guarded by budget.mu:
	charged  int64  // its part of budget.bytes; 0 unless it is in budget.readers
	sharing  output // the shared output for which it is in budget.sharers
	index    int
	sortedAt int64 // the value of since by which it is sorted
}

// Init prepares a zero Reader, which must not be copied afterward.
func (r *Reader) Init(b *Budget, conn Conn) { r.budget, r.conn = b, conn }

// Write writes p to w, which leads to the reader's connection. If beforePiece is not nil, it is called before each piece of the output,
// and may set a deadline.
func (r *Reader) Write(w io.Writer, p []byte, beforePiece func(done int) error) (int, error) {
	return r.write(w, p, len(p), beforePiece)
}

// WriteShared is like [Reader.Write] for output that other readers write from the same memory. It must not be empty.
func (r *Reader) WriteShared(w io.Writer, p []byte, beforePiece func(done int) error) (int, error) {
	r.shared.Store(&p)
	defer r.shared.Store(nil)
	return r.write(w, p, 0, beforePiece)
}

func (r *Reader) write(w io.Writer, p []byte, ownBytes int, beforePiece func(done int) error) (done int, err error) {
	err = r.Hold(ownBytes, func() error {
		for done < len(p) {
			if beforePiece != nil {
				if err := beforePiece(done); err != nil {
					return err
				}
			}
			if r.closed.Load() { // the new deadline may have replaced the one that closes the reader
				return ErrClosed
			}
			n, err := w.Write(p[done:min(len(p), done+PieceBytes)])
			done += n
			if err != nil {
				return err
			}
			if done < len(p) && r.budget != nil {
				r.since.Store(mono.Now())
				r.timer.Reset(stalledAfter)
			}
		}
		return nil
	})
	return done, err
}

// Hold runs a write that keeps the given amount of memory until the client has read it.
func (r *Reader) Hold(bytes int, write func() error) (err error) {
	if r.budget == nil {
		return write()
	}
	if r.closed.Load() {
		return ErrClosed
	}
	r.since.Store(mono.Now())
	r.stalled.Store(false)
	r.writing.Store(int64(max(bytes, 1)))
	if r.timer == nil {
		r.timer = time.AfterFunc(stalledAfter, r.stall)
	} else {
		r.timer.Reset(stalledAfter)
	}
	defer func() {
		r.timer.Stop()
		r.writing.Store(0)
		if r.counted.Load() {
			r.budget.count(r)
		}
		if r.closed.Load() {
			err = ErrClosed
		}
	}()
	if r.size() > SmallBytes || r.shared.Load() != nil {
		r.budget.count(r)
	}
	return write()
}

// SetQueued records the memory of the output that waits behind the current or next write.
func (r *Reader) SetQueued(bytes int) {
	if old := r.queued.Swap(int64(bytes)); old != int64(bytes) && r.size() > SmallBytes {
		r.budget.count(r)
	}
}

// Counted reports whether the reader's backlog counts against the budget.
func (r *Reader) Counted() bool { return r.counted.Load() }

func (r *Reader) stall() {
	r.stalled.Store(true)
	r.budget.count(r)
}

// size returns the memory that only this reader holds, or 0 if it is not writing.
func (r *Reader) size() int64 {
	bytes := r.writing.Load()
	if bytes == 0 {
		return 0
	}
	if r.stalled.Load() {
		bytes += stalledBytes
	}
	return bytes + r.queued.Load()
}

// count updates the charge for r, and closes the readers for which there is no room.
func (b *Budget) count(r *Reader) {
	if b.fit(r) == 0 {
		return
	}
	if _, ok := b.warned.Now(time.Now()); ok {
		b.log.Warn("closing the clients that have been stalled the longest, because slow readers have used up their memory budget",
			"budget_bytes", b.bytesMax, "closed_total", b.Stats().Closed)
	}
}

func (b *Budget) fit(r *Reader) (closed int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r.closed.Load() {
		return 0
	}
	r.counted.Store(true) // before the size is read, so that a write that finishes meanwhile comes back to remove it
	b.charge(r, min(r.size(), b.bytesMax/readersLeast))
	r.counted.Store(r.charged > 0)
	for b.bytes > b.bytesMax {
		oldest := b.readers[0]
		if since := oldest.since.Load(); since != oldest.sortedAt { // progress takes no lock, so the order is corrected here
			oldest.sortedAt = since
			heap.Fix(&b.readers, 0)
			continue
		}
		if time.Duration(mono.Now()-oldest.sortedAt) < stalledAfter && b.bytes <= ceilingFactor*b.bytesMax {
			break // its timer comes back here if it stalls
		}
		b.charge(oldest, 0)
		if oldest.size() > 0 { // otherwise its write has finished, and it is waiting for the lock
			oldest.closed.Store(true)
			_ = oldest.conn.SetWriteDeadline(time.Unix(1, 0)) // fails only if the connection is closed
			b.closed++
			closed++
		}
	}
	return closed
}

// charge sets the share of a reader. The caller holds b.mu.
func (b *Budget) charge(r *Reader, bytes int64) {
	switch {
	case r.charged == 0 && bytes > 0:
		r.sortedAt = r.since.Load()
		heap.Push(&b.readers, r)
	case r.charged > 0 && bytes == 0:
		heap.Remove(&b.readers, r.index)
	}
	b.bytes += bytes - r.charged
	r.charged = bytes
	b.share(r.sharing, -1)
	r.sharing = output{}
	if p := r.shared.Load(); p != nil && bytes > 0 {
		r.sharing = output{&(*p)[0], min(int64(len(*p)), b.bytesMax/readersLeast)}
	}
	b.share(r.sharing, 1)
}

// share changes the number of readers of shared output, which counts while it has any. The caller holds b.mu.
func (b *Budget) share(o output, readers int) {
	if o.first == nil {
		return
	}
	if b.sharers[o] == 0 {
		b.bytes += o.bytes
	}
	if b.sharers[o] += readers; b.sharers[o] == 0 {
		delete(b.sharers, o)
		b.bytes -= o.bytes
	}
}

// byAge is a heap whose first reader has been stalled the longest.
type byAge []*Reader

func (h *byAge) Len() int           { return len(*h) }
func (h *byAge) Less(i, j int) bool { return (*h)[i].sortedAt < (*h)[j].sortedAt }

func (h *byAge) Swap(i, j int) {
	all := *h
	all[i], all[j] = all[j], all[i]
	all[i].index, all[j].index = i, j
}

func (h *byAge) Push(x any) {
	r := x.(*Reader)
	r.index = len(*h)
	*h = append(*h, r)
}

func (h *byAge) Pop() any {
	all, last := *h, len(*h)-1
	r := all[last]
	all[last], *h = nil, all[:last]
	return r
}
