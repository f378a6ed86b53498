package backup

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"
)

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
	for some := range slices.Chunk(list, objectsPerLease) {
		if err := r.dropWithLease(ctx, some); err != nil {
			return err
		}
		r.out.Tables += int64(len(some))
	}
	return nil
}
