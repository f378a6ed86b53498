package ws

import (
	"bytes"
	"errors"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"
	"github.com/olahol/melody"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/tuning/stack"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/wire"
)

// burstFrames is how many frames of a link are written before others have their turn.
const burstFrames = 16

// receiptsMax is how many unanswered pings a link remembers.
const receiptsMax = 1024

// link is one WebSocket and its session.
type link struct {
	srv    *Server
	shard  *shard
	conn   *conn
	s      *session.Session
	seen   uint64 // pieces of large frames that had gone out at the last tick
	pingAt int64  // when the next ping is due, as mono.Now; for tick only

	sentAt   int64       // when the last send arrived, from mono.Now; used only by the goroutine that reads
	busy     bool        // likewise; see [link.isBusy]
	welcomed bool        // of the goroutine that reads
	owner    chat.UserID // whose limit on connections it counts against; of the goroutine that reads
	greeting bool        // it is counted among those; guarded by the server's lock, as is
	since    int64       // when that began, as mono.Now

	mu      sync.Mutex // guards what follows; the session's lock may be taken under it
	m       *melody.Session
	ping    bool   // one is due
	pong    []byte // the text of the newest ping of the client, nil when it is answered
	writing bool   // a goroutine of its own writes, or nothing can be written any more
	closing bool   // the close frame is on its way

	receipts []uint64 // of the unanswered pings, oldest first; guarded by mu

	shared []byte // the payload of the frame being written, if it is not copied; guarded by mu, but writeOn owns it while it runs

	listed atomic.Bool // in the shard's list
}

// Wake implements [session.Transport].
func (l *link) Wake() { l.shard.add(l) }

// Admit implements [session.Gate].
func (l *link) Admit(who *auth.Principal, replaces bool) error {
	owner, acquire := authz.ConnectionOwner(who), l.srv.deps.Users.Acquire
	if replaces {
		acquire = l.srv.deps.Users.AcquireReplacement
	}
	if err := acquire(owner); err != nil {
		return err
	}
	l.owner = owner
	return nil
}

// pump writes what the session has, as long as the socket takes it.
func (l *link) pump(w *writer) {
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.writing {
		l.countQueue()
	}
	for n := 0; !l.writing; n++ {
		if n == burstFrames {
			l.shard.add(l)
			return
		}
		frame := l.next(w.buffer())
		if len(frame) == 0 {
			return
		}
		if l.shared != nil {
			l.writeLater(slices.Clone(frame), false)
		} else if err := w.write(l.conn, frame); err != nil {
			l.broken()
		} else if len(w.rest) > 0 {
			l.writeLater(w.keepRest(), w.partial())
		}
	}
}

// writeLater starts writeOn. The lock is held.
func (l *link) writeLater(rest []byte, partial bool) {
	l.writing = true
	l.srv.wg.Add(1) // the link itself is still counted
	go l.writeOn(rest, partial)
}

// next appends the next frame to dst, if there is one. Of a large frame that other links share, it appends only the header, and sets
// l.shared. The lock is held.
func (l *link) next(dst []byte) []byte {
	switch {
	case l.m == nil || l.closing:
		return dst
	case l.ping:
		l.ping = false
		return l.appendPing(dst, 0)
	case l.pong != nil:
		dst, l.pong = appendFrame(dst, websocket.PongMessage, l.pong), nil
		return dst
	}
	f, end := l.s.NextFrame()
	if f == nil {
		if end != nil {
			l.closeWith(wire.FaultOf(end.Code).Close, string(end.Code))
		}
		return dst
	}
	if f.Receipt != 0 { // before the frame, so that the pong precedes whatever the client sends after reading it
		dst = l.appendPing(dst, f.Receipt)
	}
	if f.Shared && len(f.Text) > scratchBytes {
		dst, l.shared = appendHeader(dst, websocket.TextMessage, len(f.Text)), f.Text
	} else {
		dst = appendFrame(dst, websocket.TextMessage, f.Text)
	}
	l.s.Release(f)
	return dst
}

// writeOn writes the rest of a frame, and then all others until none waits. It waits for
// the client, or for TLS. partial says that a part of the frame is out.
func (l *link) writeOn(rest []byte, partial bool) {
	defer l.srv.wg.Done()
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	for ; len(rest) > 0; partial = false {
		l.countQueue()
		err := l.conn.finishFrame(rest, l.shared, partial)
		l.shared = nil
		if errors.Is(err, backlog.ErrClosed) { // no bye frame can follow, because the socket is full and a frame is incomplete
			l.conn.abort()
			l.s.End(chat.SlowReader, err.Error(), 0, time.Now())
			return
		}
		if cap(rest) > scratchBytes { // the budget for slow readers counts the size of a frame, and not that of its buffer
			rest = nil
		}
		rest = l.nextAfter(err, rest[:0])
	}
}

// nextAfter appends the frame that writeOn writes next, given the result of its last write.
func (l *link) nextAfter(err error, dst []byte) []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.broken()
		return nil
	}
	dst = l.next(dst)
	l.writing = len(dst) > 0
	return dst
}

// countQueue counts the session's queue, and the pages behind it, against the budget for slow readers.
func (l *link) countQueue() { l.conn.backlog.SetQueued(l.s.Waiting() + l.s.Held()) }

// abortAfterPanic ends the link without a close frame, because another frame may be incomplete.
func (l *link) abortAfterPanic(error) {
	l.disconnected()
	l.conn.abort()
	l.s.End(chat.Internal, "", 0, time.Now())
}

// broken ends the link after a failed write; the read side hears of it. The lock is held.
func (l *link) broken() {
	l.writing = true
	_ = l.conn.Close() // it may be closed already
}

