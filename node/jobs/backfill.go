package jobs

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

// Backfill creates the feed rows (the entries of users' conversation lists) for conversations that predate feature
// level 2. It also reserves the user names of those conversations' members, because anyone who registered such a name
// could read that user's conversations.
type Backfill struct {
	Host        leaderjob.Host
	ReserveName func(u chat.UserID, done func(error)) // reserves a user name against registration

	done     map[shard.GroupID]bool
	reserved map[chat.UserID]struct{} // names already reserved, to avoid repeated proposals
}

// Run performs the backfill until ctx is canceled.
func (b *Backfill) Run(ctx context.Context) {
	b.done, b.reserved = map[shard.GroupID]bool{}, map[chat.UserID]struct{}{}
	b.Host.Run(ctx, leaderjob.Job{Name: "backfill", Interval: time.Second, Step: b.step})
}

// step creates the feed rows of a Raft group's next conversations, after reserving the names of their members.
func (b *Backfill) step(ctx context.Context, g shard.GroupID) (more bool, err error) {
	if b.done[g] {
		return false, nil
	}
	var users map[chat.UserID]struct{}
	err = b.Host.Read(g, func(r fsm.Reader) error {
		complete, err := rows.HasFeeds(r, uint32(g))
		if err != nil || complete {
			b.done[g] = err == nil
			return err
		}
		more = true
		users, err = conv.BackfillUsers(r, uint32(g))
		return err
	})
	if err != nil || !more {
		return false, err
	}
	if err := b.reserveNames(ctx, users); err != nil {
		return false, err
	}
	err = b.Host.Apply(ctx, g, conv.Backfill{})
	return err == nil, err
}

const (
	namesAtOnce = 64
	namesKnown  = 100_000 // maximum number of reserved names to cache
)

// reserveNames reserves each of the given user names, so that no one else can register them. It skips names that cannot be
// registered anyway.
func (b *Backfill) reserveNames(ctx context.Context, users map[chat.UserID]struct{}) error {
	answers := make(chan error, namesAtOnce)
	var failed error
	open := 0
	wait := func() {
		failed = cmp.Or(failed, <-answers)
		open--
	}
	for u := range users {
		if _, reserved := b.reserved[u]; reserved || !user.ValidName(u) {
			continue
		}
		if open == namesAtOnce {
			wait()
		}
		if failed != nil || ctx.Err() != nil {
			break
		}
		open++
		b.ReserveName(u, func(err error) { answers <- err })
	}
	for open > 0 {
		wait()
	}
	if err := cmp.Or(failed, ctx.Err()); err != nil {
		return err
	}
	if len(b.reserved) > namesKnown {
		clear(b.reserved)
	}
	maps.Copy(b.reserved, users)
	return nil
}
