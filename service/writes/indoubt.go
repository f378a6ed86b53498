package writes

import (
	"container/list"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// inDoubt tracks messages whose outcome is unknown: the sender was told that they may have been appended. A slow node can still
// append such a message later, and the device's next message must not overtake it. The message is therefore proposed again, and
// the next message references it as its predecessor.
//
// This ordering works only if the device stays connected to the same node and lets the node fill in the `after` field, which identifies the
// previous message.
type inDoubt struct {
	count atomic.Int64 // the number of messages; lets callers skip the lock when there are none

	mu      sync.Mutex // guards the following fields; no other lock is acquired while it is held
	of      map[orderKey][]*message
	order   list.List // all messages, oldest first
	bytes   int
	expired time.Time
}

// orderKey identifies a sequence of messages whose order is preserved: those of one device in one conversation.
type orderKey struct {
	user   chat.UserID
	device chat.DeviceID
	conv   chat.ConvID
}

type message struct {
	key   orderKey
	id    chat.ClientID
	cmd   []byte
	since time.Time
	place *list.Element // the message's element in inDoubt.order
}

// Limits on how many messages with an unknown outcome (messages in doubt) a node tracks. When a limit is exceeded, the oldest message is
// dropped.
const (
	inDoubtMax      = 4096
	inDoubtBytesMax = 16 << 20
	inDoubtLife     = 5 * time.Minute // longer than any proposal stays in flight
	inDoubtTries    = 3               // the number of attempts for a message that is sent after messages in doubt
)

// proposeAfter proposes the sender's messages with an unknown outcome again, and then proposes the new message `a`. It returns a function
// that returns the encoded command of the latest attempt.
func (u *inDoubt) proposeAfter(b Backend, a conv.Append, capitals chat.Capitals, deadline time.Time, done func(fsm.Result, error)) (latest func() []byte) {
	key := orderKey{a.Sender, a.Device, a.Conv}
	var newest atomic.Pointer[[]byte]
	var try func(tries int)
	try = func(tries int) {
		next := a
		next.After = u.repeat(b, key, a.ClientID, deadline)
		cmd := withCapitals(a.Conv, capitals, fsm.Encode(nil, &next))
		newest.Store(&cmd)
		b.Propose(a.Conv, cmd, deadline, func(r fsm.Result, err error) {
			if err == nil && r.Code == chat.PredecessorAbsent && !next.After.IsZero() {
				if tries < inDoubtTries { // the predecessor may have been rejected permanently
					try(tries + 1)
					return
				}
				r, err = fsm.Result{}, errPredecessorInDoubt()
			}
			u.resolve(key, a.ClientID, cmd, r, err)
			done(r, err)
		})
	}
	try(1)
	return func() []byte { return *newest.Load() }
}

func errPredecessorInDoubt() error {
	e := chat.E("send", chat.Unavailable,
		"this message was not appended because the outcome of an earlier message from this device is unknown; send both messages again", nil)
	e.NoEffect = true
	return e
}

// has reports whether a sender has a message whose outcome is unknown.
func (u *inDoubt) has(key orderKey) bool {
	if u.count.Load() == 0 {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if now := time.Now(); now.Sub(u.expired) > inDoubtLife/4 {
		u.expired = now
		u.expire(now.Add(-inDoubtLife))
	}
	return len(u.of[key]) > 0
}

// repeat proposes again, in order, a sender's messages whose outcome is unknown. It stops before the message with the ID `id`, and returns
// the ID of the last message that it proposed.
func (u *inDoubt) repeat(b Backend, key orderKey, id chat.ClientID, deadline time.Time) (last chat.ClientID) {
	u.mu.Lock()
	before := slices.Clone(u.of[key])
	u.mu.Unlock()
	for _, m := range before {
		if m.id == id {
			break
		}
		last = m.id
		b.Propose(key.conv, m.cmd, deadline, func(r fsm.Result, err error) { u.resolve(key, m.id, m.cmd, r, err) })
	}
	return last
}

// resolve records the result of one attempt to append a message. The message's outcome stays unknown if the rejection was temporary. It
// also stays unknown if the sender's previous message is missing from the log and has an unknown outcome too.
func (u *inDoubt) resolve(key orderKey, id chat.ClientID, cmd []byte, r fsm.Result, err error) {
	switch {
	case chat.MayBeDone(err):
		u.add(key, id, cmd)
	case err == nil && u.count.Load() > 0:
		u.mu.Lock()
		defer u.mu.Unlock()
		if all := u.of[key]; r.Code != chat.PredecessorAbsent || len(all) > 0 && all[0].id == id {
			u.drop(key, func(m *message) bool { return m.id == id })
		}
	}
}

func (u *inDoubt) add(key orderKey, id chat.ClientID, cmd []byte) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if slices.ContainsFunc(u.of[key], func(m *message) bool { return m.id == id }) {
		return
	}
	for u.count.Load() >= inDoubtMax || u.bytes > 0 && u.bytes+len(cmd) > inDoubtBytesMax {
		u.forget(u.order.Front())
	}
	key = orderKey{
		chat.UserID(strings.Clone(string(key.user))), chat.DeviceID(strings.Clone(string(key.device))), chat.ConvID(strings.Clone(string(key.conv))),
	}
	m := &message{key: key, id: id, cmd: cmd, since: time.Now()}
	m.place = u.order.PushBack(m)
	u.of[key] = append(u.of[key], m)
	u.count.Add(1)
	u.bytes += len(cmd)
}

// expire drops the messages whose outcome has been unknown since the time `then` or earlier. The caller holds u.mu.
func (u *inDoubt) expire(then time.Time) {
	for e := u.order.Front(); e != nil && !e.Value.(*message).since.After(then); e = u.order.Front() {
		u.forget(e)
	}
}

// forget removes one message. The caller holds u.mu.
func (u *inDoubt) forget(e *list.Element) {
	gone := e.Value.(*message)
	u.drop(gone.key, func(m *message) bool { return m == gone })
}

// drop removes the messages of a sender for which the function `gone` returns true. The caller holds u.mu.
func (u *inDoubt) drop(key orderKey, gone func(*message) bool) {
	left := slices.DeleteFunc(u.of[key], func(m *message) bool {
		if !gone(m) {
			return false
		}
		u.order.Remove(m.place)
		u.count.Add(-1)
		u.bytes -= len(m.cmd)
		return true
	})
	u.of[key] = left
	if len(left) == 0 {
		delete(u.of, key)
	}
}
