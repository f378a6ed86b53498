package push

import (
	"context"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	subscribedMax = 1 << 20 // users whose subscription status is cached
	groupsAtOnce  = 32      // Raft groups in which notifications are recorded concurrently
)

// subscribedTTL is how long [recipients] caches that a user has no push subscription. If the user subscribes during this time,
// the leader of the user's Raft group finds the messages that were skipped.
const subscribedTTL = 10 * time.Second

// recipients collects the users who must be notified, and records their pending notifications in batches. It is not safe for
// concurrent use.
type recipients struct {
	deps       Deps
	medium     *medium
	batches    map[shard.GroupID]*batch // by the Raft group that stores the users
	subscribed map[chat.UserID]bool     // caches which users have a subscription
	since      time.Time                // when the field subscribed was last cleared
	failures   map[shard.GroupID]failure
}

// batch holds the notifications to record in one Raft group.
type batch struct {
	urgent, bulk []user.News
	rings        []user.News
	subscribed   map[chat.UserID]bool // has an entry for each user
	unknown      []chat.UserID        // the users whose entries have yet to be looked up
	recorded     bool
	err          error
}

// failure is the last failure of a Raft group. It is remembered so that not every batch waits for a group that has no leader.
type failure struct {
	at  time.Time
	err error
}

func newRecipients(deps Deps, m *medium) *recipients {
	return &recipients{
		deps: deps, medium: m,
		batches: make(map[shard.GroupID]*batch), subscribed: make(map[chat.UserID]bool), failures: make(map[shard.GroupID]failure),
	}
}

// add collects those of the users who must be notified about a conversation. It overwrites the slice. The call is one that has just
// started, or nil.
func (r *recipients) add(id chat.ConvID, a *reads.Absent, users []chat.UserID, call *chat.Call) error {
	if time.Since(r.since) > subscribedTTL || len(r.subscribed) > subscribedMax {
		clear(r.subscribed)
		r.since = time.Now()
	}
	users = slices.DeleteFunc(users, func(u chat.UserID) bool {
		has, known := r.subscribed[u]
		return known && !has
	})
	unread, err := r.medium.unread(a, users, r.deps.Clock.Now().UnixMilli())
	for _, u := range unread {
		g := r.deps.Router.Map().GroupOfKey(string(u.User))
		b := r.batches[g]
		if b == nil {
			b = &batch{subscribed: make(map[chat.UserID]bool)}
			r.batches[g] = b
		}
		if !b.subscribed[u.User] && !r.subscribed[u.User] {
			b.unknown = append(b.unknown, u.User)
		}
		b.subscribed[u.User] = true
		if ringTime(call, u.User, r.deps.Clock.Now()) > 0 {
			b.rings = append(b.rings, user.News{User: u.User, Conv: id, No: u.MsgNo})
			continue
		}
		if u.Personal != 0 {
			b.urgent = append(b.urgent, user.News{User: u.User, Conv: id, No: u.Personal})
		}
		if u.MsgNo > u.Personal {
			b.bulk = append(b.bulk, user.News{User: u.User, Conv: id, No: u.MsgNo})
		}
	}
	return err
}

// record stores the collected notifications in the users' Raft groups. It returns the conversations for which at least one
// user's notification could not be recorded, and whether any notification was recorded.
func (r *recipients) record(ctx context.Context) (failed map[chat.ConvID]bool, recorded bool, err error) {
	maps.DeleteFunc(r.failures, func(_ shard.GroupID, f failure) bool { return time.Since(f.at) >= scanRetryDelay })
	var all errgroup.Group
	all.SetLimit(groupsAtOnce)
	for g, b := range r.batches {
		all.Go(func() error {
			if b.err = r.failures[g].err; b.err == nil {
				b.err = b.record(ctx, &r.deps, r.medium)
			}
			return b.err
		})
	}
	err = all.Wait()
	failed = make(map[chat.ConvID]bool)
	for g, b := range r.batches {
		recorded = recorded || b.recorded
		if b.err == nil {
			if !r.medium.email { // nothing would find the skipped messages of a user who has just verified an address
				maps.Copy(r.subscribed, b.subscribed)
			}
			continue
		}
		if r.failures[g].err == nil {
			r.failures[g] = failure{time.Now(), b.err}
		}
		for _, n := range slices.Concat(b.rings, b.urgent, b.bulk) {
			failed[n.Conv] = true
		}
	}
	clear(r.batches)
	return failed, recorded, err
}

func (b *batch) record(ctx context.Context, deps *Deps, m *medium) error {
	for users := range slices.Chunk(b.unknown, user.ListMax) {
		has, err := router.Ask(ctx, deps.Router, user.ReachedQuery{Users: users, Email: m.email})
		if err != nil {
			return err
		}
		for i, u := range users {
			b.subscribed[u] = has[i]
		}
	}
	if err := b.proposeRings(ctx, deps); err != nil {
		return err
	}
	if err := b.propose(ctx, deps, m, b.urgent, false); err != nil {
		return err
	}
	return b.propose(ctx, deps, m, b.bulk, true)
}

func (b *batch) propose(ctx context.Context, deps *Deps, m *medium, all []user.News, bulk bool) error {
	all = slices.DeleteFunc(slices.Clone(all), func(n user.News) bool { return !b.subscribed[n.User] })
	for news := range slices.Chunk(all, user.NewsMax) {
		result, err := deps.Router.ProposeWait(ctx, string(news[0].User), fsm.Encode(nil, m.due(news, bulk)))
		if err != nil {
			return err
		}
		if err := result.Err("push"); err != nil {
			return err
		}
		b.recorded = true
	}
	return nil
}

// anyTarget reports whether any user has a push subscription. It needs responses from all Raft groups only to report that there is none.
func anyTarget(ctx context.Context, cluster Reader) (bool, error) {
	var q user.TargetCountQuery
	req, err := q.Request()
	if err != nil {
		return false, err
	}
	return router.WithStableMap(cluster, func(m *shard.Map) (bool, error) {
		if m.ListIndex != 0 { // in a cluster that large, asking costs more than it can save
			return true, nil
		}
		parts := router.ToEach(m.Holders(), req)
		failure := router.ReadAll(ctx, cluster, parts, feedWait)
		for _, part := range parts {
			if count, err := q.Decode(part.Answer); err != nil || count > 0 {
				return count > 0, err
			}
		}
		return false, failure
	})
}
