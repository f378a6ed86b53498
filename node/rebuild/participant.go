package rebuild

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Participant lets a node that is waiting for a cluster take part in a restore or recovery. It keeps keys and credentials only in memory.
type Participant struct {
	Options      // without Node and Groups
	Dir          *store.Dir
	ReserveBytes uint64 // the setting storage.reserve_bytes
	Replicas     int    // the setting cluster.replicas

	// Own returns the node's record for the placement map, or the reason why the node cannot take part.
	Own func() (shard.Node, error)
	// Dial connects to [Participant.Serve] on another waiting node. Both sides must have proved that they know the auth secret.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// HasData reports whether a process listens at a peer address, other than an empty node that is waiting for a cluster.
	HasData func(ctx context.Context, addr string) bool
	// WhileWaiting calls fn while the node can neither join nor create a cluster. It fails if the node has done so.
	WhileWaiting func(ctx context.Context, fn func() error) error
	// Committed is called after the bootstrap plan has been written.
	Committed func()

	mu        wake.Mutex // guards the fields below; held while a session opens, begins and ends
	session   *session
	committed bool
}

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
}

// Opening starts a session, and ends any other. It writes nothing.
type Opening struct {
	Order  Order
	Self   int            // the node's position in [Order.Peers]
	Extent *backup.Extent // nil for the first node, which chooses it
}

// Opened is the reply to an [Opening].
type Opened struct {
	Machine Machine
	Plan    *Plan    // that the node has begun to follow, if any
	Remains *Remains // nil unless the order is a recovery, and the node has data of the old cluster

	// These fields describe the backup.
	From       *Origin
	Points     string // identifies the restore point, and the latest state if its deletions are repeated
	Extent     *backup.Extent
	Later      map[shard.GroupID]shard.SlotSet
	Increments int
	Notes      []string
}

var errSuperseded = chat.Plain(op, chat.Conflict, "another chatnode init has taken over: wait for that command, or stop it and run this one again", nil)

// Serve answers the requests on an authenticated connection until it is closed.
func (p *Participant) Serve(ctx context.Context, c net.Conn) {
	for payload := new(bytes.Buffer); ; {
		var r Request
		if kind, err := readFrame(c, payload); err != nil || kind != frameJSON || json.Unmarshal(payload.Bytes(), &r) != nil {
			return
		}
		err := answer(ctx, c, func(ctx context.Context, stream io.Writer) (Reply, error) { return p.handle(ctx, c, &r, stream) })
		if r.Commit != nil { // only now, because the node then closes the connection
			p.Committed()
		}
		if err != nil {
			return
		}
	}
}

func (p *Participant) handle(ctx context.Context, c net.Conn, r *Request, stream io.Writer) (reply Reply, err error) {
	p.mu.Lock()
	s := p.session
	switch {
	case p.committed:
		err = chat.Plain(op, chat.Unavailable, "the node is creating the cluster", nil)
	case r.Open != nil:
		reply.Opened, err = p.open(ctx, r.Session, r.Open)
	case s == nil:
		err = chat.Plain(op, chat.Unavailable, "the node has restarted", nil)
	case s.id != r.Session:
		err = errSuperseded
	case r.Begin != nil:
		err = p.begin(ctx, r.Begin)
	case r.Commit != nil:
		err = p.commit(r.Commit)
	default:
		begun := s.begun
		s.running.Add(1)
		defer s.running.Done()
		p.mu.Unlock()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(s.ctx, func() { cancel(); c.Close() })() // the request may be stuck in a write
		return s.serve(ctx, r, stream, begun)
	}
	p.mu.Unlock()
	return reply, err
}

func (s *session) serve(ctx context.Context, r *Request, stream io.Writer, begun bool) (Reply, error) {
	switch {
	case r.File != nil:
		return Reply{}, s.sendFile(*r.File, stream)
	case s.old != nil && (r.Examine != nil || r.Fork != nil || r.Log != nil || r.Read != nil && r.Read.Old):
		return s.serveOld(ctx, r)
	case begun:
		reply, err := s.call(ctx, r, stream)
		return reply, explainSpace(err, s.o.DataDir)
	}
	return Reply{}, errUnknownRequest
}

// Close ends the session, and closes the stores. The connections of [Participant.Serve] must be closed first.
func (p *Participant) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endSession()
}

