package webhooks

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/shard"
)

const reloadRetry = time.Second

// Deps are the dependencies of a [Sender].
type Deps struct {
	Cluster     string
	Paused      error              // if not nil, nothing is sent, and this is the reason that the lanes report
	Secret      func() *auth.HS256 // returns the current auth secret
	Stream      *changestream.Stream
	Router      Router
	Client      *http.Client
	Led         func() []shard.GroupID                                         // returns the Raft groups that this node leads
	Read        func(g shard.GroupID, read func(fsm.Reader) error) error       // reads the local replica
	WaitApplied func(ctx context.Context, g shard.GroupID, index uint64) error // blocks until Read shows a Raft log entry
	Metrics     prometheus.Registerer
	Logger      *slog.Logger
	Clock       *clustertime.Clock // nil means the system clock
}

// Sender delivers the webhooks of the Raft groups that this node leads. It does nothing until it is told of a change.
type Sender struct {
	deps       Deps
	metrics    *metrics
	wake       wake.Signal
	deliveries map[string]*delivery // by name; used only by Run

	mu      sync.Mutex               // guards changed
	changed map[shard.GroupID]uint64 // the Raft log index of each group's latest change
}

// NewSender returns a Sender. Call [Sender.Run] to start it.
func NewSender(deps Deps) *Sender {
	return &Sender{
		deps: deps, metrics: newMetrics(deps.Metrics), wake: wake.New(), deliveries: make(map[string]*delivery), changed: make(map[shard.GroupID]uint64),
	}
}

// LeaderChanged tells the Sender that this node has gained or lost the leadership of a Raft group. It does not block.
func (s *Sender) LeaderChanged() { s.wake.Notify() }

// SecretChanged tells the Sender that the auth secrets have changed. It does not block.
func (s *Sender) SecretChanged() { s.wake.Notify() }

// Sink returns the receiver for the events of a Raft group that this node leads.
func (s *Sender) Sink(g shard.GroupID) webhook.Sink { return groupSink{s, g} }

type groupSink struct {
	s *Sender
	g shard.GroupID
}

// WebhooksChanged implements [webhook.Sink].
func (k groupSink) WebhooksChanged(index uint64) {
	k.s.mu.Lock()
	defer k.s.mu.Unlock()
	k.s.changed[k.g] = index
	k.s.wake.Notify()
}

// Run delivers webhooks until ctx is canceled.
func (s *Sender) Run(ctx context.Context) {
	defer s.deps.Client.CloseIdleConnections()
	defer s.stopOutdated(ctx, nil)
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-retry:
		}
		retry = nil
		if err := s.reload(ctx); err != nil && ctx.Err() == nil {
			s.deps.Logger.Warn("failed to read the cluster webhooks; will retry", "err", err)
			retry = time.After(reloadRetry)
		}
	}
}

// reload makes the running deliveries match the stored webhooks. A Raft group that cannot be read does not affect the others.
func (s *Sender) reload(ctx context.Context) error {
	stored, err := s.read(ctx)
	if s.stopOutdated(ctx, stored) {
		stored, err = s.read(ctx) // again, for the progress that the stopped deliveries have saved
	}
	for name, hook := range stored {
		if s.deliveries[name] == nil {
			s.deliveries[name] = startDelivery(ctx, &s.deps, s.metrics, hook)
		}
	}
	return err
}

// stopOutdated stops each delivery that serves none of the given webhooks, and reports whether there was any.
func (s *Sender) stopOutdated(ctx context.Context, stored map[string]webhook.Webhook) (stopped bool) {
	var stopping sync.WaitGroup
	defer stopping.Wait()
	for name, d := range s.deliveries {
		if hook, ok := stored[name]; !ok || !d.serves(hook) {
			stopping.Go(func() { d.stop(ctx) })
			delete(s.deliveries, name)
			stopped = true
		}
	}
	return stopped
}

// read returns the webhooks in the slots that this node serves as a leader.
func (s *Sender) read(ctx context.Context) (stored map[string]webhook.Webhook, failed error) {
	stored = make(map[string]webhook.Webhook)
	for _, g := range s.deps.Led() {
		s.mu.Lock()
		index := s.changed[g]
		s.mu.Unlock()
		err := s.deps.WaitApplied(ctx, g, index)
		if err == nil && g != shard.Meta {
			err = s.deps.Read(g, func(r fsm.Reader) error { return readServed(r, g, stored) })
		}
		if err != nil {
			failed = err
		}
	}
	return stored, failed
}

func readServed(r fsm.Reader, g shard.GroupID, into map[string]webhook.Webhook) error {
	holding, err := fsm.ReadHolding(r, uint32(g))
	if err != nil {
		return err
	}
	all, err := webhook.All(r, uint32(g))
	if err != nil {
		return err
	}
	for _, hook := range all {
		if holding.ServesKey(hook.Name) {
			into[hook.Name] = hook
		}
	}
	return nil
}
