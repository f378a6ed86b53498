package jobs

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Limits of [Bucket].
const (
	bucketListMax  = 1000 // rows read in one view
	scanShare      = 200  // a scan of all rows is followed by a pause so many times as long
	auditEvery     = 24 * time.Hour
	complainEvery  = time.Minute
	deleteFailsMax = 3 // in one round: one object that may not be deleted must not hold up the others
)

// ObjectStore is where large files go.
type ObjectStore interface {
	Takes(size int64) bool
	// Claim fails unless this cluster may write and delete there.
	Claim(ctx context.Context, cluster string) error
	Put(ctx context.Context, f rows.File, data io.Reader) error
	Delete(ctx context.Context, key rows.FileKey) error
	List(ctx context.Context, visit func(rows.FileKey) error) error
}

// Bucket copies the large files of the groups that this node leads to the object store, and deletes the objects of
// files that are gone. A file stays on the nodes until its row says that the object is there.
type Bucket struct {
	Every   time.Duration // between two looks at the rows
	Store   ObjectStore
	Open    func(ctx context.Context, f rows.File) (io.ReadCloser, error) // a copy on the nodes
	Map     func() *shard.Map
	Led     func() []shard.GroupID
	View    func(g shard.GroupID) (View, error)
	Propose func(g shard.GroupID, cmd []byte, done func(fsm.Result, error))
	Fates   func(ctx context.Context, g shard.GroupID, keys []rows.FileKey) ([]reads.Fate, error) // asks its leader, wherever that is
	Logger  *slog.Logger
}

// Run works until ctx ends. Deletions have a goroutine of their own, so that they do not wait behind a large file.
func (b *Bucket) Run(ctx context.Context) {
	written := &strays{keys: map[rows.FileKey]struct{}{}}
	var deleter sync.WaitGroup
	defer deleter.Wait()
	deleter.Go(func() {
		b.repeat(ctx, "failed to remove deleted attachments from the S3 bucket; will retry", func(groups []shard.GroupID) (time.Duration, error) {
			return 0, errors.Join(b.deleteOrphans(ctx, groups), b.deleteStrays(ctx, written))
		})
	})
	m := mover{Bucket: b, strays: written, cursors: map[shard.GroupID]rows.FileKey{}, audited: map[shard.GroupID]int64{}}
	b.repeat(ctx, "failed to move large attachments to the S3 bucket; will retry", func(groups []shard.GroupID) (time.Duration, error) {
		return m.round(ctx, groups)
	})
}

// repeat does rounds, each of which may ask for a longer pause than usual.
func (b *Bucket) repeat(ctx context.Context, complaint string, round func([]shard.GroupID) (time.Duration, error)) {
	var complained time.Time
	for wait := time.Duration(0); mono.Sleep(ctx, max(wait, b.Every)); {
		groups := slices.DeleteFunc(b.Led(), func(g shard.GroupID) bool { return g == shard.Meta })
		if m := b.Map(); m == nil || fsm.Level(m.Level) < fsm.Level3 {
			continue
		}
		var err error
		if wait, err = round(groups); err != nil && ctx.Err() == nil && time.Since(complained) > complainEvery {
			complained = time.Now()
			b.Logger.Warn(complaint, "err", err) //nolint:sloglint // both callers give a constant
		}
	}
}

func (b *Bucket) read(g shard.GroupID, do func(v View) error) error {
	v, err := b.View(g)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	return do(v)
}

func (b *Bucket) claim(ctx context.Context) error { return b.Store.Claim(ctx, b.Map().Cluster) }

func (b *Bucket) deleteOrphans(ctx context.Context, groups []shard.GroupID) (failed error) {
	for _, g := range groups {
		var orphans []rows.FileKey
		err := b.read(g, func(v View) (err error) {
			orphans, err = rows.Orphans(v, uint32(g), bucketListMax)
			return err
		})
		if err == nil && len(orphans) > 0 {
			err = b.deleteObjects(ctx, g, orphans)
		}
		if err != nil {
			failed = err
		}
	}
	return failed
}

func (b *Bucket) deleteObjects(ctx context.Context, g shard.GroupID, orphans []rows.FileKey) (failed error) {
	if err := b.claim(ctx); err != nil {
		return err
	}
	fails := 0
	for _, key := range orphans {
		if err := b.Store.Delete(ctx, key); err != nil {
			failed, fails = err, fails+1
			if fails == deleteFailsMax {
				break
			}
		} else if err := proposeUnlessMoved(ctx, b.Propose, g, conv.ForgetObject{Key: key}); err != nil {
			return err
		}
	}
	return failed
}

