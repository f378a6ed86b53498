package session

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Backend is the replicated log as a front-end sees it: any node's router.
// Every method may be called from many goroutines.
type Backend interface {
	// Propose hands an encoded command of the conversation to its group's
	// leader and retries the same bytes over leader changes until the deadline.
	// It never blocks. done is called exactly once, perhaps before Propose
	// returns, on a goroutine that it must not hold up. cmd belongs to the
	// backend from then on.
	Propose(key chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error))

	// Read brings an encoded request to who can answer it: see [router.Ask].
	router.Reader
	// ReadEach asks several groups at once, as [router.Router.ReadEach].
	ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error
	// Map says which groups there are, nil while this node does not know.
	Map() *shard.Map
	// Level is what the whole cluster can read: what came later is refused.
	Level() fsm.Level
}

// Tail is the live end of one conversation, shared by all that have it open.
// Its methods take no lock that is held while entries are read.
type Tail interface {
	// HeadFor is the newest seq known, 0 while none is, but not beyond the entry
	// above after and since that removes user.
	HeadFor(after, since chat.Seq, user chat.UserID) chat.Seq
	// Append appends the JSON of the entries above after, with commas between,
	// up to about bytesMax. It stops behind an entry above since that removes
	// user (removed). ok is false when the entry after+1 has left the tail, or is
	// not in it yet while newer ones are known to exist: then the log has it.
	Append(dst []byte, after, since chat.Seq, user chat.UserID, bytesMax int) (out []byte, last chat.Seq, removed, ok bool)
	// Marks gives how far members have read since the place after, and the next place.
	// ok is false when some are missing here: then the log has them.
	Marks(after uint64) (list []reads.Mark, next uint64, ok bool)
	// Frame gives a whole frame with the entries above after, up to last, which others
	// write, too; more says that there are others behind it. It gives none when the
	// session has to make its own.
	Frame(after, since chat.Seq, bytesMax int) (text []byte, last chat.Seq, more bool)
	// Skip is up to where a live subscription leaves out what comes after after. ok is
	// false when the log has to say whether the user may still read.
	Skip(after, since chat.Seq) (to chat.Seq, ok bool)
	// HearTyping calls fn, which must not block, for who writes in the conversation.
	HearTyping(fn func(user chat.UserID))
	// Close ends the interest. The function given at Open may be called once
	// more, by a round that has begun.
	Close()
}

// Tails opens tails, live for the newest entries only. moved is called whenever the head has
// moved; it must not block and not call the tail.
type Tails func(id chat.ConvID, live bool, moved func()) Tail

var errNoMap = chat.E("route", chat.Unavailable, "this node has not loaded the cluster metadata yet; try again shortly", nil)

// RetryAfter refuses a request that the client may repeat after wait.
func RetryAfter(code chat.Code, msg string, wait time.Duration) error {
	return &chat.Error{Code: code, Msg: msg, RetryAfter: wait}
}

// ClusterOf is the id of the cluster, "" while the node does not know it.
func ClusterOf(b Backend) string {
	if m := b.Map(); m != nil {
		return m.Cluster
	}
	return ""
}
