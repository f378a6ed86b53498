package admin

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// backupSource implements [backup.Source] over the admin API of a running cluster. It fails over to another node after
// an error, or when the node hangs.
type backupSource struct {
	named    adminclient.Client // the node given on the command line
	patience time.Duration      // how long a node may be silent before other nodes are asked
	copies   atomic.Int64       // running calls of Copy and CopyTables

	mu    sync.Mutex // guards the fields below
	id    string
	base  string   // base URL of the node currently in use
	bases []string // base URLs of the named node and of all nodes in the placement map

	replicas map[shard.GroupID][]replica // empty unless the named address is an advertised one
	relayed  map[shard.NodeID]bool       // nodes that this machine has failed to reach directly
}

type replica struct {
	node shard.NodeID
	base string
}

var _ backup.Source = (*backupSource)(nil)

// newBackupSource returns a source for a backup that reads the logs at the given interval.
func newBackupSource(c *adminclient.Client, every time.Duration) *backupSource {
	return &backupSource{
		named: *c, patience: min(max(every/2, patienceLeast), patienceMax), base: c.Base, bases: []string{c.Base}, relayed: map[shard.NodeID]bool{},
	}
}

// Map implements [backup.Source].
func (s *backupSource) Map(ctx context.Context) (m *shard.Map, err error) {
	err = s.ask(ctx, func(ctx context.Context, c *adminclient.Client, id string, claim func() bool) error {
		var v admin.BackupView
		if err := c.Get(ctx, admin.BackupPath, &v); err != nil {
			return err
		}
		got, err := shard.Decode(v.Map)
		if err != nil || got.Cluster != v.Cluster {
			return chat.Plain("backup", chat.UnsupportedVer, "cannot parse the response from "+c.Base+": use the same chatnode version as the node", err)
		}
		if id != "" && got.Cluster != id {
			return chat.Plain("backup", chat.WrongClust, "the node at "+c.Base+" belongs to a different cluster than when the backup started: check --addr", nil)
		}
		if claim() {
			m = got
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	at, err := url.Parse(s.named.Base)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.id, s.bases = m.Cluster, []string{s.named.Base}
	for i := range m.Nodes {
		if other := at.Scheme + "://" + m.Nodes[i].Client; !slices.Contains(s.bases, other) {
			s.bases = append(s.bases, other)
		}
	}
	s.replicas = make(map[shard.GroupID][]replica, len(m.Groups))
	if !slices.ContainsFunc(m.Nodes, func(n shard.Node) bool { return n.Client == at.Host }) {
		return m, nil // the operator named a tunnel or a load balancer, which downloads must not bypass
	}
	for _, g := range m.Groups {
		for i := range m.Nodes {
			if g.Has(m.Nodes[i].ID) {
				s.replicas[g.ID] = append(s.replicas[g.ID], replica{m.Nodes[i].ID, at.Scheme + "://" + m.Nodes[i].Client})
			}
		}
	}
	return m, nil
}

// Copy implements [backup.Source].
func (s *backupSource) Copy(ctx context.Context, g shard.GroupID, to io.Writer) error {
	return s.copyGroup(ctx, g, nil, "", to)
}

// CopyTables implements [backup.Source].
func (s *backupSource) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	return s.copyGroup(ctx, g, ask, ask.Source, to)
}

// direct returns the replica to ask before the current node, so that one node does not relay all streams. That is the node that will serve
// the snapshot if it is known, or else any replica if several copies are running.
func (s *backupSource) direct(g shard.GroupID, source shard.NodeID, concurrent bool) (_ replica, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	replicas := s.replicas[g]
	if at := slices.IndexFunc(replicas, func(r replica) bool { return r.node == source }); at >= 0 {
		return replicas[at], replicas[at].base != s.base && (concurrent || !s.relayed[source])
	}
	if !concurrent || len(replicas) == 0 {
		return replica{}, false
	}
	return replicas[int(g)%len(replicas)], true
}

func (s *backupSource) copyGroup(ctx context.Context, g shard.GroupID, request any, source shard.NodeID, to io.Writer) error {
	out := &watchedWriter{Writer: to}
	download := func(ctx context.Context, c *adminclient.Client, id string, claim func() bool) error {
		claim() // a second snapshot would be expensive, and would keep a node from serving another
		return s.download(ctx, c, fmt.Sprintf("%s/%d?cluster=%s", admin.BackupPath, g, url.QueryEscape(id)), request, claim, out)
	}
	s.mu.Lock()
	id := s.id
	s.mu.Unlock()
	defer s.copies.Add(-1)
	if r, ok := s.direct(g, source, s.copies.Add(1) > 1); ok {
		c := s.named
		c.Base = r.base
		err := download(ctx, &c, id, func() bool { return true })
		reached := err == nil || out.began
		s.mu.Lock()
		s.relayed[r.node] = !reached && chat.CodeOf(err) != chat.Busy
		s.mu.Unlock()
		if reached { // otherwise the node may be unreachable from this machine
			return err
		}
	}
	// A node serves one snapshot at a time, so a healthy node can be busy.
	return s.askUnless(ctx, download, func(err error) bool { return out.failed || chat.CodeOf(err) == chat.Busy })
}

// watchedWriter records whether any data was written, and whether a write failed.
type watchedWriter struct {
	io.Writer
	began, failed bool
}

// Write implements [io.Writer].
func (w *watchedWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.began, w.failed = w.began || len(p) > 0, w.failed || err != nil
	return n, err
}

// CopyFile implements [backup.Source].
func (s *backupSource) CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error {
	out := &watchedWriter{Writer: to}
	return s.askUnless(ctx, func(ctx context.Context, c *adminclient.Client, _ string, claim func() bool) error {
		return s.download(ctx, c, admin.BackupFilePath+"?"+admin.BackupFileQuery(f, preview).Encode(), nil, claim, out)
	}, func(error) bool { return out.failed })
}

// Log implements [backup.Source].
func (s *backupSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	out := &watchedWriter{Writer: to}
	return s.askUnless(ctx, func(ctx context.Context, c *adminclient.Client, id string, claim func() bool) error {
		return s.download(ctx, c, admin.BackupLogURL(id, ask), nil, claim, out)
	}, func(error) bool { return out.failed })
}

// Position implements [backup.Source]. It never fails over, because its timeout is so short that a busy node can exceed it, and the other
// nodes may not be reachable from this machine.
func (s *backupSource) Position(ctx context.Context) (uint64, error) {
	c := s.named
	s.mu.Lock()
	c.Base = s.base
	s.mu.Unlock()
	var v admin.BackupView
	err := c.Get(ctx, admin.BackupPath+"?position=true", &v)
	return v.Position, err
}

// Report implements [backup.Source].
func (s *backupSource) Report(ctx context.Context, p tail.Progress) error {
	return s.ask(ctx, func(ctx context.Context, c *adminclient.Client, _ string, _ func() bool) error {
		return c.Post(ctx, admin.BackupProgressPath, p, &struct{}{})
	})
}

// ask sends a request to the current node. If it fails, the next call uses the next node. If another node responds first, the next call
// uses that one.
func (s *backupSource) ask(ctx context.Context, request nodeRequest) error {
	return s.askUnless(ctx, request, func(error) bool { return false })
}

// askUnless is like ask, but keeps the node if the function `healthy` reports that the error is not a failure of that node.
func (s *backupSource) askUnless(ctx context.Context, request nodeRequest, healthy func(error) bool) error {
	s.mu.Lock()
	id, alone, first := s.id, len(s.bases) == 1, s.base
	s.mu.Unlock()
	base, err := s.hedge(ctx, first, id, request)
	failed := err != nil && chat.CodeOf(err) != chat.Expired && !healthy(err)
	next := base
	if others := s.others(base); failed && len(others) > 0 {
		next = others[0]
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.base == first { // otherwise a concurrent request has already switched nodes
		s.base = next
	}
	if !failed {
		return err
	}
	if code := chat.CodeOf(err); code == chat.NotFound || code == chat.Invalid && id != "" { // the node does not know the path or the method
		return olderNode(base, alone, err)
	}
	return err
}

// others returns the base URLs of all nodes but one, beginning with the next.
func (s *backupSource) others(base string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := slices.Index(s.bases, base)
	return slices.Concat(s.bases[at+1:], s.bases[:max(at, 0)])
}

// olderNode returns the error for a node that does not support a route. The error is retryable on another node, unless
// that node is the only one.
func olderNode(base string, alone bool, err error) error {
	code := chat.Busy
	if alone {
		code = chat.UnsupportedVer
	}
	return chat.Plain("backup", code, "the node at "+base+" runs a version that is too old for this operation: use --addr to select an upgraded node", err)
}
