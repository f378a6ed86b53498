package conv_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

var yesOrNo = []chat.Button{{Label: "Yes", Value: "y", Style: "primary"}, {Label: "No", Value: "n"}}

func (s *scene) poll(multiple bool) chat.Seq {
	c := fsmtest.Send(s.in, "ann", s.id(), (&chat.NewPoll{Options: []string{"a", "b", "c"}}).Text("Which? https://a.example"))
	c.Controls.Poll = chat.PollRules{Count: 3, Multiple: multiple}
	return s.ok(c)
}

func (s *scene) closePoll(user chat.UserID, poll chat.Seq) conv.ClosePoll {
	return conv.ClosePoll{Conv: s.in, Sender: user, Device: "phone", ClientID: s.id(), Target: poll}
}

func (s *scene) votes(poll chat.Seq) (counts []uint64) {
	for _, option := range s.entry(poll).Poll(new(s.note(poll))).Options {
		counts = append(counts, option.Votes)
	}
	return counts
}

func (s *scene) offer() chat.Seq {
	c := fsmtest.Send(s.in, "ann", s.id(), "Deploy?")
	c.Controls.Buttons = yesOrNo
	return s.ok(c)
}

func (s *scene) click(user chat.UserID, target chat.Seq, label, value string) conv.Append {
	c := fsmtest.Send(s.in, user, s.id(), label)
	c.Target, c.ThreadOnly, c.Controls.Click = target, true, value
	return c
}

func (s *scene) invalidBecause(reason chat.Reason, c fsm.Command) {
	s.Helper()
	got, _ := s.want(chat.Invalid, c).Reason()
	s.equal("the reason", got, reason)
}

// Devices add, remove and replace votes and other reactions in any order and spelling, and repeat old commands.
func TestVotesFollowAModel(t *testing.T) {
	for _, multiple := range []bool{false, true} {
		t.Run(fmt.Sprint("multiple=", multiple), func(t *testing.T) {
			s, r := newScene(t, fsm.Level8), rand.New(rand.NewPCG(1, 2))
			poll, users := s.poll(multiple), []chat.UserID{"ann", "bob", "cy"}
			chosen := [3][3]uint64{}
			var sent []fsm.Command
			for range 300 {
				u, option := r.IntN(3), r.IntN(3)
				text := []string{chat.VoteFor(option), fmt.Sprintf("%d\u20e3", option+1)}[r.IntN(2)]
				var c fsm.Command
				switch n := r.IntN(6); {
				case n == 0 && len(sent) > 0:
					c = sent[r.IntN(len(sent))]
				case n == 1:
					c = s.addReaction(users[u], poll, []string{"👍", chat.VoteFor(3)}[option%2])
				case n == 2:
					c, chosen[u][option] = s.removeReaction(users[u], poll, text), 0
				default:
					c = s.addReaction(users[u], poll, text)
					if !multiple {
						chosen[u] = [3]uint64{}
						if n == 3 { // a client that knows only one reaction per user
							c = s.act(users[u], chat.React, poll, text)
						}
					}
					chosen[u][option] = 1
				}
				s.ok(c)
				sent = append(sent, c)
				want := make([]uint64, 3)
				for i := range want {
					want[i] = chosen[0][i] + chosen[1][i] + chosen[2][i]
				}
				s.equal("the votes", s.votes(poll), want)
			}
		})
	}
}

func TestLateCopyOfARepeatedVote(t *testing.T) {
	s := newScene(t, fsm.Level8)
	poll := s.poll(false)
	s.ok(s.act("bob", chat.React, poll, chat.VoteFor(0)))
	repeated := s.act("bob", chat.React, poll, chat.VoteFor(0))
	first := s.ok(repeated)
	s.ok(s.act("bob", chat.React, poll, chat.VoteFor(1)))
	s.equal("the acknowledgement of the copy", s.ok(repeated), first)
	s.equal("the votes", s.votes(poll), "[0 1 0]")
}

// The author has left, so without an admin the poll would stay open forever.
func TestAnAdminClosesAPollFromLevel9(t *testing.T) {
	for level, want := range map[fsm.Level]chat.Code{fsm.Level8: chat.Forbidden, fsm.Level9: chat.OK} {
		t.Run(fmt.Sprint(level), func(t *testing.T) {
			s := newScene(t, level)
			c := fsmtest.Send(s.in, "bob", s.id(), (&chat.NewPoll{Options: []string{"a", "b"}}).Text("Which?"))
			c.Controls.Poll = chat.PollRules{Count: 2}
			poll := s.ok(c)
			s.want(chat.Forbidden, s.closePoll("bob", s.poll(false)))
			s.ok(conv.ChangeMembers{Conv: s.in, Actor: "bob", Device: "phone", ClientID: s.id(), Changes: []chat.Change{{User: "bob", Role: chat.NoRole}}})
			s.want(want, s.closePoll("abe", poll))
			s.equal("whether it is closed", s.note(poll).PollClosed, want == chat.OK)
		})
	}
}

