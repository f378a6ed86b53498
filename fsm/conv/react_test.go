package conv_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

func (s *scene) addReaction(user chat.UserID, target chat.Seq, text string) conv.React {
	return conv.React{Conv: s.in, Sender: user, Device: "phone", ClientID: s.id(), Target: target, Text: text}
}

func (s *scene) removeReaction(user chat.UserID, target chat.Seq, text string) conv.React {
	c := s.addReaction(user, target, text)
	c.Remove = true
	return c
}

// fillReactions gives a message the largest number of the longest reactions, from ann and bob.
func (s *scene) fillReactions(msg chat.Seq) {
	var all []fsm.Command
	for i := range chat.ReactionKindsMax {
		all = append(all, s.addReaction([]chat.UserID{"ann", "bob"}[i%2], msg, fmt.Sprintf("%064d", i)))
	}
	_, err := s.log.Apply(now+int64(s.n), all...)
	s.equal("the error", err, nil)
}

func TestReactionsFromEarlierLevels(t *testing.T) {
	s := newScene(t, fsm.Level2)
	msg := s.say("cy", 0)
	s.ok(s.act("bob", chat.React, msg, "❤\ufe0f"))
	s.ok(s.act("ann", chat.React, msg, "❤"))
	s.ok(s.act("cy", chat.React, msg, "a\u200bb")) // invalid at later levels
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	add := s.addReaction("ann", msg, "👍")
	s.ok(add)
	again := s.addReaction("ann", msg, "❤\ufe0f")
	s.equal("another spelling", s.ok(again), msg)
	s.equal("own reactions", new(s.note(msg)).OwnReactions(), "[❤ 👍]")
	remove := s.removeReaction("ann", msg, "👍")
	s.ok(remove)
	s.ok(add) // a late retry
	s.ok(s.removeReaction("ann", msg, "❤\ufe0f"))
	s.ok(again) // a late copy of a request that changed nothing
	s.ok(s.removeReaction("cy", msg, "a\u200bb"))
	s.ok(s.removeReaction("cy", msg, "❤\ufe0f")) // it is bob's
	s.equal("reactions", s.note(msg).Reactions, "[{❤\ufe0f 1}]")
	remove.Text = "🎉"
	s.want(chat.Conflict, remove)
	s.want(chat.Invalid, s.removeReaction("bob", msg, ""))
}

func TestReactionLimitsAndRemoval(t *testing.T) {
	s := newScene(t, fsm.Level5)
	msg := s.say("cy", 0)
	s.fillReactions(msg)
	for user, want := range map[chat.UserID]string{"ann": "[own_reaction_limit 50]", "cy": "[too_many_reactions 100]"} {
		res := s.want(chat.Invalid, s.addReaction(user, msg, "👍"))
		reason, args := res.Reason()
		s.equal("the rejection", []any{reason, args.Limit}, want)
	}
	s.ok(s.act("ann", chat.React, msg, "👍")) // a replacement needs no room
	for _, limit := range []int{1, 99} {
		q := reads.ReactorsQuery{Conv: s.in, Seq: msg, User: "cy", Limit: limit}
		first := askScene(s, q)
		q.After = first.Next
		second := askScene(s, q)
		s.equal("the pages of who reacted", []any{len(first.List), first.Next, len(second.List), second.Next}, "[50 ann 50 ]")
	}
	s.role(chat.NoRole, "bob")
	for range 2 {
		s.equal("a former member's acknowledgment", s.ok(s.removeReaction("bob", msg, fmt.Sprintf("%064d", 1))), msg)
	}
	s.want(chat.NotFound, s.removeReaction("stranger", msg, "👍"))
	s.ok(conv.EraseUser{Conv: s.in, User: "bob"})
	s.runErasures()
	s.equal("reactions after the erasure", len(s.note(msg).Reactions), chat.OwnReactionsMax)
	s.ok(s.act("cy", chat.Redact, msg, ""))
	s.equal("own reactions to a deleted message", new(s.note(msg)).OwnReactions(), "[]")
}

func TestManyReactionsShortenAPage(t *testing.T) {
	require.Long(t)
	s := newScene(t, fsm.Level5)
	var all []chat.Seq
	for range 34 {
		all = append(all, s.say("cy", 0))
	}
	for _, msg := range all {
		s.fillReactions(msg)
	}
	q := reads.MessagesQuery{Query: reads.Query{Conv: s.in, User: "ann", Mode: reads.After, Seq: all[0] - 1, Limit: 200}}
	first := askScene(s, q)
	q.Seq = first.To
	s.equal("the pages", []any{len(first.Notes), len(askScene(s, q).Notes)}, "[17 17]")
}
