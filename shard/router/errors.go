package router

import (
	"context"
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// leaderHint is the cause within a moved error: who leads now.
type leaderHint shard.NodeID

func (h leaderHint) Error() string { return fmt.Sprintf("the leader is node %s", string(h)) }

// MovedTo is the refusal of a node that does not lead: nothing was appended.
// With an empty leader it is not_leader.
func MovedTo(leader shard.NodeID) error {
	if leader == "" {
		return chat.E("route", chat.NotLeader, "the leader of the Raft group is not known", nil)
	}
	return chat.E("route", chat.Moved, "", leaderHint(leader))
}

// HintOf is the leader that a moved error names.
func HintOf(err error) (shard.NodeID, bool) {
	if h, ok := errors.AsType[leaderHint](err); ok {
		return shard.NodeID(h), true
	}
	return "", false
}

// verdict is what an attempt's error means for its proposal.
type verdict uint8

const (
	final     verdict = iota // refused for good, not appended
	again                    // not appended, another attempt may succeed
	ambiguous                // may have been appended; another attempt tells
	refused                  // not appended by this attempt, and not worth another
)

func judge(err error) verdict {
	switch chat.CodeOf(err) {
	case chat.Moved, chat.NotLeader:
		return again
	case chat.Busy, chat.DiskFull, chat.RateLimited:
		return refused
	case chat.Unavailable, chat.ShuttingDn, chat.Internal, chat.Timeout, chat.Canceled:
		return ambiguous
	default:
		return final
	}
}

// errNoRoom is why nothing was sent to another node, which may well lead.
var errNoRoom = errors.New("too many requests to the destination node are in flight")

func errUnavailable(maybe bool) error {
	e := chat.E("propose", chat.Unavailable, "no leader responded in time and the write was not applied: try again", nil)
	e.NoEffect = !maybe
	if maybe {
		e.Msg = "the request timed out and may or may not have been applied: retry with the same client ID"
	}
	return e
}

func (r *Router) errBusy(op string) error {
	count(r.deps.Metrics.Busy)
	e := chat.E(op, chat.Busy, "too many requests are in flight on this node or for this Raft group: try again later", nil)
	e.RetryAfter = r.cfg.BusyRetry
	return e
}

// ContextError is the error of a request whose context has ended.
func ContextError(ctx context.Context, op string) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return chat.E(op, chat.Canceled, "", ctx.Err())
	}
	return chat.E(op, chat.Timeout, "the request timed out", ctx.Err())
}

func errNoMap() error {
	return chat.E("route", chat.Unavailable, "this node has not received the cluster's placement map yet: try again", nil)
}

func errStopping() error {
	e := chat.E("route", chat.ShuttingDn, "this node is shutting down", nil)
	e.NoEffect = true
	return e
}
