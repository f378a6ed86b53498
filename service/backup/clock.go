package backup

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/chatnode/chatnode/shard/store"
)

// Three clocks meet in a repository, and they may differ by any amount: that of the cluster dates the backups, that of the destination
// sets the modification times, and that of this machine may be neither. A time is compared only with times of the same clock.

// clockTolerance is how far this machine's clock may be ahead of the others before pruning stops believing it.
const clockTolerance = time.Minute

// destinationTime returns the current time of the destination's clock, which it reads from a temporary object. It returns the zero time if
// that fails, so that every object seems recent.
func (p *Repository) destinationTime(ctx context.Context) time.Time {
	base := "clock-" + rand.Text() + draftSuffix
	name := logDir + base // if it is left over, every release prunes it like the draft of an increment
	err := p.put(ctx, name, nil)
	if store.IsNoSpace(err) { // a full disk may still take an empty file in a directory that exists
		name = fullDir + base
		err = p.put(ctx, name, nil)
	}
	if err != nil {
		return time.Time{}
	}
	defer p.objects.remove(ctx, name) //nolint:errcheck // see above
	o, err := p.objects.stat(ctx, name)
	if err != nil || o == nil {
		return time.Time{}
	}
	return o.modified
}

// latestWrite returns the latest modification time of the backups. The destination's clock has reached at least that time.
func (c *Catalog) latestWrite() (t time.Time) {
	for _, f := range c.Fulls {
		t = latest(t, lastWrite(f.objects))
	}
	if n := len(c.Increments); n > 0 {
		t = latest(t, c.Increments[n-1].modified)
	}
	return t
}

func lastWrite(objects []object) (t time.Time) {
	for _, o := range objects {
		t = latest(t, o.modified)
	}
	return t
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// clusterTime returns the current time by the clock that dates the backups. Without a cluster to ask, it believes this machine's clock only
// as far as the destination confirms it: either by its own time, or by the time that has passed there since the latest full backup.
func (r *pruner) clusterTime() time.Time {
	now, newest := r.now(), r.newest()
	if !r.usesLocalClock || newest == nil {
		return now
	}
	elapsed := r.destinationNow.Sub(lastWrite(newest.objects))
	limit := latest(r.destinationNow, newest.Ended.Add(elapsed)).Add(clockTolerance)
	if now.After(limit) {
		return limit
	}
	return now
}
