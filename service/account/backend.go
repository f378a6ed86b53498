package account

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// proposeWait is the timeout for changing an account, including the time spent waiting for a new Raft leader.
const proposeWait = 10 * time.Second

// Store gives access to the replicated state. A node's router implements it.
type Store interface {
	router.Reader
	router.GroupReader
	Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error))
	ReadReplicas(ctx context.Context, req []byte) [][]byte
	GroupOf(key string) (shard.GroupID, error)
	Level() fsm.Level
}

// backend reads and changes the replicated state on behalf of the other types of this package.
type backend struct {
	deps   *Deps
	caches profileCaches
	links  *linkCache
}

// clusterNow returns the time for expiry dates, which other nodes check.
func (s backend) clusterNow() time.Time { return s.deps.Clock.At(s.deps.Now()) }

// do proposes a command to the Raft group that owns `key`, and waits for the result. A rejection is returned as an error.
func (s backend) do(ctx context.Context, op, key string, cmd fsm.Command) (fsm.Result, error) {
	r, err := router.Await(ctx, func(done func(fsm.Result, error)) {
		router.ProposeWithKey(s.deps.Store, router.KeyOf(ctx), key, fsm.Encode(nil, cmd), s.deps.Now().Add(proposeWait), func(r fsm.Result, err error) {
			s.caches.forget(chat.UserID(key)) // even after an error or a cancellation, because the command may have been applied
			s.links.invalidate(key, cmd)
			done(r, err)
		})
	})
	switch {
	case err == nil:
		return r, r.Err(op)
	case ctx.Err() != nil:
		return r, chat.E(op, chat.Canceled, "the client canceled the request; the change may still have been applied", err)
	}
	return r, err
}

func (s backend) account(ctx context.Context, u chat.UserID) (user.Known, error) {
	return ask(ctx, s, user.AccountQuery{User: u, Level: wire.Linearizable})
}

// askReplicas runs a query with [router.Router.ReadReplicas].
func askReplicas[T any](ctx context.Context, s backend, q router.Query[T]) (results []T) {
	req, err := q.Request()
	if err != nil || s.deps.Store.Level() < fsm.Level2 {
		return nil
	}
	for _, response := range s.deps.Store.ReadReplicas(ctx, req) {
		if result, err := q.Decode(response); err == nil {
			results = append(results, result)
		}
	}
	return results
}

// ask runs a query. It fails if the cluster's feature level does not support accounts yet.
func ask[T any](ctx context.Context, s backend, q router.Query[T]) (answer T, err error) {
	if err := s.deps.Store.Level().Allow(fsm.Encode(nil, user.EndSession{})); err != nil {
		return answer, err
	}
	return router.Ask(ctx, s.deps.Store, q)
}

// needLevel3 returns an error below feature level 3, where nodes of older releases could not serve the query.
func (s backend) needLevel3(op string) error {
	return s.deps.Store.Level().Require(fsm.Level3, op, "this request")
}

// needLevel4 returns an error that names a feature if the cluster is below feature level 4.
func (s backend) needLevel4(feature string) error {
	return s.deps.Store.Level().Require(fsm.Level4, feature, feature)
}
