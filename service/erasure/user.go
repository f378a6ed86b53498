package erasure

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	requestWait    = 10 * time.Second // the timeout for one read or command
	startsInFlight = 16
)

// Store gives access to all Raft groups. A node's router implements it.
type Store interface {
	router.GroupReader
	Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error))
}

// Users erases the deleted users for whom erasure was requested ([user.EraseAccount]).
//
// A first pass starts a job in each of the user's conversations immediately. A message that was sent before the deletion can still be
// appended afterward, for example by a node that was cut off. The erasure is therefore complete only when each conversation has finished a
// job that started after the grace period.
type Users struct {
	Host  leaderjob.Host
	Store Store
	Grace time.Duration // the setting storage.erasure_grace
}

// Run works on the users of the Raft groups that this node leads, until ctx is canceled.
func (j Users) Run(ctx context.Context) {
	started := map[shard.GroupID]map[user.PendingErasure]bool{}
	j.Host.Run(ctx, leaderjob.Job{
		Name: "user erasure", Interval: interval, MinLevel: fsm.LevelOf(fsm.TagEraseAccount),
		Step: func(ctx context.Context, g shard.GroupID) (more bool, err error) {
			started[g], err = j.step(ctx, g, started[g])
			return false, err
		},
	})
}

// step advances every pending erasure of a Raft group. The set `before` holds the erasures whose first pass is complete, and step returns
// the updated set. A new leader repeats the first pass, which is harmless.
func (j Users) step(ctx context.Context, g shard.GroupID, before map[user.PendingErasure]bool) (started map[user.PendingErasure]bool, failed error) {
	started = map[user.PendingErasure]bool{}
	var last user.PendingErasure
	for ctx.Err() == nil {
		var page []user.PendingErasure
		if err := j.Host.Read(g, func(r fsm.Reader) (err error) {
			page, err = user.PendingErasures(r, uint32(g), last.User, pageSize)
			return err
		}); err != nil {
			return before, err
		}
		for _, last = range page {
			var err error
			if started[last] = before[last]; started[last] {
				err = j.finish(ctx, last)
			} else {
				_, err = j.pass(ctx, reads.ErasureQuery{User: last.User, SinceMS: last.RequestedMS, Exhaustive: true})
				started[last] = err == nil
			}
			if err != nil {
				failed = cmp.Or(failed, fmt.Errorf("user %s: %w", last.User, err))
			}
		}
		if len(page) < pageSize {
			break
		}
	}
	return started, failed
}

// finish makes the final pass once the grace period has ended, and records the erasure as complete if that pass finds nothing to do.
func (j Users) finish(ctx context.Context, e user.PendingErasure) error {
	if fsm.Future(e.RequestedMS, clustertime.Now().UnixMilli()) && j.Host.Level() >= fsm.Level5 {
		// The clock was wrong. Restart the jobs, which would seem to have begun after the grace period, and then the period itself.
		if _, err := j.pass(ctx, reads.ErasureQuery{User: e.User, SinceMS: math.MaxInt64}); err != nil {
			return err
		}
		return j.propose(ctx, string(e.User), user.EraseAccount{User: e.User})
	}
	graceEndMS := e.RequestedMS + j.Grace.Milliseconds()
	if e.Leaving || clustertime.Now().UnixMilli() < graceEndMS {
		return nil
	}
	if complete, err := j.pass(ctx, reads.ErasureQuery{User: e.User, SinceMS: graceEndMS}); err != nil || !complete {
		return err
	}
	return j.propose(ctx, string(e.User), user.EraseAccount{User: e.User, Done: true})
}

// pass starts the missing jobs in all Raft groups, and reports whether all jobs were already complete. An unavailable Raft group does not
// delay the others.
func (j Users) pass(ctx context.Context, q reads.ErasureQuery) (complete bool, err error) {
	return router.WithStableMap(j.Store, func(m *shard.Map) (complete bool, failed error) {
		complete = true
		for _, g := range m.Holders() {
			done, err := j.passGroup(ctx, g, q)
			complete, failed = complete && done, cmp.Or(failed, err)
		}
		return complete, failed
	})
}

func (j Users) passGroup(ctx context.Context, g shard.GroupID, q reads.ErasureQuery) (complete bool, err error) {
	for complete = true; ; {
		page, err := router.AskGroup(ctx, j.Store, g, q, requestWait)
		if err != nil {
			return false, err
		}
		complete = complete && len(page.Unstarted) == 0 && !page.Running
		var starts errgroup.Group
		starts.SetLimit(startsInFlight)
		for _, id := range page.Unstarted {
			starts.Go(func() error { return j.propose(ctx, string(id), conv.EraseUser{Conv: id, User: q.User}) })
		}
		if err := starts.Wait(); err != nil {
			return false, err
		}
		if q.After = page.Next; q.After == "" {
			return complete, nil
		}
	}
}

func (j Users) propose(ctx context.Context, key string, cmd fsm.Command) error {
	res, err := router.Await(ctx, func(done func(fsm.Result, error)) {
		j.Store.Propose(key, fsm.Encode(nil, cmd), time.Now().Add(requestWait), done)
	})
	if err != nil {
		return err
	}
	return res.Err("erase")
}
