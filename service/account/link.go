package account

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

const opCheck = "check a session"

// LinkedTicket lets whoever has it sign in once, to a session that is checked with the user's identity provider.
func (s *Service) LinkedTicket(ctx context.Context, u chat.UserID, link user.Link, ttl, checkEvery time.Duration) (string, error) {
	t := auth.Ticket{User: u, Number: randomNumber()}
	made := user.MakeTicket{User: u, Number: t.Number, EndsMS: s.deps.Now().Add(ttl).UnixMilli()}
	if _, err := s.do(ctx, "ticket", string(u), user.MakeLinkedTicket{MakeTicket: made, EveryMS: checkEvery.Milliseconds(), Link: link}); err != nil {
		return "", err
	}
	return s.deps.Secret().SealTicket(s.deps.Cluster, t), nil
}

// DueChecks yields the users of a group about whom their provider is to be asked. It ends early if the group does not answer.
func (s *Service) DueChecks(ctx context.Context, g shard.GroupID) iter.Seq[user.DueCheck] {
	return func(yield func(user.DueCheck) bool) {
		q := user.ChecksQuery{UntilMS: s.deps.Now().UnixMilli()}
		for more := g != shard.Meta && s.AllowsProviders() == nil; more; {
			var page []user.DueCheck
			parts, err := s.askGroups(ctx, opCheck, []shard.GroupID{g}, q.Request)
			if err == nil {
				page, err = q.Decode(parts[0].Answer)
			}
			if err != nil {
				s.deps.Log.Debug("failed to list the SSO sessions that are due for revalidation", "group", g, "err", err)
			}
			for _, q.After = range page {
				if !yield(q.After) {
					return
				}
			}
			more = len(page) == user.ListMax
		}
	}
}

// BeginCheck takes the link of a user that is to be checked now. ok is false if there is none, or another node has it.
func (s *Service) BeginCheck(ctx context.Context, u chat.UserID, every time.Duration) (l user.Link, ok bool, err error) {
	r, err := s.do(ctx, opCheck, string(u), user.BeginCheck{User: u, EveryMS: every.Milliseconds()})
	if err != nil {
		return l, false, err
	}
	return user.ReadBegun(r.Data)
}

// EndCheck records what came of it.
func (s *Service) EndCheck(ctx context.Context, c user.EndCheck) error {
	_, err := s.do(ctx, opCheck, string(c.User), c)
	if c.Refused {
		s.ended(c.User, err)
	}
	return err
}

// EndLinked ends the sessions, of whomever, whose link has a name and is no newer than issuedS. It gives their users.
func (s *Service) EndLinked(ctx context.Context, name []byte, issuedS int64) (users []chat.UserID, err error) {
	if err := s.AllowsProviders(); err != nil {
		return nil, err
	}
	q := user.LinkedQuery{Name: name}
	parts, err := s.askAll(ctx, "sign out", q.Request)
	for _, part := range parts {
		found, wrong := q.Decode(part.Answer)
		users, err = append(users, found...), cmp.Or(err, wrong)
	}
	for _, u := range users {
		_, failed := s.do(ctx, "sign out", string(u), user.EndLinked{User: u, Name: name, IssuedS: issuedS})
		s.ended(u, failed)
		err = cmp.Or(err, failed)
	}
	return users, err
}

var errNoPasswords = chat.E("sign in", chat.Forbidden, "password sign-in is disabled; use single sign-on (chatnode login --sso)", nil)

// TakesPasswords is false where people sign in at identity providers only.
func (s *Service) TakesPasswords() bool { return !s.deps.NoPasswords }

// MayHavePassword is false for users who sign in at a provider: a password of their own would outlive their account there.
func (s *Service) MayHavePassword(ctx context.Context, u chat.UserID) (bool, error) {
	if s.deps.NoPasswords {
		return false, nil
	}
	id, err := s.Identity(ctx, u)
	if err != nil || !id.Known {
		return err == nil, err
	}
	return s.HasPassword(ctx, u) // an operator may have given one
}
