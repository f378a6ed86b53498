package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// A member gets two mentions and replies to their two messages, all in the main timeline, and sees those messages in another order.
func TestSeenMessagesStopCounting(t *testing.T) {
	s := newScene(t, fsm.Level9)
	first, second := s.say("bob", 0), s.say("bob", 0)
	chatter := s.say("ann", 0)
	mention, mentioningReply := s.say("ann", 0, "bob"), s.say("ann", first, "bob")
	reply := s.say("ann", second)
	expect := func(what string, mentions, replies int, answer chat.Seq) {
		t.Helper()
		r := s.row("bob")
		s.equal(what, []any{r.Unread(), r.Mentions, r.Replies, r.Answer}, []any{4, mentions, replies, answer})
	}
	see := func(seq chat.Seq) { s.ok(conv.MarkSeen{Conv: s.in, User: "bob", Target: seq}) }
	expect("at first", 2, 1, reply)
	see(reply)
	see(reply)
	expect("after the reply", 2, 0, mentioningReply)
	see(mention)
	see(first)
	expect("after the mention", 1, 0, mentioningReply)
	see(mentioningReply)
	expect("after all of them", 0, 0, 0)

	s.mark(conv.MarkItem{User: "bob", Read: mention})
	s.equal("what the row keeps", s.row("bob").Seen.List(), []chat.Seq{mentioningReply, reply})
	s.want(chat.NotFound, conv.MarkSeen{Conv: s.in, User: "stranger", Target: chatter})
	s.want(chat.Invalid, conv.MarkSeen{Conv: s.in, User: "bob", Target: reply + 1})
}

func TestMentionsBeyondTheLimitOfSeenMessagesKeepCounting(t *testing.T) {
	s := newScene(t, fsm.Level9)
	for range rows.SeenMax + 3 {
		s.ok(conv.MarkSeen{Conv: s.in, User: "bob", Target: s.say("ann", 0, "bob")})
	}
	s.equal("the mentions", s.row("bob").Mentions, 3)
}

// A process of an older release could not decode a row with that count.
func TestRepliesAreNotCountedBelowLevel9(t *testing.T) {
	s := newScene(t, fsm.Level8)
	reply := s.say("ann", s.say("bob", 0))
	s.equal("the row", []any{s.row("bob").Replies, s.row("bob").Answer}, []any{0, reply})
}
