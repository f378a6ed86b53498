// Package quorum writes one upload to all replicas of a group, and reads files from any of them. It knows no network.
//
// There is no leader and no lock. The node that has the request sends each piece to all replicas at once, and goes on
// while a majority follows. Replicas are compared by their marks, which hold the hash of all bytes so far.
//
// Invariants:
//
//	S1  An upload is reported as finished only when a majority has it finished with the same hash.
//	S2  A replica gets a mark only for bytes that it was sent after a mark of its own, so its marks are true.
//	S3  An upload goes on at the furthest mark of any replica that answers. Where fewer than a majority have that mark,
//	    others are brought up to it first.
//	S4  A finished upload that a majority no longer has was sent, erased or given up. It is not copied back from a slower replica.
package quorum

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/files"
)

// Replica is the directory of one node, as [files.Dir] describes its methods.
type Replica interface {
	Stat(ctx context.Context, key files.Key, by chat.UserID, claim bool) (files.State, error)
	Begin(ctx context.Context, u files.Upload, from files.Mark) (files.Writer, error)
	Discard(ctx context.Context, key files.Key, by chat.UserID) error
	Open(ctx context.Context, c files.Copy, offset, length int64) (io.ReadCloser, error)
}

const (
	grace     = time.Second      // that the others get once a majority has answered
	stepWait  = 30 * time.Second // for a majority
	markBytes = 8 << 20          // between two marks
	markEvery = time.Second      // on a slow line
	pieceWait = 10 * time.Second // after which a short piece is sent, so that replicas see that the upload lives
)

// Spread runs the uploads of one process.
type Spread struct {
	buffers buffers
	running sync.WaitGroup // calls to replicas, which may outlast their request

	// Tests replace these, to see that the simulation notices.
	quorum func(replicas int) int
	same   func(a, b files.Mark) bool
}

// New makes a Spread.
func New() *Spread {
	return &Spread{
		quorum: func(replicas int) int { return replicas/2 + 1 },
		same:   func(a, b files.Mark) bool { return a == b },
	}
}

// Wait waits for the calls that slow replicas have not answered yet.
func (s *Spread) Wait() { s.running.Wait() }

// Open reads a copy from the first replica that has it. The answer is expired if all say that they have none.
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
		return nil, later("no node that stores this file is reachable; try again later", failed)
	}
	return nil, chat.E("read file", chat.Expired, "no replica has a copy of this file", nil)
}

// Discard gives up an upload on all replicas that answer.
func (s *Spread) Discard(ctx context.Context, set []Replica, key files.Key, by chat.UserID) error {
	r := ask(s, set, func(r Replica) (struct{}, error) { return struct{}{}, r.Discard(ctx, key, by) }, nil)
	_, err := r.collect(ctx, s.quorum(len(set)), nil)
	return err
}

func later(msg string, cause error) error {
	return &chat.Error{Op: "files", Code: chat.Unavailable, Msg: msg, Err: cause, RetryAfter: time.Second, NoEffect: true}
}
