package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/shard/store"
)

// A new backup may rely on a table, attachment or snapshot that no other backup references, and that pruning is about to remove. To prevent
// that without a lock, each side announces itself and then looks for the other. Pruning writes a lease, checks that no backup has written
// anything since it decided what to remove, and removes a few objects. A backup writes first, waits for the leases that it sees, and only
// then checks what the destination has. A lease ends after a fixed time, so a crash blocks nothing (B7).
const (
	leaseTime       = 2 * time.Minute // pruning starts no request after half of it
	leasePoll       = 250 * time.Millisecond
	objectsPerLease = 128
)

var errLeaseEnded = errors.New("the backup destination took too long to remove unused objects: prune again")

// underLease runs the function `remove` unless a backup has begun, and keeps new backups waiting meanwhile.
func (r *pruner) underLease(ctx context.Context, remove func(context.Context) error) error {
	leased, cancel := context.WithTimeoutCause(ctx, leaseTime/2, errLeaseEnded)
	defer cancel()
	lease := leasesDir + rand.Text()
	err := r.put(leased, lease, nil)
	// A destination that accepts no objects must still be pruned, so the check alone has to do. Tables are the exception: a backup that has
	// lost one is useless.
	acceptsNothing := isRefusal(err) || store.IsNoSpace(err) || errors.Is(err, s3.ErrFull)
	isUnleased := r.snapshotTimes != nil && acceptsNothing
	if err != nil && !isUnleased {
		return err
	}
	err = r.unchanged(leased)
	if err == nil {
		err = remove(leased)
	}
	if isUnleased {
		return err
	}
	if _, isS3 := r.objects.(*s3Backend); isS3 && leased.Err() != nil { // the server may still execute a canceled request, so the lease must run out
		return err
	}
	return errors.Join(err, r.objects.remove(ctx, lease))
}

func (r *pruner) dropWithLease(ctx context.Context, list []object) error {
	return r.underLease(ctx, func(ctx context.Context) error { return r.drop(ctx, list) })
}

// removeExpiredLeases removes the leases that other runs have left.
func (r *pruner) removeExpiredLeases(ctx context.Context) error {
	leases, err := r.objects.list(ctx, leasesDir)
	for _, lease := range leases {
		if r.destinationNow.Sub(lease.modified) >= 2*leaseTime {
			_ = r.objects.remove(ctx, lease.name) // it blocks nothing
		}
	}
	return err
}

// unchanged fails if a full backup or a snapshot has begun, or one that seemed to have crashed has written again. It may need an object
// that pruning was about to remove as unused. What another pruning has removed meanwhile does not matter.
func (r *pruner) unchanged(ctx context.Context) error {
	changed := newError(opPrune, chat.Busy, "the backups in %s changed during pruning: prune again when no backup is running", r.Repository)
	fulls, err := r.listFulls(ctx)
	if err != nil {
		return err
	}
	for _, now := range fulls {
		i := slices.IndexFunc(r.Fulls, func(was *Full) bool { return was.Name == now.Name })
		if i < 0 || r.Fulls[i].Interrupted && lastWrite(now.objects).After(lastWrite(r.Fulls[i].objects)) {
			return changed
		}
	}
	if r.snapshotTimes == nil { // tables are being removed, which no snapshot uses
		return nil
	}
	return r.objects.walk(ctx, snapshotsDir, func(o object) error {
		if was, known := r.snapshotTimes[o.name]; !known || o.modified.After(was) {
			return changed
		}
		return nil
	})
}

// awaitPruning waits until no pruning can still remove objects without having seen what this backup has written so far. It ignores leases
// that appear later, because their owners see those writes.
func (p *Repository) awaitPruning(ctx context.Context) error {
	leases, err := p.objects.list(ctx, leasesDir)
	leases = slices.DeleteFunc(leases, func(lease object) bool {
		_, hasEnded := p.endedLeases.Load(lease.name)
		return hasEnded
	})
	if err != nil || len(leases) == 0 {
		return err
	}
	end, now := time.Now().Add(leaseTime), p.destinationTime(ctx)
	for _, lease := range leases {
		for held := now.Sub(lease.modified) < 2*leaseTime; held && time.Now().Before(end); {
			if !mono.Sleep(ctx, leasePoll) {
				return context.Cause(ctx)
			}
			o, err := p.objects.stat(ctx, lease.name)
			if err != nil {
				return err
			}
			held = o != nil
		}
		if p.objects.remove(ctx, lease.name) != nil { // its owner may have crashed, and some buckets forbid deletion
			p.endedLeases.Store(lease.name, true)
		}
	}
	return nil
}

// errPrunedMeanwhile is retryable: the next round of an incremental backup stores the same data again.
var errPrunedMeanwhile = chat.Plain(opTake, chat.Unavailable, "pruning removed data before the incremental backup could reference it: try again", nil)

// secure fails unless the attachments and snapshots that an incremental backup is about to reference exist and will stay. Pruning may have
// taken a slow snapshot for an abandoned one, or have found an older copy of an attachment unused.
func (r *round) secure(ctx context.Context) error {
	needed := slices.Clone(r.Names)
	for _, s := range r.Groups {
		if s.Snapshot == nil {
			continue
		}
		if err := r.renew(ctx, s.Snapshot); err != nil {
			return err
		}
		for _, part := range slices.Concat(s.Snapshot.Parts, s.Snapshot.Names) {
			needed = append(needed, s.Snapshot.dir()+part.Name)
		}
	}
	if len(needed) == 0 {
		return nil
	}
	if err := r.awaitPruning(ctx); err != nil {
		return fromDestination(err)
	}
	return inOrder(ctx, objectsInFlight, needed, r.objects.stat, func(_ string, o *object, err error) error {
		if err == nil && o == nil {
			return errPrunedMeanwhile
		}
		return fromDestination(err)
	})
}

// renew writes the last part of a snapshot again, so that pruning sees that the snapshot is in use.
func (r *round) renew(ctx context.Context, snap *snapshot) error {
	last := stream{dir: snap.dir()}.stored(snap.Parts[len(snap.Parts)-1])
	content, err := r.check(ctx, last)
	if isCorruption(err) {
		return errPrunedMeanwhile
	}
	if err != nil {
		return fromDestination(err)
	}
	return r.put(ctx, last.name, content)
}
