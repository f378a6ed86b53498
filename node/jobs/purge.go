package jobs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Replicas are those of this node, whether they lead or not.
type Replicas interface {
	Groups() []shard.GroupID
	Erasures(g shard.GroupID) store.Erasures
	CutBehind(g shard.GroupID, index uint64, patient bool) error
	Purge(ctx context.Context, g shard.GroupID, index uint64) error
}

// Purge gets erased texts out of the files of this node, within a time. Each node does it for
// itself. All that waits is done together, twice in that time, since it costs about the same
// for one text as for many.
type Purge struct {
	Within   time.Duration
	Level    func() fsm.Level // of the cluster: texts are erased from the second on
	Replicas Replicas
	Logs     interface{ Purge() error }
	Logger   *slog.Logger
}

// How often it looks, as a part of the time that there is, and at most.
const (
	purgeLooks   = 32
	purgeLookMax = 5 * time.Minute
)

// Run works until ctx ends.
func (p *Purge) Run(ctx context.Context) {
	look := time.NewTicker(min(p.Within/purgeLooks, purgeLookMax))
	defer look.Stop()
	var purged time.Time // the logs
	for {
		select {
		case <-ctx.Done():
			return
		case <-look.C:
		}
		if p.Level() < fsm.Level2 {
			continue
		}
		var done bool
		var err error
		if purged.IsZero() { // nobody knows how long ago it was, and a node may be started often
			err = p.Logs.Purge()
			done = err == nil
		} else {
			done, err = p.round(ctx, time.Since(purged) >= p.Within/2)
		}
		if done {
			purged = time.Now()
		}
		if err != nil && ctx.Err() == nil {
			p.Logger.Info("failed to purge deleted messages from disk; will retry", "err", err)
		}
	}
}

// round purges what is due. The logs are due also when nothing was erased here: they may have
// entries of replicas that have left the node, or began anew.
func (p *Purge) round(ctx context.Context, logsDue bool) (logs bool, err error) {
	if !logsDue && !p.waiting(p.Within/2) {
		return false, nil
	}
	patient := !p.waiting(3 * p.Within / 4)
	type part struct {
		group shard.GroupID
		index uint64
	}
	var cut []part
	var errs []error
	for _, g := range p.Replicas.Groups() {
		e := p.Replicas.Erasures(g)
		if e.Waiting == 0 {
			continue
		}
		if err := p.Replicas.CutBehind(g, e.Index, patient); err != nil {
			errs = append(errs, err)
			continue
		}
		cut = append(cut, part{g, e.Index})
	}
	if len(cut) == 0 && !logsDue {
		return false, errors.Join(errs...)
	}
	if err := p.Logs.Purge(); err != nil {
		return false, errors.Join(append(errs, err)...)
	}
	for _, c := range cut {
		errs = append(errs, p.Replicas.Purge(ctx, c.group, c.index))
	}
	return true, errors.Join(errs...)
}

// waiting reports whether something has waited for so long.
func (p *Purge) waiting(age time.Duration) bool {
	_, oldest := Waiting(p.Replicas)
	return !oldest.IsZero() && time.Since(oldest) >= age
}

// Waiting gives how many erasures the files of a node do not know of yet, and when the first of
// them was.
func Waiting(r Replicas) (n uint64, oldest time.Time) {
	for _, g := range r.Groups() {
		e := r.Erasures(g)
		n += e.Waiting
		if e.Waiting > 0 && (oldest.IsZero() || e.Oldest.Before(oldest)) {
			oldest = e.Oldest
		}
	}
	return n, oldest
}
