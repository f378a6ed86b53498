package router

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/shard"
)

// GroupReader reads from Raft groups that the caller selects. [Router] implements it.
type GroupReader interface {
	Mapper
	ReadEach(ctx context.Context, reads []GroupRead, wait time.Duration) error
}

// ClusterReader is what a service needs to read from the whole cluster. [Router] implements it.
type ClusterReader interface {
	Reader
	GroupReader
	// Level returns the cluster's feature level.
	Level() fsm.Level
	// RoundTrip returns the round-trip time to the nodes.
	RoundTrip() *rtt.Estimate
}

// AskAll sends a query to every Raft group that stores users and conversations, and fails unless all of them respond. Each user and
// conversation is covered by exactly one response, even while slots move. See [Router.ReadEach] for the meaning of wait.
func AskAll[T any](ctx context.Context, r GroupReader, q Query[T], wait time.Duration) ([]T, error) {
	return WithStableMap(r, func(m *shard.Map) ([]T, error) { return askGroups(ctx, r, m.Holders(), q, wait) })
}

// AskGroup sends a query to the leader of one Raft group.
func AskGroup[T any](ctx context.Context, r GroupReader, g shard.GroupID, q Query[T], wait time.Duration) (answer T, err error) {
	answers, err := askGroups(ctx, r, []shard.GroupID{g}, q, wait)
	if err != nil {
		return answer, err
	}
	return answers[0], nil
}

func askGroups[T any](ctx context.Context, r GroupReader, groups []shard.GroupID, q Query[T], wait time.Duration) ([]T, error) {
	req, err := q.Request()
	if err != nil {
		return nil, err
	}
	reads := ToEach(groups, req)
	if err := ReadAll(ctx, r, reads, wait); err != nil {
		return nil, err
	}
	answers := make([]T, len(reads))
	for i := range reads {
		if answers[i], err = q.Decode(reads[i].Answer); err != nil {
			return nil, err
		}
	}
	return answers, nil
}

// ReadAll is like [Router.ReadEach], but fails unless every read gets a response.
func ReadAll(ctx context.Context, r GroupReader, reads []GroupRead, wait time.Duration) error {
	if err := r.ReadEach(ctx, reads, wait); err != nil {
		return err
	}
	if slices.ContainsFunc(reads, func(read GroupRead) bool { return !read.Answered }) {
		return chat.E("read", chat.Unavailable, "part of the cluster is unavailable; try again later", nil)
	}
	return nil
}
