package router

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/shard"
)

// Config bounds a router. Of each bound one group may take as much as is left. Start
// from [DefaultConfig].
type Config struct {
	ProposalsMax int           // in flight and waiting on this node
	BytesMax     int64         // of their commands
	ReadsMax     int           // at once, on a LAN
	Deadline     time.Duration // of a request that brings none, and the longest
	Sweep        time.Duration // between looks at deadlines and leaders
	BackoffMax   time.Duration // between attempts of one group
	Grace        time.Duration // a deposed leader's to answer what it holds
	BusyRetry    time.Duration // what busy tells the caller to wait
}

// DefaultConfig is right for a node with a few thousand clients.
func DefaultConfig() Config {
	return Config{
		ProposalsMax: 32 << 10,
		BytesMax:     64 << 20,
		ReadsMax:     1024,
		Deadline:     10 * time.Second,
		Sweep:        25 * time.Millisecond,
		BackoffMax:   20 * time.Millisecond,
		Grace:        25 * time.Millisecond,
		BusyRetry:    50 * time.Millisecond,
	}
}

// Validate reports every fault under its key.
func (c Config) Validate() error {
	var errs []error
	positive := func(key string, v int64) {
		if v < 1 {
			errs = append(errs, fmt.Errorf("%s: must be at least 1, got %d", key, v))
		}
	}
	positive("proposals_max", int64(c.ProposalsMax))
	positive("bytes_max", c.BytesMax)
	positive("reads_max", int64(c.ReadsMax))
	positive("deadline", int64(c.Deadline))
	positive("sweep", int64(c.Sweep))
	positive("backoff_max", int64(c.BackoffMax))
	positive("grace", int64(c.Grace))
	positive("busy_retry", int64(c.BusyRetry))
	return errors.Join(errs...)
}

// Local is this node's host of Raft groups. [LocalOf] makes one of a host whose
// View method returns a type of its own.
type Local = Host[fsm.View]

// Host is a host of Raft groups with views of type V.
type Host[V fsm.View] interface {
	// Propose queues cmd with the group's proposer, or refuses it at once. done
	// runs exactly once and must not be held up.
	Propose(g shard.GroupID, cmd []byte, done func(fsm.Result, error))
	// ReadIndex returns when a read of the local state is linearizable.
	ReadIndex(ctx context.Context, g shard.GroupID) error
	View(g shard.GroupID) (V, error)
	// Leader is who the local replica takes for the leader; ok is false when it
	// knows none, or there is no local replica.
	Leader(g shard.GroupID) (node shard.NodeID, ok bool)
	IsLeader(g shard.GroupID) bool
	// Groups lists the Raft groups that have a local replica, in ascending order.
	Groups() []shard.GroupID
}

type local[V fsm.View] struct{ Host[V] }

func (l local[V]) View(g shard.GroupID) (fsm.View, error) { return l.Host.View(g) }

// LocalOf makes a [Local] of a host.
func LocalOf[V fsm.View](h Host[V]) Local { return local[V]{h} }

// Caller takes the answers of a remote proposal.
type Caller interface {
	// Answered is called exactly once for each token that Propose accepted.
	// Nothing of res may be kept by the one who calls.
	Answered(token uint64, res fsm.Result, err error)
	// Deadline is when nobody waits for the answer any more, as mono.Now. It takes no lock.
	Deadline() int64
}

// Remote is the connections to the other nodes.
type Remote interface {
	// Up reports whether node answers, or has not been tried yet. It does not block.
	Up(node shard.NodeID) bool
	// Propose sends cmd to node. It does not block, keeps nothing of cmd when it
	// returns, and may call c before. With an error nothing was sent and c is
	// not called. The code busy means that the same node should be tried again.
	Propose(node shard.NodeID, g shard.GroupID, cmd []byte, c Caller, token uint64) error
	// Read sends an encoded request and waits for the encoded answer.
	Read(ctx context.Context, node shard.NodeID, g shard.GroupID, req []byte) ([]byte, error)
}

// Deps are what a router works with.
type Deps struct {
	Self   shard.NodeID
	Local  Local
	Remote Remote
	// Answer reads what an encoded request asks for from a view of group g, and appends
	// the encoded answer to dst.
	// Its error has the code moved where the view lacks a slot that the request is about.
	Answer func(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error)
	// Irrelevant reports whether the local replica of group g certainly has no conversation and no mention of a user. It must not block,
	// and may be nil.
	Irrelevant func(g shard.GroupID, about Member) bool
	// Equivalent is called with a command that was rejected with the code conflict or exists. If the command may be a retry that
	// is encoded differently from its first attempt, it returns a Rewrite, and otherwise nil. It must not block, and may be nil.
	Equivalent func(cmd []byte) Rewrite
	// FetchMap has the map of a node fetched, in case it is newer. It does not block, and may be nil.
	FetchMap func(node shard.NodeID)
	// Greet returns when the nodes have reported which groups they lead, or are considered down. It may be nil.
	Greet   func(ctx context.Context, nodes []shard.NodeID)
	Metrics Metrics
	Tracer  *trace.Tracer // nil if tracing is disabled

	RoundTrip *rtt.Estimate      // to the other nodes
	Clock     *clustertime.Clock // nil means the system clock
}

// Metrics are called on the paths of requests and must be cheap. Each may be
// nil.
type Metrics struct {
	Retried   func()              // a proposal is sent again
	Moved     func()              // an attempt met a node that does not lead
	Forwarded func()              // a proposal goes to another node
	Busy      func()              // a request was refused for its number or bytes
	Expired   func()              // a proposal met its deadline
	Recovered func(time.Duration) // a group took proposals again after so long
}

func count(f func()) {
	if f != nil {
		f()
	}
}
