package rebuild

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// session is the state of one run of the command on one node.
type session struct {
	builder
	id      string
	own     shard.Node
	ctx     context.Context //nolint:containedctx // ends all requests of the session
	cancel  context.CancelFunc
	running sync.WaitGroup
	repo    *backup.Repository
	remotes []*remote
	begun   bool // the builder is open

	building *building // set with begun

	rolledBack bool // see [Spec.RolledBack]
}

// openBackup selects the restore point, which proves that the node can read and decrypt the backups.
func (s *session) openBackup(ctx context.Context, r *OpenRequest, out *OpenReply) (err error) {
	getenv := func(name string) string {
		if value, given := r.Spec.Env[name]; given || r.Spec.Env["AWS_ACCESS_KEY_ID"] != "" { // never mix two sets of credentials
			return value
		}
		return os.Getenv(name)
	}
	note := func(text string) { s.o.Logger.Warn("reading the backup", "note", text) }
	if s.repo, err = backup.Open(r.Spec.Dest, backup.Options{Getenv: getenv, Identities: r.Spec.Identities, Note: note}); err != nil {
		return err
	}
	point, err := s.repo.PointIn(ctx, r.Spec.At, r.Extent)
	if err != nil {
		return err
	}
	if s.src, err = FromBackup(point); err != nil {
		return err
	}
	out.From, out.Extent, out.Increments, out.Notes = new(s.src.Origin()), point.Extent(), point.Increments, point.Warnings()
	out.Points, s.point, s.o.AcceptLoss = point.Identity(), point, r.Spec.AcceptLoss
	if r.Self == 0 {
		losses, notes, err := KnownLosses(ctx, point)
		if err != nil {
			return err
		}
		out.Losses, out.Notes = losses, append(out.Notes, notes...)
		out.Nested = s.repo.NestedWarnings(ctx)
	}
	if !r.Spec.repeatsDeletions() {
		return nil
	}
	if s.later, err = point.LaterDeletions(ctx); err != nil {
		return err
	}
	s.later.AcceptLoss = r.Spec.AcceptLoss
	out.Points += " " + s.later.Identity()
	out.Notes = append(out.Notes, s.later.Warnings()...)
	out.Later, err = s.later.Groups()
	return err
}

// openOldDir opens the data that the node has abandoned, if there is any.
func (s *session) openOldDir() (*OldDirInfo, error) {
	s.src = peerFiles{s.src, &s.builder}
	if !datadir.HasAbandoned(s.dir) {
		return nil, nil
	}
	old, info, err := openLocalDir(s.o.Disk, s.dir.Join(datadir.AbandonedDir), 1)
	if chat.CodeOf(err) == chat.Corrupt {
		err = refusal(chat.Corrupt, "%s; to omit it, move it out of the data directory, and restart the node", humanize.Of(err))
	}
	s.old = old
	return &info, err
}

// serve answers the requests that do not change the session, several at a time.
func (s *session) serve(ctx context.Context, r *Request, stream io.Writer, begun bool) (Reply, error) {
	switch {
	case r.File != nil:
		return Reply{}, s.sendFile(*r.File, stream)
	case s.old != nil && r.readsOldDir():
		return s.serveOldDir(ctx, r)
	case begun:
		reply, err := s.call(ctx, r, stream)
		if err == nil && r.Run != nil {
			err = s.building.finished(s.dir, r.Run)
		}
		return reply, explainSpace(err, s.o.DataDir)
	}
	return Reply{}, errUnknownRequest
}

func (s *session) serveOldDir(ctx context.Context, r *Request) (reply Reply, err error) {
	switch {
	case r.Examine != nil:
		reply.Examine, err = s.old.examine(ctx, *r.Examine)
	case r.Fork != nil:
		reply.Fork, err = s.old.forkFrom(r.Fork.Group, func(wanted []verify.Root) ([]verify.Root, error) {
			theirs, err := s.nodes[r.Fork.With].call(ctx, &Request{Roots: &RootsRequest{r.Fork.Group, wanted}}, nil)
			return theirs.Roots, err
		})
	case r.Roots != nil:
		reply.Roots, err = s.old.roots(r.Roots)
	default:
		reply.Entries, err = s.old.readLog(r.Log)
	}
	return reply, err
}

// end waits for the running requests, and closes everything that the session has opened.
func (s *session) end() (err error) {
	s.cancel()
	s.running.Wait()
	for _, r := range s.remotes {
		r.close()
	}
	s.closeBucket()
	if s.repo != nil {
		s.repo.Close()
	}
	if s.old != nil {
		err = s.old.Close()
	}
	if s.begun {
		err = errors.Join(err, s.close())
	}
	return err
}
