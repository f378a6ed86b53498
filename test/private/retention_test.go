package private_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// away breaks the device's connection, and keeps its subscriptions closed until it is given other lies.
func (d *device) away() {
	d.lie(lies{request: func(req wire.Request) *wire.Reply {
		if req.Type() != wire.Subscribe {
			return nil
		}
		return &wire.Reply{Type: wire.Error, Code: chat.Unavailable}
	}})
	d.mu.Lock()
	defer d.mu.Unlock()
	d.down.Close()
}

func (d *device) retain(ms int64) { must(d.Alter(d.s.ctx, d.s.conv, client.Changes{RetentionMS: &ms})) }

// expire has all messages go that there are, and leaves the retention on.
func (d *device) expire() {
	d.s.Helper()
	d.retain(chat.RetentionMinMS)
	d.s.ok(launch.Until(d.s.ctx, "the end of all messages", func() error {
		if slices.ContainsFunc(must(d.page()).Entries, func(e chat.Entry) bool { return e.Type == chat.Message }) {
			return errors.New("some are there")
		}
		return nil
	}))
}

// next gives the next entry of a type.
func (s *scene) next(live *client.Subscription, of chat.EntryType) chat.Entry {
	s.Helper()
	for {
		e, err := live.Next(s.ctx)
		s.ok(err)
		if e.Type == of {
			return e
		}
	}
}

func TestSubscriptionGoesOnBehindWhatHasExpired(t *testing.T) {
	t.Parallel()
	s := (&service{eraseWithin: time.Second}).boot(t).scene(t)
	ann, bob, cy, dee := s.user("ann"), s.user("bob"), s.user("cy"), s.user("dee")
	ann.create(chat.FromJoin, bob, cy, dee)
	must(cy.Leave(s.ctx, s.conv)) // the end of her first stay never expires
	must(ann.ChangeMembers(s.ctx, s.conv, writers(cy)...))
	seen, live := ann.say("seen"), make(map[*device]*client.Subscription)
	for _, d := range []*device{bob, bob.restarted(), cy, dee} {
		live[d] = must(d.Subscribe(s.conv, seen))
		s.next(live[d], chat.Message)
		d.away()
	}
	ann.say("never seen")
	underWay := bob.stored(ann.say("nor this"))
	must(dee.Leave(s.ctx, s.conv))
	ann.expire()

	opened, err := bob.restarted().Open(s.ctx, s.conv, []chat.Entry{underWay})
	s.ok(err)
	s.same("what has expired on its way", opened[0].Body.Text, "nor this")
	bob.lie(lies{})
	s.next(live[bob], chat.Edit)
	dee.lie(lies{})
	s.next(live[dee], chat.MemberRemoved)
	delete(live, dee)
	ann.retain(0)
	ann.say("kept")
	for d := range live {
		d.lie(lies{})
		s.same("the next message", s.next(live[d], chat.Message).Body.Text, "kept")
	}
}

// falseRetention begins a subscription that is resumed one entry later, and has no history before that.
func falseRetention(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	for _, retention := range []int64{0, 365 * 24 * 3600_000} {
		if retention > 0 {
			ann.retain(retention)
		}
		victim := bob.restarted()
		live := must(victim.Subscribe(s.conv, ann.say("seen")))
		s.next(live, chat.Message)
		victim.away()
		warning := ann.say("do not pay")
		ann.say("later")
		victim.lie(lies{reply: func(r *wire.Reply) {
			r.Entries = slices.DeleteFunc(r.Entries, func(e chat.Entry) bool { return e.Seq <= warning })
		}})
		s.code(second(live.Next(s.ctx)), chat.Corrupt)
	}
}
