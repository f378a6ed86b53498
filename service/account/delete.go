package account

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	opDelete = "delete"

	leaveEvery   = 10 * time.Second
	leaveAtMost  = time.Minute // the time limit per user in one round
	leaveDevice  = conv.DeletedDevice
	successorAsk = 3 // the maximum attempts to leave a conversation whose members keep changing
)

// Delete permanently deletes an account and removes the user from their conversations. The name can never be registered again.
// The user's messages remain, and so do their direct conversations, which the other user can still read.
func (s *Service) Delete(ctx context.Context, u chat.UserID) error {
	_, err := s.do(ctx, opDelete, string(u), user.DeleteUser{User: u})
	s.ended(u, err)
	s.names.forget(u)
	if err != nil {
		return err
	}
	if err := s.leave(ctx, u); err != nil {
		s.deps.Log.Info("failed to remove a deleted user from their conversations; will retry", "user", u, "err", err)
	}
	return nil // FinishDeletions retries after a failure
}

// DeleteOwn deletes the caller's account after checking their password.
func (s *Service) DeleteOwn(ctx context.Context, who auth.Principal, password, address string) error {
	if _, err := s.confirm(ctx, who, password, address); err != nil {
		return err
	}
	return s.Delete(ctx, who.User)
}

// FinishDeletions periodically completes deletions that were interrupted, by removing the deleted users from their conversations. It runs
// until ctx is canceled. The function `led` returns the Raft groups that this node leads.
func (s *Service) FinishDeletions(ctx context.Context, led func() []shard.GroupID) {
	for range mono.Ticks(ctx, leaveEvery) {
		if s.deps.Store.Level() < fsm.LevelOf(fsm.TagDeleteUser) {
			continue
		}
		if err := s.Finish(ctx, led()); err != nil && ctx.Err() == nil {
			s.deps.Log.Debug("failed to remove deleted users from their conversations; will retry", "err", err)
		}
	}
}

// Finish performs one round of [Service.FinishDeletions].
func (s *Service) Finish(ctx context.Context, led []shard.GroupID) error {
	parts, err := s.askGroups(ctx, opDelete, slices.DeleteFunc(led, func(g shard.GroupID) bool { return g == shard.Meta }), user.LeavingQuery{}.Request)
	for _, r := range parts {
		leaving, wrong := user.LeavingQuery{}.Decode(r.Answer)
		err = cmp.Or(err, wrong)
		for _, u := range leaving {
			one, cancel := context.WithTimeout(ctx, leaveAtMost)
			err = cmp.Or(s.leave(one, u), err)
			cancel()
		}
	}
	return err
}

// leave removes a deleted user from all conversations, and releases the user's email addresses.
func (s *Service) leave(ctx context.Context, u chat.UserID) error {
	_, failed := router.WithStableMap(s.deps.Store, func(m *shard.Map) (_ struct{}, failed error) {
		for _, g := range m.Holders() {
			failed = cmp.Or(failed, s.leaveGroup(ctx, u, g))
		}
		return struct{}{}, failed
	})
	if err := cmp.Or(failed, s.freeHandles(ctx, u)); err != nil {
		return err
	}
	_, err := s.do(ctx, opDelete, string(u), user.DeleteUser{User: u, Left: true})
	return err
}

// leaveGroup removes a user from the conversations in one Raft group. It repeats until none is left, because other users may
// add the user concurrently.
func (s *Service) leaveGroup(ctx context.Context, u chat.UserID, g shard.GroupID) error {
	for {
		all, err := s.memberships(ctx, u, g)
		if err != nil || len(all) == 0 {
			return err
		}
		var failed error
		for _, id := range all {
			failed = cmp.Or(failed, s.leaveOne(ctx, u, id))
		}
		if failed != nil {
			return failed
		}
	}
}

