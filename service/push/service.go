package push

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/shard"
)

// usersAtOnce is the number of users that a node notifies concurrently in each [lane].
const usersAtOnce = 256

// Deps holds the dependencies of a [Service].
type Deps struct {
	Self    shard.NodeID
	Led     func() []shard.GroupID
	View    func(g shard.GroupID) (View, error)                             // fails unless this node leads g
	Propose func(ctx context.Context, g shard.GroupID, c fsm.Command) error // only for Raft groups that this node leads
	Router  Router
	Active  func(g shard.GroupID, u chat.UserID) []chat.DeviceID // returns the devices on which the user is active
	Follow  func(u chat.UserID, moved func()) (stop func())      // subscribes to changes of a user's conversation list
	Secret  func() *auth.HS256                                   // returns the current auth secret
	Sender  Sender
	Post    func(ctx context.Context, t *Target, body []byte) Outcome // sends a webhook request
	Logger  *slog.Logger
	Clock   *clustertime.Clock // nil means the system clock
	CPU     *cpubudget.Budget  // may be nil
}

// scanTask returns the task of a goroutine that searches for users to notify. It gets at least a tenth of a core.
func (d *Deps) scanTask() *cpubudget.Task {
	return d.CPU.Task(cpubudget.Notify, func() float64 { return 0.1 })
}

// View is a snapshot of a Raft group's rows that also reports its applied log index.
type View interface {
	fsm.View
	Index() uint64
}

// Router reads from and writes to all Raft groups. A node's router implements it.
type Router interface {
	Reader
	ProposeWait(ctx context.Context, key string, cmd []byte) (fsm.Result, error)
}

// Service runs the [Scanner] and the [Worker] of a node for one medium: push or email. The methods that report events do not block. They do
// nothing on a nil Service, which stands for a node where the medium is disabled.
type Service struct {
	scanner *Scanner
	worker  *Worker
	notify  func(context.Context, *task) time.Duration
}

// New returns a Service for a valid configuration. Start it with [Service.Run].
func New(cfg Config, deps Deps) *Service {
	w := newWorker(cfg, deps, byPush, usersAtOnce)
	return &Service{scanner: newScanner(deps, byPush), worker: w, notify: w.notify}
}

// Run sends notifications until ctx is canceled.
func (s *Service) Run(ctx context.Context) {
	var scanning sync.WaitGroup
	defer scanning.Wait()
	scanning.Go(func() { s.scanner.run(ctx) })
	s.worker.run(ctx, s.notify)
}

// Appended reports that a conversation has new entries at the given log index.
func (s *Service) Appended(g shard.GroupID, index uint64, id chat.ConvID) {
	if s != nil {
		s.scanner.markChanged(g, index, id)
	}
}

// Due implements [fsm.DueSink].
func (s *Service) Due(group uint32, index uint64, u chat.UserID, bulk bool) {
	if s != nil {
		s.worker.due(shard.GroupID(group), index, u, bulk)
	}
}

// Leads reports that this node has become the leader of a Raft group, or that a Raft group that it leads has taken over slots.
func (s *Service) Leads(g shard.GroupID) {
	if s != nil {
		s.scanner.rescan(g, 0)
		s.worker.rescan(g)
	}
}

// Gained reports that a Raft group receives slots at the given log index, which reads may not reflect yet.
func (s *Service) Gained(g shard.GroupID, index uint64) {
	if s != nil {
		s.scanner.rescan(g, index)
	}
}

// Resign reports that this node has lost the leadership of a Raft group.
func (s *Service) Resign(g shard.GroupID) {
	if s != nil {
		s.worker.resign(g)
	}
}
