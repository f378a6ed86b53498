package rebuild

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// In a recovery in place, each node builds the new replicas from its own old ones, with hard links. Attachments stay where they are.

// OldReplica describes how a node's replica of the old cluster reaches the chosen history.
type OldReplica struct {
	Chosen   int    // the node that has that history
	Shared   uint64 // up to this index, the replica's own log has it too
	Last     uint64
	Unlinked uint64 // bytes that the node must write, because it cannot link them
}

// planRecovery examines the old data on all nodes, and keeps each usable replica where it is. The new cluster adds the missing replicas
// while it serves.
func (r *ordering) planRecovery(ctx context.Context, plan *Plan) error {
	r.show("examining the replicas of the old cluster")
	s := &Survivors{left: Left{RolledBack: r.order.RolledBack, Prefer: r.order.Prefer}, backup: r.opened[0].From, inPlace: true}
	for i, o := range r.opened {
		if o.Remains != nil {
			o.Remains.Path = string(o.Machine.ID) + ":" + o.Remains.Path
			s.dirs = append(s.dirs, &survivor{Remains: *o.Remains, keeper: remoteDir{r.nodes[i]}, index: i})
		}
	}
	if len(s.dirs) == 0 {
		return refusal(chat.Invalid, "no node has data to recover: start the surviving nodes with --abandon and the ID of the old cluster")
	}
	if err := s.choose(ctx); err != nil {
		return err
	}
	if err := r.tell(&Event{Findings: s.Findings, Outdated: s.Outdated()}); err != nil {
		return err
	}
	consent := r.order.Consent
	consent.AcceptLoss = consent.AcceptLoss || r.order.DryRun
	leftOut := func(ctx context.Context, addr string) bool {
		return !slices.ContainsFunc(r.machines, func(m Machine) bool { return m.Peer == addr }) && r.HasData(ctx, addr)
	}
	if err := s.Refusal(ctx, consent, leftOut); err != nil {
		return err
	}
	plan.From, plan.Findings = s.origin, s.Findings
	if err := plan.setGroups(0); err != nil {
		return err
	}
	for i, usable := range s.usable[1:] {
		for _, old := range usable[:min(len(usable), r.Replicas)] {
			best := usable[0]
			shared, _ := old.Shared(&best.OfflineState)
			if old == best {
				shared = best.Index
			}
			plan.Replicas[i] = append(plan.Replicas[i], Replica{old.dir.index, &OldReplica{best.dir.index, shared, best.Index, old.size.Unlinked}})
		}
	}
	return nil
}

// Fork asks whether a node's old replica has different entries than that of another node.
type Fork struct {
	Group shard.GroupID
	With  int
}

// LogRange asks for the first entries of an old replica's log that follow an index.
type LogRange struct {
	Group       shard.GroupID
	After, Last uint64
}

// logBytesAtOnce limits the reply to a [LogRange].
const logBytesAtOnce = 4 << 20

// remoteDir implements [keeper] for the old data of another node.
type remoteDir struct{ node caller }

func (d remoteDir) examine(ctx context.Context, g shard.GroupID) (*Examined, error) {
	reply, err := d.node.call(ctx, &Request{Examine: &g}, nil)
	return reply.Examined, err
}

func (d remoteDir) fork(ctx context.Context, g shard.GroupID, other *survivor) (chat.ConvID, error) {
	reply, err := d.node.call(ctx, &Request{Fork: &Fork{g, other.index}}, nil)
	return reply.Fork, err
}

// openOld opens the data that the node has abandoned, if there is any.
func (s *session) openOld() (*Remains, error) {
	s.src = leftovers{s.src, &s.builder}
	path := s.dir.Join(datadir.AbandonedDir)
	if _, err := s.o.Disk.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	old, remains, err := openOldDir(s.o.Disk, path, 1)
	s.old = old
	return &remains, err
}

