package session

import (
	"sync"
	"time"

	"github.com/chatnode/chatnode/wire"
)

// Frame is one outgoing WebSocket frame. Its text is read-only. Pass the frame to [Session.Release] after writing it.
type Frame struct {
	Text    []byte // one JSON object, or an array of them
	Shared  bool   // other sessions have the same Text, which stays valid after Release
	objects wire.Frames

	// Receipt is not zero if the frame has the error for a send. The transport passes it to [Session.Confirm] when the client reaches the
	// frame, and before it passes on anything that the client sends in response.
	Receipt uint64
}

// framePool is shared by all sessions, so that an idle session holds no buffer.
var framePool = sync.Pool{New: func() any { return new(Frame) }}

// frameBytesKept is the size of the largest buffer that is reused for another frame.
const frameBytesKept = 64 << 10

// Release returns a frame from [Session.NextFrame] to the pool.
func (s *Session) Release(f *Frame) { releaseFrame(f) }

func releaseFrame(f *Frame) {
	f.Text, f.Shared, f.Receipt = nil, false, 0
	f.objects.Clear(frameBytesKept)
	framePool.Put(f)
}

// queue holds the outgoing data: the complete frames, and the frame that is being filled.
type queue struct {
	full  []*Frame
	bytes int    // the total size of the frames in the `full` field
	cur   *Frame // the frame that is being filled, or nil
	limit int    // the approximate size at which a frame is complete
	taken uint64
}

// number returns the ordinal of the frame that is being filled. The transport has taken that frame once q.taken reaches this value.
func (q *queue) number() uint64 { return q.taken + uint64(len(q.full)) + 1 }

// size returns the number of queued bytes.
func (q *queue) size() int { return q.bytes + q.filled() }

// filled returns the number of bytes in the frame that is being filled.
func (q *queue) filled() int {
	if q.cur == nil {
		return 0
	}
	return q.cur.objects.Len()
}

func (q *queue) empty() bool { return len(q.full) == 0 && (q.cur == nil || q.cur.objects.Count() == 0) }

// begin returns the buffer to which the caller appends the next object. Pass the result to commit.
func (q *queue) begin() []byte {
	if q.cur != nil && (q.cur.objects.Count() >= wire.FrameObjectsMax || q.cur.objects.Len() >= q.limit) {
		q.full = append(q.full, q.cur)
		q.bytes += q.cur.objects.Len()
		q.cur = nil
	}
	if q.cur == nil {
		q.cur = framePool.Get().(*Frame)
	}
	return q.cur.objects.Begin()
}

func (q *queue) commit(buf []byte) { q.cur.objects.Commit(buf) }

func (q *queue) add(r *wire.Reply) { q.commit(wire.AppendReply(q.begin(), r)) }

// share returns a frame for text that is shared with other sessions. The queue must be empty.
func (q *queue) share(text []byte) *Frame {
	f := q.cur
	if f == nil {
		f = framePool.Get().(*Frame)
	}
	q.cur = nil
	q.taken++
	f.Text, f.Shared = text, true
	return f
}

// take removes and returns the oldest frame, or nil if the queue is empty.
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
			releaseFrame(f)
			return nil
		}
	}
	q.taken++
	f.Text = f.objects.Bytes()
	return f
}

// output is the queue of frames for the client, with the state that detects a slow reader.
type output struct {
	queue
	room    sync.Cond // signaled when the queue shrinks or the session ends
	held    int       // the size of the pages that wait for room
	awake   bool      // the transport was woken and has not yet drained the queue
	byeSent bool      // the bye frame has been queued

	progress     uint64    // counts the calls of NextFrame and Progress
	seenProgress uint64    // the value of `progress` at the last tick in which that value had changed
	seenAt       time.Time // the time of that tick

	paused    time.Duration // the total time for which reads were paused because the queue was full
	fullSince time.Time     // when the queue became full, or zero if it is not full
}