// mover is the part of [Bucket] that writes objects.
type mover struct {
	*Bucket
	strays    *strays
	cursors   map[shard.GroupID]rows.FileKey // a scan goes on behind a file that has failed, so that it holds up no other
	audited   map[shard.GroupID]int64        // as mono.Now
	auditedBy *shard.Map
	scanning  time.Duration // in this round
}

func (m *mover) round(ctx context.Context, groups []shard.GroupID) (pause time.Duration, failed error) {
	m.scanning = 0
	for _, g := range groups {
		if err := m.moveGroup(ctx, g); err != nil {
			failed = err
		}
	}
	if failed == nil {
		failed = m.audit(ctx, groups)
	}
	return scanShare * m.scanning, failed
}

func (m *mover) moveGroup(ctx context.Context, g shard.GroupID) error {
	for {
		f, found, more, err := m.next(g)
		if err == nil && found {
			err = m.move(ctx, g, f)
		}
		if err != nil || !more || ctx.Err() != nil {
			return err
		}
	}
}

// next reads on to the next file that is due. more is false at the end of the group's files.
func (m *mover) next(g shard.GroupID) (due rows.File, found, more bool, err error) {
	begun := mono.Now()
	err = m.read(g, func(v View) error {
		seen := 0
		err := rows.ScanFiles(v, uint32(g), m.cursors[g], func(f rows.File) bool {
			seen++
			due, found = f, f.Where == rows.OnNodes && m.Store.Takes(f.Size)
			more = found || seen == bucketListMax
			return !more
		})
		if err != nil || !found {
			return err
		}
		// An id can be used again after an erasure. The deletion of the old object would hit the new one.
		_, doomed, err := v.Get(due.Key.Orphan(uint32(g)))
		found = !doomed
		return err
	})
	m.cursors[g] = due.Key
	if !more {
		delete(m.cursors, g)
	}
	if more && !found { // a few rows cost nothing, however long a busy machine has taken for them
		m.scanning += mono.Since(begun)
	}
	return due, found, more, err
}

func (m *mover) move(ctx context.Context, g shard.GroupID, f rows.File) error {
	if err := m.claim(ctx); err != nil {
		return err
	}
	data, err := m.Open(ctx, f)
	if err != nil {
		return err
	}
	defer data.Close()
	if err = m.Store.Put(ctx, f, data); err == nil {
		err = Propose(ctx, m.Propose, g, conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.InBucket})
	}
	if err != nil {
		delete(m.audited, g) // the object may be there, and its file erased before the next attempt
		m.strays.add(f.Key)  // and the next attempt may be another node's
	}
	return err
}

// audit finds objects that no row names: a leader can die between writing one and saying so, and the file can be
// erased before the next leader copies it again. It runs when the node begins to lead a group, after slots
// have moved, and daily.
func (m *mover) audit(ctx context.Context, groups []shard.GroupID) error {
	now := m.Map()
	due := len(groups) > 0 && len(now.Moves) == 0 && !now.SameSlots(m.auditedBy)
	for g := range m.audited {
		if !slices.Contains(groups, g) {
			delete(m.audited, g)
		}
	}
	for _, g := range groups {
		at, ok := m.audited[g]
		due = due || !ok || mono.Since(at) > auditEvery
	}
	if !due {
		return nil
	}
	if err := m.claim(ctx); err != nil {
		return err
	}
	slots := now.SlotTable()
	err := m.Store.List(ctx, func(key rows.FileKey) error {
		if g := slots[key.Slot()]; slices.Contains(groups, g) {
			return m.auditObject(ctx, g, key)
		}
		return nil
	})
	if err != nil {
		return err
	}
	m.auditedBy = now
	for _, g := range groups {
		m.audited[g] = mono.Now()
	}
	return nil
}

func (m *mover) auditObject(ctx context.Context, g shard.GroupID, key rows.FileKey) error {
	named := false
	err := m.read(g, func(v View) error {
		f, ok, err := rows.ReadFile(v, uint32(g), key)
		named = ok && f.Where != rows.Expired
		return err
	})
	if err != nil || named {
		return err
	}
	// The view may be behind, so the log decides: it lists the object for deletion unless a row says that it is in use.
	return Propose(ctx, m.Propose, g, conv.MoveFile{Key: key, To: rows.InBucket})
}
