package account

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
)

// vacateRounds bounds how often a registration looks again because an admin has changed the name's role meanwhile.
const vacateRounds = 4

// registrable reports whether anybody could take a name that has no account.
func (s *Service) registrable(u chat.UserID) bool {
	return s.deps.Registration != Closed && user.ValidName(u)
}

// vacate takes from a name all that it was given while nobody had it (N5). It comes before the account, so that a failure
// leaves none that could read.
func (s *Service) vacate(ctx context.Context, u chat.UserID) error {
	if s.deps.Store.Level() < fsm.LevelOf(fsm.TagVacate) {
		return nil
	}
	done := make(map[chat.ConvID]bool) // direct conversations, which would be listed again after each message
	for range vacateRounds {
		held, err := s.held(ctx, u, done)
		if err != nil || len(held) == 0 {
			return err
		}
		// What was listed before an account was there is not its user's. Whose account it is, the log decides next.
		if known, err := s.account(ctx, u); err != nil || known.Exists {
			return err
		}
		for _, h := range held {
			if _, err := s.do(ctx, "register", string(h.Conv), conv.Vacate{Conv: h.Conv, User: u, Seq: h.Seq}); err != nil {
				return err
			}
			done[h.Conv] = rows.IsDirect(h.Conv)
		}
	}
	return &chat.Error{Op: "register", Code: chat.Busy,
		Msg: "this user name cannot be registered while other users are adding it to conversations; try again", RetryAfter: time.Second}
}

// held lists the conversations of which whoever has a name could read something, without some.
func (s *Service) held(ctx context.Context, u chat.UserID, without map[chat.ConvID]bool) (all []reads.Held, err error) {
	q := reads.HeldQuery{User: u}
	parts, err := s.askAll(ctx, "register", q.Request)
	for _, part := range parts {
		some, err := q.Decode(part.Answer)
		if err != nil {
			return nil, err
		}
		if len(some) == reads.HeldMax { // there may be more
			return nil, taken()
		}
		for _, h := range some {
			if !without[h.Conv] {
				all = append(all, h)
			}
		}
	}
	return all, err
}
