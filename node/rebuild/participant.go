package rebuild

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Participant lets a node that is waiting for a cluster take part in a restore or recovery. Every node has one, and the one
// that receives the operator's command also coordinates. It keeps keys and credentials only in memory.
type Participant struct {
	Options  // without Node and Groups
	Dir      *store.Dir
	Replicas int    // the setting cluster.replicas
	Abandon  string // the setting cluster.abandon

	// Record returns the node's record for the placement map.
	Record func() (shard.Node, error)
	// Own is like Record, but fails with the reason why the node cannot take part.
	Own func() (shard.Node, error)
	// Dial connects to [Participant.Serve] on another waiting node. Both sides must have proved that they know the auth secret.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// HasData reports whether a process listens at a peer address, other than an empty node that is waiting for a cluster.
	HasData func(ctx context.Context, addr string) bool
	// BelongsTo reports whether the node at a peer address belongs to the given cluster, or to another one. Both are false if it does not say.
	BelongsTo func(ctx context.Context, addr, cluster string) (same, other bool)
	// WhileWaiting calls fn while the node can neither join nor create a cluster. It fails if the node has done so.
	WhileWaiting func(ctx context.Context, fn func() error) error
	// Decided is called after the bootstrap plan has been written, and after [datadir.Cancel], so that the node stops waiting.
	Decided func()

	mu        wake.Mutex // guards the fields below; held while a session opens, begins and ends
	session   *session
	committed bool
	canceled  bool
}

var errSuperseded = chat.Plain(op, chat.Conflict, "another chatnode init has taken over: wait for that command, or stop it and run this one again", nil)

// Run coordinates a restore or recovery on all nodes of a spec, or resumes or cancels it. It ends with an event that has a failure, an
// outcome or a cancellation. Run stops if send fails.
func (p *Participant) Run(ctx context.Context, spec *Spec, send func(*Event) error) {
	spec.Peers = slices.Compact(slices.Sorted(slices.Values(spec.Peers)))
	events := &eventSender{write: send}
	c := &coordinator{log: p.Logger, spec: spec, self: p, events: events}
	c.acceptLoss = spec.AcceptLoss || spec.Recover && spec.DryRun
	c.showLosses = func(losses []Loss) error { return events.send(&Event{Losses: losses}) }
	ctx, cancel := context.WithCancel(ctx)
	var reporting sync.WaitGroup
	reporting.Go(func() {
		defer cancel()
		for mono.Sleep(ctx, time.Second) && events.send(c.progress.event()) == nil {
		}
	})
	last, err := c.run(ctx)
	c.disconnect()
	gone := ctx.Err() != nil
	cancel()
	reporting.Wait()
	if err == nil {
		_ = events.send(last) // a caller that has gone repeats the command
	} else if !gone {
		_ = events.send(&Event{Failure: FailureOf(err)})
	}
}

// run carries out the spec, and returns the last event.
func (c *coordinator) run(ctx context.Context) (*Event, error) {
	if err := c.spec.validate(); err != nil {
		return nil, err
	}
	if c.spec.Cancel {
		canceled, err := c.cancelAll(ctx)
		return &Event{Canceled: canceled}, err
	}
	if err := c.runPhases(ctx); err != nil {
		return nil, err
	}
	return &Event{Outcome: c.outcome()}, nil
}

