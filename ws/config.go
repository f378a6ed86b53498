package ws

import (
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/wire"
)

// Config bounds the WebSockets of a node. Start from [DefaultConfig].
type Config struct {
	FrameBytesMax  int64 // of one client frame
	ConnectionsMax int
	GreetingsMax   int // connections that are not welcomed yet
	Shards         int // melody instances, each with a goroutine that writes
	PingEvery      time.Duration
	PongWait       time.Duration
	WriteWait      time.Duration // longer than a session may stand still, which has its own code
	CloseWait      time.Duration // for the client to close after the node did
	TickEvery      time.Duration // between looks at the clock for each session
}

// DefaultConfig returns the limits that are documented in docs/reference/limits.md.
func DefaultConfig() Config {
	return Config{
		FrameBytesMax: wire.FrameBytesMax, ConnectionsMax: memlimit.Connections(memlimit.Bytes()), GreetingsMax: 8192 * runtime.GOMAXPROCS(0),
		Shards:    min(max(4, runtime.GOMAXPROCS(0)), 64),
		PingEvery: 25 * time.Second, PongWait: 60 * time.Second, WriteWait: 45 * time.Second,
		CloseWait: 2 * time.Second, TickEvery: time.Second,
	}
}

// Validate reports every fault at once, each under its name.
func (c Config) Validate() error {
	var errs []error
	fault := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.FrameBytesMax < 1 {
		fault("frame_bytes_max must be at least 1, but is %d", c.FrameBytesMax)
	}
	if c.ConnectionsMax < 1 || c.GreetingsMax < 1 {
		fault("connections_max (%d) and greetings_max (%d) must be at least 1", c.ConnectionsMax, c.GreetingsMax)
	}
	if c.Shards < 1 || c.Shards > 64 {
		fault("shards must be from 1 to 64, but is %d", c.Shards)
	}
	if c.PingEvery <= 0 || c.PingEvery >= c.PongWait {
		fault("ping_every (%v) must be greater than 0 and less than pong_wait (%v)", c.PingEvery, c.PongWait)
	}
	if c.WriteWait <= 0 || c.CloseWait <= 0 || c.TickEvery <= 0 {
		fault("write_wait, close_wait and tick_every must be greater than 0")
	}
	return errors.Join(errs...)
}
