package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// presenceState is what a session tells others of its device, and hears of theirs.
type presenceState struct {
	member      *presence.Member // by which others see that the device is there; nil before the login
	viewer      *presence.Viewer // nil until the client has asked whom it sees
	typedAt     int64            // when the client told last that its user writes
	hearsTyping bool             // it has asked for such things
	left        bool             // it has closed the connection, as a page does that is closed

	followsDrafts bool // it is told when its user's drafts change
}

// presenceLife is that of an answer in a conversation with so many members that changes are not told.
const presenceLife = 30 * time.Second

// features names what a client may use here that not every node and level has.
func (s *Session) features() []string {
	all := []string{"presence"}
	if s.deps.Backend.Level() >= fsm.Level2 {
		all = append(all, "feed", "marks", "messages", "search")
	}
	if s.deps.Backend.Level() >= fsm.Level3 {
		all = append(all, "drafts", "prefix", "people", "notify")
		all = append(all, "forward", "saved", "reactions", "drop_preview")
		all = append(all, s.deps.Registry.Privacy.features()...)
		if s.deps.Registry.Previews != nil {
			all = append(all, "previews")
		}
	}
	if s.fileBytes() > 0 {
		all = append(all, "files")
	}
	return all
}

// Heard says when anything came from the client last, as mono.Now.
func (s *Session) Heard(at int64) {
	s.mu.Lock()
	member := s.presence.member
	s.mu.Unlock()
	member.Heard(at)
}

// Left says that the client closes the connection by itself, as a page does that is closed.
func (s *Session) Left() {
	s.mu.Lock()
	s.presence.left = true
	s.mu.Unlock()
}

// watch looks up whom the client shows, and tells it of changes from then on.
func (s *Session) watch(req *wire.WatchRequest) {
	s.hearTyping()
	s.mu.Lock()
	if s.presence.viewer == nil && s.state == live {
		s.presence.viewer = s.deps.Presence.View(s.who.User, Knows(s.deps.Backend), s.deps.Sharing.StillVisible, s.pushPresence)
	}
	v := s.presence.viewer
	s.mu.Unlock()
	if v == nil {
		return // it has ended
	}
	turn := v.Turn(req.Conv)
	queued := s.enqueueRequest(req, wire.Linearizable, func(ctx context.Context) (*wire.Reply, error) {
		rep := &wire.Reply{Type: wire.PresenceType, Conv: req.Conv}
		seen, err := s.deps.Sharing.Visible(ctx, s.who.User, req.Conv, req.Users)
		switch {
		case err != nil:
			turn.Skip()
		case seen.Large:
			turn.Skip()
			rep.Presence.TTLMS = uint64(presenceLife.Milliseconds())
			rep.Presence.Users = s.deps.Presence.Look(ctx, s.who.User, seen.Users, Knows(s.deps.Backend))
		default:
			rep.Presence.Users, err = turn.Watch(ctx, seen.Users, seen.Open)
		}
		return rep, err
	})
	if !queued {
		turn.Skip()
	}
}

// typingEvery is the least time between two notes that a user writes. A client that repeats them a
// little sooner is not to lose every other one.
const typingEvery = 2500 * time.Millisecond

// typing tells others that the user writes.
func (s *Session) typing(req *wire.TypingRequest) {
	s.hearTyping()
	s.mu.Lock()
	now := mono.Now()
	tell := now-s.presence.typedAt > int64(typingEvery)
	if tell {
		s.presence.typedAt = now
	}
	s.mu.Unlock()
	if tell && !s.presence.member.Hidden() {
		s.deps.Typing(req.Conv, s.who.User)
	}
	if req.Ref != 0 {
		s.reply(&wire.Reply{Type: wire.Typing, Ref: req.Ref, Conv: req.Conv})
	}
}

// hearTyping has the client told of who writes, from its first frame about such things on.
func (s *Session) hearTyping() {
	s.mu.Lock()
	var open []*subscription
	if !s.presence.hearsTyping {
		s.presence.hearsTyping = true
		for _, b := range s.subs.all {
			if b.tail != nil {
				open = append(open, b)
			}
		}
	}
	s.mu.Unlock()
	for _, b := range open {
		b.hearTyping()
	}
}

func (b *subscription) hearTyping() {
	knows := Knows(b.s.deps.Backend)
	b.tail.HearTyping(func(u chat.UserID) {
		if u != b.s.who.User && b.admitted() {
			b.s.deps.Presence.IfShown(u, b.s.who.User, knows, func() { b.s.pushSoft(&wire.Reply{Type: wire.Typing, Conv: b.conv, User: u}) })
		}
	})
}

// admitted reports whether the log has said that the user may read: the tail is open before that.
func (b *subscription) admitted() bool {
	b.s.mu.Lock()
	defer b.s.mu.Unlock()
	return b.open && !b.closed
}

// pushPresence tells the client what has changed.
func (s *Session) pushPresence(users []wire.Presence) bool {
	return s.pushSoft(&wire.Reply{Type: wire.PresenceType, Presence: wire.PresenceBody{Users: users}})
}

// pushSoft tells the client something, unless more urgent things wait for it.
func (s *Session) pushSoft(r *wire.Reply) bool {
	s.mu.Lock()
	if s.out.size() >= s.cfg.FrameBytes || s.state != live {
		s.mu.Unlock()
		return false
	}
	s.out.add(r)
	s.unlockAndWake()
	return true
}

// Knows asks whether a user has another one among his contacts. Who cannot be asked has not.
func Knows(b Backend) presence.Knows {
	return func(ctx context.Context, u, contact chat.UserID) bool {
		is, err := router.Ask(ctx, b, user.ContactQuery{User: u, Contact: contact})
		return err == nil && is
	}
}

// peer is what is known of the other user of a direct conversation, for the ack of a message. The
// session's lock is held.
func (s *Session) peer(c chat.ConvID) wire.PresenceState {
	if s.presence.viewer == nil {
		return wire.StateUnknown
	}
	if u := chat.DirectPeer(c, s.who.User); u != "" {
		return s.presence.viewer.State(u)
	}
	return wire.StateUnknown
}
