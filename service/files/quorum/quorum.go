// Package quorum replicates attachment uploads to a majority of a Raft group's replicas, and reads files from any replica. It is
// independent of the network transport.
//
// There is no leader and no lock. The node that receives the request sends each piece to all replicas concurrently, and continues
// as long as a majority keeps up. Replicas are compared by their checkpoints ([files.Checkpoint]), which hold the hash of all bytes so
// far.
//
// Invariants:
//
//	S1  An upload is reported as finished only when a majority has finished it with the same hash.
//	S2  A replica always continues from one of its own checkpoints, and is sent a new checkpoint only for the bytes that it has received
//	    since. Its checkpoints therefore always match its data.
//	S3  An upload resumes at the furthest checkpoint of any replica that responds. If fewer than a majority have that checkpoint, other
//	    replicas are first brought up to that checkpoint.
//	S4  If a majority no longer has a finished upload, the upload was sent, deleted or aborted. The upload is not copied back from a slower
//	    replica.
package quorum

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/files"
)

// Replica is the attachment directory of one node, local or remote. See [files.Dir] for the methods.
type Replica interface {
	Stat(ctx context.Context, key files.Key, by chat.UserID, claim bool) (files.State, error)
	Begin(ctx context.Context, u files.Upload, from files.Checkpoint) (files.Writer, error)
	Discard(ctx context.Context, key files.Key, by chat.UserID) error
	Open(ctx context.Context, c files.Copy, offset, length int64) (io.ReadCloser, error)
}

const (
	grace              = time.Second      // extra time for the remaining replicas once a majority has responded
	quorumTimeout      = 30 * time.Second // timeout for a majority to respond
	checkpointBytes    = 8 << 20          // bytes between checkpoints
	checkpointInterval = time.Second      // time between checkpoints on a slow connection
	pieceTimeout       = 10 * time.Second // send a partial piece after this time, so that replicas see that the upload is active
)

// Replicator replicates the uploads that one process receives.
type Replicator struct {
	RoundTrip *rtt.Estimate // to the replicas; set it before the first call

	buffers buffers
	running sync.WaitGroup // calls to replicas, which may outlive their request

	// Tests replace these with faulty versions, to check that the simulation detects the faults.
	quorum func(replicas int) int
	same   func(a, b files.Checkpoint) bool
}

// New returns a Replicator.
func New() *Replicator {
	return &Replicator{
		quorum: func(replicas int) int { return replicas/2 + 1 },
		same:   func(a, b files.Checkpoint) bool { return a == b },
	}
}

// Wait waits for outstanding calls to slow replicas.
func (s *Replicator) Wait() { s.running.Wait() }

// Open reads a file from the first replica that has it. It fails with the error code `expired` if all replicas report that they have no
// copy.
func Open(ctx context.Context, set []Replica, c files.Copy, offset, length int64) (io.ReadCloser, error) {
	var failed error
	for _, r := range set {
		body, err := r.Open(ctx, c, offset, length)
		if err == nil {
			return body, nil
		}
		if chat.CodeOf(err) != chat.NotFound {
			failed = errors.Join(failed, err)
		}
	}
	if failed != nil {
		return nil, errUnavailable("no node that stores this file is reachable; try again later", failed)
	}
	return nil, chat.E("read file", chat.Expired, "no replica has a copy of this file", nil)
}

// Discard aborts an upload on all replicas that respond.
func (s *Replicator) Discard(ctx context.Context, set []Replica, key files.Key, by chat.UserID) error {
	r := ask(s, set, func(r Replica) (struct{}, error) { return struct{}{}, r.Discard(ctx, key, by) }, nil)
	_, err := r.collect(ctx, s.quorum(len(set)), nil)
	return err
}

func errUnavailable(msg string, cause error) error {
	return &chat.Error{Op: "files", Code: chat.Unavailable, Msg: msg, Err: cause, RetryAfter: time.Second, NoEffect: true}
}
