package offload

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/s3"
)

// This file has what a restore needs to fill a prefix that has no owner. A restore does not become the owner, because it may never finish, and
// would then lock out the next attempt and the old cluster. The new cluster claims the prefix once it runs.

const (
	restoreKey  = "chatnode-restore"
	probePrefix = "chatnode-probe-"

	deletesInFlight = 16
	deletesPerCheck = 256 // see [Store.deleteUnowned]
)

var (
	errFound = errors.New("found an object")
	errOwned = errors.New("the prefix has an owner")
)

// String returns the location for use in messages.
func (s *Store) String() string { return s.objects.String() }

// FromBytes returns the size of the smallest file that should be offloaded.
func (s *Store) FromBytes() int64 { return s.fromBytes }

// Owner returns the ID of the cluster that owns the prefix, or "".
func (s *Store) Owner(ctx context.Context) (string, error) {
	owner, err := s.readMarker(ctx, OwnerKey)
	if chat.CodeOf(err) == chat.NotFound {
		return "", nil
	}
	return owner, err
}

// CheckWritable writes and deletes an empty object. The prefix must have no owner.
func (s *Store) CheckWritable(ctx context.Context) error {
	key := probePrefix + rand.Text()
	if err := s.writeMarker(ctx, key, ""); err != nil {
		return err
	}
	return s.objects.Delete(ctx, key)
}

// Usage returns the number and the total size of the stored files.
func (s *Store) Usage(ctx context.Context) (files int64, bytes uint64, _ error) {
	err := s.objects.List(ctx, "", func(o s3.Object) error {
		if _, ok := parseKey(o.Key); ok {
			files, bytes = files+1, bytes+uint64(o.Size)
		}
		return nil
	})
	return files, bytes, err
}

// Presence is what a bucket has under the name of a file.
type Presence uint8

// The results of [Store.Inspect].
const (
	Absent Presence = iota
	Intact
	Different // the object is damaged, or is another file with the same ID
)

// Inspect looks for a file. It compares the object's size, and also its hash if `read` is set.
func (s *Store) Inspect(ctx context.Context, f rows.File, read bool) (Presence, error) {
	o, err := s.objects.Stat(ctx, objectKey(f.Key))
	switch {
	case chat.CodeOf(err) == chat.NotFound:
		return Absent, nil
	case err != nil:
		return Absent, err
	case o.Size != f.Size:
		return Different, nil
	case !read:
		return Intact, nil
	}
	r, err := s.objects.Get(ctx, objectKey(f.Key), 0, -1)
	if errors.Is(err, s3.ErrRejected) { // the object is listed but cannot be read, for example because it is archived
		return Different, nil
	}
	if err != nil {
		return Absent, err
	}
	defer r.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, r); err != nil {
		return Absent, err
	}
	if chat.Hash(sum.Sum(nil)) != f.Sum {
		return Different, nil
	}
	return Intact, nil
}

// BeginRestore records whether [Store.DiscardRestore] may empty the prefix, which must have no owner. It may if the prefix is empty now, or has
// only the files of the restore that this one replaces. Both restores are named by the IDs of their new clusters.
func (s *Store) BeginRestore(ctx context.Context, cluster, replaces string) error {
	writer, err := s.readMarker(ctx, restoreKey)
	marked := err == nil
	switch {
	case !marked && chat.CodeOf(err) != chat.NotFound:
		return err
	case marked && (writer == cluster || writer == replaces):
		return s.writeMarker(ctx, restoreKey, cluster)
	}
	err = s.List(ctx, func(rows.FileKey) error { return errFound })
	if errors.Is(err, errFound) { // this restore will rely on those files, so their writer must no longer delete them
		return s.objects.Delete(ctx, restoreKey)
	}
	if err != nil {
		return err
	}
	return s.writeMarker(ctx, restoreKey, cluster)
}

// DiscardRestore deletes the files under the prefix, provided that the given restore has written all of them and nothing else relies on them.
// Otherwise they are left to the cluster that owns or will own the prefix, which deletes those that it does not reference.
func (s *Store) DiscardRestore(ctx context.Context, cluster string) error {
	writer, err := s.readMarker(ctx, restoreKey)
	if chat.CodeOf(err) == chat.NotFound {
		return nil
	}
	if err != nil || writer != cluster {
		return err
	}
	var batch []rows.FileKey
	err = s.List(ctx, func(key rows.FileKey) error {
		if batch = append(batch, key); len(batch) < deletesPerCheck {
			return nil
		}
		full := batch
		batch = nil
		return s.deleteUnowned(ctx, full)
	})
	if err == nil {
		err = s.deleteUnowned(ctx, batch)
	}
	if errors.Is(err, errOwned) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := s.AbortUploads(ctx, func(rows.FileKey) bool { return true }); err != nil {
		return err
	}
	return s.objects.Delete(ctx, restoreKey)
}

// deleteUnowned checks the owner after the files were listed, because the old cluster may return, claim the prefix and add files at any time.
func (s *Store) deleteUnowned(ctx context.Context, keys []rows.FileKey) error {
	if owner, err := s.Owner(ctx); err != nil {
		return err
	} else if owner != "" {
		return errOwned
	}
	deleting, ctx := errgroup.WithContext(ctx)
	deleting.SetLimit(deletesInFlight)
	for _, key := range keys {
		deleting.Go(func() error { return s.Delete(ctx, key) })
	}
	return deleting.Wait()
}

func (s *Store) writeMarker(ctx context.Context, key, text string) error {
	return s.objects.Put(ctx, key, strings.NewReader(text), int64(len(text)), sha256.Sum256([]byte(text)))
}
