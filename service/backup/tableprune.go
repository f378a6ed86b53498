package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// A new backup may reuse a table that no other backup references, and that pruning is about to remove. To prevent that without a lock, each
// side announces itself and then looks for the other. Pruning writes a lease, checks that no backup has begun, and removes a few tables. A
// backup writes its marker, and waits for the leases that it sees. A lease ends after a fixed time, so a crash blocks nothing (B7).
const (
	leaseTime    = 2 * time.Minute // pruning starts no request after half of it
	leasePoll    = 250 * time.Millisecond
	tablesAtOnce = 128
)

var errLeaseEnded = errors.New("the backup destination took too long to remove tables: prune again")

// removeTables removes the listed table objects that no kept backup references.
func (r *pruner) removeTables(ctx context.Context, list []object) error {
	var completed time.Time // by the clock of the destination
	for _, f := range r.Fulls {
		if !f.Interrupted && lastWrite(f.objects).After(completed) {
			completed = lastWrite(f.objects)
		}
	}
	list = slices.DeleteFunc(list, func(o object) bool {
		return r.referenced[strings.TrimSuffix(o.name, damagedSuffix)] || strings.HasPrefix(path.Base(o.name), sourcePrefix)
	})
	if !r.isAbandoned(list) { // the next backup resumes with the tables of an interrupted one
		list = slices.DeleteFunc(list, func(o object) bool { return o.modified.After(completed) })
	}
	for some := range slices.Chunk(list, tablesAtOnce) {
		if err := r.dropWithLease(ctx, some); err != nil {
			return err
		}
		r.out.Tables += int64(len(some))
	}
	return nil
}

func (r *pruner) dropWithLease(ctx context.Context, list []object) error {
	leased, cancel := context.WithTimeoutCause(ctx, leaseTime/2, errLeaseEnded)
	defer cancel()
	lease := leasesDir + rand.Text()
	if err := r.put(leased, lease, nil); err != nil {
		return err
	}
	err := r.unchanged(leased)
	if err == nil {
		err = r.drop(leased, list)
	}
	if _, isS3 := r.objects.(*s3Backend); isS3 && leased.Err() != nil { // the server may still execute a canceled request, so the lease must run out
		return err
	}
	return errors.Join(err, r.objects.remove(ctx, lease))
}

// awaitPruning waits until no pruning can still remove tables without having seen this backup's marker. It ignores leases that appear
// later, because their owners see the marker.
func (t *fullBackup) awaitPruning(ctx context.Context) error {
	leases, err := t.objects.list(ctx, leasesDir)
	end := time.Now().Add(leaseTime)
	for _, lease := range leases {
		for o := &lease; err == nil && o != nil && t.now().Sub(o.modified) < abandoned && time.Now().Before(end); {
			if !mono.Sleep(ctx, leasePoll) {
				return context.Cause(ctx)
			}
			o, err = t.objects.stat(ctx, lease.name)
		}
		if err != nil {
			return err
		}
		_ = t.objects.remove(ctx, lease.name) // its owner may have crashed, and some buckets forbid deletion
	}
	return err
}
