package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// Config bounds the connections. Start from [DefaultConfig].
type Config struct {
	FramesMax     int           // unacknowledged per stream and direction; at least ackEarly
	CallsMax      int           // outstanding per stream
	BytesMax      int           // waiting to be sent, per stream
	FeedBytesMax  int           // waiting to be sent, per feed
	AttachMax     int           // conversations per feed
	PingEvery     time.Duration // while calls are outstanding; see linkPings
	FeedPings     uint64        // intervals of PingEvery between two pings of a feed that is in use
	SilentAfter   time.Duration // without any frame after a ping: calls fail over
	BreakAfter    time.Duration // without any frame after a ping: the connection is opened anew
	ReconnectMax  time.Duration // longest pause between attempts
	ControlsMax   int           // unary calls at once
	ReadsMax      int           // reads that run at once for one stream; one group takes what is left
	HandshakeTime time.Duration // of TLS, or until the first byte
	HandshakesMax int           // at once
	MeshMax       int           // nodes of the largest cluster in which every node stays connected to all others
	OpenWait      time.Duration // for a connection that is opened on demand, on a LAN: then calls fail over
	IdleAfter     time.Duration // without use: such a connection is closed
}

// DefaultConfig is that of a store node.
func DefaultConfig() Config {
	return Config{
		FramesMax:     16,
		CallsMax:      16 << 10,
		BytesMax:      32 << 20,
		FeedBytesMax:  8 << 20,
		AttachMax:     200_000,
		PingEvery:     250 * time.Millisecond,
		FeedPings:     4,
		SilentAfter:   time.Second,
		BreakAfter:    3 * time.Second,
		ReconnectMax:  500 * time.Millisecond,
		ControlsMax:   64,
		ReadsMax:      256,
		HandshakeTime: 5 * time.Second,
		HandshakesMax: 128,
		MeshMax:       16,
		OpenWait:      250 * time.Millisecond,
		IdleAfter:     30 * time.Second,
	}
}

// FrontendConfig is that of a front-end: there may be a thousand, each with more conversations
// open than a store node.
func FrontendConfig() Config {
	c := DefaultConfig()
	c.FeedPings, c.AttachMax = 16, attachMaxFrontend
	return c
}

const attachMaxFrontend = 1 << 20

// Backend serves what other nodes forward; package router has it.
type Backend interface {
	// ServePropose checks and proposes cmd, which it may keep. done is called
	// exactly once.
	ServePropose(g shard.GroupID, cmd []byte, done func(fsm.Result, error))
	// ServeRead appends the answer of an encoded request to dst.
	ServeRead(ctx context.Context, g shard.GroupID, req, dst []byte) ([]byte, error)
	// Refused gives an error that says "not the leader" the leader's name.
	Refused(g shard.GroupID, err error) error
	// Led appends the groups that this node leads.
	Led(dst []shard.GroupID) []shard.GroupID
}

// Control serves the unary calls. Errors with a code reach the caller as such.
type Control interface {
	// Join adds a node to the cluster and answers with the map.
	Join(ctx context.Context, j Join) (*shard.Map, error)
	// Attach lets a front-end use the cluster and answers with the map.
	Attach(ctx context.Context, n shard.Node) (*shard.Map, error)
	// Map is the newest map that this node knows.
	Map(ctx context.Context) (*shard.Map, error)
	// Status tells of this node and its replicas.
	Status(ctx context.Context) (shard.NodeStatus, error)
	// Change changes the membership or the leader of a group that this node
	// leads.
	Change(ctx context.Context, c shard.Change) error
}

// Directory is where front-ends are listed.
type Directory interface {
	// Report takes what a front-end says of itself on a stream, nil when that has ended. It
	// keeps nothing of report.
	Report(stream any, report []byte)
	// Listing is what other front-ends are told of all.
	Listing() []byte
}

// Join is what a node says to join.
type Join struct {
	Token  string
	Node   shard.Node
	Secret string // as [Identity] has it
}

// Identity is who this node is, as far as it knows yet.
type Identity struct {
	Self    shard.NodeID
	Cluster func() string // "" while this node has not joined
	Epoch   func() uint64 // of its map
	Secret  func() string // tells whether two nodes verify tokens by the same secret, and nothing else of it; nil for nobody who does

	Frontend bool               // no member of the cluster
	Prover   func() Prover      // by which front-ends are known; nil for nobody who is one, or lets them in
	Clock    *clustertime.Clock // nil means the system clock
}

// Dialer opens connections to peer ports; with TLS, speaking [ALPN]. nil dials
// plain TCP.
type Dialer func(ctx context.Context, addr string) (net.Conn, error)

// ALPN is the protocol that gRPC connections name on a TLS peer port; the Raft
// transport names [ALPNRaft].
const (
	ALPN     = "h2"
	ALPNRaft = "chatnode-raft/1"
)

func errDown(node shard.NodeID) error {
	return chat.E("forward", chat.NotLeader, "", fmt.Errorf("no connection to node %s", node))
}

// errOpening makes the router retry a proposal without looking for another leader.
func errOpening() error {
	return errBusy("forward", "the connection to another node is being opened: try again")
}

var errBroken = errors.New("the stream to the other node was closed")
