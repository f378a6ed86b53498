package backup

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/net/ratelimit"
)

// Parameters of the adaptive rate.
const (
	activityInterval = time.Second      // how often the cluster is asked whether it has received writes
	failedPollPause  = 30 * time.Second // a poll blocks a stream, so an unresponsive node must not be polled every second
	speedUpMax       = 32               // the highest rate, as a multiple of [Options.Rate]
)

// pacer limits the combined rate of a backup's streams. A node sends no faster than the backup reads, so this also limits the load on the
// cluster. An adaptive pacer doubles the rate after each interval in which the cluster received no writes. It returns to the base rate as
// soon as the cluster receives a write, or is too slow to respond. In any case, it allows the rate that the running transfers require.
type pacer struct {
	base     int64 // bytes per second; 0 = unlimited
	adaptive bool

	mu       sync.Mutex // guards the fields below
	rate     int64
	required int64 // see [pacer.require]
	limit    *ratelimit.Bytes
	nextPoll time.Time
	position uint64 // result of the last poll; 0 if it failed
}

func newPacer(base int64, adaptive bool) *pacer {
	return &pacer{base: base, adaptive: adaptive, rate: base, limit: ratelimit.NewBytes(base)}
}

// writer returns a writer that waits for the rate limit before each write.
func (p *pacer) writer(ctx context.Context, src Source, to io.Writer) io.Writer {
	return writerFunc(func(b []byte) (int, error) {
		if err := p.currentLimit(ctx, src).Wait(ctx, len(b)); err != nil {
			return 0, err
		}
		return to.Write(b)
	})
}

// require raises the lowest rate by as much as is needed to transfer the bytes within a duration, until release is called. It has no
// effect if the duration is 0.
func (p *pacer) require(bytes uint64, within time.Duration) (release func()) {
	if within == 0 || p.base == 0 {
		return func() {}
	}
	add := func(rate int64) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.required += rate
		p.limit = ratelimit.NewBytes(max(p.rate, p.required))
	}
	rate := int64(float64(bytes) / within.Seconds())
	add(rate)
	return func() { add(-rate) }
}

func (p *pacer) currentLimit(ctx context.Context, src Source) *ratelimit.Bytes {
	p.mu.Lock()
	limit, polls := p.limit, p.adaptive && !time.Now().Before(p.nextPoll)
	if polls {
		p.nextPoll = time.Now().Add(failedPollPause) // the other streams continue during the poll
	}
	p.mu.Unlock()
	if !polls {
		return limit
	}
	ctx, cancel := context.WithTimeout(ctx, activityInterval)
	defer cancel()
	position, err := src.Position(ctx)
	pause := activityInterval
	if err != nil {
		position, pause = 0, failedPollPause
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	rate := p.base
	if position != 0 && position == p.position {
		rate = min(2*p.rate, speedUpMax*p.base)
	}
	if rate != p.rate {
		p.rate, p.limit = rate, ratelimit.NewBytes(max(rate, p.required))
	}
	p.nextPoll, p.position = time.Now().Add(pause), position
	return p.limit
}
