package clustertime

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	compareInterval = 5 * time.Second
	comparePause    = 50 * time.Millisecond // at least, between two comparisons
	retryInterval   = time.Second           // while something is wrong with the time
	askTimeout      = time.Second           // also bounds the error of a reading
	majorityWait    = 2 * time.Second       // see [Clock.Await]
	saveInterval    = time.Minute
)

// Peer asks another node for its [Reading].
type Peer func(context.Context) (Reading, error)

// Deps connects a clock to its cluster.
type Deps struct {
	// Voters returns the other nodes whose clocks decide the time, and whether this process's clock does too.
	Voters  func() (others []Peer, self bool)
	Save    func(Saved) error // may be nil
	Changed func()            // called when the [Status] has changed; must not block
	Logger  *slog.Logger
}

// Run compares the clocks until ctx is canceled.
func (c *Clock) Run(ctx context.Context, d Deps) {
	var saver sync.WaitGroup // separate, because a slow disk must not delay a comparison
	defer saver.Wait()
	saving := d.Save == nil
	var reported Status
	for {
		compared := c.compared.Swap(new(make(chan struct{})))
		responses := c.compare(ctx, d)
		t := time.Now()
		s := c.state.Load().next(responses, c.system(t), monoMS(t))
		c.state.Store(s)
		close(*compared)

		if s.known && !saving {
			saving = true
			saver.Go(func() { c.keepSaving(ctx, d) })
		}
		status, interval := c.Status(), compareInterval
		if status != reported {
			logChange(d.Logger, reported, status)
			d.Changed()
		}
		reported = status
		if !s.verified || status.OffsetMS != 0 || status.Disputed {
			interval = retryInterval
		}
		if !mono.Sleep(ctx, comparePause) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-c.wake:
		case <-time.After(interval):
		}
	}
}

// compare asks all voters concurrently.
func (c *Clock) compare(ctx context.Context, d Deps) (out comparison) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	others, self := d.Voters()
	var mu sync.Mutex // guards out
	var asking sync.WaitGroup
	for _, ask := range others {
		asking.Go(func() {
			sent := time.Now()
			r, err := ask(ctx)
			took := time.Since(sent)
			atMS := monoMS(sent.Add(took / 2))
			mu.Lock()
			defer mu.Unlock()
			if err != nil || took > askTimeout { // this process may have been paused
				out.silent++
			} else {
				out.peers = append(out.peers, r.opinion(atMS))
			}
		})
	}
	asking.Wait()
	out.timedOut = ctx.Err() != nil
	at := c.neededAt.Load()
	out.impatient = at != 0 && !c.state.Load().known && mono.Since(at) >= majorityWait
	out.self = self || len(out.peers)+out.silent < 3 // with fewer voters, one wrong clock would not be outvoted
	return out
}

func (c *Clock) keepSaving(ctx context.Context, d Deps) {
	for running := true; running; running = mono.Sleep(ctx, saveInterval) {
		if err := d.Save(c.state.Load().saved(monoMS(time.Now()))); err != nil {
			d.Logger.Warn("failed to save the time in the data directory; deletions may be postponed after the next start", "err", err)
		}
	}
}

// logChange logs the conditions that have begun, and the end of the last one.
func logChange(log *slog.Logger, before, now Status) {
	if now.OffsetMS != 0 && before.OffsetMS == 0 {
		log.Warn("the system clock disagrees with the cluster and is being ignored; synchronize it with NTP", "ahead_ms", now.OffsetMS)
	}
	if now.Disputed && !before.Disputed {
		log.Warn("the clocks of the nodes disagree, and no majority decides; synchronize them with NTP and start any stopped nodes")
	}
	if now.StepMS != 0 && before.StepMS == 0 {
		log.Warn("the clock jumped, so the deletion of expired data is postponed; unless the machine was off or asleep, check its clock",
			"step_ms", now.StepMS, "postponed_ms", now.WaitMS)
	}
	if now == (Status{}) {
		log.Info("the clock is trusted again")
	}
}
