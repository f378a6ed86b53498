package s3

import (
	"cmp"
	"errors"

	"github.com/minio/minio-go/v7"
)

// ErrArchived matches the error for reading an object that needs a restore request first. That error is also an [ErrRejected].
var ErrArchived = errors.New("the object is archived")

// archivedRejection is an [ErrArchived] that carries the server's message.
type archivedRejection struct{ rejection }

func (r archivedRejection) Is(target error) bool {
	return target == ErrArchived || target == ErrRejected
}

// describe converts an entry of a listing, or the response to a HEAD request.
func describe(key string, info minio.ObjectInfo) Object {
	class := cmp.Or(info.StorageClass, info.Headers.Get("X-Amz-Storage-Class"))
	inArchiveTier := info.Headers.Get("X-Amz-Archive-Status") != "" // of Intelligent-Tiering
	inArchive := class == "GLACIER" || class == "DEEP_ARCHIVE" || inArchiveTier
	restored := info.Restore != nil && !info.Restore.OngoingRestore
	return Object{Key: key, Size: info.Size, Modified: info.LastModified, StorageClass: class, Archived: inArchive && !restored}
}
