package session

import (
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
)

// Config bounds one session. Start from [DefaultConfig].
type Config struct {
	HelloWait        time.Duration // from the connection to hello
	ProposeWait      time.Duration // for a quorum, leader changes included
	ReadWait         time.Duration // for one read, from its arrival
	TryWait          time.Duration // of a subscription's first try to read; each further one has twice the time
	SlotWait         time.Duration // after which a read is taken to wait for another node, and releases its slot
	RetryWait        time.Duration // before a failed catch-up read is tried again
	StallMax         time.Duration // something waits and nothing is taken: slow_reader
	QueueBytesMax    int           // waiting to be taken
	FrameBytes       int           // outgoing frames are closed near this size
	UnackedMax       int           // sends of one conversation without an answer
	SendsMax         int           // of all conversations
	SubscriptionsMax int
	RequestsMax      int // reads asked for and not answered
	ReadersMax       int // reads of one queue at once, without those that wait for another node
	CatchUpBytes     int // of one catch-up read
	BadFramesMax     int // frames that are not JSON before the end
	ObjectsPerSecMax int
}

// DefaultConfig gives the limits that docs/protocol.md names.
func DefaultConfig() Config {
	return Config{
		HelloWait: 10 * time.Second, ProposeWait: 10 * time.Second, ReadWait: 10 * time.Second,
		TryWait: 50 * time.Millisecond, SlotWait: 20 * time.Millisecond, RetryWait: 200 * time.Millisecond, StallMax: 30 * time.Second,
		QueueBytesMax: 256 << 10, FrameBytes: 32 << 10,
		UnackedMax: chat.UnackedPerConvMax, SendsMax: 2048, SubscriptionsMax: 1000,
		RequestsMax: 64, ReadersMax: 4, CatchUpBytes: 64 << 10, BadFramesMax: 16, ObjectsPerSecMax: 100_000,
	}
}

// Deps is what sessions stand on.
type Deps struct {
	Marks *Marks // of the whole node
	// Follow calls moved, which must not block, now and when the feed of a user may have
	// changed in a group, or with [shard.Meta] in any, until stop is called.
	Follow   func(user chat.UserID, moved func(shard.GroupID)) (stop func())
	Presence *presence.Tracker
	// Typing tells the others in a conversation that a user writes, if he may. It must not block.
	Typing   func(conv chat.ConvID, user chat.UserID)
	Backend  Backend
	Tails    Tails
	Verify   func(token string) (auth.Principal, error)
	Registry *Registry
	Accesses *Accesses       // of the whole node
	Sharing  *Sharing        // likewise
	Writes   *ratelimit.Rate // of each user; nil for any
	Node     string
	Logger   *slog.Logger
}

// Transport carries a session's frames.
type Transport interface {
	// Wake says that NextFrame has a frame. It must not block and is not
	// called again before NextFrame has returned none.
	Wake()
}