func (p *Participant) endSession() (err error) {
	s := p.session
	p.session = nil
	if s == nil {
		return nil
	}
	s.cancel()
	s.running.Wait()
	for _, r := range s.remotes {
		r.close()
	}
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

func (p *Participant) connect(session string, peers []string) (remotes []*remote, nodes []caller) {
	for _, addr := range peers {
		r := &remote{addr: addr, session: session, dial: p.Dial}
		remotes, nodes = append(remotes, r), append(nodes, r)
	}
	return remotes, nodes
}

func (p *Participant) open(ctx context.Context, id string, o *Opening) (_ *Opened, err error) {
	if err := p.endSession(); err != nil {
		p.Logger.Warn("failed to close the stores of an interrupted restore", "err", err)
	}
	s := &session{builder: builder{o: p.Options, dir: p.Dir, self: o.Self}, id: id}
	if s.own, err = p.Own(); err != nil {
		return nil, err
	}
	s.o.fill()
	s.o.Node = s.own.ID
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	s.remotes, s.nodes = p.connect(id, o.Order.Peers)
	p.session = s
	out := new(Opened)
	if out.Plan, err = readPlan(p.Dir); err != nil {
		return nil, err
	}
	if o.Extent == nil && out.Plan != nil && out.Plan.Order == o.Order.Fingerprint() && !o.Order.StartOver {
		o.Extent = out.Plan.Extent
	}
	if o.Order.Dest != "" {
		if err := s.openBackup(ctx, o, out); err != nil {
			return nil, err
		}
	}
	if o.Order.Recover {
		if out.Remains, err = s.openOld(); err != nil {
			return nil, err
		}
	}
	out.Machine, err = s.o.describe(s.own)
	out.Machine.ReserveBytes, out.Machine.Level = p.ReserveBytes, uint32(fsm.LevelMax)
	if err == nil && o.Order.StartOver && out.Plan != nil && out.Plan.Findings == nil { // a recovery has mostly hard links
		err = s.countReusable(&out.Machine)
	}
	return out, err
}

// countReusable adds the space of an unfinished restore to the free space. Its stores are deleted, and its attachments are used again.
func (s *session) countReusable(m *Machine) error {
	rows, errRows := datadir.StateBytes(s.dir)
	var files uint64
	var errFiles error
	if !datadir.HasAbandoned(s.dir) {
		files, errFiles = disk.TreeBytes(s.o.Disk, s.o.filesRoot())
	}
	m.FreeBytes += rows
	if m.SeparateFiles {
		m.FilesFree += files
	} else {
		m.FreeBytes += files
	}
	return errors.Join(errRows, errFiles)
}

// openBackup selects the restore point, which proves that the node can read and decrypt the backups.
func (s *session) openBackup(ctx context.Context, o *Opening, out *Opened) (err error) {
	getenv := func(name string) string {
		if value, given := o.Order.Env[name]; given || o.Order.Env["AWS_ACCESS_KEY_ID"] != "" { // never mix two sets of credentials
			return value
		}
		return os.Getenv(name)
	}
	note := func(text string) { s.o.Logger.Warn("reading the backup", "note", text) }
	if s.repo, err = backup.Open(o.Order.Dest, backup.Options{Getenv: getenv, Identities: o.Order.Identities, Note: note}); err != nil {
		return err
	}
	point, err := s.repo.PointIn(ctx, o.Order.At, o.Extent)
	if err != nil {
		return err
	}
	if s.src, err = FromBackup(point); err != nil {
		return err
	}
	out.From, out.Extent, out.Increments, out.Notes = new(s.src.Origin()), point.Extent(), point.Increments, point.Warnings()
	out.Points = point.Identity()
	if o.Order.At.IsZero() || o.Order.UndoDeletions {
		return nil
	}
	if s.later, err = point.LaterDeletions(ctx); err != nil {
		return err
	}
	out.Points += " " + s.later.Identity()
	out.Notes = append(out.Notes, s.later.Warnings()...)
	out.Later, err = s.later.Groups()
	return err
}

func readPlan(dir *store.Dir) (*Plan, error) {
	record, err := datadir.ReadRestoring(dir)
	if record == nil {
		return nil, err
	}
	plan := new(Plan)
	return plan, json.Unmarshal(record.Plan, plan)
}

// begin commits the node to a plan, and opens its stores. It discards what was written for another plan.
func (p *Participant) begin(ctx context.Context, plan *Plan) error {
	s := p.session
	text, err := json.Marshal(plan)
	if err != nil || s.begun {
		return err
	}
	err = p.WhileWaiting(ctx, func() error {
		return datadir.WriteRestoring(p.Dir, datadir.Restoring{Cluster: plan.Cluster, Node: s.own.ID, Plan: text})
	})
	if err != nil {
		return err
	}
	if kept, err := datadir.KeepAttachments(p.Dir, s.o.filesRoot()); err != nil {
		return err
	} else if !kept {
		p.Logger.Warn("the abandoned data cannot keep its attachments, because files.dir is on another file system", "dir", s.o.filesRoot())
	}
	s.work = filepath.Join(p.Dir.Join(datadir.RestoreDir), plan.Cluster)
	if _, err = s.o.Disk.Stat(s.work); errors.Is(err, fs.ErrNotExist) {
		err = datadir.DiscardRestored(p.Dir)
	}
	if err == nil {
		err = s.open(s.ctx)
	}
	s.begun = err == nil
	p.Logger.Info("taking part in the restore of a cluster", "cluster", plan.Cluster, "from", plan.From.Name)
	return err
}

func (p *Participant) commit(founding *datadir.Plan) error {
	if err := p.endSession(); err != nil {
		return err
	}
	err := founding.Write(p.Dir.Disk(), p.Dir.Path())
	p.committed = err == nil
	return err
}
