package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// presenceState is the part of a session that publishes its device's presence and receives the presence of other users.
type presenceState struct {
	member  *presence.Member // publishes this device's status; nil before authentication
	viewer  *presence.Viewer // nil until the client sends its first watch request
	typedAt int64            // when the last typing indicator was forwarded
	left    bool             // the client closed the connection deliberately, as when a browser tab is closed

	followsDrafts    bool // the client receives drafts_changed frames
	followsScheduled bool // the client receives scheduled_changed frames
}

// presenceLife is how long a presence response is valid in a conversation that is too large for live updates.
const presenceLife = 30 * time.Second

// Heard records the time, on the mono.Now clock, at which data last arrived from the client.
func (s *Session) Heard(at int64) {
	s.mu.Lock()
	member := s.presence.member
	s.mu.Unlock()
	member.Heard(at)
}

// Left records that the client closed the connection deliberately, as when a browser tab is closed.
func (s *Session) Left() {
	s.mu.Lock()
	s.presence.left = true
	s.mu.Unlock()
}

// watch handles a watch request. It returns the presence of the listed users, and then pushes changes.
func (s *Session) watch(req *wire.WatchRequest) {
	s.subs.HearTyping()
	v := s.viewer()
	if v == nil {
		return // the session is closing
	}
	if req.DoNotDisturb {
		v.Pauses.Store(true)
	}
	turn := v.Turn(req.Conv)
	queued := s.enqueueRequest(req, wire.Linearizable, func(ctx context.Context) (*wire.Reply, error) {
		rep := &wire.Reply{Type: wire.PresenceType, Conv: req.Conv}
		users := s.deps.Sender.ResolverFor(&s.who).Cached(ctx, req.Users...).Accounts(req.Users)
		seen, err := s.deps.Sharing.Visible(ctx, s.who.User, req.Conv, users)
		switch {
		case err != nil:
			turn.Skip()
		case seen.Large:
			turn.Skip()
			rep.Presence.TTLMS = uint64(presenceLife.Milliseconds())
			rep.Presence.Users = s.deps.Presence.Look(ctx, s.who.User, seen.Users, queries.Knows(s.deps.Backend), v.Pauses.Load())
		default:
			rep.Presence.Users, err = turn.Watch(ctx, seen.Users, seen.Open)
		}
		return rep, err
	})
	if !queued {
		turn.Skip()
	}
}

// viewer returns the receiver of other users' presence, creating it on first use. It returns nil if the session began to close before that.
func (s *Session) viewer() *presence.Viewer {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.presence.viewer == nil && s.state == live {
		s.presence.viewer = s.deps.Presence.View(s.who.User, queries.Knows(s.deps.Backend), s.deps.Sharing.StillVisible, s.pushPresence)
	}
	return s.presence.viewer
}

// typingEvery is the minimum interval between two typing indicators of a session. It is shorter than the interval that clients
// use, so that an indicator that arrives slightly early is not dropped.
const typingEvery = 2500 * time.Millisecond

// typing forwards the user's typing indicator to the other members.
func (s *Session) typing(req *wire.TypingRequest) {
	s.subs.HearTyping()
	if s.typingDue(req.Conv) && !s.presence.member.Hidden() && !s.deps.CPU.Overloaded() {
		s.deps.Typing(req.Conv, s.who.User)
	}
	if req.Ref != 0 {
		s.reply(&wire.Reply{Type: wire.Typing, Ref: req.Ref, Conv: req.Conv})
	}
}

// typingDue reports whether a typing indicator is forwarded now, and then prepares for the message.
func (s *Session) typingDue(id chat.ConvID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := mono.Now()
	due := now-s.presence.typedAt > int64(typingEvery)
	if due {
		s.presence.typedAt = now
		s.expectMessage(id)
	}
	return due
}

// pushPresence sends presence changes to the client, and reports whether it did.
func (s *Session) pushPresence(users []wire.Presence) bool {
	defer contain.Recover(s.deps.Logger, contain.Subscription, s.fail) // the calling goroutine serves many sessions
	s.mu.Lock()
	if s.backedUp() || s.state != live {
		s.mu.Unlock()
		return false
	}
	defer s.unlockAndWake()
	s.out.add(&wire.Reply{Type: wire.PresenceType, Presence: wire.PresenceBody{Users: users}})
	return true
}

// backedUp reports whether low-priority frames, such as presence and typing indicators, must be dropped. The caller holds s.mu.
func (s *Session) backedUp() bool { return s.out.size() >= s.cfg.FrameBytes }

// peer returns the presence of the other user of a direct conversation, for the ack of a message. The caller holds s.mu.
func (s *Session) peer(c chat.ConvID) wire.PresenceState {
	if s.presence.viewer == nil {
		return wire.StateUnknown
	}
	if u := chat.DirectPeer(c, s.who.User); u != "" {
		return s.presence.viewer.State(u)
	}
	return wire.StateUnknown
}
