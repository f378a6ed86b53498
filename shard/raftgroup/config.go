package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// Config bounds and times a host. Start from [DefaultConfig].
type Config struct {
	Heartbeat     time.Duration // silence after which a leader is replaced; also its lease
	CommitTimeout time.Duration // how late an idle follower learns of a commit

	QueueCommandsMax int // waiting for one group's proposer
	QueueBytesMax    int
	QueueWaitMax     time.Duration // after which a queued command is dropped: its caller would be gone before the answer
	ReadersMax       int           // waiting for a group's quorum round

	LogBytesMax        int64         // the usual limit for one group; at least half of it is kept for replicas that lag
	LogBytesKeep       int64         // what a cut leaves where nobody does
	LogAgeMax          time.Duration // without a cut, after which there is one to what is kept
	InstallBytesPerSec int64

	// These limits apply to the sum of all groups' logs. Beyond them, a replica that is far behind gets a snapshot.
	BacklogBytesMax   int64 // bounds the time to verify the logs at startup
	BacklogEntriesMax int64 // bounds the memory for their index

	StuckWrite time.Duration // a log write this slow ends the process
}

// DefaultConfig is right for a cluster in one place.
func DefaultConfig() Config {
	return Config{
		Heartbeat:          time.Second,
		CommitTimeout:      500 * time.Millisecond,
		QueueCommandsMax:   8192,
		QueueBytesMax:      4 << 20,
		QueueWaitMax:       6 * time.Second, // of the router's ten
		ReadersMax:         16 << 10,
		LogBytesMax:        64 << 20,
		LogBytesKeep:       1 << 20,
		LogAgeMax:          time.Hour,
		InstallBytesPerSec: 256 << 20,
		BacklogBytesMax:    16 << 30,
		BacklogEntriesMax:  4 << 20,
		StuckWrite:         15 * time.Second,
	}
}

// Validate reports every fault under its key.
func (c Config) Validate() error {
	var errs []error
	atLeast := func(key string, v, low int64) {
		if v < low {
			errs = append(errs, fmt.Errorf("%s: %d is less than the minimum of %d", key, v, low))
		}
	}
	atLeast("heartbeat", int64(c.Heartbeat), int64(20*time.Millisecond))
	atLeast("commit_timeout", int64(c.CommitTimeout), int64(time.Millisecond))
	atLeast("queue_commands_max", int64(c.QueueCommandsMax), 1)
	atLeast("queue_bytes_max", int64(c.QueueBytesMax), fsm.CommandBytesMax)
	atLeast("queue_wait_max", int64(c.QueueWaitMax), 1)
	atLeast("readers_max", int64(c.ReadersMax), 1)
	atLeast("log_bytes_max", c.LogBytesMax, 1)
	atLeast("log_bytes_keep", c.LogBytesKeep, 0)
	atLeast("log_age_max", int64(c.LogAgeMax), int64(time.Second))
	atLeast("stuck_write", int64(c.StuckWrite), int64(10*time.Millisecond))
	return errors.Join(errs...)
}

// Watermarks keeps, apart from the log, what replicas have promised others;
// *store.Dir is one.
type Watermarks interface {
	Watermark(g shard.GroupID) (p store.Watermark, ok bool)
	SetWatermark(g shard.GroupID, p store.Watermark) error
	Forget(g shard.GroupID) error
}

// Deps are what a host works with.
type Deps struct {
	Cluster string
	NodeID  shard.NodeID
	Logs    store.Log
	State   *store.State
	Machine func(shard.GroupID) fsm.Machine
	// Listener yields connections that begin with transport.FirstByte, Dial makes
	// them; TLS, where it is used, is on both already.
	Listener   net.Listener
	Dial       func(ctx context.Context, addr string) (net.Conn, error)
	Addresses  func(shard.NodeID) string                  // where a node's peer port is now
	Placed     func(shard.GroupID, shard.NodeID) bool     // whether the map gives a node a replica; nil: not known
	VerifyPeer func(id shard.NodeID, conn net.Conn) error // nil: names are taken as given
	Gate       *transport.Gate                            // nil: every process of a peer is accepted
	Watermarks Watermarks                                 // nil: none are kept
	Reserve    *store.Reserve                             // where writes wait for space; may be nil
	Fatal      func(error)                                // the node has to end; called at most once
	Avoided    func(shard.NodeID) bool                    // whether a peer is slow or draining; nil: none is
	Logger     *slog.Logger
	Metrics    Metrics
	Tracer     *trace.Tracer      // nil for none
	Clock      *clustertime.Clock // nil means the system clock
}

// Metrics are called on hot paths and must be cheap. Each may be nil.
type Metrics struct {
	Proposed  func(commands, bytes int) // an entry was handed to Raft
	Committed func(took time.Duration)  // and was applied
	ReadRound func(readers int)         // one quorum round

	Refused   func() // a proposal met a full queue, or waited too long
	Led       func() // this node leads
	Lost      func() // no longer
	Cut       func() // a log begins later now
	Installed func() // a snapshot came in
	PeerDead  func() // a peer's process has ended
}

func count(metric func()) {
	if metric != nil {
		metric()
	}
}
