package session

import (
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
)

// Config contains the limits and timeouts of a session. Start from [DefaultConfig].
type Config struct {
	subscription.Config // its ReadWait and FrameBytes apply to all reads and frames

	HelloWait        time.Duration // how long a new connection has to send hello
	ProposeWait      time.Duration // how long a write waits for a quorum, including leader changes
	SlotWait         time.Duration // a read that takes longer is assumed to wait for another node, and stops counting toward ReadersMax
	StallMax         time.Duration // how long a client may leave output unread before it is closed with slow_reader
	QueueBytesMax    int           // the size limit of the output queue
	UnackedMax       int           // the maximum number of unacknowledged sends per conversation
	SendsMax         int           // the maximum number of unacknowledged writes across all conversations
	SubscriptionsMax int
	RequestsMax      int // the maximum number of pending reads
	ReadersMax       int // maximum concurrent reads per queue on a LAN, not counting reads that have exceeded SlotWait
	BadFramesMax     int // the number of malformed frames after which the session is closed
	ObjectsPerSecMax int
}

// DefaultConfig returns the limits that are documented in docs/reference/limits.md.
func DefaultConfig() Config {
	return Config{
		Config:    subscription.DefaultConfig(),
		HelloWait: 10 * time.Second, ProposeWait: 10 * time.Second, SlotWait: 20 * time.Millisecond, StallMax: 30 * time.Second,
		QueueBytesMax: 256 << 10, UnackedMax: chat.UnackedPerConvMax, SendsMax: 2048, SubscriptionsMax: 1000,
		RequestsMax: 64, ReadersMax: 4, BadFramesMax: 16, ObjectsPerSecMax: 100_000,
	}
}

// Backend gives a session access to the replicated log. A node's router implements it. All methods are safe for concurrent use.
type Backend interface {
	writes.Backend
	queries.Backend
	convlist.Backend
}

// Deps contains the dependencies of a session.
type Deps struct {
	Subscriptions *subscription.Service

	Marks    *writes.Marks // shared by all sessions of the node
	Follow   convlist.Follow
	Presence *presence.Tracker
	// Typing sends a user's typing indicator to the other members, if the user may write in the conversation. It must not block.
	Typing       func(conv chat.ConvID, user chat.UserID)
	Email        bool // the node has a mailer
	EmailNotices bool // the server is configured to send email notices
	Calls        bool // the server is configured to host calls
	Backend      Backend
	Verify       func(token string) (auth.Principal, error)
	Registry     *Registry         // shared by all sessions of the node
	Sender       *writes.Sender    // shared by all sessions of the node, and by the HTTP API
	Meter        Meter             // nil records no metrics
	Tracer       *trace.Tracer     // nil if tracing is disabled
	Sharing      *queries.Sharing  // shared by all sessions of the node
	Shedder      *queries.Shedder  // shared with the HTTP API; nil rejects no read
	Backlogs     *backlog.Budget   // shared with the transports; nil delays no page
	Writes       *ratelimit.Rate   // the rate limit for each user's writes; nil means unlimited
	GuestWrites  *ratelimit.Rate   // like Writes, and applies to guests in addition
	CPU          *cpubudget.Budget // nil means that the process is never overloaded
	Node         string
	Logger       *slog.Logger
	Clock        *clustertime.Clock // nil means the system clock
}

// Transport carries a session's frames.
type Transport interface {
	// Wake signals that NextFrame has a frame to return. It must not block. Wake is not called again until NextFrame has returned nil,
	// except when a full queue grows, so that the transport can account for its memory.
	Wake()
}

// Gate is a [Transport] that can reject an authenticated caller before the welcome frame.
type Gate interface {
	// The argument replaces is true if the same device has another connection.
	Admit(who *auth.Principal, replaces bool) error
}
