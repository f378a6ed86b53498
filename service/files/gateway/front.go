// Package gateway decides what users may do with files, and does it on the replicas of the conversation's group. Every
// process that takes clients has one, with or without files of its own.
//
// Invariants:
//
//	A1  Every call reads the user's access from the conversation's group. Strangers and former members get not_found.
//	A2  Until a message names a file, only its uploader knows of it.
//	A3  A message gets size, hash and type from what a majority of the replicas has, never from the client.
package gateway

import (
	"context"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Config has the limits that an operator sets.
type Config struct {
	MaxBytes  int64         // of one file
	UserBytes int64         // of all files of a user, 0 for any
	Keep      time.Duration // 0 for good
}

// Backend is the router.
type Backend interface {
	router.Reader
	ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error
	Map() *shard.Map
	Level() fsm.Level
}

// Bucket reads files that have moved to the object store.
type Bucket interface {
	Open(ctx context.Context, f rows.File, offset, length int64) (io.ReadCloser, error)
}

// Deps is what the service stands on.
type Deps struct {
	Backend  Backend
	Replicas func(g shard.GroupID) []quorum.Replica // in the order in which readers should try them
	Others   func(g shard.GroupID) []quorum.Replica // the nodes besides, which may have what has moved to the group; may be nil
	Bucket   Bucket                                 // nil for none
}

// Service is the files of the cluster as users see them. It may be used from many goroutines.
type Service struct {
	cfg      Config
	deps     Deps
	spread   *quorum.Spread
	active   active
	accesses *accesses
}

// New makes the service.
func New(cfg Config, deps Deps) *Service {
	return &Service{cfg: cfg, deps: deps, spread: quorum.New(), accesses: newAccesses(deps.Backend)}
}

// Close waits for calls to slow replicas. No request may be running.
func (s *Service) Close() {
	s.accesses.running.Wait()
	s.spread.Wait()
}

// Config returns the limits.
func (s *Service) Config() Config { return s.cfg }

// Ref is a file as a user asks for it.
type Ref struct {
	User chat.UserID
	Conv chat.ConvID
	ID   chat.ClientID
}

func (r Ref) key() rows.FileKey { return rows.FileKeyOf(r.Conv, r.ID) }

const op = "files"

func errNotFound() error {
	return chat.E(op, chat.NotFound, "the file or conversation does not exist, or you do not have access to it", nil)
}

// CheckLevel refuses files in a cluster whose nodes may not all know them.
func CheckLevel(level fsm.Level) error {
	if level >= fsm.Level3 {
		return nil
	}
	return chat.E(op, chat.Invalid, "attachments require feature level 3; an operator can enable it with chatnode upgrade --finalize", nil)
}

func (s *Service) access(ctx context.Context, ref Ref, level wire.Level) (a reads.FileAccess, err error) {
	if err := CheckLevel(s.deps.Backend.Level()); err != nil {
		return a, err
	}
	return s.accesses.read(ctx, ref, level)
}

// writer reads the access of a user who wants to upload.
func (s *Service) writer(ctx context.Context, ref Ref) (reads.FileAccess, error) {
	a, err := s.access(ctx, ref, wire.Linearizable)
	switch {
	case err != nil:
	case !a.Member:
		err = errNotFound()
	case !a.Writes:
		err = chat.E(op, chat.Forbidden, "you cannot upload files, because you have read-only access to this conversation", nil)
	}
	return a, err
}

// others returns the nodes that are no replicas of a conversation's group.
func (s *Service) others(conv chat.ConvID) []quorum.Replica {
	if s.deps.Others == nil || sabotage.FileLost() {
		return nil
	}
	return s.deps.Others(s.deps.Backend.Map().GroupOfKey(string(conv)))
}

// bring fetches an upload with its preview from where it was begun before its conversation moved, and reports whether it was there.
func (s *Service) bring(ctx context.Context, ref Ref) (bool, error) {
	set, others := s.replicas(ref.Conv), s.others(ref.Conv)
	brought, err := s.spread.Bring(ctx, set, others, files.Key{FileKey: ref.key()}, ref.User)
	if brought {
		_, err = s.spread.Bring(ctx, set, others, files.Key{FileKey: ref.key(), Preview: true}, ref.User)
	}
	return brought && err == nil, err
}

// replicas returns those of a conversation's group. The map is known: a read has succeeded.
func (s *Service) replicas(conv chat.ConvID) []quorum.Replica {
	set := s.deps.Replicas(s.deps.Backend.Map().GroupOfKey(string(conv)))
	if sabotage.FileLost() {
		return set[:1]
	}
	return set
}
