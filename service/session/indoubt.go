package session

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

// inDoubt holds the messages whose outcome nobody knows: the sender was told that they may
// have been appended. A node that is slow may still append one later, and what the same
// device sends next must not get ahead of it. So such a message is proposed once more, and
// the next one names it as its predecessor.
//
// This works for devices that leave `after` to the node and stay connected to it.
type inDoubt struct {
	count atomic.Int64 // of messages: nobody takes the lock while there are none

	mu      sync.Mutex // guards what follows; nothing is locked under it
	of      map[sender][]*message
	order   list.List // of all of them, the oldest first
	bytes   int
	expired time.Time
}

// sender is a device in one conversation.
type sender struct {
	user   chat.UserID
	device chat.DeviceID
	conv   chat.ConvID
}

type message struct {
	sender sender
	id     chat.ClientID
	cmd    []byte
	since  time.Time
	place  *list.Element // in the order
}

// Limits of what a node remembers of that. Over them the oldest is forgotten.
const (
	inDoubtMax      = 4096
	inDoubtBytesMax = 16 << 20
	inDoubtLife     = 5 * time.Minute // longer than an attempt is on its way
	inDoubtTries    = 3               // of a message behind others
)

// Append proposes a message for a caller without a connection, who calls left when he
// goes away before done is called.
func (r *Registry) Append(b Backend, a *conv.Append, capitals chat.Capitals, deadline time.Time, done func(fsm.Result, error)) (left func()) {
	done = r.directs.screen(b, a, done)
	u, key := &r.inDoubt, sender{a.Sender, a.Device, a.Conv}
	if a.After.IsZero() && u.has(key) {
		return u.proposeAfter(b, a, capitals, deadline, done)
	}
	cmd := withCapitals(b, a.Conv, capitals, fsm.Encode(nil, a))
	b.Propose(a.Conv, cmd, deadline, func(r fsm.Result, err error) {
		u.resolve(key, a.ClientID, cmd, r, err)
		done(r, err)
	})
	return func() { u.add(key, a.ClientID, cmd) }
}

// proposeAfter proposes a behind the messages of its sender that are in doubt.
func (u *inDoubt) proposeAfter(b Backend, a *conv.Append, capitals chat.Capitals, deadline time.Time, done func(fsm.Result, error)) (left func()) {
	key := sender{a.Sender, a.Device, a.Conv}
	var newest atomic.Pointer[[]byte]
	var try func(tries int)
	try = func(tries int) {
		next := *a
		next.After = u.repeat(b, key, a.ClientID, deadline)
		cmd := withCapitals(b, a.Conv, capitals, fsm.Encode(nil, &next))
		newest.Store(&cmd)
		b.Propose(a.Conv, cmd, deadline, func(r fsm.Result, err error) {
			if err == nil && r.Code == chat.PredecessorAbsent && !next.After.IsZero() {
				if tries < inDoubtTries { // the one before may have been refused for good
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
	return func() { u.add(key, a.ClientID, *newest.Load()) }
}

func errPredecessorInDoubt() error {
	e := chat.E("send", chat.Unavailable,
		"this message was not appended because the outcome of an earlier message from this device is unknown; send both again", nil)
	e.NoEffect = true
	return e
}

// has reports whether a message of a sender is in doubt.
func (u *inDoubt) has(key sender) bool {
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

// repeat proposes once more what is in doubt of a sender, in its order, up to the
// message id itself, and gives the last of them.
func (u *inDoubt) repeat(b Backend, key sender, id chat.ClientID, deadline time.Time) (last chat.ClientID) {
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

// resolve takes the outcome of one attempt. One that was refused for the moment,
// or for lack of a predecessor that is in doubt, stays in doubt.
func (u *inDoubt) resolve(key sender, id chat.ClientID, cmd []byte, r fsm.Result, err error) {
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

func (u *inDoubt) add(key sender, id chat.ClientID, cmd []byte) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if slices.ContainsFunc(u.of[key], func(m *message) bool { return m.id == id }) {
		return
	}
	for u.count.Load() >= inDoubtMax || u.bytes > 0 && u.bytes+len(cmd) > inDoubtBytesMax {
		u.forget(u.order.Front())
	}
	key = sender{
		chat.UserID(strings.Clone(string(key.user))), chat.DeviceID(strings.Clone(string(key.device))), chat.ConvID(strings.Clone(string(key.conv))),
	}
	m := &message{sender: key, id: id, cmd: cmd, since: time.Now()}
	m.place = u.order.PushBack(m)
	u.of[key] = append(u.of[key], m)
	u.count.Add(1)
	u.bytes += len(cmd)
}

// expire forgets what has been in doubt since then or before. The lock is held.
func (u *inDoubt) expire(then time.Time) {
	for e := u.order.Front(); e != nil && !e.Value.(*message).since.After(then); e = u.order.Front() {
		u.forget(e)
	}
}

// forget takes out one message. The lock is held.
func (u *inDoubt) forget(e *list.Element) {
	gone := e.Value.(*message)
	u.drop(gone.sender, func(m *message) bool { return m == gone })
}

// drop takes out the messages of a sender that gone chooses. The lock is held.
func (u *inDoubt) drop(key sender, gone func(*message) bool) {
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
