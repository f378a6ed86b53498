package peer

import (
	"encoding/binary"
	"math"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
)

// trackerIdleTimeout is how long a process that reports presence may send nothing before its stream is closed. Such a process
// normally sends a ping about once per second.
const trackerIdleTimeout = 10 * time.Second

// appendPresence appends the encoding of a presence item, which has this layout:
//
//	group uvarint ‖ state u8 ‖ reach u8 ‖ left ms uvarint ‖ quiet ms uvarint ‖ seen uvarint ‖ device str8 ‖ user
//
// In a Tell item, `left` is 1 if do not disturb is active. Releases up to 0.4 ignore the field there, and send 0.
func appendPresence(dst []byte, it *presence.Item) []byte {
	dst = binary.AppendUvarint(dst, uint64(it.Group))
	dst = append(dst, byte(it.State), byte(it.Reach))
	left := uint64(it.Left.Milliseconds())
	if it.Paused {
		left = 1
	}
	dst = binary.AppendUvarint(dst, left)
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
	if it.Kind == presence.Tell {
		it.Paused, left = left == 1, 0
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

// presenceOwners carries presence updates from this process to another node, which keeps the presence state of the users in the
// Raft groups that it leads.
type presenceOwners struct {
	feed   *feedLink
	out    *outbox
	cancel func()
}

// Put implements [presence.Stream].
func (h *presenceOwners) Put(it presence.Item) {
	h.feed.presence.Store(true)
	if !h.out.put(kindPresence+byte(it.Kind), it.Session, nil, appendPresence(nil, &it)) {
		h.cancel()
	}
}

// Put implements [presence.Stream]. It sends a presence update from this node, which stores users' online status, to
// the process at the other end of the stream.
func (f *feedStream) Put(it presence.Item) {
	f.mu.Lock()
	f.closed = !f.insistLocked(kindPresence+byte(it.Kind), it.Session, nil, appendPresence(nil, &it))
	f.unlock()
}

// present applies a presence update that another process sent about its clients to the online status that this node
// stores.
func (s *Server) present(f *feedStream, in item) error {
	it, err := readPresence(in)
	if err != nil {
		return err
	}
	if s.deps.Presence == nil {
		return nil
	}
	if f.caller == nil {
		f.caller = s.deps.Presence.Connect(f)
		f.silent = time.AfterFunc(trackerIdleTimeout, func() {
			f.close() // the remote side notices the silence and reconnects
			f.caller.Close()
		})
	}
	f.caller.Receive(it)
	return nil
}

// Typing sends a typing indicator to the node that leads the conversation's Raft group.
func (p *Pool) Typing(node shard.NodeID, c chat.ConvID, user chat.UserID) {
	l := p.link(node)
	if l == nil {
		return
	}
	l.feed.mu.Lock()
	defer l.feed.mu.Unlock()
	if out := l.feed.out; out != nil {
		out.put(kindTyping, 0, appendStr8(nil, string(c)), []byte(user)) // dropped if the queue is full
	}
}

// Typing implements [fanout.TypingReceiver]. If the receiving node is slow, typing indicators are dropped before any
// other items.
func (f *feedStream) Typing(c chat.ConvID, user chat.UserID) {
	f.mu.Lock()
	if f.bytes < f.bytesMax/2 {
		f.putLocked(kindTyping, 0, appendStr8(nil, string(c)), []byte(user))
	}
	f.unlock()
}

// readTyping decodes a typing indicator and passes it to fn, unless fn is nil.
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

// absent tells this node's presence state that the stream from another process has closed, so that process no longer
// reports its clients' online status.
func (f *feedStream) absent() {
	if f.caller != nil {
		f.silent.Stop()
		f.caller.Close()
	}
}
