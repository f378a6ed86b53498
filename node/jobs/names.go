package jobs

import (
	"cmp"
	"context"
	"maps"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

const (
	namesAtOnce = 64
	namesKnown  = 100_000 // maximum number of reserved names to cache
)

// keepNames reserves each of the given user names, so that no one else can register them. It skips names that cannot be
// registered anyway.
func (b *Backfill) keepNames(ctx context.Context, users map[chat.UserID]struct{}) error {
	answers := make(chan error, namesAtOnce)
	var failed error
	open := 0
	wait := func() {
		failed = cmp.Or(failed, <-answers)
		open--
	}
	for u := range users {
		if _, kept := b.kept[u]; kept || !user.ValidName(u) {
			continue
		}
		if open == namesAtOnce {
			wait()
		}
		if failed != nil || ctx.Err() != nil {
			break
		}
		open++
		b.deps.KeepName(u, func(err error) { answers <- err })
	}
	for open > 0 {
		wait()
	}
	if err := cmp.Or(failed, ctx.Err()); err != nil {
		return err
	}
	if len(b.kept) > namesKnown {
		clear(b.kept)
	}
	maps.Copy(b.kept, users)
	return nil
}