// memberships returns the conversations in a Raft group that a deleted user still has to leave. A direct conversation cannot be left, so it
// is blocked instead. Below feature level 3, direct conversations are skipped, because a block would prevent the other user from deleting
// messages.
func (s *Service) memberships(ctx context.Context, u chat.UserID, g shard.GroupID) (all []chat.ConvID, err error) {
	for q, more := (reads.FeedQuery{User: u}), true; more; {
		parts, err := s.askGroups(ctx, opDelete, []shard.GroupID{g}, q.Request)
		if err != nil {
			return nil, err
		}
		f, err := q.Decode(parts[0].Answer)
		if err != nil {
			return nil, err
		}
		for i := range f.Rows {
			row := &f.Rows[i]
			settled := rows.IsDirect(row.Conv) && (row.Flags&rows.Blocks != 0 || s.deps.Store.Level() < fsm.Level3)
			if row.Role != chat.NoRole && !settled {
				all = append(all, row.Conv)
			}
			q.Before = f.Rows[i].Place()
		}
		more = f.More
	}
	return all, nil
}

// leaveOne removes a user from one conversation. If the user is its last owner, another member becomes an owner first.
func (s *Service) leaveOne(ctx context.Context, u chat.UserID, id chat.ConvID) error {
	if chat.DirectPeer(id, u) == u { // saved messages, which no one else can read
		_, err := s.do(ctx, "leave", string(id), conv.Delete{Conv: id, Actor: u, ClientID: randomID()})
		if chat.CodeOf(err) == chat.NotFound {
			return nil
		}
		return err
	}
	if rows.IsDirect(id) {
		_, err := s.do(ctx, "leave", string(id), conv.SetMark{Conv: id, User: u, Device: leaveDevice, Mask: rows.Blocks, Flags: rows.Blocks})
		return err
	}
	for range successorAsk {
		err := s.change(ctx, u, id, chat.Change{User: u})
		switch chat.CodeOf(err) {
		case chat.NotMember, chat.NotFound:
			return nil
		case chat.LastOwner:
		default:
			return err
		}
		in, err := router.Ask(ctx, s.deps.Store, reads.InfoQuery{Conv: id, User: u, Freshness: reads.Freshness{Level: wire.Linearizable}})
		if err != nil {
			return err
		}
		if err := s.handOver(ctx, u, &in); err != nil && chat.CodeOf(err) != chat.AlreadyMember {
			return err
		}
	}
	return chat.E(opDelete, chat.Conflict, "could not remove the user from a conversation because its members keep changing; try again", nil)
}

// handOver makes another member an owner. It chooses the member who has held the highest role for the longest time. A disabled
// user is chosen only as a last resort, and deleted users are removed instead.
func (s *Service) handOver(ctx context.Context, u chat.UserID, in *chat.Info) error {
	others := slices.DeleteFunc(in.Members, func(m chat.Member) bool { return m.User == u })
	slices.SortStableFunc(others, func(a, b chat.Member) int { return cmp.Or(cmp.Compare(b.Role, a.Role), cmp.Compare(a.Seq, b.Seq)) })
	var disabled chat.UserID
	for _, m := range others {
		known, err := ask(ctx, s, user.AccountQuery{User: m.User})
		switch {
		case err != nil:
			return err
		case known.Flags&user.Deleted != 0:
			if err := s.change(ctx, u, in.Conv, chat.Change{User: m.User}); err != nil && chat.CodeOf(err) != chat.NotMember {
				return err
			}
		case known.Flags&user.Disabled != 0:
			disabled = cmp.Or(disabled, m.User)
		default:
			return s.change(ctx, u, in.Conv, chat.Change{User: m.User, Role: chat.Owner})
		}
	}
	if disabled == "" {
		return nil // no other member is left
	}
	return s.change(ctx, u, in.Conv, chat.Change{User: disabled, Role: chat.Owner})
}

func (s *Service) change(ctx context.Context, u chat.UserID, id chat.ConvID, to chat.Change) error {
	c := conv.ChangeMembers{Conv: id, Actor: u, Device: leaveDevice, ClientID: randomID(), Changes: []chat.Change{to}}
	_, err := s.do(ctx, "leave", string(id), c)
	return err
}
