package session

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// Before a conversation is created, its members' accounts and blocks are read from other Raft groups. A connection that creates many
// conversations runs these checks concurrently, but proposes the commands in the order of the requests. Any other request waits until
// the earlier creations have been proposed, so it never overtakes them.

// creationsMax is the number of create requests per connection whose members are checked at the same time.
const creationsMax = 16

// creations has one channel for each create request that may not have been proposed yet, oldest first. A channel is closed when its
// request has been proposed or rejected. Only [Session.Receive] uses the list.
type creations []chan struct{}

// wait blocks until at most `left` creations remain. It takes at most as long as the timeouts of one request's checks.
func (c *creations) wait(left int) {
	for ; len(*c) > left; *c = (*c)[1:] {
		<-(*c)[0]
	}
}

// create is like [writes.Changes.Propose], but does not wait for the checks of the members, which include
// [writes.Sender.CheckRecipients].
func (s *Session) create(changes writes.Changes, req wire.Request, now time.Time, done func(*wire.Reply, error)) {
	earlier := &s.writes.creations
	earlier.wait(creationsMax - 1)
	previous, proposed := (*earlier)[max(len(*earlier)-1, 0):], make(chan struct{})
	*earlier = append(*earlier, proposed)
	who, device := s.who, s.device

	s.mu.Lock()
	if s.state == closed { // Close may already be waiting for the goroutines
		s.mu.Unlock()
		close(proposed)
		done(nil, chat.E("create", chat.Canceled, "the conversation was not created because the connection is closed", nil))
		return
	}
	defer s.mu.Unlock()
	s.wg.Go(func() {
		defer close(proposed)
		defer contain.Recover(s.deps.Logger, contain.Request, s.fail)
		if err := s.deps.Sender.CheckRecipients(&who, req); err != nil {
			done(nil, err)
			previous.wait(0) // the next creation waits only for this one
			return
		}
		members := changes.CheckMembers(req, who.User)
		previous.wait(0)
		changes.ProposeChecked(req, members, who.User, device, now, done)
	})
}
