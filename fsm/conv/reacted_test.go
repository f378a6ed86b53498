package conv_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// reacted checks a user's latest unread reaction, and the messages of the view that lists them.
func (s *scene) reacted(what string, user chat.UserID, latest chat.Seq, messages ...chat.Seq) {
	s.Helper()
	q := reads.MessagesQuery{Query: reads.Query{Conv: s.in, User: user, Mode: reads.Latest}, Reacted: true}
	request, err := q.Request()
	s.equal("encoding the query", err, nil)
	response, err := reads.Answer(nil, s.log.Store, group, request)
	s.equal("running the query", err, nil)
	page, err := q.Decode(response)
	var got []chat.Seq
	for _, e := range page.Entries {
		got = append(got, e.Seq)
	}
	s.equal(what, []any{s.row(user).Reacted, got, err}, []any{latest, messages, nil})
}

// Bob has two messages, to which others react. Only he can mark those reactions as read.
func TestReactionsStayUnreadUntilMarked(t *testing.T) {
	s := newScene(t, fsm.Level9)
	first, second := s.say("bob", 0), s.say("bob", 0)
	s.ok(s.addReaction("bob", first, "👍"))
	s.reacted("after his own reaction", "bob", 0)

	early := s.ok(s.addReaction("ann", second, "👍"))
	late := s.ok(s.act("cy", chat.React, first, "🎉"))
	s.reacted("after two reactions", "bob", late, first, second)
	s.reacted("for someone else", "ann", 0)
	s.unread("which counts no reaction", "bob", 0, 0, 0, 0)
	s.mark(conv.MarkItem{User: "bob", Read: late})
	s.say("bob", 0)
	s.ok(conv.MarkReactions{Conv: s.in, User: "ann", Read: late})
	s.reacted("after reading and writing", "bob", late, first, second)

	s.ok(conv.MarkReactions{Conv: s.in, User: "bob", Target: first, Read: late})
	s.reacted("after marking one message", "bob", early, second)
	again := s.ok(s.addReaction("cy", second, "👍"))
	s.ok(conv.MarkReactions{Conv: s.in, User: "bob", Read: late})
	s.reacted("after a mark that a reaction has overtaken", "bob", again, second)
	s.ok(conv.MarkReactions{Conv: s.in, User: "bob", Read: again})
	s.reacted("after marking all", "bob", 0)
	s.want(chat.NotFound, conv.MarkReactions{Conv: s.in, User: "stranger", Read: again})
}

func TestWithdrawnReactionsAndVotesAreNotUnread(t *testing.T) {
	s := newScene(t, fsm.Level9)
	message := s.say("bob", 0)
	s.ok(s.addReaction("ann", message, "👍"))
	latest := s.ok(s.addReaction("cy", message, "🎉"))
	s.ok(s.removeReaction("cy", message, "🎉"))
	s.reacted("while one reaction remains", "bob", latest, message)
	s.ok(s.removeReaction("ann", message, "👍"))
	s.reacted("after the last one was removed", "bob", 0)

	poll := s.poll(false)
	s.ok(s.addReaction("cy", poll, chat.VoteFor(0)))
	s.reacted("after a vote", s.entry(poll).Sender, 0)
}

func TestUnreadReactionsAreLimited(t *testing.T) {
	s := newScene(t, fsm.Level9)
	var messages []chat.Seq
	var latest chat.Seq
	for range rows.ReactedMax + 3 {
		message := s.say("bob", 0)
		messages, latest = append(messages, message), s.ok(s.addReaction("ann", message, "👍"))
	}
	s.reacted("beyond the limit", "bob", latest, messages[3:]...)

	s.role(chat.NoRole, "bob")
	s.ok(s.addReaction("cy", messages[0], "👍"))
	s.reacted("for a former member", "bob", 0)
}

func TestUnreadReactionsRequireLevel9(t *testing.T) {
	s := newScene(t, fsm.Level8)
	s.ok(s.addReaction("ann", s.say("bob", 0), "👍"))
	s.equal("the latest unread reaction", s.row("bob").Reacted, 0)
}