// Serve answers the requests on an authenticated connection until it is closed.
func (p *Participant) Serve(ctx context.Context, c net.Conn) {
	// After a cancellation, the node restarts only when the coordinator has hung up, because the coordinator may be running on this node.
	askedToCancel := false
	defer func() {
		if askedToCancel {
			p.Decided()
		}
	}()
	for payload := new(bytes.Buffer); ; {
		if kind, err := readFrame(c, payload); err != nil || kind != frameJSON {
			return
		}
		var r Request
		if json.Unmarshal(payload.Bytes(), &r) != nil {
			return
		}
		err := answer(ctx, c, func(ctx context.Context, stream io.Writer) (Reply, error) { return p.handle(ctx, c, &r, stream) })
		if r.Commit != nil { // only now, because the node then closes the connection
			p.Decided()
		}
		if r.Cancel != nil {
			askedToCancel = true
			err = errors.Join(err, c.SetReadDeadline(time.Now().Add(silenceMax)))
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
	case r.Inspect:
		reply.Standing, err = p.standing()
	case r.Cancel != nil:
		err = p.cancel(ctx, r.Cancel)
	case p.canceled:
		err = errCanceled
	case p.committed:
		err = chat.Plain(op, chat.Unavailable, "the node is creating the cluster", nil)
	case r.Open != nil:
		reply.Open, err = p.open(ctx, r.Session, r.Open)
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

// Close ends the session, and closes the stores. The connections of [Participant.Serve] must be closed first.
func (p *Participant) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endSession()
}

func (p *Participant) endSession() error {
	s := p.session
	if s == nil {
		return nil
	}
	p.session = nil
	return s.end()
}

func (p *Participant) connect(session string, peers []string) (remotes []*remote, nodes []caller) {
	for _, addr := range peers {
		r := &remote{addr: addr, session: session, dial: p.Dial}
		remotes, nodes = append(remotes, r), append(nodes, r)
	}
	return remotes, nodes
}

// open is a node's part in the phase check.
func (p *Participant) open(ctx context.Context, id string, r *OpenRequest) (_ *OpenReply, err error) {
	if err := p.endSession(); err != nil {
		p.Logger.Warn("failed to close the stores of an interrupted restore", "err", err)
	}
	s := &session{builder: builder{o: p.Options, dir: p.Dir, self: r.Self}, id: id, rolledBack: r.Spec.RolledBack}
	if s.own, err = p.Own(); err != nil {
		return nil, err
	}
	s.o.fill()
	s.o.Node = s.own.ID
	if r.Spec.NoHeadroom {
		s.o.Headroom = nil
	}
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	s.remotes, s.nodes = p.connect(id, r.Spec.Peers)
	p.session = s

	saved, err := readPlan(p.Dir)
	if err != nil {
		return nil, err
	}
	reply := &OpenReply{Plan: saved, Abandons: datadir.ClusterIn(p.Abandon)}
	if old, ok := datadir.ReadAbandoned(p.Dir); ok {
		reply.Abandoned = &old
	}
	resumes := saved != nil && saved.Fingerprint == r.Spec.Fingerprint() && !r.Spec.StartOver
	if resumes && r.Extent == nil {
		r.Extent = saved.Extent // backups that were added since must not change the restore point
	}
	if r.Spec.Dest != "" {
		if err := s.openBackup(ctx, r, reply); err != nil {
			return nil, err
		}
	}
	bucket, err := s.examineBucket(ctx, r, reply.From, resumes)
	if err != nil {
		return nil, err
	}
	if r.Spec.Recover {
		if reply.OldDir, err = s.openOldDir(); err != nil {
			return nil, err
		}
	}
	if reply.Machine, err = s.describe(s.own); err != nil {
		return nil, err
	}
	reply.Machine.Bucket, reply.Machine.Level = bucket, uint32(fsm.LevelMax)
	discardsSaved := saved != nil && r.Spec.StartOver
	if discardsSaved && !saved.isRecovery() { // a recovery has mostly hard links
		if err := s.countReusable(&reply.Machine); err != nil {
			return nil, err
		}
	}
	return reply, nil
}

// readPlan returns the plan that the node has saved, or nil.
func readPlan(dir *store.Dir) (*Plan, error) {
	record, err := datadir.ReadRestoring(dir)
	if record == nil {
		return nil, err
	}
	return decodePlan(record)
}

func decodePlan(record *datadir.Restoring) (*Plan, error) {
	plan := new(Plan)
	if err := json.Unmarshal(record.Plan, plan); err != nil {
		return nil, err
	}
	return plan, nil
}

// begin is a node's part in the phase begin: it saves the plan, and opens the stores. It discards what was written for another plan.
func (p *Participant) begin(ctx context.Context, plan *Plan) error {
	s := p.session
	text, err := json.Marshal(plan)
	if err != nil || s.begun {
		return err
	}
	record := datadir.Restoring{Cluster: plan.Cluster, Node: s.own.ID, Plan: text, HadOldData: datadir.HasAbandoned(p.Dir), RolledBack: s.rolledBack}
	if earlier, err := datadir.ReadRestoring(p.Dir); err != nil {
		return err
	} else if earlier != nil {
		record.EmptyFilesDir = earlier.EmptyFilesDir
		record.HadOldData = record.HadOldData || earlier.HadOldData
		record.RolledBack = record.RolledBack || earlier.RolledBack // --start-over does not change the old data
	} else if !datadir.HasAttachments(s.o.Disk, s.o.filesRoot()) {
		record.EmptyFilesDir = s.o.filesRoot()
	}
	s.building = newBuilding(record, plan, s.self)
	if err := p.WhileWaiting(ctx, func() error { return datadir.WriteRestoring(p.Dir, s.building.record) }); err != nil {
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

// commit is the first node's part in the phase commit.
func (p *Participant) commit(bootstrap *datadir.Plan) error {
	if err := p.endSession(); err != nil {
		return err
	}
	err := bootstrap.Write(p.Dir.Disk(), p.Dir.Path())
	p.committed = err == nil
	return err
}
