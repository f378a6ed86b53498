package peer

import (
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
)

// feedStream gives another node's front-end the entries of the conversations
// that it has attached. It is the receiver of this node's bus. When the other
// side does not take frames fast enough, entries are left out and the gap is
// told as soon as there is room: nothing waits for a slow node.
type feedStream struct {
	outbox                            // its mutex guards the fields below too
	listed   bool                     // the other side is a front-end
	most     int                      // conversations, and users
	attached map[chat.ConvID]uint64   // the number of the newest attachment, for what is said of it
	gaps     map[chat.ConvID]struct{} // to be told; a subset of attached
	follows  map[chat.UserID]struct{} // of the goroutine that receives
	buf      []byte
	caller   *presence.Caller // of the goroutine that receives, nil until it has said anything about presence
	silent   *time.Timer      // since its last frame
}

func (s *Server) serveFeed(st grpc.ServerStream) error {
	from, err := s.admit(st)
	if err != nil {
		return err
	}
	f := &feedStream{
		listed: from.frontend && s.deps.Frontends != nil, most: from.attachMax(s.cfg.AttachMax),
		attached: make(map[chat.ConvID]uint64), gaps: make(map[chat.ConvID]struct{}), follows: make(map[chat.UserID]struct{}),
	}
	f.init(&s.pool, s.cfg.FramesMax, s.cfg.FeedBytesMax)
	var wg sync.WaitGroup
	wg.Go(func() {
		f.run(func(m *frame) error {
			f.tellGaps()
			return st.SendMsg(m)
		})
	})
	f.put(kindPong, 0, (&pong{epoch: s.deps.Identity.Epoch()}).encode(), nil)
	var in frame
	for err == nil {
		if err = st.RecvMsg(&in); err == nil {
			err = s.receiveFeed(f, in.in)
		}
		in.free()
	}
	f.absent()
	f.mu.Lock()
	f.closed = true
	attached := f.attached
	f.attached = nil
	f.unlock()
	for c := range attached {
		s.deps.Feed.Detach(c, f)
	}
	if f.listed {
		s.deps.Frontends.Report(f, nil)
	}
	for u := range f.follows {
		s.deps.Moves.Unfollow(u, f)
	}
	wg.Wait()
	return nil
}

// receiveFeed handles one frame of the other node.
func (s *Server) receiveFeed(f *feedStream, b []byte) error {
	f.received(b)
	if f.silent != nil {
		f.silent.Reset(trackerIdleTimeout)
	}
	return eachItem(b, func(it item) error {
		s.requests.countItem(it.kind)
		switch {
		case it.kind == kindPing:
			f.widen(it.id == pingWide)
			f.put(kindPong, 0, (&pong{epoch: s.deps.Identity.Epoch()}).encode(), nil)
		case it.kind == kindFollow:
			s.follow(f, chat.UserID(it.body), interestOf(it.id))
		case it.kind == kindReport && f.listed:
			s.deps.Frontends.Report(f, it.body)
		case it.kind == kindAttach, it.kind == kindDetach:
			return s.attach(f, it)
		case it.kind == kindTyping:
			return readTyping(it.body, s.deps.Typing)
		case isPresence(it.kind):
			return s.present(f, it)
		default:
			return errFrame
		}
		return nil
	})
}

// attach starts or stops sending the entries of a conversation.
func (s *Server) attach(f *feedStream, it item) error {
	switch c := chat.ConvID(it.body); {
	case !chat.ValidConvID(c):
		return errFrame
	case it.kind == kindDetach:
		f.drop(c)
		s.deps.Feed.Detach(c, f)
	case f.add(c, it.id):
		s.deps.Feed.Attach(c, f, func() { f.say(kindAttached, it.id, string(c)) })
	default:
		f.say(kindLost, it.id, string(c))
	}
	return nil
}

// follow begins or ends telling of a user's feed.
func (s *Server) follow(f *feedStream, user chat.UserID, interest fanout.Interest) {
	if interest == fanout.Unfollowed {
		delete(f.follows, user)
		s.deps.Moves.Unfollow(user, f)
		return
	}
	if _, known := f.follows[user]; known || len(f.follows) < f.most {
		f.follows[user] = struct{}{}
		s.deps.Moves.Follow(user, f, interest)
	}
}

// FeedMoved implements fanout.Follower. An update for which there is no room becomes a signal.
func (f *feedStream) FeedMoved(user chat.UserID, g shard.GroupID, update *fanout.Update) {
	if update == nil || !f.putUpdate(user, g, update) {
		f.say(kindMoved, uint64(g), string(user))
	}
}

func (f *feedStream) putUpdate(user chat.UserID, g shard.GroupID, update *fanout.Update) bool {
	f.mu.Lock()
	defer f.unlock()
	f.buf = appendUpdateHead(f.buf[:0], user, update)
	return f.putLocked(kindUpdate, uint64(g), f.buf, update.Response)
}

func (f *feedStream) add(c chat.ConvID, number uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.attached[c]; !ok && len(f.attached) >= f.most {
		return false
	}
	f.attached[c] = number
	return true
}

func (f *feedStream) drop(c chat.ConvID) (number uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	number = f.attached[c]
	delete(f.attached, c)
	delete(f.gaps, c)
	return number
}

// say sends an item about a conversation or a user that must not get lost. Where there is no room
// for it, the stream falls silent, and its end tells of all: the other side gives it up.
func (f *feedStream) say(kind byte, number uint64, id string) {
	f.mu.Lock()
	f.closed = !f.insistLocked(kind, number, nil, []byte(id))
	f.unlock()
}

// Deliver implements fanout.Receiver.
func (f *feedStream) Deliver(e *chat.Entry) {
	f.mu.Lock()
	if _, ok := f.attached[e.Conv]; ok {
		f.buf = rows.AppendEntry(f.buf[:0], e)
		if !f.putLocked(kindEntry, 0, nil, f.buf) {
			f.gaps[e.Conv] = struct{}{}
		}
	}
	f.unlock()
}

// Marked implements fanout.Receiver.
func (f *feedStream) Marked(c chat.ConvID, list []reads.Mark) {
	f.mu.Lock()
	if _, ok := f.attached[c]; ok {
		for part := range slices.Chunk(list, rows.MarkMembersMax) {
			f.buf = reads.AppendMarks(appendStr8(f.buf[:0], string(c)), part)
			if !f.putLocked(kindMarks, 0, nil, f.buf) {
				f.gaps[c] = struct{}{}
				break
			}
		}
	}
	f.unlock()
}

// Gap implements fanout.Receiver.
func (f *feedStream) Gap(c chat.ConvID) {
	f.mu.Lock()
	if _, ok := f.attached[c]; ok && !f.putLocked(kindGap, 0, nil, []byte(c)) {
		f.gaps[c] = struct{}{}
	}
	f.unlock()
}

// Lost implements fanout.Receiver.
func (f *feedStream) Lost(c chat.ConvID) {
	f.say(kindLost, f.drop(c), string(c))
}

// tellGaps sends what could not be said before.
func (f *feedStream) tellGaps() {
	f.mu.Lock()
	for c := range f.gaps {
		if f.bytes > f.bytesMax/2 || !f.putLocked(kindGap, 0, nil, []byte(c)) {
			break
		}
		delete(f.gaps, c)
	}
	f.unlock()
}
