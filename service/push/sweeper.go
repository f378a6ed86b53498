package push

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

const (
	pageRows  = 1000    // rows of an audience that are read from one view
	sweepsMax = 100_000 // unfinished sweeps
)

var errSweepsFull = errors.New("too many channels are waiting for their members to be scanned")

// sweeper records the pending notifications of channels' audiences. It runs beside the [Scanner], so that it never delays personal
// messages. Channels take turns, one page each.
//
// A channel has at most one running sweep, which new messages never restart. They are merged into one queued sweep instead.
type sweeper struct {
	deps       Deps
	wake       wake.Signal
	recipients *recipients // used only by the goroutine of run

	mu              sync.Mutex // guards the maps and the queued sweeps
	queued, running map[channelID]*sweep
}

type channelID struct {
	group shard.GroupID
	conv  chat.ConvID
}

// sweep is one pass over an audience.
type sweep struct {
	channelID
	audience reads.Audience
	limit    uint64    // a log index before the messages; the Raft group's cursor must not pass it, so that a new leader repeats the sweep
	start    time.Time // the earliest time to start

	// These fields are used only by the goroutine of run.
	cursor reads.AudienceCursor
	failed bool // the sweep continues for the other users, and is then repeated
}

func newSweeper(deps Deps, m *medium) *sweeper {
	return &sweeper{
		deps: deps, wake: wake.New(), recipients: newRecipients(deps, m), queued: make(map[channelID]*sweep), running: make(map[channelID]*sweep),
	}
}

// add schedules a sweep for messages after the given log index.
func (s *sweeper) add(id channelID, a reads.Audience, after uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queued[id] == nil && len(s.queued)+len(s.running) >= sweepsMax {
		return errSweepsFull
	}
	s.enqueue(id, a, after)
	s.wake.Notify()
	return nil
}

// enqueue merges an audience into a channel's queued sweep. The caller must hold s.mu.
func (s *sweeper) enqueue(id channelID, a reads.Audience, limit uint64) *sweep {
	q := s.queued[id]
	if q == nil {
		q = &sweep{channelID: id, limit: limit}
		s.queued[id] = q
	}
	q.audience.Add(a)
	q.limit = min(q.limit, limit)
	return q
}

// retain abandons the sweeps of all but the given Raft groups.
func (s *sweeper) retain(groups map[shard.GroupID]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lost := func(id channelID, _ *sweep) bool { return !groups[id.group] }
	maps.DeleteFunc(s.queued, lost)
	maps.DeleteFunc(s.running, lost)
}

// cursorLimits returns the highest cursor that may be saved, for each Raft group that has unfinished sweeps.
func (s *sweeper) cursorLimits() map[shard.GroupID]uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	limits := make(map[shard.GroupID]uint64)
	for _, sweeps := range []map[channelID]*sweep{s.queued, s.running} {
		for _, one := range sweeps {
			if limit, ok := limits[one.group]; !ok || one.limit < limit {
				limits[one.group] = one.limit
			}
		}
	}
	return limits
}

// run sweeps until ctx is canceled.
func (s *sweeper) run(ctx context.Context) {
	task := s.deps.scanTask()
	for {
		round := s.nextRound()
		if len(round) == 0 {
			select {
			case <-ctx.Done():
				return
			case <-s.wake:
			case <-time.After(scanRetryDelay):
			}
		}
		for len(round) > 0 {
			round = round[s.step(ctx, round, task):]
			if ctx.Err() != nil {
				return
			}
		}
	}
}

// nextRound removes the sweeps that have ended, starts queued ones, and returns all that are running.
func (s *sweeper) nextRound() []*sweep {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, one := range s.running {
		if !one.cursor.Done {
			continue
		}
		delete(s.running, id)
		if one.failed {
			s.enqueue(id, one.audience, one.limit).start = time.Now().Add(scanRetryDelay)
		}
	}
	for id, one := range s.queued {
		if s.running[id] == nil && time.Until(one.start) <= 0 {
			s.running[id] = one
			delete(s.queued, id)
		}
	}
	return slices.Collect(maps.Values(s.running))
}

// step advances the first n sweeps by one page each, where n is enough to fill a batch.
func (s *sweeper) step(ctx context.Context, sweeps []*sweep, task *cpubudget.Task) (n int) {
	task.Resume()
	for total := 0; n < len(sweeps) && total < pageRows; n++ {
		one := sweeps[n]
		examined, err := s.readPage(one)
		if err != nil {
			// A channel that is not found was deleted, or its slot moved to another Raft group, which repeats the sweep.
			one.cursor.Done, one.failed = true, chat.CodeOf(err) != chat.NotFound
			s.deps.Logger.Debug("cannot scan a channel's members for push notifications", "conv", one.conv, "err", err)
		}
		total += max(examined, 1)
	}
	task.Pace()
	failed, _, err := s.recipients.record(ctx)
	if err != nil {
		s.deps.Logger.Debug("failed to queue push notifications for a channel's members; will retry", "err", err)
	}
	for _, one := range sweeps[:n] {
		one.failed = one.failed || failed[one.conv]
	}
	return n
}

// readPage adds the next page of a sweep to the recipients, and returns the number of rows that it examined.
func (s *sweeper) readPage(one *sweep) (int, error) {
	v, err := s.deps.View(one.group)
	if err != nil {
		return 0, err
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	a, err := reads.OpenAbsent(v, uint32(one.group), one.conv)
	if err != nil {
		return 0, err
	}
	users, examined, err := a.Page(one.audience, &one.cursor, pageRows)
	if err != nil {
		return examined, err
	}
	return examined, s.recipients.add(one.conv, a, users, nil)
}
