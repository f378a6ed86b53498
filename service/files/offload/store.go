// Package offload stores large attachments in an S3-compatible bucket, and deletes attachments that have expired. [Store] defines
// the object names and records which cluster owns the objects. [Job] runs on the leaders of the Raft groups, and decides when a file is
// uploaded or deleted.
//
//	PREFIX/chatnode-cluster   the ID of the cluster that may write and delete under PREFIX
//	PREFIX/chatnode-restore   until there is such a cluster: the restore that has written all files under PREFIX
//	PREFIX/SLOT/PLACE-FILE    the content of a file
//
// Invariants:
//
//	S1  Only the cluster recorded in chatnode-cluster modifies the prefix. A cluster that was restored from that cluster's backup only reads
//	    from the prefix until an operator deletes that object.
//	S2  Objects with other names are never touched.
//	S3  A restore adds files only to a prefix without an owner. It replaces none, and deletes only those that it has written.
package offload

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/net/s3"
)

// OwnerKey is the name of the object that has the ID of the prefix's owner.
const OwnerKey = "chatnode-cluster"

const (
	ownerBytesMax = 256

	probeInterval      = 30 * time.Second
	probeRetryInterval = 2 * time.Second
)

// ErrFileRejected is wrapped in the error of [Store.Open] if the bucket works, but denies access to the requested file. The object may be
// in an archival storage class, for example.
var ErrFileRejected = errors.New("the S3 bucket denies access to this file")

// Store holds the offloaded files in one bucket.
type Store struct {
	objects   *s3.Bucket
	fromBytes int64
	health    Health
}

// Open returns a Store for a files.s3 setting. It sends no request, so that a node can start while S3 is down.
func Open(setting string, getenv func(string) string, via network.Network) (*Store, error) {
	s, err := ParseSetting(setting)
	if err != nil {
		return nil, err
	}
	objects, err := s3.Open(s3.Config{Address: s.Address, Getenv: getenv, Network: via})
	if err != nil {
		return nil, err
	}
	return &Store{objects: objects, fromBytes: s.FromBytes}, nil
}

// Close closes idle connections.
func (s *Store) Close() { s.objects.Close() }

// Takes reports whether a file of this size should be offloaded.
func (s *Store) Takes(size int64) bool { return size >= s.fromBytes }

// Claim fails unless the cluster owns the configured key prefix in the S3 bucket, and may therefore write and delete objects under it. If
// the prefix has no owner, the cluster becomes its owner.
func (s *Store) Claim(ctx context.Context, cluster string) error {
	owner, err := s.readMarker(ctx, OwnerKey)
	switch {
	case chat.CodeOf(err) == chat.NotFound:
		if err := s.writeMarker(ctx, OwnerKey, cluster); err != nil {
			return err
		}
		_ = s.objects.Delete(ctx, restoreKey) // it has no effect under a prefix that has an owner
		return nil
	case err == nil && owner != cluster:
		return chat.Plain("bucket", chat.WrongClust, fmt.Sprintf("%s belongs to cluster %q, so this cluster will not write to it: "+
			"use another prefix, or delete the object %s if that cluster no longer exists", s.objects, owner, OwnerKey), nil)
	}
	return err
}

func (s *Store) readMarker(ctx context.Context, key string) (cluster string, err error) {
	r, err := s.objects.Get(ctx, key, 0, -1)
	if err != nil {
		return "", err
	}
	defer r.Close()
	text, err := io.ReadAll(io.LimitReader(r, ownerBytesMax))
	return strings.TrimSpace(string(text)), err
}

// probe returns an error unless the bucket can be read.
func (s *Store) probe(ctx context.Context) error {
	if _, err := s.readMarker(ctx, OwnerKey); chat.CodeOf(err) != chat.NotFound {
		return err
	}
	return nil
}

// Monitor probes the bucket until ctx is canceled, so that [Store.Health] shows an outage even if no file is being moved.
func (s *Store) Monitor(ctx context.Context) {
	for pause := time.Duration(0); mono.Sleep(ctx, pause); {
		err := s.probe(ctx)
		s.health.record(task{name: "probe"}, fault{err: err})
		pause = probeInterval
		if err != nil {
			pause = probeRetryInterval
		}
	}
}

// Health returns the record of the bucket's failures.
func (s *Store) Health() *Health { return &s.health }

// Put uploads a file. It fails if the content does not match the hash in the file's row.
func (s *Store) Put(ctx context.Context, f rows.File, data io.Reader) error {
	return s.objects.Put(ctx, objectKey(f.Key), data, f.Size, f.Sum)
}

// Open reads a byte range of a file for a user. Its error messages do not reveal the bucket's location.
func (s *Store) Open(ctx context.Context, f rows.File, offset, length int64) (io.ReadCloser, error) {
	r, err := s.objects.Get(ctx, objectKey(f.Key), offset, length)
	switch {
	case err == nil:
		return r, nil
	case chat.CodeOf(err) == chat.NotFound:
		return nil, chat.E("read file", chat.Expired, "the file is no longer in the server's S3 bucket", err)
	case errors.Is(err, s3.ErrRejected) && s.probe(ctx) == nil:
		return nil, chat.E("read file", chat.Unavailable, ErrFileRejected.Error(), errors.Join(ErrFileRejected, err))
	default:
		return nil, chat.E("read file", chat.Unavailable, "the S3 bucket that stores this file is unavailable: try again later", err)
	}
}

// Delete removes a file. It succeeds if the file does not exist.
func (s *Store) Delete(ctx context.Context, key rows.FileKey) error {
	return s.objects.Delete(ctx, objectKey(key))
}

// List calls visit for each file, and stops at the first error.
func (s *Store) List(ctx context.Context, visit func(rows.FileKey) error) error {
	return s.objects.List(ctx, "", func(o s3.Object) error {
		if key, ok := parseKey(o.Key); ok {
			return visit(key)
		}
		return nil
	})
}

// AbortUploads deletes the parts of the unfinished uploads of the files for which the function `abandoned` returns true.
func (s *Store) AbortUploads(ctx context.Context, abandoned func(rows.FileKey) bool) error {
	return s.objects.AbortUploads(ctx, func(name string) bool {
		key, ok := parseKey(name)
		return ok && abandoned(key)
	})
}

func objectKey(k rows.FileKey) string {
	return fmt.Sprintf("%03x/%x-%x", k.Slot(), k.Place[:], k.ID[:])
}

func parseKey(name string) (k rows.FileKey, ok bool) {
	_, base, _ := strings.Cut(name, "/")
	b, err := hex.DecodeString(strings.Replace(base, "-", "", 1))
	if err != nil || len(b) != len(k.Place)+len(k.ID) {
		return k, false
	}
	copy(k.ID[:], b[copy(k.Place[:], b):])
	return k, objectKey(k) == name
}