func (s *session) serveOld(ctx context.Context, r *Request) (reply Reply, err error) {
	switch {
	case r.Examine != nil:
		reply.Examined, err = s.old.examine(ctx, *r.Examine)
	case r.Fork != nil:
		reply.Fork, err = s.old.forkFrom(r.Fork.Group, remoteRows{ctx, s.nodes[r.Fork.With], Read{Group: r.Fork.Group, Old: true}})
	case r.Read != nil:
		reply.Rows, err = r.Read.in(s.old.State)
	default:
		for after, size := r.Log.After, 0; after < r.Log.Last && size < logBytesAtOnce && err == nil; after++ {
			err = s.old.eachEntry(r.Log.Group, after, after+1, func(e Entry) error {
				e.Batch, size = slices.Clone(e.Batch), size+len(e.Batch)+64
				reply.Entries = append(reply.Entries, e)
				return nil
			})
		}
	}
	return reply, err
}

func (d *oldDir) eachEntry(g shard.GroupID, after, last uint64, apply func(Entry) error) error {
	log, err := d.Logs.Group(g)
	if err != nil {
		return err
	}
	return raftgroup.EachEntry(log, after, last, func(index, term uint64, batch []byte) error { return apply(Entry{index, term, batch}) })
}

// oldSource is a [Source] for one of a node's old replicas.
type oldSource struct {
	Source
	*OldReplica
	b *builder
}

func (b *builder) oldSource(r *OldReplica) Source { return oldSource{b.src, r, b} }

// Snapshot implements [Source].
func (s oldSource) Snapshot(ctx context.Context, g shard.GroupID, to io.Writer) error {
	if s.b.old == nil {
		return refusal(chat.NotFound, "the data of the old cluster has been removed since the recovery began: put it back, or use --start-over")
	}
	return s.b.old.snapshot(ctx, g, to)
}

// Tail implements [Source].
func (s oldSource) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	if after > s.Shared {
		return fmt.Errorf("the replica of Raft group %d has applied entries that the chosen one lacks", g)
	}
	if err := s.b.old.eachEntry(g, after, s.Shared, apply); err != nil {
		return err
	}
	for after = s.Shared; after < s.Last; {
		reply, err := s.b.nodes[s.Chosen].call(ctx, &Request{Log: &LogRange{g, after, s.Last}}, nil)
		if err != nil {
			return err
		}
		for _, e := range reply.Entries {
			if err := apply(e); err != nil {
				return err
			}
			after = e.Index
		}
	}
	return nil
}

// leftovers is a [Source] that looks for attachments on the other nodes before it asks the backup, which may be nil.
type leftovers struct {
	Source
	b *builder
}

// OpenFile implements [Source].
func (s leftovers) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	for _, node := range s.b.nodes {
		if f, err := openRemoteFile(ctx, node, c); chat.CodeOf(err) != chat.NotFound {
			return f, err
		}
	}
	if s.Source == nil {
		return nil, fs.ErrNotExist
	}
	return s.Source.OpenFile(ctx, c)
}

func (s *session) sendFile(c files.Copy, to io.Writer) error {
	f, err := files.Salvage(s.o.Disk, s.o.filesRoot(), c)
	if errors.Is(err, fs.ErrNotExist) {
		return chat.Plain(op, chat.NotFound, "the node has no intact copy of the attachment", nil)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.CopyN(to, f, c.Size)
	return err
}

// remoteFile is an attachment that another node is sending.
type remoteFile struct {
	*bufio.Reader
	pipe *io.PipeReader
	done chan struct{}
}

func openRemoteFile(ctx context.Context, node caller, c files.Copy) (io.ReadCloser, error) {
	r, w := io.Pipe()
	f := &remoteFile{bufio.NewReader(r), r, make(chan struct{})}
	go func() {
		defer close(f.done)
		_, err := node.call(ctx, &Request{File: &c}, w)
		w.CloseWithError(err)
	}()
	if _, err := f.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Close implements [io.Closer].
func (f *remoteFile) Close() error {
	err := f.pipe.Close()
	<-f.done
	return err
}
