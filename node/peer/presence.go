package peer

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
)

// silentFront is how long a front that takes part in presence may say nothing: it asks whether this
// node is there about every second.
const silentFront = 10 * time.Second

// appendPresence appends group uvarint ‖ state u8 ‖ reach u8 ‖ left ms uvarint ‖ quiet ms uvarint ‖
// seen uvarint ‖ device str8 ‖ user.
func appendPresence(dst []byte, it *presence.Item) []byte {
	dst = binary.AppendUvarint(dst, uint64(it.Group))
	dst = append(dst, byte(it.State), byte(it.Reach))
	dst = binary.AppendUvarint(dst, uint64(it.Left.Milliseconds()))
	dst = binary.AppendUvarint(dst, uint64(it.Quiet.Milliseconds()))
	dst = binary.AppendUvarint(dst, it.Seen)
	dst = appendStr8(dst, string(it.Device))
	return append(dst, it.User...)
}

func readPresence(in item) (it presence.Item, err error) {
	group, b, err := cutUvarint(in.body, shard.GroupsMax)
	if err != nil || len(b) < 2 {
		return it, errFrame
	}
	it = presence.Item{
		Kind: presence.Kind(in.kind - kindPresence), Group: shard.GroupID(group), Session: in.id,
		State: presence.State(b[0]), Reach: presence.Reach(b[1]),
	}
	b = b[2:]
	var left, quiet uint64
	for _, n := range [...]struct {
		to   *uint64
		most uint64
	}{{&left, uint64(time.Hour.Milliseconds())}, {&quiet, math.MaxUint32}, {&it.Seen, math.MaxUint32}} {
		if *n.to, b, err = cutUvarint(b, n.most); err != nil {
			return it, err
		}
	}
	it.Left, it.Quiet = time.Duration(left)*time.Millisecond, time.Duration(quiet)*time.Millisecond
	device, b, err := cutStr8(b)
	if err != nil || len(device) > 0 && !chat.ValidID(device) {
		return it, errFrame
	}
	it.Device = chat.DeviceID(device)
	if it.User = chat.UserID(b); it.User != "" && !chat.ValidUserID(string(b)) {
		return it, errFrame
	}
	return it, nil
}

func isPresence(kind byte) bool {
	return kind > kindPresence && kind <= kindPresence+byte(presence.Moved)
}

// homes is the way from this process's front to the homes of another node.
type homes struct {
	feed   *feedLink
	out    *outbox
	cancel func()
}

// Put implements [presence.Stream].
func (h *homes) Put(it presence.Item) {
	h.feed.presence.Store(true)
	if !h.out.put(kindPresence+byte(it.Kind), it.Session, nil, appendPresence(nil, &it)) {
		h.cancel()
	}
}

// Put implements [presence.Stream]: it is the way from the homes of this node to a front.
func (f *feedStream) Put(it presence.Item) {
	f.mu.Lock()
	f.closed = !f.insistLocked(kindPresence+byte(it.Kind), it.Session, nil, appendPresence(nil, &it))
	f.unlock()
}

// present hands an item of a front to the homes of this node.
func (s *Server) present(f *feedStream, in item) error {
	it, err := readPresence(in)
	if err != nil {
		return err
	}
	if s.deps.Homes == nil {
		return nil
	}
	if f.front == nil {
		f.front = s.deps.Homes.Connect(f)
		f.silent = time.AfterFunc(silentFront, func() {
			f.close() // it notices that nothing comes any more, and begins anew
			f.front.Close()
		})
	}
	f.front.Receive(it)
	return nil
}

// Typing tells the node that leads a conversation that a user of this one writes there.
func (p *Pool) Typing(node shard.NodeID, c chat.ConvID, user chat.UserID) {
	l := p.link(node)
	if l == nil {
		return
	}
	l.feed.mu.Lock()
	defer l.feed.mu.Unlock()
	if out := l.feed.out; out != nil {
		out.put(kindTyping, 0, appendStr8(nil, string(c)), []byte(user)) // or it gets lost
	}
}

// Typing implements [fanout.TypingReceiver]. It is the first thing that a slow node does not hear.
func (f *feedStream) Typing(c chat.ConvID, user chat.UserID) {
	f.mu.Lock()
	if f.bytes < f.bytesMax/2 {
		f.putLocked(kindTyping, 0, appendStr8(nil, string(c)), []byte(user))
	}
	f.unlock()
}

// readTyping decodes who is typing where, and tells fn unless that is nil.
func readTyping(body []byte, fn func(chat.ConvID, chat.UserID)) error {
	c, user, err := cutStr8(body)
	if err != nil || !chat.ValidConvID(c) || !chat.ValidUserID(string(user)) {
		return errFrame
	}
	if fn != nil {
		fn(chat.ConvID(c), chat.UserID(user))
	}
	return nil
}

// absent says that a front has gone.
func (f *feedStream) absent() {
	if f.front != nil {
		f.silent.Stop()
		f.front.Close()
	}
}
