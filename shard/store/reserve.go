package store

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// ReserveConfig configures a [Reserve].
type ReserveConfig struct {
	Dir      string
	BytesMin uint64        // below this much free space the node takes no writes; 0 switches it off
	Interval time.Duration // between looks
	Logger   *slog.Logger
	// Free gives the free bytes of the file system of dir; nil asks it.
	Free func(dir string) (uint64, error)
}

// DefaultReserveInterval is the default of [ReserveConfig].Interval.
const DefaultReserveInterval = time.Second

// nearShare is how many times more often the disk is looked at while less than twice the
// reserve is free: full load writes hundreds of megabytes a second.
const nearShare = 10

// Reserve watches the free space of the data directory. While it is below the
// reserve the node refuses proposals with disk_full and goes on reading; the
// log's preallocated segments and the reserve itself carry what is under way.
// Whoever writes to the disk asks it for [Reserve.Room], and waits in it for space.
type Reserve struct {
	cfg     ReserveConfig
	full    atomic.Bool
	free    atomic.Uint64
	waiting atomic.Int32 // who wait for space
	waited  atomic.Int64 // when the last of them had it, as mono.Now
	once    sync.Once
	closed  chan struct{} // by Close
}

// NewReserve takes a first look, so that Full is right from the start.
func NewReserve(cfg ReserveConfig) (*Reserve, error) {
	if cfg.Interval <= 0 {
		cfg.Interval = DefaultReserveInterval
	}
	if cfg.Free == nil {
		cfg.Free = LocalDisk().FreeBytes
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Reserve{cfg: cfg, closed: make(chan struct{})}
	if err := r.Poll(); err != nil {
		return nil, err
	}
	return r, nil
}

// Full reports whether proposals are to be refused. It costs two atomic loads. A quota
// shows in no free space, but in those who wait.
func (r *Reserve) Full() bool { return r.full.Load() || r.waiting.Load() > 0 }

// Free is the free space of the last look, in bytes.
func (r *Reserve) Free() uint64 { return r.free.Load() }

// Run looks again at every interval until ctx ends, and more often near the reserve.
func (r *Reserve) Run(ctx context.Context) {
	for mono.Sleep(ctx, r.interval()) {
		if err := r.Poll(); err != nil {
			r.cfg.Logger.ErrorContext(ctx, "failed to read free disk space", "err", err)
		}
	}
}

func (r *Reserve) interval() time.Duration {
	if !r.full.Load() && r.free.Load()/2 < r.cfg.BytesMin {
		return r.cfg.Interval / nearShare
	}
	return r.cfg.Interval
}

// Poll looks once. Writes come back when an eighth more than the reserve is
// free, so that the node does not flap at the edge.
func (r *Reserve) Poll() error {
	free, err := r.cfg.Free(r.cfg.Dir)
	if err != nil {
		return fmt.Errorf("read free disk space of %s: %w", r.cfg.Dir, err)
	}
	r.free.Store(free)
	was := r.full.Load()
	full := free < r.cfg.BytesMin || was && free < r.cfg.BytesMin+r.cfg.BytesMin/8
	if full != was {
		r.full.Store(full)
		r.cfg.Logger.Warn("free disk space crossed the reserve threshold; writes are rejected while free space is below the threshold",
			"full", full, "free_bytes", free, "reserve_bytes", r.cfg.BytesMin)
	}
	return nil
}
