package session

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/wire"
)

// Frame is what goes out at once. Its text is read-only, and the frame goes back by
// [Session.Release] once it is written.
type Frame struct {
	Text    []byte // one JSON object, or an array of them
	objects wire.Frames
}

func newFrame() any { return new(Frame) }

// frameBytesKept is the largest buffer that is used for another frame.
const frameBytesKept = 64 << 10

// Release takes back what NextFrame gave.
func (s *Session) Release(f *Frame) { releaseFrame(s.out.pool, f) }

func releaseFrame(pool *sync.Pool, f *Frame) {
	f.Text = nil
	f.objects.Clear(frameBytesKept)
	pool.Put(f)
}

// queue holds what goes out: frames that are full, and the one being filled.
type queue struct {
	pool  *sync.Pool // of *Frame, for all sessions: one that is idle has none
	full  []*Frame
	bytes int    // of full
	cur   *Frame // nil while there is nothing in it
	limit int    // bytes near which a frame is full
	taken uint64
}

// number is that of the frame that is being filled: as many are taken when it is.
func (q *queue) number() uint64 { return q.taken + uint64(len(q.full)) + 1 }

// size is the number of bytes that wait.
func (q *queue) size() int { return q.bytes + q.filled() }

// filled is the number of bytes in the frame that is being filled.
func (q *queue) filled() int {
	if q.cur == nil {
		return 0
	}
	return q.cur.objects.Len()
}

func (q *queue) empty() bool { return len(q.full) == 0 && (q.cur == nil || q.cur.objects.Count() == 0) }

// begin gives the buffer to append the next object to; commit takes it back.
func (q *queue) begin() []byte {
	if q.cur != nil && (q.cur.objects.Count() >= wire.FrameObjectsMax || q.cur.objects.Len() >= q.limit) {
		q.full = append(q.full, q.cur)
		q.bytes += q.cur.objects.Len()
		q.cur = nil
	}
	if q.cur == nil {
		q.cur = q.pool.Get().(*Frame)
	}
	return q.cur.objects.Begin()
}

func (q *queue) commit(buf []byte) { q.cur.objects.Commit(buf) }

func (q *queue) add(r *wire.Reply) { q.commit(wire.AppendReply(q.begin(), r)) }

// share gives a frame with a text that others write, too, while nothing waits.
func (q *queue) share(text []byte) *Frame {
	f := q.cur
	if f == nil {
		f = q.pool.Get().(*Frame)
	}
	q.cur = nil
	q.taken++
	f.Text = text
	return f
}

// take gives the oldest frame, nil when nothing waits.
func (q *queue) take() *Frame {
	f := q.cur
	switch {
	case len(q.full) > 0:
		f = q.full[0]
		q.full[0] = nil
		if q.full = q.full[1:]; len(q.full) == 0 {
			q.full = nil
		}
		q.bytes -= f.objects.Len()
	case f == nil:
		return nil
	default:
		q.cur = nil
		if f.objects.Count() == 0 {
			releaseFrame(q.pool, f)
			return nil
		}
	}
	q.taken++
	f.Text = f.objects.Bytes()
	return f
}

// output is the queue to the client, and what is known of how the client takes from it.
type output struct {
	queue
	room    sync.Cond // the queue has become shorter, or the session has ended
	awake   bool      // the transport was woken and has not found the queue empty since
	byeSent bool      // the bye is queued

	progress     uint64    // calls of NextFrame and Progress
	seenProgress uint64    // progress at the last tick that saw some
	seenAt       time.Time // and its time

	paused    time.Duration // for which no read ran because the queue was full
	fullSince time.Time     // zero while it is not
}
