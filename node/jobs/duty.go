// Package jobs implements the background jobs of a store node: message retention, attachment expiry, moving attachments
// to S3, queueing push notifications, backfilling feeds and purging deleted messages from disk.
//
// [Purge] runs for every local replica. The other jobs run on the leader of each Raft group, and make their changes by
// proposing commands that are safe to repeat. They keep no essential state in memory, so the next leader can continue the work.
package jobs

import (
	"context"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// Pauses of [Backfill]. One command takes up to some 10 ms of applying.
const (
	pause     = 100 * time.Millisecond // between two commands of a group
	pollPause = time.Second            // while groups wait for their level, or refuse
)

// Deps is what the duties need of the node.
type Deps struct {
	Level    func() fsm.Level                                                // of the cluster
	Led      func() []shard.GroupID                                          // the groups that this node leads
	View     func(g shard.GroupID) (View, error)                             // of the local state
	Propose  func(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) // to the local leader
	KeepName func(u chat.UserID, done func(error))                           // nobody else can register it then
	Logger   *slog.Logger
}

// View is a view of a group.
type View interface {
	fsm.Reader
	Close() error
}

// Backfill gives the conversations of before level 2 their rows for feeds, and keeps the names
// of their members: who could register one would read what its user has read.
type Backfill struct {
	deps Deps
	wake chan struct{}
	done map[shard.GroupID]bool
	kept map[chat.UserID]struct{} // names, so that each is proposed about once
}

// NewBackfill makes the duty; [Backfill.Run] does it.
func NewBackfill(deps Deps) *Backfill {
	return &Backfill{deps: deps, wake: make(chan struct{}, 1), done: map[shard.GroupID]bool{}, kept: map[chat.UserID]struct{}{}}
}

// Wake makes it look again: the node leads other groups, or the cluster has changed.
func (b *Backfill) Wake() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

// Run works until ctx ends. It sleeps while there is nothing to do.
func (b *Backfill) Run(ctx context.Context) {
	for {
		var after <-chan time.Time
		if wait := b.round(ctx); wait > 0 {
			after = time.After(wait)
		}
		select {
		case <-ctx.Done():
			return
		case <-b.wake:
		case <-after:
		}
	}
}

// round takes each group one step on and says when to go on, 0 for when woken.
func (b *Backfill) round(ctx context.Context) (wait time.Duration) {
	if b.deps.Level() < fsm.Level2 {
		return 0
	}
	for _, g := range b.deps.Led() {
		if g == shard.Meta || b.done[g] {
			continue
		}
		has, users, err := b.look(g)
		if err == nil && !has {
			err = b.keepNames(ctx, users)
		}
		if err == nil && !has {
			err = b.step(ctx, g)
		}
		switch {
		case err != nil: // not raised yet, or led by another now
			b.deps.Logger.Debug("postponed building the conversation lists of a Raft group", "group", g, "err", err)
			wait = max(wait, pollPause)
		case has:
			b.done[g] = true
		default:
			wait = max(wait, pause)
		}
	}
	return wait
}

// look reads whether a group has all rows, else the users whom the next step is about.
func (b *Backfill) look(g shard.GroupID) (has bool, users map[chat.UserID]struct{}, err error) {
	v, err := b.deps.View(g)
	if err != nil {
		return false, nil, err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	if has, err = rows.HasFeeds(v, uint32(g)); has || err != nil {
		return has, nil, err
	}
	users, err = conv.BackfillUsers(v, uint32(g))
	return false, users, err
}

func (b *Backfill) step(ctx context.Context, g shard.GroupID) error {
	return Propose(ctx, b.deps.Propose, g, conv.Backfill{})
}

// proposeUnlessMoved is [Propose] for what the leader of a slot's next group will find to do as well.
func proposeUnlessMoved(ctx context.Context, to func(shard.GroupID, []byte, func(fsm.Result, error)), g shard.GroupID, c fsm.Command) error {
	if err := Propose(ctx, to, g, c); chat.CodeOf(err) != chat.Moved {
		return err
	}
	return nil
}

// Propose proposes a command to a group and waits for the answer.
func Propose(ctx context.Context, to func(shard.GroupID, []byte, func(fsm.Result, error)), g shard.GroupID, c fsm.Command) error {
	answer := make(chan error, 1)
	to(g, fsm.Encode(nil, c), func(res fsm.Result, err error) {
		if err == nil {
			err = res.Err("apply")
		}
		answer <- err
	})
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return chat.E("apply", chat.ShuttingDn, "", nil)
	}
}
