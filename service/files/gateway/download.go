package gateway

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
)

// Found is a file or preview that a user is allowed to read.
type Found struct {
	Size int64
	Sum  chat.Hash // hash of the original file, even for a preview
	Type string    // media type of the original file, even for a preview

	contentKey // an unsent file has the row that it will get once it is attached to a message
	s          *Service
	sent       bool
	checked    time.Time // when the access check began
}

// Find looks up a file or its preview, and checks that the user may read it.
func (s *Service) Find(ctx context.Context, ref Ref, preview bool) (*Found, error) {
	checked := time.Now()
	a, err := s.accesses.read(ctx, ref)
	if err == nil && a.Writes && !a.Sent {
		if a.File, _, a.Reads, err = s.unsent(ctx, ref, s.state); err == nil && !a.Reads {
			a, err = s.accesses.read(ctx, ref) // the file's message may have just been committed
		}
	}
	f := &Found{Size: a.File.Size, Sum: a.File.Sum, Type: a.File.Type, contentKey: contentKey{a.File, preview}, s: s, sent: a.Sent, checked: checked}
	switch {
	case err != nil:
		return nil, err
	case !a.Reads, preview && a.File.Preview == 0:
		return nil, errNotFound()
	case a.File.Where == rows.Expired:
		return nil, errExpired()
	case preview:
		f.Size = a.File.Preview
	}
	return f, nil
}

func errExpired() error {
	return chat.E(op, chat.Expired, "this file has expired: it is older than the server's retention period for files (files.keep)", nil)
}

type stateFunc func(ctx context.Context, set []quorum.Replica, key files.Key, by chat.UserID) (files.State, error)

// state is a [stateFunc] that looks up an upload without reserving it for a message.
func (s *Service) state(ctx context.Context, set []quorum.Replica, key files.Key, by chat.UserID) (files.State, error) {
	u, err := s.replicator.Find(ctx, set, key, by)
	return u.State, err
}

// unsent returns the attachment record that a user's finished upload will get when it is attached to a message, and what was detected
// from its content.
func (s *Service) unsent(ctx context.Context, ref Ref, state stateFunc) (f rows.File, info sniff.Info, ok bool, err error) {
	set, key := s.replicas(ref.Conv), ref.key()
	file, err := state(ctx, set, files.Key{FileKey: key}, ref.User)
	if err == nil && !file.Done {
		var migrated bool
		if migrated, err = s.migrate(ctx, ref); migrated {
			set = s.replicas(ref.Conv)
			file, err = state(ctx, set, files.Key{FileKey: key}, ref.User)
		}
	}
	if err != nil || !file.Done {
		return f, info, false, err
	}
	f = rows.File{Key: key, Where: rows.OnNodes, Size: file.Length, Sum: file.Checkpoint.Sum(), Type: file.Info.Type, Conv: ref.Conv, By: ref.User}
	preview, err := state(ctx, set, files.Key{FileKey: key, Preview: true}, ref.User)
	if preview.Done {
		f.Preview = preview.Length
	}
	return f, file.Info, err == nil, err
}

// Open returns a reader that starts at `offset`. The caller must stop reading after `length` bytes.
func (f *Found) Open(ctx context.Context, offset, length int64) (io.ReadCloser, error) {
	if f.cacheable(length) {
		if r, err := f.openCached(ctx, offset, length); !errors.Is(err, readcache.ErrNoRoom) {
			return r, err
		}
	}
	return f.s.OpenStored(ctx, f.row, f.preview, offset, length)
}

// ReadAll reads the whole content into memory. It is meant for previews.
func (f *Found) ReadAll(ctx context.Context) ([]byte, error) {
	r, err := f.Open(ctx, 0, f.Size)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	b := make([]byte, f.Size)
	if _, err := io.ReadFull(r, b); err != nil {
		return nil, chat.E(op, chat.Unavailable, "the node that stores the file stopped sending it; try again", err)
	}
	return b, nil
}

// OpenStored opens a file or its preview, on a node or in S3. It does not check permissions.
func (s *Service) OpenStored(ctx context.Context, f rows.File, preview bool, offset, length int64) (io.ReadCloser, error) {
	return s.openFrom(ctx, s.sources(f.Conv), f, preview, offset, length)
}

// sources returns the nodes that may store a conversation's files. After a slot move, the new replicas may not have them yet.
func (s *Service) sources(conv chat.ConvID) []quorum.Replica {
	return append(s.replicas(conv), s.others(conv)...)
}

func (s *Service) openFrom(ctx context.Context, nodes []quorum.Replica, f rows.File, preview bool, offset, length int64) (io.ReadCloser, error) {
	switch {
	case f.Where == rows.Expired:
		return nil, errExpired()
	case preview:
		return quorum.Open(ctx, nodes, files.PreviewOf(&f), offset, length)
	case f.Where == rows.OnNodes:
		r, err := quorum.Open(ctx, nodes, files.CopyOf(&f), offset, length)
		if chat.CodeOf(err) != chat.Expired || s.deps.Bucket == nil {
			return r, err
		}
		if r, err := s.deps.Bucket.Open(ctx, f, offset, length); chat.CodeOf(err) != chat.Expired { // the file may have just been offloaded to S3
			return r, err
		}
		return nil, err
	case s.deps.Bucket == nil:
		return nil, chat.E(op, chat.Unavailable, "this file is stored in an S3 bucket, but files.s3 is not configured on this node", nil)
	}
	return s.deps.Bucket.Open(ctx, f, offset, length)
}
