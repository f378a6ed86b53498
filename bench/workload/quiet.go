package workload

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

const (
	syncedEach = 40          // messages
	markEvery  = 8           // of them: a mark may take a second
	leaderSure = time.Second // after which no other node takes itself for a leader
)

// oneByOne runs operations sequentially on the idle cluster. Under load, operations overlap, so the checker must accept results
// that it can reject here. A slow machine also reaches few of the important cases under load.
func (l *Workload) oneByOne(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	for _, g := range l.guests { // what comes later is not for them
		g.admit(ctx, true)
		g.admit(ctx, false)
	}
	for _, p := range l.pairs {
		p.set(ctx, true)
		p.send(ctx)
		p.set(ctx, false)
		p.send(ctx)
	}
	if l.has(Feeds) {
		if err := l.syncEach(ctx); err != nil {
			return err
		}
	}
	for _, g := range l.guests {
		if err := l.workers[0].sendOne(ctx, g.conv); err != nil {
			return err
		}
		l.read(ctx, g.cl, &check.Op{Kind: check.Read, Conv: g.conv, User: g.user, Device: device, Limit: pageMax}, wire.Linearizable)
	}
	return l.caughtUp(ctx)
}

// syncEach writes messages to one conversation and syncs a device after each message, because a later change would hide one
// that the feed missed. It occasionally marks an entry as read.
func (l *Workload) syncEach(ctx context.Context) error {
	w, r, conv := l.workers[len(l.workers)-1], l.readers[0], l.convs[0]
	nodes := l.c.serving()
	err := launch.Until(ctx, "a feed when all is quiet", func() error {
		_, err := r.sync(ctx, nodes[0].URL, synced{}, true)
		return err
	})
	for i := 0; err == nil && i < syncedEach; i++ {
		at, since := nodes[i%len(nodes)].URL, r.known[len(r.known)-1]
		if err = w.sendOne(ctx, conv); err == nil {
			err = r.reach(ctx, at, since, conv, l.head(conv))
			if i%markEvery == 0 {
				r.mark(ctx, at)
			}
		}
	}
	return err
}

// reach syncs until the response shows a conversation up to its head. A long delay is recorded for the checker.
func (r *reader) reach(ctx context.Context, at string, since synced, conv string, head uint64) error {
	var begun time.Time // of the first answer: a leader that stood still has only then begun to learn that it was replaced
	return launch.Until(ctx, "a feed with what was acknowledged", func() error {
		late := !begun.IsZero() && time.Since(begun) > leaderSure
		rows, err := r.sync(ctx, at, since, !late)
		if err == nil && begun.IsZero() {
			begun = time.Now()
		}
		if err == nil && !late && !slices.ContainsFunc(rows, func(row check.Row) bool { return row.Conv == conv && row.Head >= head }) {
			err = fmt.Errorf("%s does not show seq %d of %s", at, head, conv)
		}
		return err
	})
}
