package webhooks

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/shard"
)

const (
	saveInterval    = time.Second
	saveTimeout     = 2 * time.Second
	measureInterval = 10 * time.Second
)

// delivery runs the lanes of one revision of a webhook, and saves their progress.
type delivery struct {
	deps    *Deps
	metrics *metrics
	hook    webhook.Webhook // as it was when the delivery started, with unsealed secrets; read-only
	held    error           // why the auth secret keeps it from delivering, or nil
	changed wake.Signal     // there is something to save
	cancel  context.CancelFunc
	running sync.WaitGroup

	lastAccepted atomic.Pointer[time.Time] // when the latest accepted request of any lane began

	mu       sync.Mutex // guards the fields below
	offsets  []changes.Offset
	unsaved  shard.SlotSet
	failures map[int]webhook.Failure // by lane
	dirty    bool                    // offsets or failures have changed since the last save
}

func startDelivery(ctx context.Context, deps *Deps, m *metrics, hook webhook.Webhook) *delivery {
	d := &delivery{deps: deps, metrics: m, changed: wake.New(), offsets: slices.Clone(hook.Offsets), failures: make(map[int]webhook.Failure)}
	d.hook, d.held = unseal(hook, deps.Secret())
	for _, f := range hook.Failures {
		d.failures[f.Lane] = f
	}
	ctx, d.cancel = context.WithCancel(ctx)
	for n := range hook.Settings.Lanes {
		first, last := hook.Settings.LaneSlots(n)
		switch {
		case slices.ContainsFunc(hook.Failures, func(f webhook.Failure) bool { return f.Lane == n && f.Stopped }):
		case d.held != nil || deps.Paused != nil:
			d.failed(n, cmp.Or(d.held, deps.Paused), false)
		default:
			l := &lane{delivery: d, number: n, cursor: changestream.Cursor{Cluster: deps.Cluster, First: first, Offsets: slices.Clone(hook.Offsets[first : last+1])}}
			d.running.Go(func() { l.run(ctx) })
		}
	}
	d.running.Go(func() { d.keepSaving(ctx) })
	d.running.Go(func() { d.keepMeasuring(ctx) })
	return d
}

// serves reports whether the delivery is still right for a stored webhook.
func (d *delivery) serves(stored webhook.Webhook) bool {
	_, held := unseal(stored, d.deps.Secret())
	return stored.ID == d.hook.ID && stored.Revision == d.hook.Revision && errors.Is(held, d.held)
}

// stop ends the lanes, and saves their progress so that the next delivery repeats as little as possible.
func (d *delivery) stop(ctx context.Context) {
	d.cancel()
	d.running.Wait()
	d.save(context.WithoutCancel(ctx))
	d.metrics.forget(d.hook.Name)
}

// acceptedSince reports whether the receiver has accepted a request that began after t.
func (d *delivery) acceptedSince(t time.Time) bool {
	last := d.lastAccepted.Load()
	return last != nil && last.After(t)
}

// advance records that some ranges were delivered, or had nothing to deliver.
func (d *delivery) advance(ranges ...changes.Range) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, read := range ranges {
		d.offsets[read.Slot] = read.To
		d.unsaved.Add(read.Slot)
	}
	if len(ranges) > 0 {
		d.dirty = true
		d.changed.Notify()
	}
}

// recovered clears the failure of a lane, if it has one.
func (d *delivery) recovered(lane int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, failing := d.failures[lane]; failing {
		delete(d.failures, lane)
		d.deps.Logger.Info("a lane of a cluster webhook is delivering again", "webhook", d.hook.Name, "lane", lane)
		d.dirty = true
		d.changed.Notify()
	}
}

// failed records why a lane cannot deliver.
func (d *delivery) failed(lane int, err error, stopped bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before, failing := d.failures[lane]
	text := strings.ToValidUTF8(err.Error()[:min(len(err.Error()), webhook.ErrorBytesMax)], "")
	now := webhook.Failure{Lane: lane, Stopped: stopped, SinceMS: cmp.Or(before.SinceMS, d.deps.Clock.Now().UnixMilli()), Error: text}
	if now == before {
		return
	}
	if !failing || stopped {
		d.deps.Logger.Warn("a lane of a cluster webhook cannot deliver", "webhook", d.hook.Name, "lane", lane, "stopped", stopped, "err", text)
	}
	d.failures[lane], d.dirty = now, true
	d.changed.Notify()
}

func (d *delivery) keepSaving(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.changed:
		}
		d.save(ctx)
		mono.Sleep(ctx, saveInterval)
	}
}

// save stores the progress that has not been stored yet. If it fails, the next call tries again.
func (d *delivery) save(ctx context.Context) {
	d.mu.Lock()
	c := webhook.Save{Name: d.hook.Name, ID: d.hook.ID, Revision: d.hook.Revision}
	for s := range d.unsaved.All() {
		c.Delivered = append(c.Delivered, changes.Position{Slot: s, Offset: d.offsets[s]})
	}
	for _, lane := range slices.Sorted(maps.Keys(d.failures)) {
		c.Failures = append(c.Failures, d.failures[lane])
	}
	slots, dirty := d.unsaved, d.dirty
	d.unsaved, d.dirty = shard.SlotSet{}, false
	d.mu.Unlock()
	if !dirty {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	if _, err := propose(ctx, d.deps.Router, d.hook.Name, c); err != nil {
		d.deps.Logger.Debug("failed to save the progress of a cluster webhook", "webhook", d.hook.Name, "err", err)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.unsaved, d.dirty = d.unsaved.Union(slots), true
		d.changed.Notify()
	}
}

// keepMeasuring updates the metrics. The backlog keeps its last value while part of the cluster is unavailable.
func (d *delivery) keepMeasuring(ctx context.Context) {
	for {
		d.mu.Lock()
		cursor, stopped := changestream.Cursor{Offsets: slices.Clone(d.offsets)}, 0
		for _, f := range d.failures {
			if needsOperator(f) {
				stopped++
			}
		}
		d.mu.Unlock()
		d.metrics.set(d.hook.Name, backlogOf(ctx, d.deps.Stream, cursor, d.deps.Clock), stopped)
		if !mono.Sleep(ctx, measureInterval) {
			return
		}
	}
}
