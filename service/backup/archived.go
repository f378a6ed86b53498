package backup

import (
	"context"
	"errors"

	"github.com/chatnode/chatnode/internal/net/s3"
)

// archivedError is the [damageError] of an object that a bucket has moved to an archive. The object is probably intact, and a restore
// request makes it readable again, so it must not get a damage marker.
type archivedError struct{ damage error }

func (e archivedError) Error() string { return e.damage.Error() }
func (e archivedError) Unwrap() error { return e.damage }

// archivedDamage returns an [archivedError]. The storage class may be empty if it is unknown.
func archivedDamage(name, class string) error {
	where := ""
	if class != "" {
		where = " in the storage class " + class
	}
	return archivedError{damagef(name,
		"is archived%s: restore it in the bucket (aws s3api restore-object), and exclude the backups from the bucket's archiving rules", where)}
}

// isArchived reports whether an error is about an archived object, as opposed to a missing or corrupt one.
func isArchived(err error) bool {
	_, is := errors.AsType[archivedError](err)
	return is
}

// storageClass returns the storage class of an object for an error message, or "" if it is unknown.
func (b *s3Backend) storageClass(ctx context.Context, name string) (class string) {
	_ = b.bucket.List(ctx, name, func(o s3.Object) error { // some servers report the class only in listings
		if o.Key == name {
			class = o.StorageClass
		}
		return nil
	})
	return class
}
