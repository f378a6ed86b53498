package subscription

import (
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/queries"
)

// Service opens subscriptions. A node has one, whose fields do not change once it is in use.
type Service struct {
	Backend  queries.Backend
	Tails    Tails
	Accesses *Accesses
	Registry *Registry
	Presence *presence.Tracker // may be nil
	Backlogs *backlog.Budget   // nil delays no page
	Logger   *slog.Logger
	Clock    *clustertime.Clock // nil means the system clock
}

// Config contains the limits and timeouts of a [Set]. Start from [DefaultConfig].
type Config struct {
	ReadWait     time.Duration // the timeout of a read, measured from its arrival
	TryWait      time.Duration // the timeout of a subscription's first read attempt; it doubles with each retry
	RetryWait    time.Duration // the delay before a failed catch-up read is retried
	FrameBytes   int           // the approximate maximum size of an outgoing frame
	CatchUpBytes int           // the size limit of one catch-up read
}

// DefaultConfig returns the limits that are documented in docs/reference/limits.md.
func DefaultConfig() Config {
	return Config{ReadWait: 10 * time.Second, TryWait: 50 * time.Millisecond, RetryWait: 200 * time.Millisecond, FrameBytes: 32 << 10, CatchUpBytes: 64 << 10}
}
