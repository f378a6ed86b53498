package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// damageError is a [corruptionError] that concerns one object: it is missing, corrupt or archived. A restore can work around such an
// object, and a backup may be able to store it again.
type damageError struct {
	object  string
	problem string // continues a sentence that begins with the object's name
}

func (e damageError) Error() string { return e.object + " " + e.problem }
func (e damageError) Unwrap() error { return corruptionError(e.Error()) }

// damagef returns a [damageError], as in damagef(name, "is missing").
func damagef(object, format string, args ...any) error {
	return damageError{object, fmt.Sprintf(format, args...)}
}

// damageIn returns the damage that an error reports, if any.
func damageIn(err error) (damageError, bool) { return errors.AsType[damageError](err) }

// A damage marker is an object that records that another object is corrupt, which no listing shows. It tells later commands not to
// rely on that object, and the next backup to store it again. A marker counts only if it is at least as new as its object, because some
// buckets forbid deletion.
const (
	damagedSuffix = ".damaged" // of the marker of a table
	damagedDir    = "damaged/" // has the markers of all other objects, so that they can be found without listing the attachments
)

// markerOf returns the name of an object's damage marker.
func markerOf(name string) string {
	if strings.HasPrefix(name, tablesDir) {
		return name + damagedSuffix
	}
	return damagedDir + name
}

// markedBy is the inverse of [markerOf].
func markedBy(marker string) (name string, isMarker bool) {
	if strings.HasPrefix(marker, tablesDir) {
		return strings.CutSuffix(marker, damagedSuffix)
	}
	return strings.CutPrefix(marker, damagedDir)
}

// marks reports whether the damage marker o still applies to its object.
func (o object) marks(marked object) bool { return !o.modified.Before(marked.modified) }

// removeStaleMarkers removes those of the markers whose objects are gone or have been replaced. An object that no backup needs keeps its
// marker, because a later backup could reuse it.
func (p *Repository) removeStaleMarkers(ctx context.Context, markers []object) error {
	return inOrder(ctx, objectsInFlight, markers, p.statMarked, func(marker object, o *object, err error) error {
		if err == nil && (o == nil || !marker.marks(*o)) {
			_ = p.objects.remove(ctx, marker.name) // some buckets forbid deletion
		}
		return err
	})
}

func (p *Repository) statMarked(ctx context.Context, marker object) (*object, error) {
	name, _ := markedBy(marker.name)
	return p.objects.stat(ctx, name)
}

// markDamaged stores the damage marker of an object. It reports false if the destination is read-only.
func (p *Repository) markDamaged(ctx context.Context, name string, content ...byte) (ok bool) {
	return p.Prunable() == nil && p.put(ctx, markerOf(name), content) == nil
}

// markedDamage returns the names of the objects that have a current damage marker. The argument `tables` is the listing of [tablesDir].
func (p *Repository) markedDamage(ctx context.Context, tables []object) (map[string]bool, error) {
	markers, err := p.objects.list(ctx, damagedDir)
	if err != nil {
		return nil, err
	}
	for _, o := range tables {
		if _, isMarker := markedBy(o.name); isMarker {
			markers = append(markers, o)
		}
	}
	marked := map[string]bool{}
	err = inOrder(ctx, objectsInFlight, markers, p.statMarked, func(marker object, o *object, err error) error {
		if err == nil && (o == nil || marker.marks(*o)) {
			name, _ := markedBy(marker.name)
			marked[name] = true
		}
		return err
	})
	return marked, err
}
