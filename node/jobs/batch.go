package jobs

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// batch collects the users who must be notified about the conversations of one Raft group. The users are grouped by the
// Raft group that stores each user.
type batch struct {
	deps    *NewsDeps
	reached map[chat.UserID]bool
	news    map[shard.GroupID][]user.News
	told    bool
}

// wants reports whether a user may have a push subscription. It returns false only if the user is known to have none.
func (b *batch) wants(u chat.UserID) bool {
	has, known := b.reached[u]
	return has || !known
}

func (b *batch) add(id chat.ConvID, a reads.Absent) {
	for _, u := range a.Users {
		g := b.deps.GroupOf(u.User)
		b.news[g] = append(b.news[g], user.News{User: u.User, Conv: id, No: u.MsgNo})
	}
}

// tell records the pending notifications in the users' Raft groups. It returns the conversations for which at least one
// user's notification could not be recorded.
func (b *batch) tell(ctx context.Context) (failed map[chat.ConvID]bool, err error) {
	failed = make(map[chat.ConvID]bool)
	for _, news := range b.news {
		one := b.ask(ctx, news)
		if one == nil {
			one = b.propose(ctx, news)
		}
		if one != nil {
			err = one
			for _, n := range news {
				failed[n.Conv] = true
			}
		}
	}
	return failed, err
}

// ask queries which of the users have a push subscription. It skips users for whom the answer is already cached.
func (b *batch) ask(ctx context.Context, news []user.News) error {
	var users []chat.UserID
	asked := make(map[chat.UserID]bool)
	for i, n := range news {
		if _, known := b.reached[n.User]; !known && !asked[n.User] {
			asked[n.User] = true
			users = append(users, n.User)
		}
		if len(users) == 0 || len(users) < user.ListMax && i < len(news)-1 {
			continue
		}
		has, err := b.deps.Reached(ctx, users)
		if err != nil {
			return err
		}
		for i, u := range users {
			b.reached[u] = has[i]
		}
		users = users[:0]
	}
	return nil
}

func (b *batch) propose(ctx context.Context, news []user.News) error {
	var d user.Due
	for i, n := range news {
		if b.reached[n.User] {
			d.News = append(d.News, n)
		}
		if len(d.News) == 0 || len(d.News) < user.NewsMax && i < len(news)-1 {
			continue
		}
		d.User = d.News[0].User
		if err := b.deps.Tell(ctx, d); err != nil {
			return err
		}
		d.News, b.told = d.News[:0], true
	}
	return nil
}