// connected begins to write.
func (l *link) connected(ms *melody.Session) {
	l.mu.Lock()
	l.m = ms
	l.mu.Unlock()
	l.Wake()
}

// disconnected ends it.
func (l *link) disconnected() {
	l.mu.Lock()
	l.m = nil
	l.mu.Unlock()
}

// closeWith lets melody write the close frame, behind which nothing is written. The lock
// is held.
func (l *link) closeWith(code int, reason string) {
	if l.closing || l.m == nil {
		return
	}
	l.closing = true
	// An error says that it is closed already.
	_ = l.m.CloseWithMsg(melody.FormatCloseMessage(code, reason))
}

// pinged has a ping of the client answered.
func (l *link) pinged(text []byte) {
	l.mu.Lock()
	l.pong = append([]byte{}, text...)
	l.mu.Unlock()
	l.Wake()
}

// appendPing appends a ping whose pong confirms a [session.Frame.Receipt], or a keepalive ping if receipt is 0. The caller holds l.mu.
func (l *link) appendPing(dst []byte, receipt uint64) []byte {
	if len(l.receipts) == receiptsMax || receipt == 0 && slices.Contains(l.receipts, 0) { // the client does not answer every ping
		l.receipts = nil
	}
	l.receipts = append(l.receipts, receipt)
	return appendFrame(dst, websocket.PingMessage, nil)
}

// ponged matches a pong to the oldest unanswered ping, because melody does not pass on the payload.
func (l *link) ponged() {
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.receipts) == 0 {
		return
	}
	if l.receipts[0] != 0 {
		l.s.Confirm(l.receipts[0])
	}
	l.receipts = l.receipts[1:]
}

// received hands a text frame to the session. Each is read into memory of its
// own, which is the session's from here on. The session contains its own panics.
func (l *link) received(frame []byte) {
	if !utf8.Valid(frame) {
		l.mu.Lock()
		l.closeWith(websocket.CloseInvalidFramePayloadData, "invalid UTF-8")
		l.mu.Unlock()
		return
	}
	now := time.Now()
	if l.welcomed && l.isBusy(frame, mono.Of(now)) {
		l.s.Receive(frame, now)
		return
	}
	// A request needs a large stack, which this goroutine would keep for as long as the connection lasts.
	done := make(chan struct{})
	go func() {
		defer close(done)
		stack.Grow()
		l.s.Receive(frame, now)
	}()
	<-done
	if !l.welcomed && l.s.User() != "" {
		l.welcomed = true
		l.srv.greeted(l)
	}
}

// isBusy reports whether the client has ever sent two messages within a second. It is then probably a program, and a goroutine for each frame
// would cost more than the memory that it saves. A wrong guess affects only the cost.
func (l *link) isBusy(frame []byte, now int64) bool {
	if !l.busy && bytes.Contains(frame[:min(len(frame), 64)], []byte(`"send"`)) {
		l.busy, l.sentAt = time.Duration(now-l.sentAt) < time.Second, now
	}
	return l.busy
}

func (l *link) receivedBinary() {
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	l.s.RefuseFrame(chat.E("receive", chat.Invalid, "binary frames are not supported; send JSON in text frames", nil), time.Now())
}

// failed hears of errors. Only a full buffer needs an answer (K1): the rest is
// followed by the end of the link. A client that closes it without a reason of ours has left.
func (l *link) failed(err error) {
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	if websocket.IsCloseError(err, websocket.CloseNormalClosure, websocket.CloseGoingAway, websocket.CloseNoStatusReceived) && l.s.Ended() == nil {
		l.s.Left()
	}
	if errors.Is(err, melody.ErrMessageBufferFull) {
		l.srv.overflows.Add(1)
		l.conn.abort()
	}
}

// tick looks at the clock.
func (l *link) tick(now time.Time) {
	defer contain.Recover(l.srv.deps.Logger, contain.WebSocket, l.abortAfterPanic)
	if l.conn.backlog.Counted() {
		l.countQueue()
	}
	if gone := l.conn.pieces.Load(); gone != l.seen {
		l.seen = gone
		l.s.Progress()
	}
	if at := mono.Of(now); at >= l.pingAt {
		l.pingAt = at + int64(l.srv.cfg.PingEvery)
		l.mu.Lock()
		l.ping = true
		l.mu.Unlock()
		l.Wake()
	}
	l.s.Heard(l.conn.heard.Load())
	l.s.Tick(now)
	if end := l.s.Ended(); end != nil && now.Sub(end.At) > l.srv.cfg.CloseWait {
		l.conn.abort()
	}
}

// shard is one melody instance and the goroutine that writes for its links.
type shard struct {
	melody *melody.Melody

	mu    sync.Mutex // guards dirty; taken alone
	dirty []*link
	wake  chan struct{}
	stop  chan struct{}
	done  chan struct{}
}

// add lists a link that has something to write. Completions come in bursts: the goroutine that
// reports them goes on, and one frame then carries what came meanwhile.
func (s *shard) add(l *link) {
	if l.listed.Swap(true) {
		return
	}
	s.mu.Lock()
	s.dirty = append(s.dirty, l)
	first := len(s.dirty) == 1
	s.mu.Unlock()
	if first {
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

func (s *shard) run() {
	defer close(s.done)
	w := newWriter()
	var batch []*link
	for {
		select {
		case <-s.stop:
			return
		case <-s.wake:
		}
		runtime.Gosched() // let the burst go on
		s.mu.Lock()
		batch, s.dirty = s.dirty, batch[:0]
		s.mu.Unlock()
		for i, l := range batch {
			l.listed.Store(false)
			l.pump(w)
			batch[i] = nil
		}
	}
}
