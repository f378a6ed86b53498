package mover

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Config paces a mover. Start from [DefaultConfig].
type Config struct {
	BytesPerSecond int           // that a node copies or drops, for all its moves together; 0 for no limit
	PageBytes      int           // of one entry of the target's log, unless it has to catch up with changes
	DropRows       int           // of one entry
	JournalRowsMax int           // changes that the target may lack before the move is given up; 0 for no limit
	Look           time.Duration // between looks at what a move waits for
	RetryMax       time.Duration // between attempts
}

// DefaultConfig keeps what a move adds to the wait of a message at a few milliseconds.
func DefaultConfig() Config {
	return Config{
		BytesPerSecond: 8 << 20, PageBytes: 128 << 10, DropRows: 1024, JournalRowsMax: 500_000, Look: 50 * time.Millisecond, RetryMax: 2 * time.Second,
	}
}

// View is a view of a local replica that shows hidden rows, too.
type View interface {
	move.View
	Close() error
}

// Proposer brings a command to a group and waits for its result.
type Proposer func(ctx context.Context, g shard.GroupID, c fsm.Command) (fsm.Result, error)

// Deps are what a mover works with.
type Deps struct {
	Map        func() *shard.Map                             // the newest one that this node has; nil for none
	CurrentMap func(ctx context.Context) (*shard.Map, error) // as the meta group has it now
	Leads      func(g shard.GroupID) bool
	View       func(g shard.GroupID) (View, error)
	Local      Proposer // fails unless this node leads the group; its views show the command afterwards
	Propose    Proposer // to the leader, wherever it is

	// MayFreeze says why a move whose rows are copied has to wait, for what belongs to them but is no row. It may be nil.
	MayFreeze func(ctx context.Context, mv shard.Move) error
	// MayEnd says the same for one whose slots are the target's. It may be nil.
	MayEnd func(ctx context.Context, mv shard.Move) error

	Logger *slog.Logger
}

// Mover drives the moves of the groups that its node leads.
type Mover struct {
	cfg  Config
	deps Deps
	wake chan struct{}

	mu     sync.Mutex // guards jobs, and the status of each
	jobs   map[jobKey]*job
	paceAt int64 // as mono.Now: until when the bytes that were moved have used up the rate
}

type jobKey struct {
	move  uint64
	group shard.GroupID // that this node leads
}

// job is what one node does for one move.
type job struct {
	*Mover
	shard.Move
	group  shard.GroupID
	cancel context.CancelFunc
	status shard.MoveStatus
}

// New makes a mover.
func New(cfg Config, deps Deps) *Mover {
	return &Mover{cfg: cfg, deps: deps, wake: make(chan struct{}, 1), jobs: make(map[jobKey]*job)}
}

// Wake says that there is a newer map. It does not block.
func (m *Mover) Wake() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// Run works until ctx ends.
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

// assign starts and ends jobs as map and leaderships say. It reports whether there is any move.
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
	return &job{Mover: m, Move: mv, group: g, status: shard.MoveStatus{ID: mv.ID, From: mv.From, To: mv.To, Slots: mv.Slots.Len(), Step: stepBeginning}}
}

// run repeats attempts until one has done all that the job can do.
func (j *job) run(ctx context.Context) {
	attempt := j.carry
	if j.group == j.To {
		attempt = j.clean
	}
	for wait := j.cfg.Look; ; wait = min(2*wait, j.cfg.RetryMax) {
		err := attempt(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		j.waits(err)
		j.deps.Logger.Debug("slot move is waiting and will be retried", "move", j.ID, "group", uint32(j.group), "err", err)
		if !mono.Sleep(ctx, wait) {
			return
		}
	}
}

// The steps that [shard.MoveStatus] names.
const (
	stepBeginning = "beginning"
	stepCopying   = "copying"
	stepPaused    = "paused"
	stepFrozen    = "frozen"
	stepSwitching = "switching"
	stepAborting  = "aborting"
	stepCleaning  = "cleaning"
)

// Status tells of the moves whose sources this node leads, the oldest first.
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
			s.Step, s.Waits = step, ""
		}
	})
}

// waits notes why the move does not go on, or with nil that it does.
func (j *job) waits(why error) {
	j.tell(func(s *shard.MoveStatus) {
		s.Waits = ""
		if why != nil {
			s.Waits = why.Error()
		}
	})
}

// pace waits for as long as some bytes take, behind those of the node's other moves.
func (m *Mover) pace(ctx context.Context, bytes int) error {
	if m.cfg.BytesPerSecond == 0 || bytes == 0 {
		return ctx.Err()
	}
	m.mu.Lock()
	m.paceAt = max(m.paceAt, mono.Now()) + int64(bytes)*int64(time.Second)/int64(m.cfg.BytesPerSecond)
	wait := -mono.Since(m.paceAt)
	m.mu.Unlock()
	mono.Sleep(ctx, wait)
	return ctx.Err()
}
