package mover

import (
	"cmp"
	"context"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// Config holds the rate limits and intervals of a [Mover]. Start from [DefaultConfig].
type Config struct {
	BytesPerSecond int64         // rate limit for copying and deleting, shared by all moves on a node; 0 = unlimited
	PageBytes      int           // bytes copied per Raft log entry of the target; replayed changes come on top
	DropRows       int           // rows deleted per Raft log entry
	JournalRowsMax int           // journal records that may accumulate before the move is aborted; 0 = unlimited
	CountRows      int           // rows added to the source's checksum per page; 0 = as many as one scan allows
	FrozenRowsMax  int           // rows that may be added to it while the slots are frozen; 0 = unlimited
	Look           time.Duration // polling interval while a move is waiting
	RetryMax       time.Duration // maximum delay between attempts
	CleanWithin    time.Duration // after this time, deleting the old rows exceeds the CPU budget, because they may include deleted messages
}

// JournalRowsMax is the default backlog at which a slot move is aborted.
const JournalRowsMax = 500_000

// DefaultConfig returns settings with which a slot move adds only a few milliseconds to the latency of messages. The rate grows
// with the number of CPU cores beyond four.
func DefaultConfig() Config {
	return Config{
		BytesPerSecond: max(int64(runtime.GOMAXPROCS(0)), 4) * (2 << 20), PageBytes: 128 << 10, DropRows: 1024,
		JournalRowsMax: JournalRowsMax, CountRows: 64 << 10, FrozenRowsMax: 4 << 20, Look: 50 * time.Millisecond, RetryMax: 2 * time.Second,
	}
}

// View is a snapshot of a local replica that includes the rows that a slot move hides from other readers.
type View interface {
	move.View
	Close() error
}

// Proposer proposes a command to a Raft group and waits for its result.
type Proposer func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error)

// Deps holds the dependencies of a [Mover].
type Deps struct {
	Map        func() *shard.Map                             // returns this node's latest placement map, or nil
	CurrentMap func(ctx context.Context) (*shard.Map, error) // reads the current placement map from the meta group
	Leads      func(g shard.GroupID) bool
	View       func(g shard.GroupID) (View, error)
	Local      Proposer // fails unless this node leads the group; later local views include the command
	Propose    Proposer // forwards to the group's leader on any node

	// MayFreeze is called when the rows have been copied, before writes to the slots are paused (frozen). It returns an
	// error to delay that pause while data outside the rows, such as attachments, is not ready. MayFreeze may be nil.
	MayFreeze func(ctx context.Context, mv shard.Move) error
	// MayEnd is called after the target has taken over the slots. It returns an error to delay the end of the move
	// while data outside the rows is not ready. MayEnd may be nil.
	MayEnd func(ctx context.Context, mv shard.Move) error

	CPU    *cpubudget.Budget // may be nil
	Logger *slog.Logger
}

// Mover executes the slot moves of the Raft groups that this node leads.
type Mover struct {
	cfg  Config
	deps Deps
	wake wake.Signal
	rate *ratelimit.Bytes // shared by all moves on this node

	mu   sync.Mutex // guards the field `jobs` and the status of each job
	jobs map[jobKey]*job
}

type jobKey struct {
	move  uint64
	group shard.GroupID // the source or target group, which this node leads
}

// job is this node's work on one slot move.
type job struct {
	*Mover
	shard.Move
	group         shard.GroupID
	cancel        context.CancelFunc
	status        shard.MoveStatus
	task          *cpubudget.Task
	urgent        bool  // writes to the slots are paused or about to be, or the journal is growing
	cleaningSince int64 // from mono.Now; 0 before
}

// New returns a Mover. Call [Mover.Run] to start it.
func New(cfg Config, deps Deps) *Mover {
	return &Mover{cfg: cfg, deps: deps, wake: wake.New(), rate: ratelimit.NewBytes(cfg.BytesPerSecond), jobs: make(map[jobKey]*job)}
}

// Wake notifies the mover that the placement map has changed. It does not block.
func (m *Mover) Wake() { m.wake.Notify() }

// Run executes slot moves until ctx is canceled.
func (m *Mover) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for {
		var again <-chan time.Time
		if m.assign(ctx, &running) {
			again = time.After(m.cfg.Look)
		}
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		case <-again:
		}
	}
}

// assign starts and cancels jobs to match the placement map and the groups that this node leads. It reports whether the
// map lists any slot move.
func (m *Mover) assign(ctx context.Context, running *sync.WaitGroup) bool {
	current := m.deps.Map()
	if current == nil {
		return false
	}
	wanted := make(map[jobKey]shard.Move)
	for _, mv := range current.Moves {
		if m.deps.Leads(mv.From) {
			wanted[jobKey{mv.ID, mv.From}] = mv
		}
		if mv.State == shard.MoveAborting && m.deps.Leads(mv.To) {
			wanted[jobKey{mv.ID, mv.To}] = mv
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, j := range m.jobs {
		if _, ok := wanted[key]; !ok {
			j.cancel()
			delete(m.jobs, key)
		}
	}
	for key, mv := range wanted {
		if m.jobs[key] == nil {
			j := m.newJob(mv, key.group)
			ctx, cancel := context.WithCancel(ctx)
			j.cancel, m.jobs[key] = cancel, j
			running.Go(func() { j.run(ctx) })
		}
	}
	return len(current.Moves) > 0
}

func (m *Mover) newJob(mv shard.Move, g shard.GroupID) *job {
	j := &job{Mover: m, Move: mv, group: g, status: shard.MoveStatus{ID: mv.ID, From: mv.From, To: mv.To, Slots: mv.Slots.Len(), Step: stepBeginning}}
	j.task = m.deps.CPU.Task(cpubudget.Move, j.minimum)
	return j
}

// run retries the job with exponential backoff until an attempt succeeds or ctx is canceled.
func (j *job) run(ctx context.Context) {
	attempt := j.carry
	if j.group == j.To {
		attempt = j.clean
	}
	retry := backoff.Policy{Min: j.cfg.Look, Max: j.cfg.RetryMax}
	for failures := 1; ; failures++ {
		err := attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		j.waits(err)
		j.deps.Logger.Debug("slot move is waiting and will be retried", "move", j.ID, "group", uint32(j.group), "err", err)
		if !mono.Sleep(ctx, retry.Delay(failures)) {
			return
		}
	}
}

// The values of the Step field of [shard.MoveStatus].
const (
	stepBeginning = "beginning"
	stepCopying   = "copying"
	stepPaused    = "paused"
	stepFrozen    = "frozen"
	stepSwitching = "switching"
	stepAborting  = "aborting"
	stepCleaning  = "cleaning"
)

// Status returns the progress of the slot moves whose source group this node leads, oldest first.
func (m *Mover) Status() (all []shard.MoveStatus) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, j := range m.jobs {
		if j.group == j.From {
			all = append(all, j.status)
		}
	}
	slices.SortFunc(all, func(a, b shard.MoveStatus) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

func (j *job) tell(change func(*shard.MoveStatus)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	change(&j.status)
}

func (j *job) enter(step string) {
	j.tell(func(s *shard.MoveStatus) {
		if s.Step != step {
			s.Step, s.Waits, s.Rate, s.Backlog = step, "", 0, 0
		}
	})
}

// waits records in the status why the move is blocked. A nil error clears the reason.
func (j *job) waits(why error) {
	j.tell(func(s *shard.MoveStatus) {
		s.Waits = ""
		if why != nil {
			s.Waits = why.Error()
		}
	})
}