func TestClosingAPollIsFinal(t *testing.T) {
	s := newScene(t, fsm.Level8)
	poll := s.poll(false)
	early := s.addReaction("bob", poll, chat.VoteFor(0))
	s.ok(early)
	s.want(chat.Forbidden, s.act("ann", chat.Edit, poll, "Another question"))
	s.want(chat.Forbidden, s.closePoll("abe", poll))
	s.want(chat.Invalid, s.closePoll("ann", s.say("ann", 0)))
	closing := s.closePoll("ann", poll)
	s.equal("a retry", s.ok(closing), s.ok(closing))
	s.ok(s.closePoll("ann", poll))
	s.ok(s.setPreview("ann", poll, chat.LinkPreview{URL: "https://a.example", Title: "A"})) // a later edit must keep it closed

	s.ok(early)
	for _, c := range []fsm.Command{
		s.addReaction("cy", poll, chat.VoteFor(1)), s.addReaction("bob", poll, "2\u20e3"), s.removeReaction("bob", poll, chat.VoteFor(0)),
		s.act("bob", chat.React, poll, ""), s.act("bob", chat.React, poll, chat.VoteFor(1)),
	} {
		s.invalidBecause(chat.ReasonPollClosed, c)
	}
	s.ok(s.act("bob", chat.React, poll, "👍"))
	s.ok(s.act("bob", chat.React, poll, "🎉"))
	s.ok(s.removeReaction("bob", poll, "🎉"))
	note := s.note(poll)
	s.equal("closed, and not edited", []any{note.PollClosed, note.Edit, s.votes(poll)}, "[true 0 [1 0 0]]")

	s.ok(s.eraseAll("ann", "bob"))
	s.runErasures()
	s.equal("after the voter's erasure", s.votes(poll), "[0 0 0]")
	s.ok(s.act("ann", chat.Redact, poll, ""))
	s.invalidBecause(chat.ReasonMessageDeleted, s.closePoll("ann", poll))
	s.equal("the options are stored", s.stores(chat.VoteFor(2)+" c"), false)
}

func TestOtherReactionsLeaveRoomForVotes(t *testing.T) {
	s := newScene(t, fsm.Level8)
	poll := s.poll(true)
	for i := range chat.ReactionKindsMax - 3 {
		s.ok(s.addReaction([]chat.UserID{"ann", "bob"}[i%2], poll, fmt.Sprint("r", i)))
	}
	s.invalidBecause(chat.ReasonTooManyReactions, s.addReaction("cy", poll, "👍"))
	for option := range 3 {
		s.ok(s.addReaction("cy", poll, chat.VoteFor(option)))
	}
}

func TestClickNeedsACurrentButton(t *testing.T) {
	s := newScene(t, fsm.Level8)
	offer := s.offer()
	rewritten := s.click("bob", offer, "No", "y")
	rewritten.Rewritten = true
	for _, c := range []conv.Append{s.click("bob", offer, "Yes", "x"), s.click("bob", offer, "No", "y"), rewritten, s.click("bob", s.say("ann", 0), "Yes", "y")} {
		s.invalidBecause(chat.ReasonButtonGone, c)
	}
	first := s.click("bob", offer, "Yes", "y")
	click := s.ok(first)
	s.want(chat.Forbidden, s.act("bob", chat.Edit, click, "No"))
	s.invalidBecause(chat.ReasonButtonGone, s.click("cy", click, "Yes", "y"))

	setButtons := func(user chat.UserID, buttons []chat.Button) conv.Edit {
		return conv.Edit{Act: s.act(user, chat.Edit, offer, "Sure? https://a.example"), SetsButtons: true, Buttons: buttons}
	}
	s.want(chat.Forbidden, setButtons("bob", yesOrNo))
	s.ok(s.act("ann", chat.Edit, offer, "Deploy now?"))
	s.ok(s.click("cy", offer, "Yes", "y"))
	s.ok(setButtons("ann", yesOrNo[1:]))
	for i := range 70 { // old edits are purged, so each one must repeat the buttons
		s.ok(s.act("ann", chat.Edit, offer, fmt.Sprint(i, " https://a.example")))
	}
	s.ok(s.setPreview("ann", offer, chat.LinkPreview{URL: "https://a.example", Title: "A"}))
	s.equal("the buttons", s.note(offer).Buttons, yesOrNo[1:])
	s.invalidBecause(chat.ReasonButtonGone, s.click("cy", offer, "Yes", "y"))
	s.ok(s.click("cy", offer, "No", "n"))
	s.ok(setButtons("ann", nil))
	s.equal("removed buttons", s.entry(offer).Buttons(new(s.note(offer))), "[]")
	s.invalidBecause(chat.ReasonButtonGone, s.click("cy", offer, "No", "n"))
	s.equal("the retry of an accepted click", s.ok(first), click)

	deleted := s.offer()
	s.ok(s.act("ann", chat.Redact, deleted, ""))
	s.invalidBecause(chat.ReasonButtonGone, s.click("bob", deleted, "Yes", "y"))
}

func TestControlsExpire(t *testing.T) {
	s := newScene(t, fsm.Level8)
	offer, poll := s.offer(), s.poll(false)
	s.ok(s.addReaction("bob", poll, chat.VoteFor(0)))
	s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: oneDayMS}))
	s.n += 2 * oneDayMS
	s.retain()
	for _, c := range []fsm.Command{s.click("bob", offer, "Yes", "y"), s.addReaction("bob", poll, chat.VoteFor(1)), s.closePoll("ann", poll)} {
		s.equal("the rejection", s.want(chat.Invalid, c).Msg, "the message does not exist in this conversation")
	}
}
