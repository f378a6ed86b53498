package raftgroup

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
)

// ErrAmbiguous is wrapped by the error of a proposal that may or may not be in
// the log. Proposing the same bytes again is safe, since they carry the client's
// id.
var ErrAmbiguous = errors.New("the operation may or may not have taken effect")

const busyRetry = 20 * time.Millisecond

var (
	errNotLeader = chat.E("propose", chat.NotLeader, "this node is not the leader of the Raft group", nil)
	errLost      = chat.E("propose", chat.Unavailable, "the leader changed; the write may or may not have been applied: retry with the same ID", ErrAmbiguous)
	errBusy      = &chat.Error{Op: "propose", Code: chat.Busy, Msg: "too many writes are queued for the Raft group: try again later", RetryAfter: busyRetry}
	errStale     = &chat.Error{Op: "propose", Code: chat.Busy, Msg: "the Raft group is overloaded; the write was not applied: retry", RetryAfter: time.Second}
	errTooLarge  = chat.E("propose", chat.TooLarge, "the command exceeds the maximum size of a Raft log entry", nil)
	errNoGroup   = chat.E("raft group", chat.NotLeader, "this node has no replica of the Raft group", nil)
	errEmpty     = chat.E("raft group", chat.NotLeader, "this node's replica of the Raft group has not received any data yet", nil)

	errHaltedLeader = chat.E("raft group", chat.NotLeader, "this node's replica of the Raft group has halted, and its data is outdated", nil)
	errStopping     = chat.E("raft group", chat.NotLeader, "this node's replica of the Raft group is stopping", nil)
	errOutcome      = errors.New("the number of results from applying a Raft log entry differs from the number of commands in the entry")
	errReadLost     = chat.E("read", chat.NotLeader, "a quorum did not confirm that this node is still the leader", nil)
	errReadBusy     = &chat.Error{Op: "read", Code: chat.Busy, Msg: "too many reads are queued for the Raft group: try again later", RetryAfter: busyRetry}
)

// proposeError sorts what Raft says of an entry: in no log, or not known.
func proposeError(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress),
		errors.Is(err, raft.ErrEnqueueTimeout):
		return errNotLeader
	case errors.Is(err, raft.ErrLeadershipLost):
		return errLost
	default:
		return chat.E("propose", chat.Unavailable, "the write may or may not have been applied: retry with the same client ID", errors.Join(ErrAmbiguous, err))
	}
}
