package backup

import (
	"context"
	"slices"
	"time"
)

// prunedFiles is what one run of pruning knows about the attachments.
type prunedFiles struct {
	listed     *fileIndex // tagged with their ages at listedAt, which serve only to recover their modification times
	listedAt   time.Time
	others     []object // listed under other names, such as the drafts that a crash has left
	referenced *fileIndex
}

func (s *tempSpace) newPrunedFiles() prunedFiles {
	return prunedFiles{listed: s.newIndex(), referenced: s.newIndex()}
}

func (f *prunedFiles) close() {
	f.listed.close()
	f.referenced.close()
}

func (r *pruner) listFiles(ctx context.Context) error {
	r.files.listedAt = r.now()
	return r.objects.walk(ctx, filesDir, func(o object) error {
		if id, ok := parseFileID(o.name); ok {
			return r.files.listed.put(id, fileInfo{o.size, int64(r.files.listedAt.Sub(o.modified))})
		}
		r.files.others = append(r.files.others, o)
		return nil
	})
}

// referenceFile keeps an attachment that a backup names.
func (r *pruner) referenceFile(name string) error {
	if id, ok := parseFileID(name); ok {
		return r.files.referenced.put(id, fileInfo{})
	}
	r.referenced[name] = true
	return nil
}

// removeFiles removes the listed attachments that no kept backup references.
func (r *pruner) removeFiles(ctx context.Context) error {
	settled := r.settled()
	var due []object
	dropDue := func() error {
		for some := range slices.Chunk(due, objectsPerLease) {
			if err := r.underLease(ctx, func(ctx context.Context) error { return r.dropFiles(ctx, some) }); err != nil {
				return err
			}
		}
		due = due[:0]
		return nil
	}
	due = slices.DeleteFunc(r.files.others, func(o object) bool { return r.referenced[o.name] || !o.modified.Before(settled) })
	if err := r.files.referenced.compact(); err != nil {
		return err
	}
	err := r.files.listed.each(func(id fileID, info fileInfo) error {
		modified := r.files.listedAt.Add(-time.Duration(info.tag))
		if _, isReferenced, err := r.files.referenced.get(id); err != nil || isReferenced || !modified.Before(settled) {
			return err
		}
		due = append(due, object{name: id.name(), size: info.size, modified: modified})
		if len(due) < objectsPerLease {
			return nil
		}
		return dropDue()
	})
	if err != nil {
		return err
	}
	return dropDue()
}

// dropFiles removes attachments, except those that an incremental backup has stored again since they were listed.
func (r *pruner) dropFiles(ctx context.Context, list []object) error {
	return inOrder(ctx, objectsInFlight, list, func(ctx context.Context, listed object) (removed bool, err error) {
		now, err := r.objects.stat(ctx, listed.name)
		if err != nil || now == nil || now.modified.After(listed.modified) {
			return false, err
		}
		return true, r.objects.remove(ctx, listed.name)
	}, func(o object, removed bool, err error) error {
		if removed && err == nil {
			r.out.Files++
			r.out.Bytes += o.size
		}
		return err
	})
}
